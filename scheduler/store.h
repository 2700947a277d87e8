/* The SQL of one batch.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "adapter/mariadb/mariadb.h"
#include "port/bus.h"

#include "proto/config.pb-c.h"

struct batch;

/* Requests that are read at once. */
enum { STORE_REQUESTS = CS_DB_LIST };
/* Writes what b->used says. */
enum cs_rc store_keys_used(struct batch *b, struct cs_err *err) CS_MUST_CHECK;
/* Records get the envelopes that they wait for: one signature for all events so far. */
enum cs_rc store_seal(struct batch *b, struct cs_err *err) CS_MUST_CHECK;
/* Writes changed requests and the outbox. */
enum cs_rc store_save_requests(struct batch *b, struct cs_err *err) CS_MUST_CHECK;
enum cs_rc store_save_outbox(struct batch *b, struct cs_err *err) CS_MUST_CHECK;
/* The newest revision of an entity, opened; of a signing policy the newest that binds: one whose
 * key's floor got the signatures that it asks for. CS_NOT_FOUND; with the code "policy.not_binding"
 * and the reason when there are revisions and none of them binds. */
struct config_at {
    struct cs_bytes envelope;
    struct cs_bytes body;
    uint64_t revision;
    const ProtobufCMessage *entity;
    const Cs__Config__ConfigChanged *change;
};
enum cs_rc store_config(struct batch *b, const char *entity_id, Cs__Config__EntityKind kind,
                        struct config_at *out, struct cs_err *err) CS_MUST_CHECK;
/* The same from an envelope that a record kept. */
enum cs_rc store_config_open(struct batch *b, struct cs_bytes envelope, struct config_at *out,
                             struct cs_err *err) CS_MUST_CHECK;
/* succession.c: CS_DENIED "policy.misplaced" for one that does not follow the revision before. */
enum cs_rc succession_check(struct batch *b, const Cs__Config__SigningPolicy *p,
                            struct cs_err *err) CS_MUST_CHECK;
enum cs_rc store_seen(struct batch *b, const char *event_id, int partition, bool *again,
                      struct cs_err *err) CS_MUST_CHECK;
/* The same for all events of a batch. 'again': one of them at least, nobody knows which. */
struct store_event {
    const char *id;
    int partition;
};
enum cs_rc store_seen_all(struct batch *b, const struct store_event *events, size_t n, bool *again,
                          struct cs_err *err) CS_MUST_CHECK;
enum cs_rc store_offset(struct batch *b, const char *topic, int partition, int64_t next,
                        struct cs_err *err) CS_MUST_CHECK;
/* The requests of these ids, as far as there are any: rows of record, version and partition. */
enum cs_rc store_requests(struct batch *b, const char *const *ids, size_t n, struct cs_rows *out,
                          struct cs_err *err) CS_MUST_CHECK;
/* clock.c: CS_RETRY (scheduler.clock) while this host's clock and the database's differ by more
 * than 10 s. Once a second it asks the database, and at once when the clock was set. */
enum cs_rc clock_agrees(struct batch *b, struct cs_err *err) CS_MUST_CHECK;
enum cs_rc store_check_owner(struct batch *b, int partition, struct cs_err *err) CS_MUST_CHECK;
enum cs_rc store_quarantine(struct batch *b, const struct cs_record *r, const struct cs_err *why,
                            struct cs_err *err) CS_MUST_CHECK;
