/* Tests events whose type only a newer version knows. An event that requires a newer reader
 * makes the reader wait, but only if an authorized service signed it.
 * SPDX-License-Identifier: Apache-2.0 */
#include "harness/harness.h"
#include "registry.h"

#include "base/clock.h"
#include "codec/envelope.h"
#include "codec/field.h"
#include "codec/message.h"
#include "trust/opener.h"

#include <cmocka.h>
#include <string.h>

static const char NEXT[] = "cs.config.NextThing";

struct world {
    struct registry *t;
    struct cs_signing_key *gateway;
    struct cs_signing_key *notifier;
    struct cs_signing_key *stranger;
    struct cs_trust *trust;
    struct cs_opener *o;
};

static int begin(void **state)
{
    static struct world w;
    struct cs_err err = {0};
    w = (struct world){.t = registry_new(),
                       .gateway = cs_signing_key_generate(),
                       .notifier = cs_signing_key_generate(),
                       .stranger = cs_signing_key_generate()};
    registry_service(w.t, w.gateway, "gateway", "");
    registry_service(w.t, w.notifier, "notifier", "");
    registry_write(w.t);
    assert_ok(cs_trust_load(w.t->root_path, w.t->path, &w.trust, &err), &err);
    w.o = cs_opener_new(w.trust);
    assert_non_null(w.o);
    *state = &w;
    return 0;
}

static int end(void **state)
{
    struct world *w = *state;
    cs_opener_free(w->o);
    cs_trust_free(w->trust);
    cs_signing_key_free(w->gateway);
    cs_signing_key_free(w->notifier);
    cs_signing_key_free(w->stranger);
    registry_free(w->t);
    return 0;
}

/* Builds an event as a newer gateway would: a header and a field that this version does not
 * know. */
static struct cs_bytes newer_event(struct world *w, const struct cs_signing_key *key,
                                   unsigned min_reader, const char *topic, const char *environment)
{
    static uint8_t more[] = {4, 'n', 'e', 'x', 't'};
    struct cs_err err = {0};
    struct cs_bytes payload;
    struct cs_bytes sealed;
    Cs__Common__Header h = CS__COMMON__HEADER__INIT;
    Cs__Common__AnyEvent m = CS__COMMON__ANY_EVENT__INIT;
    ProtobufCMessageUnknownField f = {
        .tag = 1000, .wire_type = PROTOBUF_C_WIRE_TYPE_LENGTH_PREFIXED, .len = 5, .data = more};
    h.event_id = cs_field_text("9b2f1c1e-3f1f-4d1e-9b7e-0c8f2f6b1a11");
    h.event_type = cs_field_text(NEXT);
    h.environment = cs_field_text(environment);
    h.topic = cs_field_text(topic);
    h.occurred_at_ms = cs_now_ms();
    h.schema_version = CS_SCHEMA_VERSION;
    h.min_reader_version = min_reader;
    m.header = &h;
    m.base.n_unknown_fields = 1;
    m.base.unknown_fields = &f;
    assert_ok(cs_message_pack(&m.base, w->t->a, &payload, &err), &err);
    const struct cs_payload p = {.type = NEXT, .bytes = payload};
    assert_ok(cs_envelope_seal(key, &p, 1, w->t->a, &sealed, &err), &err);
    return sealed;
}

static void expect(struct world *w, struct cs_bytes envelope, const char *topic, enum cs_rc rc,
                   const char *code)
{
    struct cs_err err = {0};
    struct cs_event e;
    assert_int_equal(cs_open(w->o, envelope, topic, 0, w->t->a, &e, &err), rc);
    assert_string_equal(err.code, code);
}

static void holds_event_that_needs_newer_reader(void **state)
{
    struct world *w = *state;
    const struct cs_bytes e =
        newer_event(w, w->gateway, CS_SCHEMA_VERSION + 1, "cs.config", "unit");
    expect(w, e, "cs.config", CS_UNSUPPORTED, "envelope.too_new");
    expect(w, e, "cs.config", CS_UNSUPPORTED, "envelope.too_new"); /* also on a retry */
}

static void quarantines_other_unknown_event(void **state)
{
    struct world *w = *state;
    expect(w, newer_event(w, w->gateway, 1, "cs.config", "unit"), "cs.config", CS_INVALID,
           "envelope.unknown_type");
}

/* Otherwise the holder of any key could stop every reader. */
static void unauthorized_event_cannot_block_reader(void **state)
{
    static const char code[] = "envelope.unknown_type";
    struct world *w = *state;
    const struct cs_bytes good =
        newer_event(w, w->gateway, CS_SCHEMA_VERSION + 1, "cs.config", "unit");
    struct cs_raw_envelope raw;
    uint8_t *bytes = cs_arena_memdup(w->t->a, good.ptr, good.len);
    const struct cs_bytes changed = cs_bytes(bytes, good.len);
    assert_int_equal(cs_envelope_parse(changed, 0, w->t->a, &raw, NULL), CS_OK);
    expect(w, newer_event(w, w->stranger, CS_SCHEMA_VERSION + 1, "cs.config", "unit"), "cs.config",
           CS_INVALID, code);
    expect(w, newer_event(w, w->notifier, CS_SCHEMA_VERSION + 1, "cs.config", "unit"), "cs.config",
           CS_INVALID, code);
    expect(w, newer_event(w, w->gateway, CS_SCHEMA_VERSION + 1, "cs.config", "other"), "cs.config",
           CS_INVALID, code);
    expect(w, newer_event(w, w->gateway, CS_SCHEMA_VERSION + 1, "cs.config", "unit"), "cs.commands",
           CS_INVALID, code);
    expect(w, newer_event(w, w->gateway, CS_SCHEMA_VERSION + 1, "cs.config", "unit"), NULL,
           CS_INVALID, code);
    for (size_t i = 0; i + raw.sig.len <= good.len; i++) {
        if (memcmp(bytes + i, raw.sig.ptr, raw.sig.len) == 0)
            bytes[i] ^= 1;
    }
    expect(w, changed, "cs.config", CS_INVALID, code);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(holds_event_that_needs_newer_reader, begin, end),
        cmocka_unit_test_setup_teardown(quarantines_other_unknown_event, begin, end),
        cmocka_unit_test_setup_teardown(unauthorized_event_cannot_block_reader, begin, end)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
