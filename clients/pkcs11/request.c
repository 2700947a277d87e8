/* Lists the signing policies, submits hashes and waits for their signatures.
 * SPDX-License-Identifier: Apache-2.0 */
#include "request.h"

#include "base/clock.h"
#include "base/hex.h"
#include "base/mem.h"
#include "base/str.h"
#include "call.h"
#include "codec/json_members.h"
#include "diag.h"

#include <limits.h>
#include <openssl/evp.h>
#include <openssl/sha.h>
#include <string.h>
#include <unistd.h>

enum { PATH_ROOM = 128, TOOL_ROOM = 65, POLL_S = 10, CANCEL_MS = 4000, CANCEL_TRIES = 3 };

static _Thread_local struct {
    uint8_t of[SHA256_DIGEST_LENGTH];
    int64_t until_ms;
    struct cs_err err;
} failed;

/* Hashes what identifies a call, in order to recognize an immediate retry. */
static enum cs_rc fingerprint(const struct gateway_settings *l, const char *body,
                              uint8_t out[SHA256_DIGEST_LENGTH], struct cs_err *err)
{
    const char *const parts[] = {l->url, l->organization, l->token, body};
    EVP_MD_CTX *md = EVP_MD_CTX_new();
    bool ok = md != NULL && EVP_DigestInit(md, EVP_sha256()) == 1;
    for (size_t i = 0; ok && i < sizeof(parts) / sizeof(parts[0]); i++)
        ok = EVP_DigestUpdate(md, parts[i], strlen(parts[i]) + 1) == 1;
    ok = ok && EVP_DigestFinal(md, out, NULL) == 1;
    EVP_MD_CTX_free(md);
    return ok ? CS_OK : cs_err_set(err, CS_NOMEM, "out of memory");
}

typedef enum cs_rc asking(const struct call *c, json_t **out, struct cs_err *err);

static enum cs_rc call_unless_just_failed(asking *how, const struct call *given, json_t **out,
                                          struct cs_err *err)
{
    AUTO_SETTINGS l = *given->link;
    struct call c = *given;
    uint8_t print[SHA256_DIGEST_LENGTH];
    CS_TRY(settings_complete(&l, err));
    CS_TRY(fingerprint(&l, c.body == NULL ? "" : c.body, print, err));
    if (cs_monotonic_ms() < failed.until_ms && memcmp(print, failed.of, sizeof(print)) == 0) {
        *err = failed.err;
        return err->rc;
    }
    c.link = &l;
    c.until_ms = cs_monotonic_ms() + l.timeout_s * 1000;
    const enum cs_rc rc = how(&c, out, err);
    if (rc != CS_OK) {
        memcpy(failed.of, print, sizeof(print));
        failed.until_ms = cs_monotonic_ms() + DIAG_REPEAT_MS;
        failed.err = *err;
    }
    return rc;
}

enum cs_rc request_policies(const struct gateway_settings *l, json_t **out, struct cs_err *err)
{
    char path[PATH_ROOM + SETTINGS_PATH];
    json_auto_t *answer = NULL;
    const struct call c = {.link = l, .path = path};
    CS_TRY(cs_strf(path, sizeof(path), err, "Cryptoki/MySigningPolicies%s", l->query));
    CS_TRY(call_unless_just_failed(call_gateway, &c, &answer, err));
    const json_t *policies = json_object_get(answer, "signingPolicies");
    if (json_is_array(policies) && json_array_size(policies) == 0)
        diag_print("%s; ask an administrator to add the token's user to the policy's submitters",
                   l->query[0] != '\0' ? "COUNTERSIGN_PKCS11_KEY does not name a signing policy "
                                         "that this API token may use"
                                       : "this API token may not use any signing policy");
    *out = CS_STEAL(answer);
    return CS_OK;
}

/* Calls a path under the signing request 'id'. */
static enum cs_rc call_about(struct call c, const char *id, const char *more, json_t **out,
                             struct cs_err *err)
{
    char path[PATH_ROOM];
    CS_TRY(cs_strf(path, sizeof(path), err, "SigningRequests/%s%s", id, more));
    c.path = path;
    return call_gateway(&c, out, err);
}

/* Retries the cancellation. A signer periodically attempts a rate-limited request, which cannot
 * be canceled at that moment. */
static bool cancel(const struct gateway_settings *l, const char *id)
{
    const struct call get = {.link = l, .until_ms = cs_monotonic_ms() + CANCEL_MS};
    struct call post = get;
    post.body = "{\"reason\":\"COUNTERSIGN_PKCS11_TIMEOUT expired\"}";
    for (int i = 0; i < CANCEL_TRIES; i++) {
        struct cs_err err = {0};
        json_auto_t *answer = NULL;
        if (call_about(post, id, "/Cancel", &answer, &err) == CS_OK)
            return true;
        if (strcmp(err.code, "cancel.late") != 0 ||
            call_about(get, id, "/Status?waitSeconds=1", &answer, &err) != CS_OK)
            break;
    }
    return false;
}

/* Cancels the request and reports the timeout. 'why' is what the request was waiting for. */
static enum cs_rc give_up(const struct call *c, const char *id, const struct cs_err *why,
                          struct cs_err *err)
{
    const bool taken_back = cancel(c->link, id);
    return cs_err_set(
        err, CS_RETRY,
        "not signed within %lld s (COUNTERSIGN_PKCS11_TIMEOUT); request %s %s: %.300s",
        (long long)c->link->timeout_s, id, taken_back ? "was canceled" : "could not be canceled",
        why->msg);
}

/* Prints each cause only once, by its code, because the message contains a countdown. */
static void report_cause(const json_t *status, const char *id, struct cs_err *why)
{
    const json_t *waiting = json_object_get(status, "waiting");
    const char *code = cs_json_text(waiting, "code");
    if (code[0] == '\0')
        return;
    if (strcmp(code, why->code) != 0)
        diag_print("request %s is waiting: %s", id, cs_json_text(waiting, "message"));
    call_refusal(CS_RETRY, code, cs_json_text(waiting, "message"), why);
}

/* Polls until the request is finished, and returns its status document in *out. */
static enum cs_rc wait_for_end(const struct call *c, const char *id, json_t **out,
                               struct cs_err *err)
{
    struct cs_err why = {
        .msg = "the request was still queued; ask the operator whether a signer is running"};
    for (int64_t wait_s = 0;;) {
        char query[PATH_ROOM];
        json_auto_t *status = NULL;
        CS_TRY(cs_strf(query, sizeof(query), err, "?waitSeconds=%lld", (long long)wait_s));
        CS_TRY(call_about(*c, id, query, &status, err));
        if (cs_json_is_true(status, "isFinalStatus")) {
            *out = CS_STEAL(status);
            return CS_OK;
        }
        report_cause(status, id, &why);
        const int64_t left_ms = c->until_ms - cs_monotonic_ms();
        if (left_ms <= 0)
            return give_up(c, id, &why, err);
        wait_s = left_ms > POLL_S * 1000 ? POLL_S : (left_ms + 999) / 1000;
    }
}

/* On success, *out is the payload with its signature. */
static enum cs_rc submit_and_wait(const struct call *c, json_t **out, struct cs_err *err)
{
    json_auto_t *answer = NULL;
    json_auto_t *status = NULL;
    const struct call get = {.link = c->link, .until_ms = c->until_ms};
    CS_TRY(call_gateway(c, &answer, err));
    const char *id = cs_json_text(answer, "signingRequestId");
    if (json_object_get(answer, "Signature") != NULL || !settings_is_id(cs_bytes_str(id))) {
        *out = CS_STEAL(answer);
        return CS_OK;
    }
    CS_TRY(wait_for_end(&get, id, &status, err));
    if (strcmp(cs_json_text(status, "status"), "Completed") == 0)
        return call_about(get, id, "/SignedArtifact", out, err);
    const char *cause = cs_json_text(json_object_get(status, "failure"), "message");
    return cs_err_set(err, CS_DENIED, "request %s ended with status %s: %s", id,
                      cs_json_text(status, "status"),
                      cause[0] != '\0' ? cause : "run the tool again to submit a new request");
}

/* Uses only the executable's name, because its arguments may contain secrets. */
static void tool_name(char out[TOOL_ROOM])
{
    char path[PATH_MAX] = "";
    if (readlink("/proc/self/exe", path, sizeof(path) - 1) < 0)
        path[0] = '\0';
    cs_str_cut(out, TOOL_ROOM, cs_path_name(path));
    cs_utf8_mend(out);
}

static char *payload_of(const struct hash_request *r)
{
    char tool[TOOL_ROOM];
    tool_name(tool);
    CS_AUTO_STR hash = cs_base64_encode(r->hash.ptr, r->hash.len);
    const bool ec = strcmp(r->algorithm, "Ecdsa") == 0;
    json_auto_t *j = json_pack(
        "{s:s,s:s,s:s,s:s,s:{s:s}}", "SigningPolicyId", r->policy_id, "SignatureAlgorithm",
        r->algorithm, ec ? "EcdsaSignatureFormat" : "RsaHashAlgorithm", ec ? "Ieee" : r->hash_oid,
        "Base64EncodedHash", hash, "Metadata", "Tool", tool);
    const size_t n = j == NULL ? 0 : json_dumpb(j, NULL, 0, JSON_COMPACT);
    char *text = n == 0 ? NULL : cs_calloc(1, n + 1);
    if (text != NULL)
        json_dumpb(j, text, n, JSON_COMPACT);
    return text;
}

enum cs_rc request_signature(const struct gateway_settings *l, const struct hash_request *r,
                             struct cs_buf *out, struct cs_err *err)
{
    json_auto_t *answer = NULL;
    CS_AUTO_STR body = payload_of(r);
    if (body == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    /* Wait only briefly here; after that, polling reveals what the request is waiting for. */
    const struct call c = {
        .link = l, .path = "SigningRequests/SignHash?waitSeconds=1", .body = body};
    CS_TRY(call_unless_just_failed(submit_and_wait, &c, &answer, err));
    const char *text = cs_json_text(answer, "Signature");
    if (text[0] == '\0' || cs_base64_decode(text, strlen(text), out, NULL) != CS_OK)
        return cs_err_set(err, CS_DENIED,
                          "the response contains no signature; check COUNTERSIGN_URL");
    return CS_OK;
}
