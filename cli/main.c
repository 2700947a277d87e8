/* countersign: the command line for CI jobs, administrators and auditors. With CLI_ADMIN it is
 * countersign-admin, which also has the commands that need the servers' libraries.
 * SPDX-License-Identifier: Apache-2.0 */
#include "client/profile.h"
#include "commands.h"
#include "completion.h"
#include "exec_admin.h"
#include "help.h"
#include "man_pages.h"
#include "output.h"
#include "tables/admin.h"

#include <stdio.h>
#include <string.h>

static bool has(int argc, char **argv, const char *word)
{
    for (int i = 0; i < argc; i++) {
        if (strcmp(argv[i], word) == 0)
            return true;
    }
    return false;
}

static int run(const struct cli_command *c, int argc, char **argv)
{
    CS_AUTO(cli_args) args = NULL;
    struct cs_err err = {0};
    if (cli_args_parse(c->flags, argc, argv, &args, &err) != CS_OK ||
        cli_count_words(args, c->words, &err) != CS_OK) {
        const int status = cli_fail_early(has(argc, argv, "--json"), &err);
        fprintf(stderr, "Try: countersign %s --help\n", c->name);
        return status;
    }
    if (profile_apply(args, strcmp(c->name, "login") == 0, &err) != CS_OK)
        return cli_fail(args, &err);
    return c->run(args);
}

static int run_elsewhere(const char *what, int argc, char **argv)
{
    struct cs_err err = {0};
    exec_admin(what, argv, &err);
    return cli_fail_early(has(argc, argv, "--json"), &err);
}

static int no_command(int argc, char **argv)
{
    struct cs_err err = {0};
    if (argc > 1) {
        err.rc = cli_usage_error(&err, "there is no command '%.80s'", argv[1]);
        cli_fail_early(has(argc, argv, "--json"), &err);
        fputc('\n', stderr);
    }
    help_all(stderr);
    return CLI_USAGE;
}

/* The options that stand in the place of a command. */
static int about_itself(int argc, char **argv)
{
    struct cs_err err = {0};
    if (strcmp(argv[1], "--help") == 0) {
        help_all(stdout);
    } else if (strcmp(argv[1], "--version") == 0) {
        puts("countersign " CLI_VERSION);
    } else if (strcmp(argv[1], "--print-commands-markdown") == 0) {
        help_markdown();
    } else if (strcmp(argv[1], "--print-organization-markdown") == 0) {
#ifdef CLI_ADMIN
        config_print_reference();
#else
        return run_elsewhere(argv[1], argc, argv);
#endif
    } else if (strcmp(argv[1], "--write-manual") == 0 && argc == 3) {
        return man_pages_write(argv[2], &err) == CS_OK ? CLI_DONE : cli_fail(NULL, &err);
    } else if (strcmp(argv[1], "--complete") == 0 && argc > 2) {
        completion_print_candidates(argc - 2, argv + 2);
    } else {
        return no_command(argc, argv);
    }
    return CLI_DONE;
}

int main(int argc, char **argv)
{
    int words = 0;
    if (argc < 2)
        return no_command(argc, argv);
    const struct cli_command *c = commands_find(argc - 1, argv + 1, &words);
    if (c == NULL)
        return about_itself(argc, argv);
    if (has(argc, argv, "--help")) {
        help_one(stdout, c);
        return CLI_DONE;
    }
    if (c->run == NULL)
        return run_elsewhere(c->name, argc, argv);
    return run(c, argc - 1 - words, argv + 1 + words);
}
