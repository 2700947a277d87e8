/* Rebuilds the log directory, its evidence and its indexes; see rebuild_command.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "rebuild_command.h"

#include "audit_topic.h"
#include "auditor.h"
#include "base/clock.h"
#include "base/mem.h"
#include "base/str.h"
#include "codec/field.h"
#include "codec/message.h"
#include "connections/blob_store.h"
#include "connections/connections.h"
#include "log/blobs.h"
#include "rebuild.h"
#include "tlog/lost_evidence.h"
#include "tlog/note.h"
#include "topics/registry_feed.h"

#include "proto/audit.pb-c.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

/* WANTED is the most missing blobs that the auditor keeps retrying. They are listed in the state
 * file, which is written on every commit and has no room for more. */
enum { TEXT_MAX = 40 << 10, ACK_MS = 30000, WANTED = 10000 };

/* The resources that the command uses. */
struct rebuild_context {
    const struct cs_options *options;
    const char *directory;
    char origin[CS_NOTE_NAME];
    char cluster[CS_KAFKA_CLUSTER];
    struct cs_reloader *live;
    struct cs_signing_key *key;
    struct cs_kafka_options kafka;
    struct cs_kafka_producer *producer;
    struct cs_blobs *blobs;
    struct store *store;
    uint64_t copied; /* blobs that are in the log directory */
    char (*missing)[STATE_BLOB];
    size_t n_missing;
};

static enum cs_rc open_context(struct rebuild_context *t, const struct cs_options *o,
                               struct cs_err *err)
{
    const struct cs_reloader_options live = {.root_path = cs_option_text(o, "trust.root"),
                                             .registry_path = cs_option_text(o, "trust.registry"),
                                             .key_path = cs_option_text(o, "service.key"),
                                             .role = CS_ROLE_AUDITOR,
                                             .pool = ""};
    t->options = o;
    t->directory = cs_option_text(o, "log.directory");
    t->kafka = cs_connection_kafka(o, "countersign-auditor");
    CS_TRY(cs_registry_feed_open(o, &live, &t->live, err));
    t->key = cs_reloader_key(t->live);
    CS_TRY(auditor_origin(o, cs_reloader_environment(t->live), t->origin, err));
    CS_TRY(cs_kafka_cluster_id(&t->kafka, t->cluster, err));
    cs_ignore(cs_reloader_sync(t->live, NULL), "a new Kafka cluster has no cs.config yet");
    return cs_kafka_producer_open(&t->kafka, &t->producer, err);
}

static void close_context(struct rebuild_context *t)
{
    cs_free(t->missing);
    store_close(t->store);
    cs_blobs_close(t->blobs);
    cs_kafka_producer_close(t->producer);
    cs_signing_key_free(t->key);
    cs_reloader_close(t->live);
}

static enum cs_rc copy_blob(void *self, const char *name, struct cs_err *err)
{
    struct rebuild_context *t = self;
    struct cs_err why = {0};
    if (blobs_copy(t->blobs, t->store, name, &why) == CS_OK) {
        t->copied++;
        return CS_OK;
    }
    if (blobs_store_unavailable(&why))
        return cs_err_code(err, CS_RETRY, why.code, "%s", why.msg);
    if ((t->n_missing & (t->n_missing + 1)) == 0) { /* the array is full at 0, 1, 3, 7, ... */
        char(*grown)[STATE_BLOB] = cs_realloc(t->missing, 2 * t->n_missing + 1, sizeof(*grown));
        if (grown == NULL)
            return cs_err_set(err, CS_NOMEM, "out of memory for the list of missing files");
        t->missing = grown;
    }
    return cs_strf(t->missing[t->n_missing++], STATE_BLOB, err, "%s", name);
}

static int compare_names(const void *a, const void *b)
{
    return strcmp(a, b);
}

/* Returns true if the blob has reached the log directory after all. A job that is logged after
 * its signing operation brings its evidence with it. */
static bool arrived_later(const struct rebuild_context *t, const char *name)
{
    char target[STATE_BLOB];
    return cs_strf(target, sizeof(target), NULL, "bundles%s", strchr(name, '/')) == CS_OK &&
           store_has(t->store, target);
}

/* Prints each missing blob once and adds it to the state. The artifact store may get the blob
 * back, so the auditor retries it for a day. */
static enum cs_rc want_missing(struct rebuild_context *t, struct cs_err *err)
{
    size_t n = 0;
    if (t->n_missing > 0)
        qsort(t->missing, t->n_missing, sizeof(*t->missing), compare_names);
    for (size_t i = 0; i < t->n_missing; i++) {
        if ((n > 0 && strcmp(t->missing[n - 1], t->missing[i]) == 0) ||
            arrived_later(t, t->missing[i]))
            continue;
        memmove(t->missing[n], t->missing[i], STATE_BLOB);
        printf("missing: %s\n", t->missing[n]);
        if (n++ < WANTED)
            CS_TRY(state_want(store_state(t->store), t->missing[n - 1], cs_now_ms(), err));
    }
    t->n_missing = n;
    return CS_OK;
}

/* Publishes a signed declaration of lost evidence, which becomes part of the log. Every audit
 * then lists the loss, but not as a finding. A blob that reappears is valid evidence again. */
static enum cs_rc publish_declaration(const struct rebuild_context *t, struct cs_buf *text,
                                      size_t n, struct cs_err *err)
{
    char reason[200];
    Cs__Audit__Quarantined m = CS__AUDIT__QUARANTINED__INIT;
    const struct cs_bus_producer *bus = cs_kafka_producer_port(t->producer);
    struct cs_record r = {.topic = "cs.quarantine", .key = cs_bytes_str("auditor")};
    CS_AUTO_BUF note = CS_BUF_INIT(CS_NOTE_MAX);
    CS_AUTO(cs_arena) a = cs_arena_new(1 << 20);
    if (a == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    CS_TRY(cs_note_sign(t->origin, t->key, cs_buf_view(text), &note, err));
    snprintf(reason, sizeof(reason),
             "the audit log was rebuilt, and %zu evidence files could not be recovered", n);
    m.topic = cs_field_text("cs.audit");
    m.partition = -1;
    m.offset = -1;
    m.reader = cs_field_text("auditor");
    m.code = cs_field_text(CS_LOST_EVIDENCE);
    m.reason = cs_field_text(reason);
    m.at_ms = cs_now_ms();
    m.value = cs_field_data(cs_buf_view(&note));
    CS_TRY(cs_message_pack(&m.base, a, &r.value, err));
    CS_TRY(bus->send(bus->self, &r, NULL, NULL, err));
    text->len = 0;
    return bus->flush(bus->self, ACK_MS, err);
}

static enum cs_rc declare_missing(const struct rebuild_context *t, struct cs_err *err)
{
    size_t n = 0;
    CS_AUTO_BUF text = CS_BUF_INIT(TEXT_MAX);
    for (size_t i = 0; i < t->n_missing; i++) {
        struct cs_lost_evidence m;
        const char *slash = strchr(t->missing[i], '/');
        CS_TRY(cs_strf(m.sha256, sizeof(m.sha256), err, "%s", slash == NULL ? "" : slash + 1));
        CS_TRY(cs_lost_evidence_add(&text, &m, err));
        n++;
        if (text.len + sizeof(m) > TEXT_MAX || i + 1 == t->n_missing) {
            CS_TRY(publish_declaration(t, &text, n, err));
            n = 0;
        }
    }
    return CS_OK;
}

/* Recomputes the data that is derived from the log: the index of final states, from the first
 * leaf, and the version of the newest trust registry in the log. */
static enum cs_rc make_index(struct rebuild_context *t, struct cs_err *err)
{
    char path[FILES_PATH];
    struct index *x = NULL;
    const struct index_options o = {.directory = t->directory,
                                    .root = cs_option_text(t->options, "trust.root"),
                                    .registry = cs_option_text(t->options, "trust.registry")};
    CS_TRY(cs_strf(path, sizeof(path), err, "%s/finals", t->directory));
    unlink(path);
    CS_TRY(index_open(&o, t->store, &x, err));
    if (index_registry(x) > store_state(t->store)->registry)
        store_state(t->store)->registry = index_registry(x);
    const enum cs_rc rc = index_save(x, err);
    index_close(x);
    return rc;
}

static void print_summary(const struct rebuild_context *t, const struct rebuild_result *b)
{
    printf("%s: %" PRIu64 " entries, %" PRIu64 " of them from cs.audit\n", t->origin, b->size,
           b->from_audit);
    if (b->signed_size > 0)
        printf("the entries match a checkpoint of %" PRIu64 " entries that an auditor signed\n",
               b->signed_size);
    else if (b->size > 0)
        printf("cs.audit has no checkpoint to verify the entries against, because an older version "
               "wrote it; compare them with a saved checkpoint by running 'countersign audit "
               "verify --since'\n");
    if (b->dropped > 0)
        printf("%" PRIu64
               " entries in the directory were never published and were left out of the log\n",
               b->dropped);
    printf("evidence and manifests: %" PRIu64 " present, %zu missing%s\n", t->copied, t->n_missing,
           t->n_missing > WANTED
               ? "; run this command again after restoring them to the artifact store"
               : "");
}

static enum cs_rc no_end(void *ctx, int64_t *out, struct cs_err *err)
{
    (void)ctx;
    (void)err;
    *out = 0;
    return CS_OK;
}

/* A different Kafka cluster holds nothing of this log. In that case the directory is repaired
 * from its own files, and stays tied to the old cluster until countersign-recover has filled the
 * new one. */
static enum cs_rc choose_source(const struct rebuild_context *t, const struct store_claims *claims,
                                struct leaves_bus *bus, struct cs_err *err)
{
    struct state *s = store_state(t->store);
    const bool other = claims->kafka[0] != '\0' && strcmp(claims->kafka, t->cluster) != 0;
    if (other) {
        printf("Kafka cluster %s is not the one that the audit log was built from (%s); reading "
               "only the directory\n",
               t->cluster, claims->kafka);
        bus->end = no_end;
    }
    return cs_strf(s->kafka, sizeof(s->kafka), err, "%s", other ? claims->kafka : t->cluster);
}

static enum cs_rc rebuild_log(struct rebuild_context *t, struct cs_err *err)
{
    struct rebuild_result done;
    struct store_claims claims;
    struct audit_topic topic = {.kafka = &t->kafka, .producer = t->producer};
    struct leaves_bus bus = audit_topic_bus(&topic);
    CS_AUTO(cs_trust) trust = cs_reloader_trust(t->live);
    CS_TRY(cs_connection_blobs(t->options, CS_BLOBS_READ, &t->blobs, err));
    CS_TRY(store_open_anew(t->directory, t->origin, t->key, &t->store, &claims, err));
    CS_TRY(choose_source(t, &claims, &bus, err));
    store_state(t->store)->registry = claims.registry;
    const struct rebuild r = {.bus = &bus,
                              .store = t->store,
                              .claims = &claims,
                              .trust = trust,
                              .self = t,
                              .blob = copy_blob};
    CS_TRY(rebuild(&r, &done, err));
    CS_TRY(want_missing(t, err));
    CS_TRY(make_index(t, err));
    CS_TRY(store_save_state(t->store, err));
    print_summary(t, &done);
    return bus.end == no_end ? CS_OK : declare_missing(t, err);
}

int auditor_command(const struct cs_options *o, const char *const *words, size_t n)
{
    struct cs_err err = {0};
    struct rebuild_context t = {0};
    if (n != 1 || strcmp(words[0], "rebuild") != 0) {
        fprintf(stderr, "usage: countersign-auditor [OPTION...] [rebuild]\n");
        return 2;
    }
    enum cs_rc rc = open_context(&t, o, &err);
    if (rc == CS_OK)
        rc = rebuild_log(&t, &err);
    close_context(&t);
    if (rc != CS_OK)
        fprintf(stderr, "countersign-auditor rebuild: %s%s%s\n", err.code,
                err.code[0] == '\0' ? "" : ": ", err.msg);
    return rc == CS_OK ? 0 : 1;
}
