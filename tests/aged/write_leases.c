/* Writes signed leases to cs.leases, as a scheduler would have written them at other times.
 *   write_leases BOOTSTRAP SCHEDULER-KEY ENVIRONMENT COUNT FIRST-MS STEP-MS
 * SPDX-License-Identifier: Apache-2.0 */
#include "adapter/kafka/kafka.h"
#include "base/clock.h"
#include "base/uuid.h"
#include "codec/envelope.h"
#include "codec/field.h"
#include "codec/message.h"

#include "proto/leases.pb-c.h"

#include <stdio.h>
#include <stdlib.h>

enum { ARENA = 1 << 20, LIFE_MS = 2000, FLUSH_EVERY = 5000, FLUSH_MS = 60000, LINGER_MS = 50 };

struct writer {
    const struct cs_bus_producer *bus;
    struct cs_signing_key *key;
    struct cs_arena *arena;
    const char *environment;
    char boot_id[CS_UUID_TEXT];
    atomic_llong acknowledged;
};

static void count_acknowledgement(void *writer, enum cs_rc rc, int64_t offset, const char *detail)
{
    struct writer *w = writer;
    (void)offset, (void)detail;
    if (rc == CS_OK)
        atomic_fetch_add(&w->acknowledged, 1);
}

static enum cs_rc write_lease(struct writer *w, int64_t at_ms, struct cs_err *err)
{
    Cs__Leases__Lease m = CS__LEASES__LEASE__INIT;
    Cs__Common__Header h = CS__COMMON__HEADER__INIT;
    char event_id[CS_UUID_TEXT];
    struct cs_payload payload = {.type = m.base.descriptor->name};
    const int64_t now_ms = cs_now_ms(); /* Kafka refuses timestamps that are far in the future */
    struct cs_record r = {.topic = "cs.leases",
                          .key = cs_bytes_str("lease"),
                          .timestamp_ms = at_ms < now_ms ? at_ms : now_ms};
    cs_arena_reset(w->arena);
    cs_uuid_random(event_id);
    h.event_id = event_id;
    h.event_type = cs_field_text(payload.type);
    h.environment = cs_field_text(w->environment);
    h.aggregate_id = cs_field_text("lease");
    h.producer_id = cs_field_text("scheduler");
    h.instance_id = cs_field_text("write_leases");
    h.boot_id = w->boot_id;
    h.topic = cs_field_text(r.topic);
    h.occurred_at_ms = m.issued_at_ms = at_ms;
    h.schema_version = CS_SCHEMA_VERSION;
    h.min_reader_version = 1;
    m.header = &h;
    m.expires_at_ms = at_ms + LIFE_MS;
    m.epoch = 1;
    CS_TRY(cs_message_pack(&m.base, w->arena, &payload.bytes, err));
    CS_TRY(cs_envelope_seal(w->key, &payload, 1, w->arena, &r.value, err));
    return w->bus->send(w->bus->self, &r, count_acknowledgement, w, err);
}

static enum cs_rc write_all(struct writer *w, char **argv, struct cs_err *err)
{
    const struct cs_kafka_options o = {.bootstrap = argv[1],
                                       .client_id = "write_leases",
                                       .linger_ms = LINGER_MS,
                                       .message_timeout_ms = FLUSH_MS};
    const long long count = strtoll(argv[4], NULL, 10);
    const int64_t first_ms = strtoll(argv[5], NULL, 10);
    const int64_t step_ms = strtoll(argv[6], NULL, 10);
    CS_AUTO(cs_kafka_producer) producer = NULL;
    CS_TRY(cs_signing_key_load(argv[2], NULL, &w->key, err));
    CS_TRY(cs_kafka_producer_open(&o, &producer, err));
    w->bus = cs_kafka_producer_port(producer);
    for (long long i = 1; i <= count; i++) {
        CS_TRY(write_lease(w, first_ms + (i - 1) * step_ms, err));
        if (i % FLUSH_EVERY == 0 || i == count)
            CS_TRY(w->bus->flush(w->bus->self, FLUSH_MS, err));
    }
    cs_kafka_producer_freep(&producer);
    if (atomic_load(&w->acknowledged) != count)
        return cs_err_set(err, CS_RETRY, "Kafka acknowledged %lld of %lld leases",
                          atomic_load(&w->acknowledged), count);
    return CS_OK;
}

int main(int argc, char **argv)
{
    struct cs_err err = {0};
    if (argc != 7) {
        fputs("usage: write_leases BOOTSTRAP SCHEDULER-KEY ENVIRONMENT COUNT FIRST-MS STEP-MS\n",
              stderr);
        return 64;
    }
    CS_AUTO(cs_arena) arena = cs_arena_new(ARENA);
    struct writer w = {.arena = arena, .environment = argv[3]};
    cs_uuid_random(w.boot_id);
    const enum cs_rc rc =
        arena == NULL ? cs_err_set(&err, CS_NOMEM, "no memory") : write_all(&w, argv, &err);
    cs_signing_key_free(w.key);
    if (rc != CS_OK)
        fprintf(stderr, "write_leases: %s\n", err.msg);
    return rc == CS_OK ? 0 : 1;
}
