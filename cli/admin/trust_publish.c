/* Implements `countersign trust publish`, which sends the trust registry to the daemons through
 * cs.config. It needs no private key, because the daemons verify the root key's signature.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/clock.h"
#include "base/str.h"
#include "connections/connections.h"
#include "ops/kafka.h"
#include "output.h"
#include "trust.h"
#include "trust/registry_record.h"
#include "trust/trust.h"

#include <stdio.h>
#include <string.h>
#include <time.h>

enum { ARENA = 4 << 20, ACK_MS = 30000, PING_MS = 10000, RECHECK_MS = 200, MAX_WAIT_S = 3600 };

static const char topic[] = "cs.config";

struct publication {
    struct cs_options *options; /* from --config; NULL without that option */
    struct cs_kafka_options kafka;
    struct cs_kafka_producer *producer;
    struct cs_arena *arena;
    const struct cs_trust *local; /* the registry to publish */
    int64_t read_until;           /* cs.config has been read below this offset */
    struct cs_trust *newest;      /* the newest registry on cs.config that daemons accept */
    struct cs_trust *recorded;    /* the newest one that a gateway has recorded */
    size_t foreign;               /* registries that this root key did not sign */
    atomic_int delivery;          /* an enum cs_rc, once Kafka has responded */
    char delivery_error[200];
};

static void publication_done(struct publication *p)
{
    cs_kafka_producer_close(p->producer);
    cs_trust_free(p->newest);
    cs_trust_free(p->recorded);
    cs_arena_free(p->arena);
    cs_options_free(p->options);
}

/* --- reading cs.config ------------------------------------------------------------------------ */

/* Applies the rule by which the daemons replace their registry. */
static void keep_if_successor(struct cs_trust **kept, struct cs_trust *next)
{
    if (*kept != NULL && (cs_trust_version(next) <= cs_trust_version(*kept) ||
                          cs_trust_follows(*kept, next, NULL) != CS_OK))
        return;
    cs_trust_free(*kept);
    *kept = cs_trust_ref(next);
}

static enum cs_rc read_record(void *publication, const struct cs_record *r, struct cs_err *err)
{
    struct publication *p = publication;
    CS_AUTO(cs_trust) found = NULL;
    struct cs_bytes envelope;
    (void)err;
    cs_arena_reset(p->arena);
    const enum cs_registry_record kind = cs_registry_record_read(r->value, p->arena, &envelope);
    if (kind == CS_REGISTRY_RECORD_NONE)
        return CS_OK;
    if (cs_trust_parse_other(p->local, envelope, &found, NULL) != CS_OK) {
        p->foreign++;
        return CS_OK;
    }
    keep_if_successor(&p->newest, found);
    if (kind == CS_REGISTRY_RECORD_GATEWAY)
        keep_if_successor(&p->recorded, found);
    return CS_OK;
}

static enum cs_rc read_new_records(struct publication *p, struct cs_err *err)
{
    static const atomic_bool never;
    const struct cs_kafka_taker reader = {.take = read_record, .ctx = p, .stop = &never};
    struct cs_kafka_stretch range = {.topic = topic};
    CS_TRY(cs_kafka_producer_range(p->producer, topic, 0, &range.next, &range.end, err));
    if (range.next < p->read_until)
        range.next = p->read_until;
    CS_TRY(cs_kafka_read(&p->kafka, &range, 1, &reader, err));
    p->read_until = range.end;
    return CS_OK;
}

/* --- publishing ------------------------------------------------------------------------------- */

/* A record on cs.config stays in the audit log forever, and `audit verify` reports an invalid
 * registry there. So everything that the daemons would reject is rejected before it is sent. */
static enum cs_rc check_publishable(const struct publication *p, struct cs_err *err)
{
    const unsigned long long version = cs_trust_version(p->local);
    if (p->recorded == NULL && p->foreign > 0)
        return cs_err_code(err, CS_DENIED, "trust.other_installation",
                           "the Kafka cluster at %s belongs to an installation with another root "
                           "key; check --directory and the Kafka options",
                           p->kafka.bootstrap);
    if (p->recorded == NULL)
        return cs_err_code(err, CS_CONFLICT, "trust.not_started",
                           "no gateway has recorded a trust registry in the Kafka cluster at %s "
                           "yet; start a gateway, then run this command again",
                           p->kafka.bootstrap);
    if (version < cs_trust_version(p->newest))
        return cs_err_code(err, CS_DENIED, "trust.older",
                           "the trust directory has version %llu, but version %llu is already "
                           "published; use the directory in which the last change was made",
                           version, (unsigned long long)cs_trust_version(p->newest));
    if (version == cs_trust_version(p->newest) &&
        !cs_bytes_eq(cs_trust_registry_envelope(p->local), cs_trust_registry_envelope(p->newest)))
        return cs_err_code(err, CS_DENIED, "trust.older",
                           "a different trust registry with version %llu is already published; "
                           "repeat your change in the directory that it came from",
                           version);
    if (version == cs_trust_version(p->newest))
        return CS_OK;
    /* Daemons compare it with the newest registry, and gateways also with the recorded one. */
    CS_TRY(cs_trust_follows(p->newest, p->local, err));
    return cs_trust_follows(p->recorded, p->local, err);
}

static void on_delivery(void *publication, enum cs_rc rc, int64_t offset, const char *detail)
{
    struct publication *p = publication;
    (void)offset;
    cs_str_cut(p->delivery_error, sizeof(p->delivery_error), detail == NULL ? "" : detail);
    atomic_store(&p->delivery, (int)rc);
}

static enum cs_rc send_registry(struct publication *p, struct cs_err *err)
{
    const struct cs_bus_producer *bus = cs_kafka_producer_port(p->producer);
    const struct cs_record record = {.topic = topic,
                                     .key = cs_bytes_str("registry"),
                                     .value = cs_trust_registry_envelope(p->local)};
    atomic_store(&p->delivery, CS_RETRY);
    struct cs_err why = {0};
    const bool answered = bus->send(bus->self, &record, on_delivery, p, &why) == CS_OK &&
                          bus->flush(bus->self, ACK_MS, &why) == CS_OK;
    if (answered && atomic_load(&p->delivery) == CS_OK)
        return CS_OK;
    return cs_err_code(
        err, CS_RETRY, "trust.not_published",
        "Kafka did not acknowledge the trust registry (%.200s); check that this client "
        "may write to cs.config ('countersign-topics acl check'), and try again",
        answered ? p->delivery_error : why.msg);
}

static bool is_recorded(const struct publication *p)
{
    return cs_trust_version(p->recorded) >= cs_trust_version(p->local);
}

/* The registry is published by now, so an error here only ends the wait. */
static void wait_for_gateway(struct publication *p, long seconds)
{
    const struct timespec pause = {.tv_nsec = RECHECK_MS * 1000000L};
    const int64_t until_ms = cs_monotonic_ms() + (int64_t)seconds * 1000;
    struct cs_err ignored = {0};
    while (!is_recorded(p) && cs_monotonic_ms() < until_ms) {
        nanosleep(&pause, NULL);
        if (read_new_records(p, &ignored) != CS_OK)
            return;
    }
}

/* --- the command ------------------------------------------------------------------------------ */

static void print_result(const struct cli_args *args, const struct publication *p, bool sent)
{
    const unsigned long long version = cs_trust_version(p->local);
    const char *environment = cs_trust_environment(p->local);
    if (cli_wants_json(args)) {
        cli_print_json(json_pack("{s:s,s:I,s:b,s:b}", "environment", environment, "version",
                                 (json_int_t)version, "alreadyPublished", !sent,
                                 "recordedByGateway", is_recorded(p)));
        return;
    }
    cli_printf(args,
               sent ? "Published trust registry version %llu of '%s'.\n"
                    : "Trust registry version %llu of '%s' is already published.\n",
               version, environment);
    if (is_recorded(p))
        cli_printf(args, "A gateway has loaded it and recorded it for the audit log.\n");
    else
        fprintf(stderr, "warning: no gateway has recorded this version yet; check that a gateway "
                        "is running. Daemons of earlier releases need a copy of registry.bin.\n");
    cli_printf(args,
               "Each daemon that has it logs 'trust.changed version=%llu', and its /metrics shows\n"
               "'cs_trust_registry_version %llu'. A stopped daemon loads it when it starts.\n",
               version, version);
}

/* Reads the kafka.* options of an operator's or a daemon's configuration file. */
static enum cs_rc load_kafka_options(const struct cli_args *args, struct publication *p,
                                     struct cs_err *err)
{
    static const char client[] = "countersign-trust-publish";
    const char *path = cli_value(args, "config");
    if (path == NULL)
        return cli_kafka(args, client, &p->kafka, err);
    CS_TRY(cli_kafka_config(path, &p->options, err));
    p->kafka = cs_connection_kafka(p->options, client);
    return CS_OK;
}

static enum cs_rc read_published(struct publication *p, struct cs_err *err)
{
    CS_TRY(cs_kafka_producer_open(&p->kafka, &p->producer, err));
    CS_TRY(cs_kafka_producer_ping(p->producer, PING_MS, err));
    const enum cs_rc rc = read_new_records(p, err);
    if (rc != CS_DENIED)
        return rc;
    return cs_err_code(err, CS_DENIED, "trust.not_published",
                       "Kafka does not allow this client to read cs.config; connect as the "
                       "operator, and run 'countersign-topics acl apply' with the acl.yaml of this "
                       "release, or copy registry.bin to a gateway instead");
}

static enum cs_rc publish(const struct cli_args *args, struct trust_store *store,
                          struct publication *p, struct cs_err *err)
{
    const char *directory = NULL;
    long wait_s = 0;
    CS_TRY(cli_need(args, "directory", &directory, err));
    CS_TRY(cli_number(args, "wait", 0, MAX_WAIT_S, &wait_s, err));
    CS_TRY(load_kafka_options(args, p, err));
    CS_TRY(trust_store_open(store, directory, NULL, err));
    p->local = store->former;
    p->arena = cs_arena_new(ARENA);
    if (p->arena == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    CS_TRY(read_published(p, err));
    CS_TRY(check_publishable(p, err));
    const bool is_new = cs_trust_version(p->local) > cs_trust_version(p->newest);
    if (is_new)
        CS_TRY(send_registry(p, err));
    wait_for_gateway(p, wait_s);
    print_result(args, p, is_new);
    return CS_OK;
}

int trust_run_publish(const struct cli_args *args)
{
    struct trust_store store = {.lock_fd = -1};
    struct publication p = {0};
    struct cs_err err = {0};
    err.rc = publish(args, &store, &p, &err);
    publication_done(&p);
    trust_store_done(&store);
    return err.rc == CS_OK ? CLI_DONE : cli_fail(args, &err);
}
