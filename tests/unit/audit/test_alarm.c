/* Tests that the auditor publishes an alarm as a record with a note signed by the log's key.
 * SPDX-License-Identifier: Apache-2.0 */
#include "alarm.h"
#include "story.h"

#include "codec/field.h"
#include "codec/message.h"
#include "fake/bus_fake.h"
#include "harness/harness.h"
#include "proof/proof.h"
#include "tlog/alarm.h"

#include "proto/audit.pb-c.h"

#include <cmocka.h>
#include <stdio.h>

static void signs_alarms_with_the_log_key(void **state)
{
    CS_AUTO(story) s = story_new(0);
    CS_AUTO(cs_trust) trust = NULL;
    struct bus_fake kafka;
    struct store *store = NULL;
    struct cs_err err = {0};
    struct cs_bytes text;
    struct cs_alarm a;
    char directory[200];
    char log[300];
    ProtobufCMessage *m = NULL;
    (void)state;
    harness_tmpdir(directory, sizeof(directory));
    story_write(s, directory, 0);
    snprintf(log, sizeof(log), "%s/log", directory);
    assert_ok(store_open(log, "countersign/audit-test", s->keys[STORY_AUDITOR], &store, &err),
              &err);
    assert_ok(cs_trust_parse(cs_bytes_str(s->root_text), s->registry, &trust, &err), &err);
    bus_fake_init(&kafka);
    bus_fake_topic(&kafka, "cs.quarantine", 1);
    alarm_publish(&kafka.port, store, "cs.events", "cs.events", "audit.records_lost", "3 to 5");
    assert_int_equal(kafka.n, 1);
    assert_ok(cs_message_unpack(&cs__audit__quarantined__descriptor, kafka.records[0].value, s->a,
                                &m, &err),
              &err);
    const Cs__Audit__Quarantined *q = (const Cs__Audit__Quarantined *)m;
    assert_string_equal(q->code, "audit.records_lost");
    assert_ok(cs_proof_note(cs_field_bytes(&q->value), trust, &text, &err), &err);
    assert_ok(cs_alarm_parse(text, &a, &err), &err);
    assert_string_equal(a.code, q->code);
    assert_string_equal(a.reason, "3 to 5");
    assert_int_equal(a.at_ms, q->at_ms);
    bus_fake_done(&kafka);
    store_close(store);
    harness_tmpdir_remove(directory);
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(signs_alarms_with_the_log_key)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
