/* The table of routes; see route.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "route.h"

#include "base/str.h"
#include "config/fields.h"

#include <string.h>
#include <strings.h>

enum { MAX_SEGMENTS = 8, MAX_SEGMENT = 64 };

struct row {
    const char *method; /* "GET" answers HEAD too */
    const char *path;   /* '@': the organisation, '#': a request or another id, '$': a pool,
                         * '%': a kind of entity */
    enum route_id id;
};

static const struct row rows[] = {
    {"GET", "api/healthz", ROUTE_HEALTHZ},
    {"GET", "api/openapi.yaml", ROUTE_OPENAPI},
    {"POST", "api/github/@/signingrequests", ROUTE_GITHUB_SUBMIT},
    {"GET", "api/github/@/signingrequests/#/status", ROUTE_STATUS},
    {"GET", "api/github/@/signingrequests/#/signedartifact", ROUTE_SIGNED},
    {"POST", "api/v1/decisions", ROUTE_DECIDE},
    {"POST", "api/v1/decisions/preview", ROUTE_PREVIEW},
    {"POST", "api/v1/sessions", ROUTE_SIGN_IN},
    {"GET", "api/v1/sessions", ROUTE_SESSIONS},
    {"DELETE", "api/v1/sessions", ROUTE_SESSIONS},
    {"DELETE", "api/v1/sessions/#", ROUTE_SESSIONS},
    {"GET", "api/v1/me", ROUTE_ME},
    {"PUT", "api/v1/me", ROUTE_RENAME},
    {"PUT", "api/v1/me/settings", ROUTE_MY_SETTINGS},
    {"PUT", "api/v1/me/password", ROUTE_PASSWORD},
    {"POST", "api/v1/me/secondfactor", ROUTE_SECOND_FACTOR},
    {"PUT", "api/v1/me/secondfactor", ROUTE_SECOND_FACTOR},
    {"POST", "api/v1/me/secondfactor/remove", ROUTE_SECOND_FACTOR_REMOVE},
    {"POST", "api/v1/accounts/link", ROUTE_ACCOUNT_LINK},
    {"POST", "api/v1/accounts/reset", ROUTE_ACCOUNT_RESET},
    {"GET", "api/v1/providers", ROUTE_PROVIDERS},
    {"POST", "api/v1/providers/$/signin", ROUTE_PROVIDER_BEGIN},
    {"GET", "api/v1/providers/$/callback", ROUTE_PROVIDER_END},
    {"POST", "api/v1/sessions/redeem", ROUTE_HANDOVER},
    {"POST", "api/v1/@/signingrequests", ROUTE_SUBMIT},
    {"GET", "api/v1/@/signingrequests", ROUTE_LIST},
    {"POST", "api/v1/@/signingrequests/submitwithartifact", ROUTE_SUBMIT},
    {"POST", "api/v1/@/signingrequests/submitwithoutartifact", ROUTE_EXPECT},
    {"POST", "api/v1/@/signingrequests/submitwithartifactretrievallink", ROUTE_LINKED},
    {"POST", "api/v1/@/signingrequests/resubmit", ROUTE_RESUBMIT},
    {"POST", "api/v1/@/signingrequests/signhash", ROUTE_SIGN_HASH},
    {"GET", "api/v1/@/signingrequests/repeat", ROUTE_REPEAT},
    {"GET", "api/v1/@/signingrequests/#", ROUTE_REQUEST},
    {"GET", "api/v1/@/signingrequests/#/status", ROUTE_STATUS},
    {"GET", "api/v1/@/signingrequests/#/signedartifact", ROUTE_SIGNED},
    {"GET", "api/v1/@/signingrequests/#/unsignedartifact", ROUTE_UNSIGNED},
    {"GET", "api/v1/@/signingrequests/#/buildsettingsfile", ROUTE_SETTINGS},
    {"GET", "api/v1/@/signingrequests/#/receipt", ROUTE_RECEIPT},
    {"GET", "api/v1/@/signingrequests/#/contents", ROUTE_CONTENTS},
    {"GET", "api/v1/@/signingrequests/#/timeline", ROUTE_TIMELINE},
    {"GET", "api/v1/@/events", ROUTE_EVENTS},
    {"GET", "api/v1/@/signingrequests/#/uploadunsignedartifact", ROUTE_UPLOAD},
    {"POST", "api/v1/@/signingrequests/#/uploadunsignedartifact", ROUTE_UPLOAD},
    {"POST", "api/v1/@/signingrequests/#/approve", ROUTE_APPROVE},
    {"POST", "api/v1/@/signingrequests/#/deny", ROUTE_DENY},
    {"POST", "api/v1/@/signingrequests/#/cancel", ROUTE_CANCEL},
    {"POST", "api/v1/@/signingrequests/#/resend", ROUTE_RESEND},
    {"POST", "api/v1/@/keys/$/resume", ROUTE_KEYS_RESUME},
    {"GET", "api/v1/@/cryptoki/mysigningpolicies", ROUTE_POLICIES},
    {"GET", "api/v1/@/configuration", ROUTE_CONFIGURATION},
    {"POST", "api/v1/@/configuration", ROUTE_CONFIGURATION},
    {"GET", "api/v1/@/projects", ROUTE_PROJECTS},
    {"GET", "api/v1/@/signingpolicies", ROUTE_SIGNING_POLICIES},
    {"GET", "api/v1/@/users", ROUTE_USERS},
    {"POST", "api/v1/@/users", ROUTE_USERS},
    {"GET", "api/v1/@/users/#", ROUTE_USERS},
    {"PUT", "api/v1/@/users/#", ROUTE_USERS},
    {"POST", "api/v1/@/users/#/invite", ROUTE_INVITE},
    {"DELETE", "api/v1/@/users/#/invite", ROUTE_INVITE},
    {"GET", "api/v1/@/tokens", ROUTE_TOKENS},
    {"POST", "api/v1/@/tokens", ROUTE_TOKENS},
    {"DELETE", "api/v1/@/tokens/#", ROUTE_TOKENS},
    {"POST", "api/v1/@/tokens/#/renew", ROUTE_TOKEN_RENEW},
    {"GET", "api/v1/@/keys", ROUTE_KEYS},
    {"POST", "api/v1/@/keys", ROUTE_KEYS},
    {"GET", "api/v1/@/keys/#", ROUTE_KEYS},
    {"GET", "api/v1/@/webhooks/#/deliveries", ROUTE_DELIVERIES},
    {"POST", "api/v1/@/webhooks/#/deliveries", ROUTE_DELIVERIES},
    {"POST", "api/v1/@/artifactconfigurations/trial", ROUTE_SAMPLE},
    {"POST", "api/v1/@/signingpolicies/#/trial", ROUTE_TRIAL},
    {"GET", "api/v1/@/drafts", ROUTE_DRAFTS},
    {"GET", "api/v1/@/drafts/#", ROUTE_DRAFTS},
    {"PUT", "api/v1/@/drafts/#", ROUTE_DRAFTS},
    {"DELETE", "api/v1/@/drafts/#", ROUTE_DRAFTS},
    {"GET", "api/v1/@/activity", ROUTE_CHANGES},
    {"GET", "api/v1/@/freezes", ROUTE_FREEZES},
    {"POST", "api/v1/@/freezes", ROUTE_FREEZES},
    {"POST", "api/v1/@/freezes/#/thaw", ROUTE_THAW},
    {"GET", "api/v1/@/organization", ROUTE_ENTITY},
    {"PUT", "api/v1/@/organization", ROUTE_ENTITY},
    {"GET", "api/v1/@/organization/activity", ROUTE_ACTIVITY},
    /* Behind those that have their own. */
    {"GET", "api/v1/@/%", ROUTE_ENTITIES},
    {"POST", "api/v1/@/%", ROUTE_ENTITIES},
    {"GET", "api/v1/@/%/#", ROUTE_ENTITY},
    {"PUT", "api/v1/@/%/#", ROUTE_ENTITY},
    {"DELETE", "api/v1/@/%/#", ROUTE_ENTITY},
    {"GET", "api/v1/@/%/#/activity", ROUTE_ACTIVITY},
};

struct segment {
    const char *text;
    size_t len;
};

static size_t split(const char *path, struct segment out[MAX_SEGMENTS + 1])
{
    size_t n = 0;
    while (*path == '/')
        path++;
    while (*path != '\0' && n <= MAX_SEGMENTS) {
        out[n].text = path;
        out[n].len = strcspn(path, "/");
        path += out[n].len;
        n++;
        if (*path == '/')
            path++;
    }
    return n;
}

static bool take_id(const struct segment *s, char out[CS_UUID_TEXT])
{
    char text[MAX_SEGMENT];
    if (s->len >= sizeof(text))
        return false;
    memcpy(text, s->text, s->len);
    text[s->len] = '\0';
    return cs_uuid_parse(text, out, NULL) == CS_OK;
}

static bool take_name(const struct segment *s, char out[ROUTE_NAME])
{
    if (s->len >= ROUTE_NAME || strspn(s->text, "abcdefghijklmnopqrstuvwxyz0123456789._-") < s->len)
        return false;
    memcpy(out, s->text, s->len);
    out[s->len] = '\0';
    return true;
}

/* People and tokens have routes of their own, but for their history. */
static bool is_own(const struct cs_kind *k)
{
    return k == cs_kind_at("Users") || k == cs_kind_at("Tokens");
}

static bool take_kind(const struct segment *s, bool history, const struct cs_kind **out)
{
    char name[MAX_SEGMENT];
    if (s->len >= sizeof(name))
        return false;
    memcpy(name, s->text, s->len);
    name[s->len] = '\0';
    *out = cs_kind_at(name);
    /* There is one organisation. */
    return *out != NULL && (*out)->parent != 0 && (history || !is_own(*out));
}

/* False: it is another route. */
static bool take(const struct row *row, const struct segment *want, const struct segment *have,
                 struct route *out)
{
    switch (want->len == 1 ? want->text[0] : ' ') {
    case '@':
        out->bad_id = !take_id(have, out->organization) || out->bad_id;
        return true;
    case '#':
        out->bad_id = !take_id(have, out->request) || out->bad_id;
        return true;
    case '$':
        out->bad_id = !take_name(have, out->pool) || out->bad_id;
        return true;
    case '%':
        return take_kind(have, row->id == ROUTE_ACTIVITY, &out->kind);
    default:
        return want->len == have->len && strncasecmp(want->text, have->text, want->len) == 0;
    }
}

static bool matches(const struct row *row, const struct segment *have, size_t n, struct route *out)
{
    struct segment want[MAX_SEGMENTS + 1];
    bool fits = split(row->path, want) == n;
    for (size_t i = 0; i < n && fits; i++)
        fits = take(row, &want[i], &have[i], out);
    return fits;
}

static bool method_fits(const struct row *row, const char *method)
{
    return strcmp(row->method, method) == 0 ||
           (strcmp(row->method, "GET") == 0 && strcmp(method, "HEAD") == 0);
}

/* A path with a word where an id could stand is that word's route, if there is one. */
static bool better(const struct route *a, const struct route *b)
{
    return b->id == ROUTE_NONE || (b->wrong_method && !a->wrong_method) ||
           (a->wrong_method == b->wrong_method && b->bad_id && !a->bad_id);
}

struct route route_find(const char *method, const char *path)
{
    struct segment have[MAX_SEGMENTS + 1];
    struct route best = {.id = ROUTE_NONE};
    const size_t n = split(path, have);
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        struct route r = {.id = rows[i].id};
        if (n > MAX_SEGMENTS || !matches(&rows[i], have, n, &r))
            continue;
        r.wrong_method = !method_fits(&rows[i], method);
        if (better(&r, &best))
            best = r;
    }
    const bool reads = strcmp(method, "GET") == 0 || strcmp(method, "HEAD") == 0;
    const bool api = n > 0 && have[0].len == 3 && strncasecmp(have[0].text, "api", 3) == 0;
    if (best.id == ROUTE_NONE && reads && !api)
        best.id = ROUTE_FILE;
    return best;
}

void route_methods(const char *path, char out[ROUTE_METHODS])
{
    static const char *const methods[] = {"GET", "HEAD", "POST", "PUT", "DELETE"};
    out[0] = '\0';
    for (size_t i = 0; i < sizeof(methods) / sizeof(methods[0]); i++) {
        const struct route r = route_find(methods[i], path);
        if (r.id != ROUTE_NONE && !r.wrong_method)
            cs_ignore(cs_strf(out + strlen(out), ROUTE_METHODS - strlen(out), NULL, "%s%s",
                              out[0] == '\0' ? "" : ", ", methods[i]),
                      "all of them fit");
    }
}
