/* Formats the help text and the Markdown reference.
 * SPDX-License-Identifier: Apache-2.0 */
#include "help.h"

#include "commands.h"

const struct help_status help_statuses[] = {
    {CLI_DONE, "done"},
    {1, "`compare`: more than signatures differs"},
    {CLI_FAILED, "failed: the request failed, the gateway refused the input, or a file could not "
                 "be read or written"},
    {CLI_DENIED, "the request was denied or canceled"},
    {CLI_TIMED_OUT,
     "`--timeout` is over; the request, or the change of the configuration, goes on"},
    {CLI_NOT_ALLOWED,
     "not allowed: the token is unknown, revoked or may not do this, or it is frozen"},
    {CLI_UNREACHABLE, "unreachable: the gateway or Kafka did not answer, or not in time"},
    {CLI_USAGE, "the call itself is wrong: an unknown option, a missing or malformed value, a "
                "command that is not installed"},
    {0, NULL}};
const char help_audit_statuses[] = "The `audit` commands have their own: 0 pass, 1 integrity, 2 "
                                   "incomplete, 3 unauthorized, 4 cannot verify; and 64.";
const char help_json[] = "With `--json` the answer is JSON on standard output, a failure too: "
                         "`{\"error\":{\"code\":...,\"message\":...,\"exitStatus\":...}}`.";
const char help_needs_admin[] = "Needs `countersign-admin`, which a full installation has.";

static const char *blank_before(const char *words)
{
    return *words != '\0' ? " " : "";
}

const char *help_value(const struct cli_flag *f)
{
    if (f->kind == CLI_SWITCH)
        return "";
    return f->kind == CLI_EITHER ? "[=false]" : " VALUE";
}

void help_one(FILE *to, const struct cli_command *c)
{
    const char *words = commands_operands(c);
    fprintf(to, "usage: countersign %s%s%s%s\n%s\n", c->name, blank_before(words), words,
            c->flags->name != NULL ? " [--option value]..." : "", c->summary);
    for (const struct cli_flag *f = c->flags; f->name != NULL; f++) {
        fprintf(to, "\n  --%s%s", f->name, help_value(f));
        if (f->environment != NULL)
            fprintf(to, "  (or %s)", f->environment);
        if (f->fallback != NULL)
            fprintf(to, "  (default %s)", f->fallback);
        fprintf(to, "\n      %s\n", f->prose);
    }
}

void help_all(FILE *to)
{
    const struct cli_command *c = NULL;
    fputs("usage: countersign COMMAND [--option value]...\n"
          "       countersign COMMAND --help\n\n",
          to);
    for (size_t i = 0; (c = commands_at(i)) != NULL; i++)
        fprintf(to, "  %-24s %s\n", c->name, c->summary);
    fputs("\nExit status: 0 done, 2 failed, 3 denied or canceled, 4 timed out, 5 not allowed,\n"
          "6 unreachable, 64 usage. compare: 1 when more than signatures differs. The audit\n"
          "commands: 0 pass, 1 integrity, 2 incomplete, 3 unauthorized, 4 cannot verify.\n",
          to);
}

static void flag_markdown(const struct cli_flag *f)
{
    const char *either = f->kind == CLI_EITHER ? ", `=false`" : "";
    printf("| `--%s`%s | %s | %s | %s |\n", f->name,
           f->kind == CLI_LIST ? " (may be repeated)" : either,
           f->environment == NULL ? "" : f->environment, f->fallback == NULL ? "" : f->fallback,
           f->prose);
}

void help_markdown(void)
{
    const struct cli_command *c = NULL;
    puts("\n## Exit status\n\n| status | meaning |\n| --- | --- |");
    for (const struct help_status *s = help_statuses; s->meaning != NULL; s++)
        printf("| %d | %s |\n", s->status, s->meaning);
    printf("\n%s\n\n%s\n", help_audit_statuses, help_json);
    for (size_t i = 0; (c = commands_at(i)) != NULL; i++) {
        const char *words = commands_operands(c);
        printf("\n## countersign %s\n\n`countersign %s%s%s`\n\n%s\n", c->name, c->name,
               blank_before(words), words, c->summary);
        if (c->run == NULL)
            printf("\n%s\n", help_needs_admin);
        if (c->flags->name != NULL)
            puts("\n| option | environment | default | meaning |\n| --- | --- | --- | --- |");
        for (const struct cli_flag *f = c->flags; f->name != NULL; f++)
            flag_markdown(f);
    }
}
