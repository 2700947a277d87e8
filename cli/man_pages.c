/* Formats the man pages in man(7) syntax.
 * SPDX-License-Identifier: Apache-2.0 */
#include "man_pages.h"

#include "base/file.h"
#include "base/str.h"
#include "commands.h"
#include "help.h"

#include <ctype.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>

enum { NAME_ROOM = 80 };

/* Escapes hyphens and quotes so that they can be copied from the page, and sets `code` in bold. */
static void put_escaped(FILE *to, const char *s)
{
    bool code = false;
    if (*s == '.')
        fputs("\\&", to);
    for (; *s != '\0'; s++) {
        if (*s == '`') {
            code = !code;
            fputs(code ? "\\fB" : "\\fR", to);
        } else if (*s == '-') {
            fputs("\\-", to);
        } else if (*s == '\\') {
            fputs("\\e", to);
        } else if (*s == '\'') {
            fputs("\\(aq", to);
        } else {
            fputc(*s, to);
        }
    }
}

/* Prints 'before' as raw roff, followed by 's' escaped. */
static void put_line(FILE *to, const char *before, const char *s)
{
    fputs(before, to);
    put_escaped(to, s);
    fputc('\n', to);
}

static const char *page_of(const struct cli_command *c, char out[NAME_ROOM])
{
    snprintf(out, NAME_ROOM, "countersign-%s", c->name);
    for (char *blank = strchr(out, ' '); blank != NULL; blank = strchr(blank, ' '))
        *blank = '-';
    return out;
}

/* Turns off hyphenation and justification, so that options and variables are not split. */
static void put_header(FILE *to, const char *page, const char *summary)
{
    fputs(".TH ", to);
    for (const char *p = page; *p != '\0'; p++)
        fputc(toupper((unsigned char)*p), to);
    fputs(" 1 " CLI_VERSION_DATE " \"countersign " CLI_VERSION "\" \"Countersign Manual\"\n"
          ".nh\n.ad l\n.SH NAME\n",
          to);
    put_escaped(to, page);
    put_line(to, " \\- ", summary);
}

static void put_option(FILE *to, const struct cli_flag *f)
{
    fputs(".TP\n\\fB\\-\\-", to);
    put_escaped(to, f->name);
    fprintf(to, "\\fI%s\\fR\n", help_value(f));
    put_line(to, "", f->prose);
    if (f->kind == CLI_LIST)
        fputs("May be repeated.\n", to);
    if (f->environment != NULL)
        put_line(to, ".br\nEnvironment: ", f->environment);
    if (f->fallback != NULL)
        put_line(to, ".br\nDefault: ", f->fallback);
}

static void command_page(FILE *to, const char *page, const struct cli_command *c)
{
    put_header(to, page, c->summary);
    put_line(to, ".SH SYNOPSIS\n.B countersign ", c->name);
    if (*commands_operands(c) != '\0')
        put_line(to, ".I ", commands_operands(c));
    if (c->flags->name != NULL)
        fputs(".RI [ OPTION ]...\n", to);
    put_line(to, ".SH DESCRIPTION\n", c->summary);
    if (c->run == NULL)
        put_line(to, ".PP\n", help_needs_admin);
    if (c->flags->name != NULL)
        fputs(".SH OPTIONS\n", to);
    for (const struct cli_flag *f = c->flags; f->name != NULL; f++)
        put_option(to, f);
    fputs(".SH SEE ALSO\n.BR countersign (1)\nfor profiles and the exit status.\n", to);
}

static void main_page(FILE *to, const char *page)
{
    const struct cli_command *c = NULL;
    char name[NAME_ROOM];
    put_header(to, page, "has files and hashes signed by a Countersign installation");
    fputs(".SH SYNOPSIS\n.B countersign\n.I COMMAND\n.RI [ OPTION ]...\n", to);
    put_line(
        to, ".SH DESCRIPTION\n",
        "The command line for build jobs, administrators and auditors. An option counts before its "
        "variable in the environment, and that before the profile which `countersign login` kept. "
        "A profile's token goes to the profile's own gateway alone.");
    put_line(to, ".PP\n", help_json);
    fputs(".SH COMMANDS\n", to);
    for (size_t i = 0; (c = commands_at(i)) != NULL; i++) {
        put_line(to, ".TP\n.B ", c->name);
        put_line(to, "", c->summary);
        fputs(".br\n.BR ", to);
        put_escaped(to, page_of(c, name));
        fputs(" (1)\n", to);
    }
    put_line(to, ".SH FILES\n.TP\n.I ", "$XDG_STATE_HOME/countersign/session.json");
    put_line(
        to, "",
        "Profiles, tokens and sessions, readable by their owner alone; below .local/state in the "
        "home directory without that variable. `COUNTERSIGN_SESSION_FILE` names another file.");
    fputs(".SH EXIT STATUS\n", to);
    for (const struct help_status *s = help_statuses; s->meaning != NULL; s++) {
        fprintf(to, ".TP\n.B %d\n", s->status);
        put_line(to, "", s->meaning);
    }
    put_line(to, ".PP\n", help_audit_statuses);
}

/* Writes the page of command 'c', or the main page if 'c' is NULL. */
static enum cs_rc write_page(const char *directory, const struct cli_command *c, struct cs_err *err)
{
    char name[NAME_ROOM];
    char path[PATH_MAX];
    char *roff = NULL;
    size_t size = 0;
    const char *page = c == NULL ? "countersign" : page_of(c, name);
    CS_TRY(cs_strf(path, sizeof(path), err, "%s/%s.1", directory, page));
    FILE *to = open_memstream(&roff, &size);
    if (to == NULL)
        return cs_err_set(err, CS_NOMEM, "no memory");
    if (c == NULL)
        main_page(to, page);
    else
        command_page(to, page, c);
    const enum cs_rc rc = fclose(to) == 0 ? cs_file_write_atomic(path, roff, size, 0644, err)
                                          : cs_err_set(err, CS_NOMEM, "no memory");
    free(roff);
    return rc;
}

enum cs_rc man_pages_write(const char *directory, struct cs_err *err)
{
    const struct cli_command *c = NULL;
    if (*directory == '\0')
        return cs_err_set(err, CS_INVALID, "a directory is expected");
    CS_TRY(cs_mkdir_p(directory, 0755, err));
    for (size_t i = 0; (c = commands_at(i)) != NULL; i++)
        CS_TRY(write_page(directory, c, err));
    return write_page(directory, NULL, err);
}
