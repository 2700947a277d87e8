/* Converts the client's errors, and tracks outages. After a failed request, a background thread
 * tests the server. While that test fails, calls return at once instead of waiting for a timeout.
 * SPDX-License-Identifier: Apache-2.0 */
#include "internal.h"

#include "base/clock.h"
#include "base/file.h"
#include "base/guard.h"
#include "base/log.h"

#include <string.h>

enum { OUTAGE_EVERY_MS = 500, NORMAL_EVERY_MS = 5000, KEEP_DOWNLOADS_MS = 10 * 60 * 1000 };

static enum cs_rc store_failed(const struct s3blob *s, const struct cs_err *why, struct cs_err *err)
{
    return cs_err_code(err, CS_RETRY,
                       strcmp(why->code, CS_DISK_FULL) == 0 ? CS_DISK_FULL : "blob.store",
                       "cannot use the artifact store %s: %s", s->port.location, why->msg);
}

enum cs_rc s3blob_available(struct s3blob *s, struct cs_err *err)
{
    pthread_mutex_lock(&s->lock);
    const enum cs_rc rc = s->outage.rc == CS_OK ? CS_OK : store_failed(s, &s->outage, err);
    pthread_mutex_unlock(&s->lock);
    return rc;
}

enum cs_rc s3blob_result(struct s3blob *s, const struct cs_err *why, struct cs_err *err)
{
    if (why->rc == CS_OK)
        return CS_OK;
    if (why->rc == CS_LIMIT || why->rc == CS_NOMEM)
        return cs_err_code(err, why->rc, why->code, "%s", why->msg);
    if (strcmp(why->code, "s3.key") == 0)
        return cs_err_code(err, CS_INVALID, "blob.name", "%s", why->msg);
    pthread_mutex_lock(&s->lock);
    if (why->rc == CS_RETRY && !atomic_exchange(&s->suspect, true) && s->monitor != NULL)
        cs_periodic_wake(s->monitor);
    pthread_mutex_unlock(&s->lock);
    return store_failed(s, why, err);
}

/* A wrong bucket or prefix lacks every object too. Treating that as a loss would fail requests. */
enum cs_rc s3blob_read_result(struct s3blob *s, const char *name, const struct cs_err *why,
                              struct cs_err *err)
{
    if (why->rc != CS_NOT_FOUND)
        return s3blob_result(s, why, err);
    if (CS_GUARD("s3blob-missing-needs-marker"))
        CS_TRY(s3blob_check_marker(s, s->marker, err));
    return cs_err_code(err, CS_NOT_FOUND, "blob.missing", "%s is missing from the artifact store",
                       name);
}

/* Any response shows that the server is reachable, so the object need not exist. */
static bool test_server(struct s3blob *s)
{
    struct cs_err why = {0};
    const bool reachable = cs_s3_head(s->quick, s->write_test, NULL, &why) != CS_RETRY;
    why.rc = reachable ? CS_OK : CS_RETRY;
    pthread_mutex_lock(&s->lock);
    const bool was_reachable = s->outage.rc == CS_OK;
    s->outage = why;
    atomic_store(&s->suspect, !reachable);
    pthread_mutex_unlock(&s->lock);
    if (was_reachable && !reachable)
        cs_log_warn("blob.unavailable", CS_KS("store", s->port.location), CS_KERR(&why));
    if (!was_reachable && reachable)
        cs_log_info("blob.available", CS_KS("store", s->port.location));
    return reachable;
}

int64_t s3blob_monitor(void *store)
{
    struct s3blob *s = store;
    struct cs_err err = {0};
    s3blob_drop_downloads(s, cs_monotonic_ms() - KEEP_DOWNLOADS_MS);
    if (atomic_load(&s->suspect) && !test_server(s))
        return OUTAGE_EVERY_MS;
    if (!s->read_only && s3blob_prepare_writes(s, s->quick, &err) == CS_OK)
        cs_ignore(s3blob_upload_all_pending(s, &err), "the next call tries again");
    return NORMAL_EVERY_MS;
}
