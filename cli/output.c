/* Prints results and errors as text or JSON.
 * SPDX-License-Identifier: Apache-2.0 */
#include "output.h"

#include "base/atomic_output.h"
#include "base/str.h"
#include "cli.h"
#include "codec/json_members.h"

#include <ctype.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

enum { MAX_ESCAPED = 1 << 20 };

/* Some CI systems ignore certain non-ASCII characters when they search for a command. */
static bool next_ascii_is(const char *text, char c)
{
    while ((unsigned char)*text >= 0x80)
        text++;
    return *text == c;
}

/* Azure Pipelines, TeamCity and GitHub Actions obey "##NAME[" anywhere in a line. GitHub Actions
 * also obeys "::" at the start of a line, even after whitespace. A space in the marker disables
 * both. */
static enum cs_rc add_escaped(struct cs_buf *out, const char *text, size_t n)
{
    CS_AUTO_BUF shown = CS_BUF_INIT(MAX_ESCAPED);
    bool at_start = true;
    cs_ignore(cs_text_show(&shown, text, n, NULL), "the rest of a very long text is left out");
    const char *p = cs_buf_cstr(&shown);
    const char *bracket = p == NULL ? NULL : strrchr(p, '[');
    for (; p != NULL && *p != '\0'; p++) {
        const bool marker =
            (*p == '#' && bracket != NULL && p < bracket) || (*p == ':' && at_start);
        CS_TRY(cs_buf_add(out, p, 1, NULL));
        if (marker && next_ascii_is(p + 1, *p))
            CS_TRY(cs_buf_add_str(out, " ", NULL));
        at_start = at_start && isgraph((unsigned char)*p) == 0;
    }
    return CS_OK;
}

static void print_escaped(FILE *to, const char *text, size_t n)
{
    CS_AUTO_BUF shown = CS_BUF_INIT(MAX_ESCAPED);
    cs_ignore(add_escaped(&shown, text, n), "the rest of a very long text is left out");
    if (shown.len > 0)
        fwrite(shown.ptr, 1, shown.len, to);
}

const char *cli_escape(const char *text, char *out, size_t size)
{
    CS_AUTO_BUF shown = CS_BUF_INIT(MAX_ESCAPED);
    cs_ignore(add_escaped(&shown, text, strlen(text)), "the rest of a very long text is left out");
    const char *all = cs_buf_cstr(&shown);
    cs_str_cut(out, size, all == NULL ? "" : all);
    return out;
}

/* A message can quote other users. Some messages have several lines, but a refusal has one: a line
 * break in it comes from a user's text, such as the reason for a freeze. */
static void print_error(const char *message, bool one_line)
{
    fputs("countersign: ", stderr);
    do {
        const size_t n = strcspn(message, one_line ? "" : "\n");
        print_escaped(stderr, message, n);
        fputc('\n', stderr);
        message += n;
    } while (*message++ != '\0');
}

/* Older gateways describe a revoked token as mistyped. */
static const char *message_of(const struct cs_err *err)
{
    if (strcmp(err->code, "token.mistyped") == 0 || strcmp(err->code, "token.unknown") == 0)
        return "authentication failed: the API token is invalid, expired or revoked";
    return err->msg;
}

static enum cli_exit exit_of(const struct cs_err *err)
{
    static const struct {
        const char *code;
        enum cli_exit status;
    } codes[] = {{CLI_USAGE_CODE, CLI_USAGE},
                 {CLI_TIMEOUT_CODE, CLI_TIMED_OUT},
                 {CS_OUTPUT_FAILED, CLI_FAILED}};
    for (size_t i = 0; i < sizeof(codes) / sizeof(codes[0]); i++) {
        if (strcmp(codes[i].code, err->code) == 0)
            return codes[i].status;
    }
    return err->rc == CS_DENIED  ? CLI_NOT_ALLOWED
           : err->rc == CS_RETRY ? CLI_UNREACHABLE
                                 : CLI_FAILED;
}

static int fail(bool as_json, const struct cs_err *err, const char *request_id)
{
    const enum cli_exit status = exit_of(err);
    const char *code = err->code[0] != '\0' ? err->code : cs_rc_name(err->rc);
    print_error(message_of(err), err->rc == CS_DENIED);
    if (as_json)
        cli_print_json(json_pack("{s:{s:s,s:s,s:i},s:s*}", "error", "code", code, "message",
                                 message_of(err), "exitStatus", (int)status, "signingRequestId",
                                 request_id));
    return (int)status;
}

int cli_fail_early(bool as_json, const struct cs_err *err)
{
    return fail(as_json, err, NULL);
}

int cli_fail_with_request(const struct cli_args *args, const struct cs_err *err,
                          const char *request_id)
{
    return fail(cli_wants_json(args), err, request_id);
}

int cli_fail(const struct cli_args *args, const struct cs_err *err)
{
    return cli_fail_early(args != NULL && cli_wants_json(args), err);
}

bool cli_wants_json(const struct cli_args *args)
{
    return cli_switch(args, "json");
}

void cli_print_json(json_t *document)
{
    json_dumpf(document, stdout, JSON_INDENT(2));
    putchar('\n');
    json_decref(document);
}

json_t *cli_json_path(const char *text)
{
    char mended[CS_OUTPUT_PATH];
    cs_str_cut(mended, sizeof(mended), text);
    cs_utf8_mend(mended);
    return json_string(mended);
}

void cli_print_escaped(const char *text)
{
    print_escaped(stdout, text, strlen(text));
}

const char *cli_user_text(const json_t *user, char out[CLI_USER_TEXT])
{
    char slug[101];
    char name[251];
    cli_escape(cli_member(user, "slug"), slug, sizeof(slug));
    cli_escape(cli_member(user, "name"), name, sizeof(name));
    const bool both = slug[0] != '\0' && name[0] != '\0'; /* an older gateway sends no slug */
    snprintf(out, CLI_USER_TEXT, "%s%s%s%s%s", cs_json_is_true(user, "isCi") ? "[CI] " : "", slug,
             both ? " (" : "", name, both ? ")" : "");
    return out;
}

void cli_printf(const struct cli_args *args, const char *fmt, ...)
{
    va_list ap;
    if (cli_wants_json(args))
        return;
    va_start(ap, fmt);
    vprintf(fmt, ap);
    va_end(ap);
}

const char *cli_member(const json_t *j, const char *name)
{
    return cs_json_text(j, name);
}
