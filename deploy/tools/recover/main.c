/* Implements countersign-recover, which restores a lost Kafka cluster from the audit log with
 * the original offsets. All daemons must be stopped.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/mem.h"
#include "codec/field.h"
#include "connections/connections.h"
#include "options.h"
#include "recover.h"
#include "service/service.h"
#include "topics/make.h"
#include "topics/watch.h"

#include <stdio.h>
#include <string.h>

enum { SCRATCH = 4 << 20, TOPICS = 1 << 20, MOST_OTHERS = 120 };

static const struct cs_option own[] = {
    {"log.directory", CS_OPTION_PATH, NULL, 0, 0, CS_OPTION_REQUIRED,
     "The auditor's log directory. service.key must be the auditor's key, which signs the "
     "declaration of lost records."},
    {NULL, CS_OPTION_TEXT, NULL, 0, 0, 0, NULL}};
/* The program reads the auditor's configuration file, which has nearly all that it needs. This
 * table accepts and ignores the auditor's other options. */
static struct cs_option others[MOST_OTHERS];
static const struct cs_option *const tables[] = {own,
                                                 cs_options_kafka,
                                                 cs_options_topics,
                                                 cs_options_mariadb,
                                                 cs_options_trust,
                                                 cs_options_common,
                                                 others,
                                                 NULL};

static enum cs_rc open_all(struct recovery *r, struct cs_err *err)
{
    const struct cs_options *o = r->options;
    const struct cs_db_options db = cs_connection_mariadb(o);
    const struct cs_reloader_options live = {.root_path = cs_option_text(o, "trust.root"),
                                             .registry_path = cs_option_text(o, "trust.registry"),
                                             .key_path = cs_option_text(o, "service.key"),
                                             .role = CS_ROLE_AUDITOR,
                                             .pool = ""};
    r->kafka = cs_connection_kafka(o, "countersign-recover");
    r->scratch = cs_arena_new(SCRATCH);
    if (r->scratch == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    if (cs_option_text(o, "topics.file")[0] == '\0')
        return cs_err_set(err, CS_INVALID,
                          "missing required option topics.file (the path of topics.yaml)");
    CS_TRY(cs_reloader_open(&live, &r->live, err));
    CS_TRY(log_open(cs_option_text(o, "log.directory"), &r->log, err));
    CS_TRY(cs_db_open(&db, &r->db, err));
    CS_TRY(cs_kafka_cluster_id(&r->kafka, r->cluster, err));
    return cs_kafka_unused(&r->kafka, err);
}

static void close_all(struct recovery *r)
{
    partitions_done(&r->places);
    cs_free(r->config);
    cs_db_close(r->db);
    log_close(r->log);
    cs_reloader_close(r->live);
    cs_arena_free(r->scratch);
}

/* --- Expected content ------------------------------------------------------------------------ */

static enum cs_rc scan_leaf(struct recovery *r, const struct leaf *l, struct cs_err *err)
{
    const Cs__Audit__LogEntry *e = l->record;
    struct recovery_partition *p = NULL;
    CS_TRY(partitions_get(&r->places, e->topic, e->partition, &p, err));
    CS_TRY(
        partition_set_mark(p, e->offset, partition_mark(l->hash.b, e->value_sha256.len > 0), err));
    if (e->timestamp_ms > r->newest_ms)
        r->newest_ms = e->timestamp_ms;
    return strcmp(e->topic, "cs.config") == 0 ? database_note(r, cs_field_bytes(&e->value), err)
                                              : CS_OK;
}

static enum cs_rc scan_log(struct recovery *r, struct cs_err *err)
{
    struct recovery_partition *audit = NULL;
    CS_TRY(log_walk(r, true, "verifying the audit log", scan_leaf, err));
    CS_TRY(partitions_get(&r->places, "cs.audit", 0, &audit, err));
    CS_TRY(database_ends(r, err));
    for (size_t i = 0; i < r->places.n; i++) {
        struct recovery_partition *p = r->places.all[i];
        if (p->next > p->end)
            p->end = p->next;
    }
    return CS_OK;
}

/* --- Topics ---------------------------------------------------------------------------------- */

static void mark_existing(void *ctx, const char *topic, int partitions)
{
    struct partitions *all = ctx;
    for (size_t i = 0; i < all->n; i++) {
        if (strcmp(all->all[i]->topic, topic) == 0)
            all->all[i]->there = all->all[i]->partition < partitions;
    }
}

/* A job topic may have grown beyond topics.yaml. If it came back smaller and grew again, its new
 * partitions would reuse offsets that the audit log already has. */
static void keep_job_partitions(const struct partitions *logged, struct cs_kafka_topic *t)
{
    for (size_t i = 0; i < logged->n; i++) {
        const struct recovery_partition *p = logged->all[i];
        if (p->orders && strcmp(p->topic, t->name) == 0 && p->partition >= t->partitions)
            t->partitions = p->partition + 1;
    }
}

static enum cs_rc make_topics(struct recovery *r, struct cs_err *err)
{
    char said[500];
    struct cs_topics list;
    CS_AUTO(cs_arena) a = cs_arena_new(TOPICS);
    if (a == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    CS_TRY(cs_topics_read(r->options, a, &list, err));
    for (size_t i = 0; i < list.n; i++) {
        keep_job_partitions(&r->places, &list.topics[i]);
        const enum cs_rc rc = cs_topics_make(&r->kafka, &list.topics[i], said, sizeof(said), err);
        if (said[0] != '\0')
            fprintf(stderr, "countersign-recover: %s: %s\n", list.topics[i].name, said);
        CS_TRY(rc);
    }
    CS_TRY(cs_kafka_topics(&r->kafka, "cs.", mark_existing, &r->places, err));
    for (size_t i = 0; i < r->places.n; i++) {
        const struct recovery_partition *p = r->places.all[i];
        if (!p->there && !p->orders)
            return cs_err_code(
                err, CS_INVALID, "recover.partitions",
                "the audit log has records of %s partition %d, but %s defines fewer partitions; "
                "restore the original partition count, and start again with an empty Kafka cluster",
                p->topic, p->partition, cs_option_text(r->options, "topics.file"));
    }
    return CS_OK;
}

/* --- Consumer offsets ------------------------------------------------------------------------ */

/* Sets the offsets of the notifier's consumer group. The other readers keep their own offsets or
 * need no old records. Events that the notifier reads twice produce the same deliveries, so no
 * mail is duplicated. */
static enum cs_rc set_consumer_offsets(struct recovery *r, struct cs_err *err)
{
    size_t n = 0;
    struct cs_bus_position *at = cs_calloc(r->places.n + 1, sizeof(*at));
    if (at == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    for (size_t i = 0; i < r->places.n; i++) {
        const struct recovery_partition *p = r->places.all[i];
        if (strcmp(p->topic, "cs.events") == 0)
            at[n++] =
                (struct cs_bus_position){.topic = p->topic,
                                         .partition = p->partition,
                                         .offset = p->notified >= 0 ? p->notified : p->recent};
    }
    const enum cs_rc rc = cs_kafka_group_goes_on(&r->kafka, "notifier", at, n, err);
    cs_free(at);
    return rc;
}

static enum cs_rc recover(struct recovery *r, struct cs_err *err)
{
    CS_TRY(open_all(r, err));
    CS_TRY(scan_log(r, err));
    CS_TRY(make_topics(r, err));
    CS_TRY(compare_run(r, err));
    CS_TRY(fill_run(r, err));
    CS_TRY(declare_run(r, err));
    CS_TRY(set_consumer_offsets(r, err));
    return database_finish(r, err);
}

static int command(const struct cs_options *o, const char *const *words, size_t n)
{
    struct cs_err err = {0};
    struct recovery r = {.options = o};
    if (n > 0) {
        fprintf(stderr,
                "countersign-recover: unexpected argument '%s'; only options are accepted\n",
                words[0]);
        return 2;
    }
    const enum cs_rc rc = recover(&r, &err);
    if (rc == CS_OK)
        printf("Kafka (%s) now matches the audit log: %llu records. Lost: %zu%s. Start the auditor "
               "first, then the other daemons\n",
               r.cluster, (unsigned long long)log_size(r.log), r.lost,
               r.lost == 0 ? "" : " ('countersign audit verify' lists them)");
    else
        fprintf(stderr, "countersign-recover: %s%s\n", err.msg,
                rc == CS_RETRY ? " (run the command again to resume)" : "");
    close_all(&r);
    return rc == CS_OK ? 0 : 1;
}

int main(int argc, char **argv)
{
    cs_options_foreign(tables, auditor_options, others, MOST_OTHERS);
    return cs_service_main(
        argc, argv,
        &(const struct cs_service){.name = "recover", .tables = tables, .command = command});
}
