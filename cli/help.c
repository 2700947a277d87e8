/* Formats the help text and the Markdown reference.
 * SPDX-License-Identifier: Apache-2.0 */
#include "help.h"

#include "connection_options.h"

#include <string.h>

enum { WIDTH = 80, NAME_WIDTH = 15, OPTION_INDENT = 6 };

const struct help_status help_statuses[] = {
    {CLI_DONE, "Success"},
    {1, "`compare` or `config diff --exit-code` found a difference"},
    {CLI_FAILED,
     "The request failed, the gateway rejected the input, or a file could not be read or written"},
    {CLI_DENIED, "The request was denied or canceled"},
    {CLI_TIMED_OUT, "`--timeout` expired; the request or configuration change continues"},
    {CLI_NOT_ALLOWED, "Authentication failed, the user lacks permission, or signing is frozen"},
    {CLI_UNREACHABLE, "The gateway or Kafka is unreachable, or did not respond in time"},
    {10, "`verify`: no signing request matches the file"},
    {11, "`verify`: the file was submitted, but this copy is not signed"},
    {12, "`verify`: the file was modified after signing"},
    {13, "`verify`: the file was signed elsewhere"},
    {14, "`verify`: the result is inconclusive"},
    {CLI_USAGE, "Usage error, such as an unknown option, a missing or invalid value, or a command "
                "that is not installed"},
    {0, NULL}};
const char help_audit_statuses[] =
    "The `audit` commands use 64 and their own statuses: 0 passed, 1 integrity violation, 2 "
    "incomplete log, 3 unauthorized signature or change, 4 cannot verify.";
const char help_json[] =
    "With `--json`, the result is printed as JSON on standard output. So is an error: "
    "`{\"error\":{\"code\":...,\"message\":...,\"exitStatus\":...}}`.";
const char help_needs_admin[] =
    "Requires `countersign-admin`, which is part of a full installation.";

/* --- options ---------------------------------------------------------------------------------- */

static bool has_option(const struct cli_flag *f, const char *name)
{
    while (f->name != NULL && strcmp(f->name, name) != 0)
        f++;
    return f->name != NULL;
}

/* The first option of each set shows whether a command uses that set. For example, `trust floor`
 * has an --organization-id of its own, and no --url. */
static bool is_connection_option(const struct cli_command *c, const char *name)
{
    static const struct cli_flag gateway[] = {CLI_GATEWAY_OPTIONS, CLI_FLAGS_END};
    static const struct cli_flag kafka[] = {CLI_KAFKA_OPTIONS, CLI_FLAGS_END};
    static const struct cli_flag audit_log[] = {
        {.name = "log"}, {.name = "ca-file"}, CLI_FLAGS_END};
    static const struct cli_flag *const sets[] = {gateway, kafka, audit_log};
    for (size_t i = 0; i < sizeof(sets) / sizeof(sets[0]); i++) {
        if (has_option(c->flags, sets[i]->name) && has_option(sets[i], name))
            return strcmp(name, "json") != 0;
    }
    return false;
}

const struct cli_flag *help_option_at(const struct cli_command *c, enum help_section section,
                                      size_t i)
{
    const struct cli_flag *json = NULL; /* nearly every command has it, so it comes last */
    for (const struct cli_flag *f = c->flags; f->name != NULL; f++) {
        if (is_connection_option(c, f->name) != (section == HELP_CONNECTION_OPTIONS))
            continue;
        if (strcmp(f->name, "json") == 0)
            json = f;
        else if (i-- == 0)
            return f;
    }
    return i == 0 ? json : NULL;
}

const char *help_heading(enum help_section section)
{
    return section == HELP_OWN_OPTIONS ? "Options" : "Connection options";
}

const char *help_value(const struct cli_flag *f)
{
    if (f->kind == CLI_SWITCH)
        return "";
    return f->kind == CLI_EITHER ? "[=false]" : " VALUE";
}

bool help_has_short_form(const struct cli_flag *f)
{
    return strcmp(f->name, "output") == 0;
}

/* --- --help ----------------------------------------------------------------------------------- */

static const char *blank_before(const char *words)
{
    return *words != '\0' ? " " : "";
}

static void print_wrapped(FILE *to, int indent, const char *text)
{
    int column = 0;
    while (*text != '\0') {
        const int n = (int)strcspn(text, " ");
        if (column > 0 && column + 1 + n > WIDTH) {
            fputc('\n', to);
            column = 0;
        }
        const int gap = column == 0 ? indent : 1;
        fprintf(to, "%*s%.*s", gap, "", n, text);
        column += gap + n;
        text += n;
        text += strspn(text, " ");
    }
    fputc('\n', to);
}

static void print_option(FILE *to, const struct cli_flag *f)
{
    fprintf(to, "  --%s%s%s", f->name, help_value(f), help_has_short_form(f) ? ", -o VALUE" : "");
    if (f->kind == CLI_LIST)
        fputs("  (repeatable)", to);
    if (f->environment != NULL)
        fprintf(to, "  (or %s)", f->environment);
    if (f->fallback != NULL && *f->fallback != '\0')
        fprintf(to, "  (default: %s)", f->fallback);
    fputc('\n', to);
    print_wrapped(to, OPTION_INDENT, f->prose);
}

static void print_examples(FILE *to, const char *lines)
{
    fputs("\nExamples:\n", to);
    while (*lines != '\0') {
        const size_t n = strcspn(lines, "\n");
        fprintf(to, "  %.*s\n", (int)n, lines);
        lines += n + (lines[n] == '\n' ? 1 : 0);
    }
}

static void print_subcommands(FILE *to, const char *group)
{
    const struct cli_command *c = NULL;
    size_t width = 0;
    for (size_t i = 0; (c = commands_at(i)) != NULL; i++) {
        const char *rest = commands_below(c, group);
        if (rest != NULL && strlen(rest) > width)
            width = strlen(rest);
    }
    fputs("\nCommands:\n", to);
    for (size_t i = 0; (c = commands_at(i)) != NULL; i++) {
        const char *rest = commands_below(c, group);
        if (rest != NULL)
            fprintf(to, "  %-*s  %s\n", (int)width, rest, c->summary);
    }
    fprintf(to, "\nRun 'countersign %s COMMAND --help' for options and examples.\n", group);
}

static void print_command(FILE *to, const struct cli_command *c)
{
    char alias[COMMAND_NAME];
    const struct cli_flag *f = NULL;
    const char *words = commands_operands(c);
    const bool group = commands_is_group(c->name);
    fprintf(to, "%s\n\nUsage: countersign %s%s%s%s\n", c->summary, c->name, blank_before(words),
            words, c->flags->name != NULL ? " [OPTION]..." : "");
    if (group)
        fprintf(to, "       countersign %s COMMAND [OPTION]...\n", c->name);
    if (commands_alias(c->name, alias))
        fprintf(to, "Alias: countersign %s\n", alias);
    fputc('\n', to);
    print_wrapped(to, 0, c->description);
    if (group)
        print_subcommands(to, c->name);
    print_examples(to, c->examples);
    for (enum help_section s = 0; s < HELP_SECTIONS; s++) {
        for (size_t i = 0; (f = help_option_at(c, s, i)) != NULL; i++) {
            if (i == 0)
                fprintf(to, "\n%s:\n", help_heading(s));
            print_option(to, f);
        }
    }
}

static void print_overview(FILE *to)
{
    char alias[COMMAND_NAME];
    fputs("Usage: countersign COMMAND [OPTION]...\n", to);
    for (const struct command_topic *t = command_topics; t->name != NULL; t++) {
        if (t->heading != NULL)
            fprintf(to, "\n%s:\n", t->heading);
        fprintf(to, "  %-*s %s", NAME_WIDTH, t->name, commands_summary(t->name));
        if (commands_alias(t->name, alias))
            fprintf(to, " (alias: %s)", alias);
        fputc('\n', to);
    }
    print_examples(to, commands_at(0)->examples);
    fputs("\nExit status: 0 success, 2 failed, 3 denied or canceled, 4 timed out,\n"
          "5 not authorized, 6 unreachable, 64 usage error. For those of compare and audit,\n"
          "see countersign(1).\n\n"
          "Run 'countersign COMMAND --help' for a command's options and examples.\n",
          to);
}

void help_print(FILE *to, const struct command_path *path)
{
    if (path->command != NULL) {
        print_command(to, path->command);
    } else if (path->words == 0) {
        print_overview(to);
    } else {
        fprintf(to, "%s\n\nUsage: countersign %s COMMAND [OPTION]...\n",
                commands_summary(path->name), path->name);
        print_subcommands(to, path->name);
    }
    if (strcmp(path->name, "audit") == 0) {
        fputc('\n', to);
        print_wrapped(to, 0, help_audit_statuses);
    }
}

/* --- the Markdown reference ------------------------------------------------------------------- */

static void flag_markdown(const struct cli_flag *f)
{
    const char *either = f->kind == CLI_EITHER ? ", `=false`" : "";
    printf("| `--%s`%s%s | %s | %s | %s |\n", f->name, help_has_short_form(f) ? ", `-o`" : "",
           f->kind == CLI_LIST ? " (repeatable)" : either,
           f->environment == NULL ? "" : f->environment, f->fallback == NULL ? "" : f->fallback,
           f->prose);
}

static void command_markdown(const struct cli_command *c)
{
    char alias[COMMAND_NAME];
    const struct cli_flag *f = NULL;
    const char *words = commands_operands(c);
    printf("\n## countersign %s\n\n`countersign %s%s%s`\n\n%s. %s\n", c->name, c->name,
           blank_before(words), words, c->summary, c->description);
    if (commands_alias(c->name, alias))
        printf("\nAlias: `countersign %s`\n", alias);
    if (c->run == NULL)
        printf("\n%s\n", help_needs_admin);
    printf("\n```sh\n%s```\n", c->examples);
    for (enum help_section s = 0; s < HELP_SECTIONS; s++) {
        for (size_t i = 0; (f = help_option_at(c, s, i)) != NULL; i++) {
            if (i == 0)
                printf(
                    "\n| %s | Environment | Default | Description |\n| --- | --- | --- | --- |\n",
                    help_heading(s));
            flag_markdown(f);
        }
    }
}

static void index_markdown(const struct command_topic *t)
{
    const struct cli_command *c = NULL;
    if (t->heading != NULL)
        printf("\n### %s\n\n", t->heading);
    for (size_t i = 0; (c = commands_at(i)) != NULL; i++) {
        if (strcmp(c->name, t->name) != 0 && commands_below(c, t->name) == NULL)
            continue;
        printf("- [`%s`](#countersign-", c->name);
        for (const char *p = c->name; *p != '\0'; p++)
            putchar(*p == ' ' ? '-' : *p);
        printf("): %s\n", c->summary);
    }
}

void help_markdown(void)
{
    const struct cli_command *c = NULL;
    puts("\n## Commands");
    for (const struct command_topic *t = command_topics; t->name != NULL; t++)
        index_markdown(t);
    puts("\n## Exit status\n\n| Status | Meaning |\n| --- | --- |");
    for (const struct help_status *s = help_statuses; s->meaning != NULL; s++)
        printf("| %d | %s |\n", s->status, s->meaning);
    printf("\n%s\n\n%s\n", help_audit_statuses, help_json);
    for (size_t i = 0; (c = commands_at(i)) != NULL; i++)
        command_markdown(c);
}
