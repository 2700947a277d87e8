/* Fuzzes a daemon's flags and configuration file. The lines before the first empty line are flags,
 * and the rest is the file. Run it with tests/fuzz/run. SPDX-License-Identifier: Apache-2.0 */
#include "base/file.h"
#include "fuzz/fuzz.h"
#include "service/options.h"

#include <assert.h>
#include <stdio.h>
#include <sys/mman.h>
#include <unistd.h>

enum { FLAGS = 20, PROBLEMS = 1 << 16 };

static const struct cs_option own[] = {
    {"size", CS_OPTION_SIZE, "64KiB", 1024, 1 << 30, 0, "a size"},
    {"time", CS_OPTION_DURATION, "30s", 1, 86400000, 0, "a duration"},
    {"number", CS_OPTION_INTEGER, "4", 1, 64, 0, "a number"},
    {"switch", CS_OPTION_BOOLEAN, "true", 0, 0, 0, "a switch"},
    {"secret", CS_OPTION_TEXT, NULL, 0, 0, CS_OPTION_SECRET, "a secret"},
    {"path", CS_OPTION_PATH, NULL, 0, 0, CS_OPTION_REQUIRED, "a path"},
    {NULL, CS_OPTION_TEXT, NULL, 0, 0, 0, NULL}};
static const struct cs_option *const tables[] = {own, cs_options_common, cs_options_kafka, NULL};

static void look(const struct cs_options *o)
{
    CS_AUTO_BUF printed = CS_BUF_INIT(1 << 20);
    const char *secret = cs_option_text(o, "secret");
    assert(cs_option_number(o, "number") >= 1 && cs_option_number(o, "number") <= 64);
    assert(cs_option_number(o, "time") >= 1 && cs_option_number(o, "size") >= 1024);
    assert(cs_option_text(o, "path")[0] != '\0');
    assert(cs_options_print(o, &printed, NULL) == CS_OK);
    const char *text = cs_buf_cstr(&printed);
    /* Eight bytes are no name of an option and no part of its neighbours by chance. */
    assert(strlen(secret) < 24 || strstr(text, secret) == NULL ||
           strstr(cs_option_text(o, "path"), secret) != NULL);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    char config[40];
    char *argv[FLAGS + 4];
    char *lines[FLAGS];
    int argc = 0;
    int n = 0;
    struct cs_bytes in = cs_bytes(data, size);
    CS_AUTO_BUF problems = CS_BUF_INIT(PROBLEMS);
    CS_AUTO(cs_options) o = NULL;
    CS_AUTO_FD fd = memfd_create("options", MFD_CLOEXEC);
    snprintf(config, sizeof(config), "--config=/proc/self/fd/%d", fd);
    argv[argc++] = config;
    argv[argc++] = config;
    while (in.len > 0 && n < FLAGS) {
        lines[n] = fuzz_line(&in);
        if (lines[n++][0] == '\0')
            break;
        if (strncmp(lines[n - 1], "--config", 8) != 0) /* no other file of this machine */
            argv[argc++] = lines[n - 1];
    }
    argv[argc] = NULL;
    assert(fd >= 0 && cs_fd_write_all(fd, in.ptr, in.len, NULL) == CS_OK);
    if (cs_options_load("fuzz", tables, argc, argv, &o, &problems) == CS_OK)
        look(o);
    else
        assert(problems.len > 0);
    while (n > 0)
        free(lines[--n]);
    return 0;
}
