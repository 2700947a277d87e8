/* Reads the issuer of a CI job's identity token and validates its claims; see openid.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "codec/json_members.h"
#include "internal.h"

#include "base/clock.h"
#include "base/guard.h"
#include "base/str.h"

#include <string.h>

enum { LEEWAY_S = 60 };

const char *cs_openid_issuer_of(const char *token, struct cs_arena *a)
{
    json_t *claims = id_token_unverified(token);
    const char *issuer = cs_json_string(claims, "iss");
    const char *copy = issuer == NULL ? NULL : cs_arena_strdup(a, issuer);
    json_decref(claims);
    return copy == NULL ? "" : copy;
}

/* Users often append "/" or "/Api" to the URL that is the audience, so accept these too. */
static bool audience_matches(const json_t *one, const char *audience)
{
    const char *text = json_string_value(one);
    if (text == NULL || !cs_str_starts(text, audience))
        return false;
    const char *rest = text + strlen(audience);
    return rest[0] == '\0' || strcmp(rest, "/") == 0 || cs_str_eq_nocase(rest, "/Api") ||
           cs_str_eq_nocase(rest, "/Api/");
}

/* Requires a single audience, because any other audience of the token could replay it here. */
static enum cs_rc check_audience(const json_t *claims, const char *audience, struct cs_err *err)
{
    const json_t *aud = json_object_get(claims, "aud");
    const json_t *only = json_array_size(aud) == 1 ? json_array_get(aud, 0) : aud;
    if (audience_matches(only, audience) || !CS_GUARD("build-audience"))
        return CS_OK;
    return cs_err_code(err, CS_DENIED, "identity.audience",
                       "this identity token was issued for %.120s; request one whose only audience "
                       "(aud) is %.200s",
                       json_is_string(only) ? json_string_value(only) : "several audiences or none",
                       audience);
}

static enum cs_rc check_time(const json_t *claims, struct cs_err *err)
{
    const int64_t now_s = cs_now_ms() / 1000;
    if (!CS_GUARD("build-time"))
        return CS_OK;
    if (json_number_value(json_object_get(claims, "exp")) < (double)(now_s - LEEWAY_S))
        return cs_err_code(err, CS_DENIED, "identity.expired",
                           "this identity token has expired; request a new one, give the job a "
                           "longer timeout, or wait in a later job (countersign wait)");
    if (json_number_value(json_object_get(claims, "nbf")) > (double)(now_s + LEEWAY_S))
        return cs_err_code(err, CS_DENIED, "identity.early",
                           "this identity token is not valid yet; check the clocks of the gateway "
                           "and the CI system");
    return CS_OK;
}

static enum cs_rc copy_claims(json_t *claims, struct cs_arena *a, struct cs_openid_claims *out,
                              struct cs_err *err)
{
    const char *name = NULL;
    const json_t *value = NULL;
    struct cs_openid_claim *all = cs_arena_alloc(a, (json_object_size(claims) + 1) * sizeof(*all));
    size_t n = 0;
    if (all == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    json_object_foreach(claims, name, value)
    {
        if (json_is_integer(value))
            all[n].value = cs_arena_printf(a, "%lld", (long long)json_integer_value(value));
        else
            all[n].value =
                json_is_string(value) ? cs_arena_strdup(a, json_string_value(value)) : "";
        all[n].name = cs_arena_strdup(a, name);
        if (all[n].name == NULL || all[n].value == NULL)
            return cs_err_set(err, CS_NOMEM, "out of memory");
        n++;
    }
    *out = (struct cs_openid_claims){.all = all, .n = n};
    return CS_OK;
}

enum cs_rc job_validate_claims(json_t *claims, const struct token_rules *r, struct cs_arena *a,
                               struct cs_openid_claims *out, struct cs_err *err)
{
    const char *issuer = cs_json_string(claims, "iss");
    if (issuer == NULL || strcmp(issuer, r->issuer) != 0)
        return cs_err_code(err, CS_DENIED, "identity.token",
                           "this identity token is from another issuer");
    CS_TRY(check_audience(claims, r->client_id, err));
    CS_TRY(check_time(claims, err));
    return copy_claims(claims, a, out, err);
}

const char *cs_openid_claim(const struct cs_openid_claims *c, const char *name)
{
    for (size_t i = 0; i < c->n; i++) {
        if (strcmp(c->all[i].name, name) == 0)
            return c->all[i].value;
    }
    return "";
}
