/* Fuzzes command-line parsing. Each line of the input is one argument. Run it with tests/fuzz/run.
 * SPDX-License-Identifier: Apache-2.0 */
#include "args.h"
#include "fuzz/fuzz.h"

#include <assert.h>

enum { ARGUMENTS = 300 };

static const struct cli_flag flags[] = {
    {"project", CLI_VALUE, "COUNTERSIGN_PROJECT", NULL, "a value"},
    {"output", CLI_VALUE, NULL, NULL, "has -o"},
    {"parameter", CLI_LIST, NULL, NULL, "may be repeated"},
    {"timeout", CLI_VALUE, NULL, "600", "has a fallback"},
    {"json", CLI_SWITCH, NULL, NULL, "takes none"},
    CLI_FLAGS_END,
};

static void look(const struct cli_args *a, int argc)
{
    const char *value = NULL;
    const char *const *words = NULL;
    assert(cli_words(a, &words) <= (size_t)argc);
    assert(cli_value(a, "timeout") != NULL);
    for (size_t i = 0; cli_nth(a, "parameter", i) != NULL; i++)
        assert(i < (size_t)argc);
    for (const struct cli_flag *f = flags; f->name != NULL; f++) {
        if (cli_need(a, f->name, &value, NULL) == CS_OK)
            assert(value[0] != '\0');
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    char *argv[ARGUMENTS];
    int argc = 0;
    struct cli_args *a = NULL;
    struct cs_err err = {0};
    struct cs_bytes in = cs_bytes(data, size);
    while (in.len > 0 && argc < ARGUMENTS)
        argv[argc++] = fuzz_line(&in);
    if (cli_args_parse(flags, argc, argv, &a, &err) == CS_OK)
        look(a, argc);
    else
        assert(err.msg[0] != '\0');
    cli_args_free(a);
    while (argc > 0)
        free(argv[--argc]);
    return 0;
}
