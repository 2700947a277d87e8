/* Loads the Kafka options of a configuration file; see kafka.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "kafka.h"

#include "base/str.h"
#include "codec/field.h"
#include "service/file.h"

#include <string.h>

enum { MAX_FOREIGN = 160, MAX_NAME = 100, MAX_PROBLEMS = 1 << 16 };

/* The options of the file that belong to other programs. Loaded options borrow these rows. */
static struct cs_option foreign[MAX_FOREIGN + 1];
static char foreign_names[MAX_FOREIGN][MAX_NAME];

static bool is_used(const char *name)
{
    for (const struct cs_option *row = cs_options_common; row->name != NULL; row++) {
        if (strcmp(row->name, name) == 0)
            return true;
    }
    return cs_str_starts(name, "kafka.");
}

static void note_foreign(void *count, const struct file_option *option)
{
    size_t *n = count;
    if (is_used(option->name) || *n == MAX_FOREIGN)
        return;
    cs_str_cut(foreign_names[*n], MAX_NAME, option->name);
    foreign[*n] = (struct cs_option){.name = foreign_names[*n], .flags = CS_OPTION_FOREIGN};
    ++*n;
}

/* cs_options_load() reports the same problem afterward. */
static void ignore_problem(void *ctx, const char *where, const char *name, const char *what)
{
    (void)ctx, (void)where, (void)name, (void)what;
}

enum cs_rc cli_kafka_config(const char *path, struct cs_options **out, struct cs_err *err)
{
    static const struct cs_option *const tables[] = {cs_options_kafka, cs_options_common, foreign,
                                                     NULL};
    CS_AUTO_BUF problems = CS_BUF_INIT(MAX_PROBLEMS);
    char *argv[] = {cs_field_text("countersign"), cs_field_text("--config"), cs_field_text(path),
                    NULL};
    size_t n = 0;
    (void)file_read(path, note_foreign, ignore_problem, &n);
    if (cs_options_load("admin", tables, 3, argv, out, &problems) == CS_OK)
        return CS_OK;
    const char *text = cs_buf_cstr(&problems);
    return cs_err_set(err, CS_INVALID, "--config: %.*s",
                      text == NULL ? 0 : (int)strcspn(text, "\n"), text == NULL ? "" : text);
}
