/* Verifies envelopes against the registry; see opener.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "trust/opener.h"

#include "base/guard.h"
#include "base/mem.h"
#include "codec/envelope.h"
#include "codec/field.h"
#include "codec/message.h"
#include "trust/signature_cache.h"

#include "proto/common.pb-c.h"
#include "proto/results.pb-c.h"

#include <string.h>

enum { REMEMBERED = 1024 };

struct cs_opener {
    struct cs_reloader *live; /* NULL: the trust never changes */
    struct cs_trust *held;    /* of live */
    unsigned generation;      /* of 'held' */
    const struct cs_trust *trust;
    struct cs_signature_cache *seen;
    struct cs_signature_cache *own; /* 'seen', unless it is borrowed */
};

struct cs_opener *cs_opener_share(const struct cs_trust *trust, struct cs_signature_cache *seen)
{
    struct cs_opener *o = cs_calloc(1, sizeof(*o));
    if (o != NULL) {
        o->trust = trust;
        o->seen = seen;
    }
    return o;
}

struct cs_opener *cs_opener_new(const struct cs_trust *trust)
{
    struct cs_signature_cache *seen = cs_signature_cache_new(REMEMBERED);
    struct cs_opener *o = seen == NULL ? NULL : cs_opener_share(trust, seen);
    if (o == NULL)
        cs_signature_cache_free(seen);
    else
        o->own = seen;
    return o;
}

/* What was remembered was verified under the former registry, so it is forgotten with it. */
static void follow(struct cs_opener *o)
{
    if (o->live == NULL || o->generation == cs_reloader_generation(o->live))
        return;
    o->generation = cs_reloader_generation(o->live); /* before: a change in between is seen again */
    struct cs_trust *now = cs_reloader_trust(o->live);
    cs_trust_free(o->held);
    o->trust = o->held = now;
    cs_signature_cache_clear(o->seen);
}

struct cs_opener *cs_opener_follow(struct cs_reloader *live)
{
    struct cs_opener *o = cs_opener_new(NULL);
    if (o == NULL)
        return NULL;
    o->live = live;
    follow(o);
    return o;
}

void cs_opener_free(struct cs_opener *o)
{
    if (o == NULL)
        return;
    cs_trust_free(o->held);
    cs_signature_cache_free(o->own);
    cs_free(o);
}

void cs_opener_freep(struct cs_opener **o)
{
    cs_opener_free(*o);
    *o = NULL;
}

/* An event may arrive before the registry that lists its key. */
static enum cs_rc find_key(struct cs_opener *o, const char *key_id, int64_t at_ms,
                           struct cs_trust_key *key, struct cs_err *err)
{
    struct cs_err why = {0};
    enum cs_rc rc = cs_trust_service_key(o->trust, key_id, at_ms, key, &why);
    if (CS_GUARD("trust-look-again") && rc != CS_OK && o->live != NULL) {
        if (strcmp(why.code, "trust.unknown_key") == 0)
            CS_TRY(cs_reloader_sync(o->live, err));
        else
            cs_reloader_poll_now(o->live);
        follow(o);
        rc = cs_trust_service_key(o->trust, key_id, at_ms, key, &why);
    }
    if (rc != CS_OK && err != NULL)
        *err = why;
    return rc;
}

static enum cs_rc check_key(const struct cs_opener *o, const struct cs_raw_envelope *raw,
                            const struct cs_trust_key *key, struct cs_err *err)
{
    if (CS_GUARD("envelope-signature") && !cs_signature_cache_check(o->seen, raw, key->public_key))
        return cs_err_code(err, CS_DENIED, "envelope.bad_signature",
                           "the signature by key %s is invalid", raw->key_id);
    return CS_OK;
}

static enum cs_rc check_signature(struct cs_opener *o, const struct cs_raw_envelope *raw,
                                  const struct cs_event *ev, struct cs_trust_key *key,
                                  struct cs_err *err)
{
    CS_TRY(find_key(o, raw->key_id, ev->header->occurred_at_ms, key, err));
    if (CS_GUARD("envelope-role") && key->role != ev->type->role)
        return cs_err_code(err, CS_DENIED, "envelope.wrong_role",
                           "a %s key is not allowed to sign a %s", cs_role_name(key->role),
                           ev->type->name);
    return check_key(o, raw, key, err);
}

static bool writes_to(enum cs_role role, const char *topic)
{
    const struct cs_event_type *t = NULL;
    for (unsigned i = 0; (t = cs_event_type_at(i)) != NULL; i++) {
        if (t->role == role && cs_event_type_allows_topic(t, topic))
            return true;
    }
    return false;
}

/* Whether a service that writes to this topic says that its event must not be skipped. */
static bool must_be_understood(struct cs_opener *o, const struct cs_raw_envelope *raw,
                               const char *topic, struct cs_arena *a)
{
    struct cs_trust_key key;
    ProtobufCMessage *m = NULL;
    if (topic == NULL ||
        cs_message_unpack(&cs__common__any_event__descriptor, raw->payload, a, &m, NULL) != CS_OK)
        return false;
    const Cs__Common__Header *h = cs_message_header(m);
    return h != NULL && h->min_reader_version > CS_SCHEMA_VERSION &&
           strcmp(h->event_type, raw->type) == 0 && strcmp(h->topic, topic) == 0 &&
           strcmp(h->environment, cs_trust_environment(o->trust)) == 0 &&
           find_key(o, raw->key_id, h->occurred_at_ms, &key, NULL) == CS_OK &&
           writes_to(key.role, topic) && check_key(o, raw, &key, NULL) == CS_OK;
}

/* A type that only newer builds have, while daemons are upgraded one after the other. */
static enum cs_rc judge_unknown(struct cs_opener *o, const struct cs_raw_envelope *raw,
                                const char *topic, struct cs_arena *a, struct cs_err *err)
{
    if (CS_GUARD("envelope-unknown-held") && must_be_understood(o, raw, topic, a))
        return cs_err_code(err, CS_UNSUPPORTED, "envelope.too_new",
                           "this build does not support the event type %.100s, which must not be "
                           "skipped; upgrade this daemon",
                           raw->type);
    return cs_err_code(err, CS_INVALID, "envelope.unknown_type", "unknown message type '%.100s'",
                       raw->type);
}

static enum cs_rc check_header(const struct cs_opener *o, const struct cs_event *ev,
                               const char *topic, int partition, struct cs_err *err)
{
    const Cs__Common__Header *h = ev->header;
    if (h->min_reader_version > CS_SCHEMA_VERSION)
        return cs_err_code(err, CS_UNSUPPORTED, "envelope.too_new",
                           "the event requires schema version %u, but this build supports version "
                           "%d; upgrade this daemon",
                           h->min_reader_version, CS_SCHEMA_VERSION);
    if (CS_GUARD("envelope-environment") &&
        strcmp(h->environment, cs_trust_environment(o->trust)) != 0)
        return cs_err_code(err, CS_DENIED, "envelope.other_environment",
                           "the event belongs to another environment, '%.100s'", h->environment);
    if (strcmp(h->event_type, ev->type->name) != 0 || !cs_uuid_valid(h->event_id))
        return cs_err_code(err, CS_INVALID, "envelope.malformed",
                           "the header does not match the payload type");
    if (CS_GUARD("envelope-topic") &&
        (!cs_event_type_allows_topic(ev->type, h->topic) ||
         (topic != NULL && (strcmp(topic, h->topic) != 0 || partition != h->partition))))
        return cs_err_code(
            err, CS_DENIED, "envelope.other_topic",
            "the event was signed for %.100s/%d but was read from another topic or partition",
            h->topic, h->partition);
    return CS_OK;
}

enum cs_rc cs_open(struct cs_opener *o, struct cs_bytes envelope, const char *topic, int partition,
                   struct cs_arena *a, struct cs_event *out, struct cs_err *err)
{
    struct cs_raw_envelope raw;
    struct cs_trust_key key;
    struct cs_event ev = {.envelope = envelope};
    ProtobufCMessage *m = NULL;

    if (o->live != NULL)
        cs_reloader_poll(o->live);
    follow(o);
    CS_TRY(cs_envelope_parse(envelope, 0, a, &raw, err));
    if (CS_GUARD("envelope-signature") && raw.n_signatures != 1)
        return cs_err_code(err, CS_INVALID, "envelope.malformed",
                           "the event has %zu signatures; exactly one is expected",
                           raw.n_signatures);
    if (strlen(raw.key_id) != CS_KEY_ID - 1)
        return cs_err_code(err, CS_INVALID, "envelope.malformed",
                           "the event's key ID is not 16 digits long");
    ev.type = cs_event_type_find(raw.type);
    if (ev.type == NULL)
        return judge_unknown(o, &raw, topic, a, err);
    CS_TRY(cs_message_unpack(ev.type->descriptor, raw.payload, a, &m, err));
    ev.message = m;
    ev.header = cs_message_header(m);
    if (ev.header == NULL)
        return cs_err_code(err, CS_INVALID, "envelope.malformed", "the event has no header");
    CS_TRY(check_signature(o, &raw, &ev, &key, err));
    CS_TRY(check_header(o, &ev, topic, partition, err));
    ev.payload = raw.payload;
    ev.role = key.role;
    ev.pool = cs_arena_strdup(a, key.pool); /* the registry may be replaced before the event is */
    if (ev.pool == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    ev.key_id = raw.key_id;
    *out = ev;
    return CS_OK;
}

enum cs_rc cs_open_carried(struct cs_opener *o, const struct cs_event *e, struct cs_arena *a,
                           struct cs_event *out, struct cs_err *err)
{
    const Cs__Results__SigningCompleted *m = (const Cs__Results__SigningCompleted *)e->message;
    struct cs_event made = {.type = NULL};
    if (e->message->descriptor == &cs__results__signing_completed__descriptor && m->made.len > 0) {
        CS_TRY(cs_open(o, cs_field_bytes(&m->made), e->header->topic, e->header->partition, a,
                       &made, err));
        if (CS_GUARD("envelope-carried") &&
            made.message->descriptor != &cs__results__signature_made__descriptor)
            return cs_err_code(err, CS_INVALID, "envelope.other_type",
                               "the embedded event has the unexpected type %s", made.type->name);
    }
    *out = made;
    return CS_OK;
}
