/* Joins the command tables of the individual modules.
 * SPDX-License-Identifier: Apache-2.0 */
#include "commands.h"

#include <string.h>

static const struct cli_command *const groups[] = {cli_login,
                                                   cli_profiles,
                                                   cli_people,
                                                   cli_requests,
                                                   cli_resign,
                                                   cli_compare,
                                                   cli_convert_script,
                                                   cli_configuration,
                                                   cli_config,
                                                   cli_policy,
                                                   cli_freeze,
                                                   cli_trust,
                                                   cli_certificates,
                                                   cli_keys,
                                                   cli_audit,
                                                   cli_events,
                                                   cli_top,
                                                   cli_completion,
                                                   NULL};

const struct cli_command *commands_at(size_t i)
{
    for (size_t g = 0; groups[g] != NULL; g++) {
        for (const struct cli_command *c = groups[g]; c->name != NULL; c++) {
            if (i-- == 0)
                return c;
        }
    }
    return NULL;
}

/* Returns the number of words in the command's name if argv starts with it, and 0 otherwise. */
static int matches(const struct cli_command *c, int argc, char **argv)
{
    int words = 0;
    for (const char *p = c->name; *p != '\0'; words++) {
        const size_t n = strcspn(p, " ");
        if (words >= argc || strlen(argv[words]) != n || strncmp(argv[words], p, n) != 0)
            return 0;
        p += n + (p[n] == ' ' ? 1 : 0);
    }
    return words;
}

const struct cli_command *commands_find(int argc, char **argv, int *words)
{
    const struct cli_command *best = NULL;
    const struct cli_command *c = NULL;
    *words = 0;
    for (size_t i = 0; (c = commands_at(i)) != NULL; i++) {
        const int n = matches(c, argc, argv);
        if (n > *words) {
            best = c;
            *words = n;
        }
    }
    return best;
}

const char *commands_operands(const struct cli_command *c)
{
    return strcmp(c->words, CLI_ANY_WORDS) == 0 ? "" : c->words;
}
