/* Writes one evidence blob at a time in the background; see evidence_writer.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "evidence_writer.h"

#include "base/clock.h"
#include "base/mem.h"
#include "base/periodic.h"
#include "base/str.h"
#include "base/wait.h"

#include <string.h>

enum {
    NAME = 96,
    REMEMBERED = 64,
    REMEMBER_MS = 30000, /* short, because the store may be restored from a backup */
    IDLE_MS = 60000
};

struct stored {
    char name[NAME];
    int64_t at_ms; /* monotonic */
};

struct evidence_writer {
    struct cs_blobs *blobs;
    int64_t wait_ms;
    struct cs_periodic *thread;
    pthread_mutex_t lock; /* guards the members below */
    pthread_cond_t finished;
    bool busy; /* 'name' and 'bytes' belong to the thread */
    char name[NAME];
    struct cs_buf bytes;
    struct cs_err last; /* the result of the last write */
    struct stored stored[REMEMBERED];
    size_t next_stored;
};

static int64_t write_blob(void *ctx)
{
    struct evidence_writer *w = ctx;
    struct cs_err err = {0};
    pthread_mutex_lock(&w->lock);
    const bool busy = w->busy;
    pthread_mutex_unlock(&w->lock);
    if (!busy)
        return IDLE_MS;
    err.rc = cs_blob_put(w->blobs, w->name, cs_buf_view(&w->bytes), NULL, &err);
    pthread_mutex_lock(&w->lock);
    if (err.rc == CS_OK) {
        struct stored *entry = &w->stored[w->next_stored++ % REMEMBERED];
        memcpy(entry->name, w->name, NAME);
        entry->at_ms = cs_monotonic_ms();
    }
    cs_buf_done(&w->bytes);
    w->last = err;
    w->busy = false;
    pthread_cond_signal(&w->finished);
    pthread_mutex_unlock(&w->lock);
    return IDLE_MS;
}

static bool was_stored(const struct evidence_writer *w, const char *name)
{
    for (size_t i = 0; i < REMEMBERED; i++) {
        if (strcmp(w->stored[i].name, name) == 0 &&
            cs_monotonic_ms() - w->stored[i].at_ms < REMEMBER_MS)
            return true;
    }
    return false;
}

static enum cs_rc write_and_wait(struct evidence_writer *w, const char *name, struct cs_bytes bytes,
                                 struct cs_err *err)
{
    const int64_t until_ms = cs_monotonic_ms() + w->wait_ms;
    CS_TRY(cs_strf(w->name, NAME, err, "%s", name));
    w->bytes = CS_BUF_INIT(bytes.len);
    CS_TRY(cs_buf_add(&w->bytes, bytes.ptr, bytes.len, err));
    w->busy = true;
    cs_periodic_wake(w->thread);
    while (w->busy && w->last.rc == CS_OK && cs_cond_wait(&w->finished, &w->lock, until_ms))
        continue;
    return CS_OK;
}

static enum cs_rc store_locked(struct evidence_writer *w, const char *name, struct cs_bytes bytes,
                               struct cs_err *err)
{
    if (!w->busy && !was_stored(w, name))
        CS_TRY(write_and_wait(w, name, bytes, err));
    if (was_stored(w, name))
        return CS_OK;
    if (w->last.rc != CS_OK)
        return cs_err_code(err, w->last.rc, w->last.code, "%s", w->last.msg);
    return cs_err_code(err, CS_RETRY, "blob.slow",
                       "%s has not yet confirmed a write; check the S3 server and the network",
                       cs_blobs_location(w->blobs));
}

enum cs_rc evidence_writer_store(struct evidence_writer *w, const char *name, struct cs_bytes bytes,
                                 struct cs_err *err)
{
    pthread_mutex_lock(&w->lock);
    const enum cs_rc rc = store_locked(w, name, bytes, err);
    pthread_mutex_unlock(&w->lock);
    return rc;
}

enum cs_rc evidence_writer_start(struct cs_blobs *blobs, int64_t wait_ms,
                                 struct evidence_writer **out, struct cs_err *err)
{
    struct evidence_writer *w = cs_calloc(1, sizeof(*w));
    if (w == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    w->blobs = blobs;
    w->wait_ms = wait_ms;
    pthread_mutex_init(&w->lock, NULL);
    cs_cond_init(&w->finished);
    const enum cs_rc rc = cs_periodic_start(write_blob, w, &w->thread, err);
    if (rc == CS_OK)
        *out = w;
    else
        evidence_writer_stop(w);
    return rc;
}

void evidence_writer_stop(struct evidence_writer *w)
{
    if (w == NULL)
        return;
    cs_periodic_stop(w->thread);
    cs_buf_done(&w->bytes);
    pthread_cond_destroy(&w->finished);
    pthread_mutex_destroy(&w->lock);
    cs_free(w);
}
