/* Translates the error responses of an S3 server into the errors that s3.h lists.
 * SPDX-License-Identifier: Apache-2.0 */
#include "adapter/s3/internal.h"
#include "base/file.h"
#include "base/str.h"

#include <stdio.h>
#include <string.h>

static bool has_code(const struct cs_s3_refusal *r, const char *code)
{
    return strcmp(r->error.code, code) == 0;
}

static bool is_storage_full(const struct cs_s3_refusal *r)
{
    return r->status == 507 || strstr(r->error.code, "QuotaExceeded") != NULL;
}

/* A slow operation reports its failure in the body of a response with the status 200. */
bool cs_s3_refusal_is_temporary(const struct cs_s3_refusal *refusal)
{
    const long status = refusal->status;
    if (status == 200)
        return has_code(refusal, "InternalError") || has_code(refusal, "SlowDown") ||
               has_code(refusal, "ServiceUnavailable") ||
               has_code(refusal, "ConditionalRequestConflict");
    return (status >= 500 && status != 501 && !is_storage_full(refusal)) || status == 408 ||
           status == 409 || status == 429 || has_code(refusal, "RequestTimeout") ||
           has_code(refusal, "IncompleteBody");
}

bool cs_s3_refusal_is_about_key(const struct cs_s3_refusal *refusal)
{
    return has_code(refusal, "ExpiredToken") || has_code(refusal, "InvalidToken") ||
           has_code(refusal, "InvalidTokenId") || has_code(refusal, "InvalidAccessKeyId") ||
           has_code(refusal, "TokenRefreshRequired");
}

static void advise_on_denial(const struct cs_s3 *s3, const struct cs_s3_request *request,
                             const struct cs_s3_refusal *r, char *out, size_t size)
{
    if (cs_s3_refusal_is_about_key(r) || has_code(r, "SignatureDoesNotMatch"))
        snprintf(out, size, "check %s",
                 s3->credentials.file[0] != '\0' ? "the access key in blob.s3.credentials_file"
                                                 : "blob.s3.sts_url and blob.s3.role_arn");
    else if (has_code(r, "RequestTimeTooSkewed"))
        snprintf(out, size, "correct the system clock");
    else if (request->key == NULL)
        snprintf(out, size, "grant %s on arn:aws:s3:::%s", request->permission, s3->bucket);
    else /* without s3:ListBucket, AWS reports a missing object as a denial */
        snprintf(out, size, "grant %s on arn:aws:s3:::%s/%.60s*%s", request->permission, s3->bucket,
                 s3->prefix,
                 strcmp(request->permission, "s3:GetObject") == 0
                     ? " and s3:ListBucket on the bucket"
                     : "");
}

static void advise_on_rejection(const struct cs_s3 *s3, const struct cs_s3_refusal *r, char *out,
                                size_t size)
{
    if (r->error.region[0] != '\0' && strcmp(r->error.region, s3->region) != 0)
        snprintf(out, size, "set blob.s3.region and blob.s3.url for the region %s",
                 r->error.region);
    else if (r->status / 100 == 3)
        snprintf(out, size, "set blob.s3.url to the bucket's own endpoint");
}

static const char *advise_on_outage(const struct cs_s3_refusal *r)
{
    return r->status == 404 && r->error.code[0] == '\0' ? "check blob.s3.url and blob.s3.path_style"
                                                        : "";
}

/* Returns 'separator', or "" if there is no text to separate. */
static const char *before(const char *text, const char *separator)
{
    return text[0] == '\0' ? "" : separator;
}

enum cs_rc cs_s3_explain_refusal(const struct cs_s3 *s3, const struct cs_s3_request *request,
                                 const struct cs_s3_refusal *refusal, struct cs_err *err)
{
    const long status = refusal->status;
    const struct cs_s3_server_error *e = &refusal->error;
    enum cs_rc rc = CS_INVALID;
    const char *code = "s3.rejected";
    char advice[200] = "";
    if (has_code(refusal, "NoSuchKey") || (status == 404 && strcmp(request->method, "HEAD") == 0)) {
        rc = CS_NOT_FOUND;
        code = "s3.missing";
    } else if (request->if_absent && (status == 412 || has_code(refusal, "PreconditionFailed"))) {
        rc = CS_EXISTS;
        code = "s3.exists";
    } else if (has_code(refusal, "NoSuchBucket")) {
        rc = CS_RETRY;
        code = "s3.no_bucket";
        cs_str_cut(advice, sizeof(advice), "create the bucket, or correct blob.s3.bucket");
    } else if (is_storage_full(refusal)) {
        rc = CS_RETRY;
        code = CS_DISK_FULL;
    } else if (cs_s3_refusal_is_temporary(refusal) || status == 404) {
        rc = CS_RETRY;
        code = "s3.unavailable";
        cs_str_cut(advice, sizeof(advice), advise_on_outage(refusal));
    } else if (status == 401 || status == 403 || cs_s3_refusal_is_about_key(refusal)) {
        rc = CS_DENIED;
        code = "s3.denied";
        advise_on_denial(s3, request, refusal, advice, sizeof(advice));
    } else if (status == 416) {
        code = "s3.range";
    } else {
        advise_on_rejection(s3, refusal, advice, sizeof(advice));
    }
    return cs_err_code(err, rc, code, "%s %.80s%.110s: HTTP %ld%s%.40s%s%.100s%s%s",
                       request->method, s3->location, request->key == NULL ? "" : request->key,
                       status, before(e->code, " "), e->code, before(e->message, ": "), e->message,
                       before(advice, "; what to do: "), advice);
}
