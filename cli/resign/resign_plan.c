/* Applies the rules that decide what `resign` submits.
 * SPDX-License-Identifier: Apache-2.0 */
#include "resign_plan.h"

#include "base/buf.h"
#include "base/guard.h"
#include "base/hex.h"
#include "base/str.h"
#include "codec/json_members.h"
#include "crypto/hash.h"
#include "output.h"

#include <ctype.h>
#include <string.h>

enum { NAME = 256, NAME_MOST = 200, KEY = 400, ID_SHOWN = 8 };

json_t *resign_refusal(const char *code, const char *message)
{
    return json_pack("{s:s,s:s,s:s}", "state", RESIGN_NOT_SUBMITTED, "code", code, "message",
                     message);
}

/* --- files ------------------------------------------------------------------------------------ */

/* Reduces an untrusted name to a safe file name. */
static void safe_name(const char *from, char out[NAME])
{
    size_t n = 0;
    const char *back = strrchr(from, '\\');
    const char *p = cs_path_name(back == NULL ? from : back + 1);
    for (size_t left = strlen(p); left > 0;) {
        uint32_t cp = 0;
        const size_t len = cs_utf8_next(p, left, &cp);
        if (len == 0 || n + len > NAME_MOST)
            break;
        if (!cs_utf8_hidden(cp)) {
            memcpy(out + n, p, len);
            n += len;
        }
        p += len;
        left -= len;
    }
    out[n] = '\0';
    if (n == 0 || strcmp(out, ".") == 0 || strcmp(out, "..") == 0)
        memcpy(out, "file", sizeof("file"));
}

/* Makes a name unique: "setup.exe" of request 1a2b3c4d-... becomes "setup-1a2b3c4d.exe". */
static void distinct_name(const char *name, const char *id, char out[NAME])
{
    const char *dot = strrchr(name, '.');
    const size_t stem = dot == NULL || dot == name ? strlen(name) : (size_t)(dot - name);
    cs_ignore(cs_strf(out, NAME, NULL, "%.*s-%.*s%s", (int)stem, name, ID_SHOWN, id, name + stem),
              "NAME_MOST leaves room");
}

/* Names are compared in lowercase, because some file systems ignore case. */
static void lower(char *name)
{
    for (; *name != '\0'; name++)
        *name = (char)tolower((unsigned char)*name);
}

static void name_files(json_t *items)
{
    const char *id = NULL;
    json_t *item = NULL;
    char name[NAME];
    CS_AUTO(json_t) seen = json_object();
    json_object_foreach(items, id, item)
    {
        safe_name(cli_member(item, "fileName"), name);
        json_object_set_new(item, "name", json_string(name));
        lower(name);
        json_object_set_new(seen, name, json_integer(cs_json_integer(seen, name) + 1));
    }
    json_object_foreach(items, id, item)
    {
        char other[NAME];
        safe_name(cli_member(item, "fileName"), name);
        distinct_name(name, id, other);
        lower(name);
        if (cs_json_integer(seen, name) > 1)
            json_object_set_new(item, "name", json_string(other));
    }
}

static json_t *make_item(const json_t *row)
{
    json_t *item = json_pack(
        "{s:s,s:s,s:s,s:s,s:s,s:s,s:s}", "original", cli_member(row, "signingRequestId"),
        "fileName", cli_member(row, "fileName"), "sha256", cli_member(row, "sha256"), "project",
        cli_member(row, "projectSlug"), "policy", cli_member(row, "signingPolicySlug"), "signedAt",
        cli_member(row, "finishedAt"), "state", RESIGN_PLANNED);
    json_t *refusal = NULL;
    if (strcmp(cli_member(row, "status"), "Completed") != 0)
        refusal = resign_refusal("resign.not_signed", "the request was never signed");
    else if (cli_member(row, "sha256")[0] == '\0')
        refusal = resign_refusal(
            "resign.hash",
            "this request signed a hash, not a file; sign it again with 'countersign sign-hash'");
    if (refusal != NULL) {
        json_object_update(item, refusal);
        json_decref(refusal);
    }
    return item;
}

enum cs_rc resign_items(const json_t *rows, json_t **items, size_t *repeats, struct cs_err *err)
{
    char key[KEY];
    size_t i = 0;
    const json_t *row = NULL;
    CS_AUTO(json_t) all = json_object();
    CS_AUTO(json_t) files = json_object(); /* project and digest -> item */
    *repeats = 0;
    json_array_foreach(rows, i, row)
    {
        CS_AUTO(json_t) item = make_item(row);
        const char *id = cli_member(item, "original");
        CS_TRY(cs_strf(key, sizeof(key), err, "%s/%s", cli_member(item, "project"),
                       cli_member(item, "sha256")));
        const json_t *other = json_object_get(files, key);
        if (strcmp(cli_member(item, "state"), RESIGN_PLANNED) == 0 && other != NULL) {
            (*repeats)++;
            if (strcmp(cli_member(other, "signedAt"), cli_member(item, "signedAt")) >= 0)
                continue;
            json_object_del(all, cli_member(other, "original"));
        }
        json_object_set(all, id, item);
        if (strcmp(cli_member(item, "state"), RESIGN_PLANNED) == 0)
            json_object_set(files, key, item);
    }
    name_files(all);
    *items = CS_STEAL(all);
    return CS_OK;
}

/* --- signing policies ------------------------------------------------------------------------- */

const json_t *resign_policy(const json_t *policies, const char *project, const char *slug)
{
    size_t i = 0;
    const json_t *p = NULL;
    json_array_foreach(json_object_get(policies, "signingPolicies"), i, p)
    {
        if (cs_str_eq_nocase(cli_member(p, "projectSlug"), project) &&
            cs_str_eq_nocase(cli_member(p, "signingPolicySlug"), slug))
            return p;
    }
    return NULL;
}

static enum cs_rc format_users(const json_t *list, const char *last, char *out, size_t size,
                               struct cs_err *err)
{
    size_t i = 0;
    size_t at = strlen(out);
    const json_t *one = NULL;
    const size_t n = json_array_size(list);
    char user[CLI_USER_TEXT];
    json_array_foreach(list, i, one)
    {
        CS_TRY(cs_strf(out + at, size - at, err, "%s%s",
                       i == 0       ? ""
                       : i + 1 == n ? last
                                    : ", ",
                       cli_user_text(one, user)));
        at = strlen(out);
    }
    return CS_OK;
}

enum cs_rc resign_approvals(const json_t *policy, char *out, size_t size, struct cs_err *err)
{
    const json_int_t n = cs_json_integer(policy, "quorum");
    if (n == 0)
        return cs_strf(out, size, err, "no approval required");
    CS_TRY(cs_strf(out, size, err, "%lld approval%s, by ", (long long)n, n == 1 ? "" : "s"));
    return format_users(json_object_get(policy, "approvers"), n == 1 ? " or " : ", ", out, size,
                        err);
}

/* The remedy that is appended to the errors below. */
#define OTHER_CERTIFICATE                                                                          \
    "Switch the policy to another certificate first (set a successor or edit the policy; see "     \
    "docs/runbooks/revoked-certificate.md), or use --to POLICY"

static enum cs_rc check_policy(const json_t *p, const char *former, struct cs_err *err)
{
    const json_t *c = json_object_get(p, "certificate");
    const json_t *frozen = json_object_get(p, "frozen");
    const char *project = cli_member(p, "projectSlug");
    const char *policy = cli_member(p, "signingPolicySlug");
    const char *slug = cli_member(c, "slug");
    char who[200] = "";
    if (CS_GUARD("cli-resign-same") && former != NULL && cs_str_eq_nocase(slug, former))
        return cs_err_code(err, CS_INVALID, "resign.same_certificate",
                           "nothing was submitted: %s/%s still signs with '%s', the certificate "
                           "that you want to replace. " OTHER_CERTIFICATE,
                           project, policy, slug);
    if (CS_GUARD("cli-resign-revoked") && cli_member(c, "revoked")[0] != '\0')
        return cs_err_code(err, CS_INVALID, "resign.revoked",
                           "nothing was submitted: %s/%s signs with '%s', which was revoked on "
                           "%.10s. " OTHER_CERTIFICATE,
                           project, policy, slug, cli_member(c, "revoked"));
    if (frozen != NULL)
        return cs_err_code(
            err, CS_INVALID, "signing.frozen",
            "nothing was submitted: %s/%s is frozen by %.60s: %.200s. Run this again "
            "after the thaw",
            project, policy, cli_member(frozen, "by"), cli_member(frozen, "reason"));
    if (cs_json_is_true(p, "maySubmit"))
        return CS_OK;
    if (format_users(json_object_get(p, "submitters"), " or ", who, sizeof(who), NULL) != CS_OK)
        cs_utf8_mend(who);
    return cs_err_code(
        err, CS_DENIED, "resign.not_allowed",
        "nothing was submitted: you are not a submitter of %s/%s; use an API token of %s", project,
        policy, who[0] == '\0' ? "one of its submitters" : who);
}

static void refuse(json_t *item, const char *policy)
{
    char why[300];
    cs_ignore(cs_strf(why, sizeof(why), NULL,
                      "project %s has no signing policy '%s' that you can access; choose one with "
                      "--to POLICY",
                      cli_member(item, "project"), policy),
              "truncation is harmless");
    cs_utf8_mend(why);
    CS_AUTO(json_t) members = resign_refusal("resign.no_policy", why);
    json_object_update(item, members);
}

enum cs_rc resign_targets(json_t *items, const json_t *policies, const char *to, const char *former,
                          struct cs_err *err)
{
    const char *id = NULL;
    json_t *item = NULL;
    json_object_foreach(items, id, item)
    {
        const char *slug = to != NULL ? to : cli_member(item, "policy");
        const json_t *p = resign_policy(policies, cli_member(item, "project"), slug);
        if (strcmp(cli_member(item, "state"), RESIGN_PLANNED) != 0)
            continue;
        if (p == NULL) {
            refuse(item, slug);
            continue;
        }
        CS_TRY(check_policy(p, former, err));
        json_object_set(item, "policy", json_object_get(p, "signingPolicySlug"));
        json_object_set(item, "certificate",
                        json_object_get(json_object_get(p, "certificate"), "slug"));
    }
    return CS_OK;
}

void resign_key(const json_t *item, unsigned again, char out[RESIGN_KEY])
{
    uint8_t key[CS_SHA256_SIZE];
    const uint8_t counter[] = {(uint8_t)(again >> 8), (uint8_t)again};
    const struct cs_bytes parts[] = {
        cs_bytes_str(cli_member(item, "original")), cs_bytes_str(cli_member(item, "policy")),
        cs_bytes_str(cli_member(item, "certificate")), cs_bytes(counter, sizeof(counter))};
    cs_hmac(cs_bytes_str("countersign"), "countersign/resign/v1", parts, 4, key);
    cs_hex_encode(key, sizeof(key), out);
}
