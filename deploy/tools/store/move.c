/* Runs a move in batches of blobs; see move.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "move.h"

#include "base/clock.h"
#include "base/file.h"
#include "base/mem.h"
#include "base/str.h"
#include "journal.h"

#include <inttypes.h>
#include <pthread.h>
#include <stdio.h>
#include <string.h>

enum { BATCH = 1024, MAX_FAILURES_IN_A_ROW = 8, PROGRESS_MS = 10000, MIB = 1024 * 1024 };

struct move {
    const struct move_plan *plan;
    struct journal *journal;
    char *names[BATCH];
    size_t n_names;

    pthread_mutex_t lock; /* protects the members below while a batch runs */
    size_t next;
    uint64_t outcomes[COPY_FOREIGN + 1];
    uint64_t copied_bytes;
    uint64_t in_both; /* blobs of the source that the target had before this run */
    uint64_t failed;
    int failures_in_a_row;
    int64_t reported_ms;
};

bool move_is_selected(const char *name)
{
    return !cs_str_starts(name, "drafts/") || cs_str_starts(name, "drafts/pfx-");
}

static void print_counts(const struct move *m, FILE *out)
{
    const bool dry_run = m->plan->route.dry_run;
    fprintf(out, "%" PRIu64 " files (%.1f MiB) %s, %" PRIu64 " already in the target\n",
            m->outcomes[COPY_COPIED], (double)m->copied_bytes / MIB,
            dry_run ? "would be copied" : "copied and verified", m->outcomes[COPY_PRESENT]);
}

static void record_result(struct move *m, const char *name, const struct copy_result *result,
                          const struct cs_err *failure)
{
    m->in_both += result->was_in_target ? 1 : 0;
    if (failure != NULL) {
        fprintf(stderr, "%s: %s\n", name, failure->msg);
        m->failed++;
        m->failures_in_a_row += failure->rc == CS_CONFLICT ? 0 : 1;
        return;
    }
    m->failures_in_a_row = 0;
    m->outcomes[result->outcome]++;
    m->copied_bytes += result->outcome == COPY_COPIED ? result->in_source.size : 0;
    if (cs_monotonic_ms() - m->reported_ms >= PROGRESS_MS) {
        m->reported_ms = cs_monotonic_ms();
        fputs("So far: ", stderr);
        print_counts(m, stderr);
    }
}

static void *copy_remaining(void *ctx)
{
    struct move *m = ctx;
    pthread_mutex_lock(&m->lock);
    while (m->next < m->n_names && m->failures_in_a_row < MAX_FAILURES_IN_A_ROW) {
        const char *name = m->names[m->next++];
        pthread_mutex_unlock(&m->lock);
        struct cs_err err = {0};
        struct copy_result result;
        enum cs_rc rc = copy_blob(&m->plan->route, name, &result, &err);
        if (rc == CS_OK && (result.outcome == COPY_COPIED || result.outcome == COPY_PRESENT))
            rc = journal_add(m->journal, name, &result.in_source, &result.in_target, &err);
        pthread_mutex_lock(&m->lock);
        record_result(m, name, &result, rc == CS_OK ? NULL : &err);
    }
    pthread_mutex_unlock(&m->lock);
    return NULL;
}

static void clear_batch(struct move *m)
{
    while (m->n_names > 0)
        cs_free(m->names[--m->n_names]);
    m->next = 0;
}

static enum cs_rc run_batch(struct move *m, struct cs_err *err)
{
    pthread_t threads[MOVE_MAX_THREADS];
    int started = 0;
    while (started + 1 < m->plan->threads &&
           pthread_create(&threads[started], NULL, copy_remaining, m) == 0)
        started++;
    copy_remaining(m);
    while (started > 0)
        pthread_join(threads[--started], NULL);
    const bool stopped = m->next < m->n_names || m->failures_in_a_row >= MAX_FAILURES_IN_A_ROW;
    clear_batch(m);
    if (stopped)
        return cs_err_set(err, CS_RETRY,
                          "stopped after repeated failures; fix their cause, and run the command "
                          "again");
    return CS_OK;
}

static enum cs_rc add_name(struct move *m, const char *name, size_t length, struct cs_err *err)
{
    m->names[m->n_names] = cs_strndup(name, length);
    if (m->names[m->n_names] == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    return ++m->n_names < BATCH ? CS_OK : run_batch(m, err);
}

static enum cs_rc visit_source(void *ctx, const char *name, const struct cs_blob_info *info,
                               struct cs_err *err)
{
    struct move *m = ctx;
    if (!move_is_selected(name))
        return CS_OK;
    if (!journal_has(m->journal, name, info))
        return add_name(m, name, strlen(name), err);
    m->outcomes[COPY_PRESENT]++;
    m->in_both++;
    return CS_OK;
}

static enum cs_rc copy_all(struct move *m, struct cs_err *err)
{
    uint64_t in_target = 0;
    CS_TRY(journal_compare(m->journal, m->plan->route.target, move_is_selected, &in_target, err));
    CS_TRY(cs_blobs_list(m->plan->route.source, "", visit_source, m, err));
    CS_TRY(run_batch(m, err));
    if (in_target > m->in_both)
        printf("%" PRIu64 " files exist only in the target, and were kept\n",
               in_target - m->in_both);
    return CS_OK;
}

static enum cs_rc copy_named(struct move *m, struct cs_err *err)
{
    CS_AUTO_BUF text = CS_BUF_INIT(SIZE_MAX / 4);
    CS_TRY(cs_file_read(m->plan->names_file, &text, err));
    const char *line = cs_buf_cstr(&text);
    if (line == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    while (*line != '\0') {
        const size_t length = strcspn(line, "\n");
        if (length > 0)
            CS_TRY(add_name(m, line, length, err));
        line += length + (line[length] == '\n' ? 1 : 0);
    }
    return run_batch(m, err);
}

enum cs_rc move_run(const struct move_plan *plan, struct cs_err *err)
{
    CS_AUTO(journal) journal = NULL;
    CS_TRY(journal_open(plan->journal_file, !plan->route.dry_run, &journal, err));
    struct move m = {.plan = plan, .journal = journal, .reported_ms = cs_monotonic_ms()};
    pthread_mutex_init(&m.lock, NULL);
    const enum cs_rc rc = plan->names_file[0] == '\0' ? copy_all(&m, err) : copy_named(&m, err);
    clear_batch(&m);
    pthread_mutex_destroy(&m.lock);
    if (m.outcomes[COPY_GONE] > 0)
        printf("%" PRIu64 " files were deleted from the source during the move\n",
               m.outcomes[COPY_GONE]);
    if (m.outcomes[COPY_FOREIGN] > 0)
        printf("%" PRIu64 " files do not belong to the artifact store, and were left out\n",
               m.outcomes[COPY_FOREIGN]);
    print_counts(&m, stdout);
    if (rc == CS_OK && m.failed > 0)
        return cs_err_set(err, CS_RETRY,
                          "the move is incomplete, because %" PRIu64 " files failed; see above",
                          m.failed);
    return rc;
}
