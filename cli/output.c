/* Prints results and errors as text or JSON.
 * SPDX-License-Identifier: Apache-2.0 */
#include "output.h"

#include "base/atomic_output.h"
#include "base/str.h"
#include "cli.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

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
    fprintf(stderr, "countersign: %s\n", err->msg);
    if (as_json)
        cli_print_json(json_pack("{s:{s:s,s:s,s:i},s:s*}", "error", "code", code, "message",
                                 err->msg, "exitStatus", (int)status, "signingRequestId",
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
    CS_AUTO_BUF shown = CS_BUF_INIT(1 << 20);
    cs_ignore(cs_text_show(&shown, text, strlen(text), NULL), "what does not fit is left out");
    fwrite(shown.ptr, 1, shown.len, stdout);
}

const char *cli_user_text(const json_t *user, char out[CLI_USER_TEXT])
{
    enum { LONGEST_NAME = 250 };
    CS_AUTO_BUF shown = CS_BUF_INIT(1 << 16);
    const char *slug = cli_member(user, "slug");
    const char *name = cli_member(user, "name");
    cs_ignore(cs_text_show(&shown, name, strlen(name), NULL), "what does not fit is left out");
    name = shown.len == 0 ? "" : (const char *)shown.ptr;
    const int n = (int)cs_utf8_fit(name, shown.len, LONGEST_NAME);
    const bool both = slug[0] != '\0' && n > 0; /* an older gateway sends no slug */
    snprintf(out, CLI_USER_TEXT, "%s%.100s%s%.*s%s",
             json_is_true(json_object_get(user, "isCi")) ? "[CI] " : "", slug, both ? " (" : "", n,
             name, both ? ")" : "");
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
    const char *v = json_string_value(json_object_get(j, name));
    return v == NULL ? "" : v;
}
