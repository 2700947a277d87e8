/* Signs a sample file; see sample.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "doctor/sample.h"

#include "base/arena.h"
#include "base/clock.h"
#include "base/file.h"
#include "base/str.h"
#include "base/uuid.h"
#include "connection_options.h"
#include "doctor/process.h"
#include "output.h"

#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { SAMPLE_BYTES = 1024, MAX_TIMEOUT_S = 86400, MAX_ARGUMENTS = 24, ARENA = 1 << 20 };

/* Writes a 64-bit Windows console program whose only code returns 0. */
static enum cs_rc write_executable(const char *path, struct cs_err *err)
{
    enum { COFF = 0x44, OPTIONAL = 0x58, SECTION = OPTIONAL + 240, CODE = 0x200 };
    static const struct {
        size_t offset;
        uint32_t value;
    } fields[] = {
        {0, 0x5a4d},                /* "MZ" */
        {0x3c, 0x40},               /* offset of the PE signature */
        {0x40, 0x4550},             /* "PE" */
        {COFF, 0x00018664},         /* x86-64, one section */
        {COFF + 16, 0x002200f0},    /* size of the optional header; an executable image */
        {OPTIONAL, 0x020b},         /* PE32+ */
        {OPTIONAL + 4, 0x200},      /* size of the code */
        {OPTIONAL + 16, 0x1000},    /* entry point */
        {OPTIONAL + 20, 0x1000},    /* base of the code */
        {OPTIONAL + 24, 0x400000},  /* image base */
        {OPTIONAL + 32, 0x1000},    /* section alignment */
        {OPTIONAL + 36, 0x200},     /* file alignment */
        {OPTIONAL + 40, 6},         /* operating system version */
        {OPTIONAL + 48, 6},         /* subsystem version */
        {OPTIONAL + 56, 0x2000},    /* size of the image */
        {OPTIONAL + 60, CODE},      /* size of the headers */
        {OPTIONAL + 68, 3},         /* console subsystem */
        {OPTIONAL + 72, 0x100000},  /* reserved stack */
        {OPTIONAL + 108, 16},       /* number of data directories */
        {SECTION, 0x7865742e},      /* ".tex" */
        {SECTION + 4, 0x74},        /* "t" */
        {SECTION + 8, 3},           /* size in memory */
        {SECTION + 12, 0x1000},     /* address */
        {SECTION + 16, 0x200},      /* size in the file */
        {SECTION + 20, CODE},       /* offset in the file */
        {SECTION + 36, 0x60000020}, /* readable, executable code */
        {CODE, 0xc3c031},           /* xor eax, eax; ret */
    };
    uint8_t image[SAMPLE_BYTES] = {0};
    for (size_t i = 0; i < sizeof(fields) / sizeof(fields[0]); i++) {
        for (size_t byte = 0; byte < 4; byte++)
            image[fields[i].offset + byte] = (uint8_t)(fields[i].value >> (8 * byte));
    }
    return cs_file_write_atomic(path, image, sizeof(image), 0600, err);
}

enum cs_rc doctor_sample_check_options(const struct cli_args *args, struct cs_err *err)
{
    const char *value = NULL;
    long timeout_s = 0;
    CS_TRY(cli_need(args, "url", &value, err));
    CS_TRY(cli_need(args, "project", &value, err));
    CS_TRY(cli_need(args, "policy", &value, err));
    return cli_seconds(args, "timeout", MAX_TIMEOUT_S, &timeout_s, err);
}

/* Returns this process's environment with the connection options in front, or NULL if out of
 * memory. This keeps the API token off the command line of the child process. */
static char **connection_environment(const struct cli_args *args, struct cs_arena *a)
{
    static const struct cli_flag options[] = {CLI_GATEWAY_OPTIONS};
    const size_t n_options = sizeof(options) / sizeof(options[0]);
    size_t inherited = 0;
    size_t n = 0;
    while (environ[inherited] != NULL)
        inherited++;
    char **all = cs_arena_alloc(a, (n_options + inherited + 1) * sizeof(*all));
    if (all == NULL)
        return NULL;
    for (size_t i = 0; i < n_options; i++) {
        const char *name = options[i].environment;
        const char *value = name == NULL ? NULL : cli_value(args, options[i].name);
        if (value != NULL && (all[n++] = cs_arena_printf(a, "%s=%s", name, value)) == NULL)
            return NULL;
    }
    memcpy(all + n, environ, (inherited + 1) * sizeof(*all));
    return all;
}

static enum cs_rc check_result(const json_t *result, const char *output, struct cs_err *err)
{
    const char *error = cli_member(json_object_get(result, "error"), "message");
    if (*error != '\0')
        return cs_err_set(err, CS_RETRY, "%s", error);
    if (access(output, F_OK) == 0)
        return CS_OK;
    return cs_err_set(err, CS_RETRY, "signing request %s has the status %s: %s",
                      cli_member(result, "signingRequestId"), cli_member(result, "status"),
                      cli_member(json_object_get(result, "failure"), "message"));
}

/* A new idempotency key keeps a second run from reusing the first run's request. */
static enum cs_rc submit(const struct cli_args *args, const char *input, const char *output,
                         json_t **out, struct cs_err *err)
{
    char key[CS_UUID_TEXT];
    char timeout[24];
    long timeout_s = 120;
    struct doctor_process process;
    const char *configuration = cli_value(args, "configuration");
    cs_uuid_random(key);
    CS_TRY(cli_seconds(args, "timeout", MAX_TIMEOUT_S, &timeout_s, err));
    CS_TRY(cs_strf(timeout, sizeof(timeout), err, "%ld", timeout_s));
    const char *const argv[MAX_ARGUMENTS] = {"/proc/self/exe",
                                             "submit",
                                             input,
                                             "--json",
                                             "--output",
                                             output,
                                             "--project",
                                             cli_value(args, "project"),
                                             "--policy",
                                             cli_value(args, "policy"),
                                             "--description",
                                             "Test by countersign doctor",
                                             "--idempotency-key",
                                             key,
                                             "--timeout",
                                             timeout,
                                             "--cancel-after",
                                             timeout,
                                             configuration == NULL ? NULL : "--configuration",
                                             configuration};
    CS_AUTO(cs_arena) a = cs_arena_new(ARENA);
    char **environment = a == NULL ? NULL : connection_environment(args, a);
    if (environment == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    CS_TRY(doctor_process_start(argv, environment, NULL, &process, err));
    *out = doctor_process_finish(&process, err);
    return *out == NULL ? CS_RETRY : check_result(*out, output, err);
}

enum cs_rc doctor_sample_sign(const struct cli_args *args, char *summary, size_t size,
                              struct cs_err *err)
{
    const char *temporary = getenv("TMPDIR"); /* NOLINT(concurrency-mt-unsafe) */
    const char *sample = cli_value(args, "sample");
    char directory[PATH_MAX - 32];
    char input[PATH_MAX];
    char output[PATH_MAX];
    CS_AUTO(json_t) result = NULL;
    CS_TRY(cs_strf(directory, sizeof(directory), err, "%s/countersign-doctor-XXXXXX",
                   temporary != NULL && *temporary != '\0' ? temporary : "/tmp"));
    if (mkdtemp(directory) == NULL)
        return cs_file_failed(NULL, "creating a temporary directory", err);
    snprintf(input, sizeof(input), "%s/countersign-doctor.exe", directory);
    snprintf(output, sizeof(output), "%s/signed", directory);
    const int64_t started_ms = cs_monotonic_ms();
    enum cs_rc rc = sample == NULL ? write_executable(input, err) : CS_OK;
    if (rc == CS_OK)
        rc = submit(args, sample == NULL ? input : sample, output, &result, err);
    if (rc == CS_OK)
        snprintf(summary, size, "signing request %s was signed and downloaded in %.1f s",
                 cli_member(result, "signingRequestId"),
                 (double)(cs_monotonic_ms() - started_ms) / 1000);
    unlink(input);
    unlink(output);
    rmdir(directory);
    return rc;
}
