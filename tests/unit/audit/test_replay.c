/* Tests `audit replay` against a Kafka that disagrees with the log: in cs.audit, in a source
 * topic, or by missing records.
 * SPDX-License-Identifier: Apache-2.0 */
#include "audit/audit_replay.h"
#include "fake/bus_fake.h"
#include "story.h"

#include "base/file.h"
#include "base/str.h"
#include "codec/message.h"
#include "harness/harness.h"
#include "tlog/record.h"

#include "proto/audit.pb-c.h"

#include <cmocka.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static const struct story_request approved = {.id = "1a000000-0000-8000-8000-000000000002",
                                              .approvals = 1};

static enum cs_rc open_bus(void *ctx, const struct cs_bus_position *from, size_t n,
                           const struct cs_bus_consumer **out, struct cs_err *err)
{
    (void)err;
    *out = bus_fake_open(ctx, from, n);
    return CS_OK;
}

static void close_bus(void *ctx, const struct cs_bus_consumer *c)
{
    (void)ctx;
    bus_fake_close(c);
}

static struct cs_bytes changed(struct story *s, struct cs_bytes b)
{
    uint8_t *copy = cs_arena_memdup(s->a, b.ptr, b.len);
    assert_non_null(copy);
    copy[b.len / 2] ^= 1;
    return cs_bytes(copy, b.len);
}

static struct cs_bytes leaf(struct story *s, uint64_t index)
{
    Cs__Audit__Leaf m = CS__AUDIT__LEAF__INIT;
    struct cs_bytes entry;
    struct cs_bytes out;
    struct cs_err err = {0};
    assert_ok(cs_log_entry_encode(&s->records[index], s->a, &entry, &err), &err);
    m.index = index;
    m.entry.data = cs_arena_memdup(s->a, entry.ptr, entry.len);
    m.entry.len = entry.len;
    assert_ok(cs_message_pack(&m.base, s->a, &out, &err), &err);
    return out;
}

/* Fills Kafka with the test log's records. Source record 'changed_one' is replaced by 'other',
 * or omitted if that is NULL. */
static void fill(struct bus_fake *k, struct story *s, size_t changed_one,
                 const struct cs_record *other)
{
    bus_fake_init(k);
    bus_fake_topic(k, "cs.audit", 1);
    for (size_t i = 0; i < s->n; i++) {
        const struct cs_record l = {.topic = "cs.audit", .offset = (int64_t)i, .value = leaf(s, i)};
        int n = 0;
        if (k->port.partitions(k, s->records[i].topic, &n, NULL) != CS_OK)
            bus_fake_topic(k, s->records[i].topic, 4);
        if (i != changed_one)
            bus_fake_put(k, &s->records[i]);
        else if (other != NULL)
            bus_fake_put(k, other);
        bus_fake_put(k, &l);
    }
}

/* Runs the replay, asserts that its report contains 'code', and returns the exit status. */
static int replay(struct story *s, struct bus_fake *k, const char *code)
{
    char directory[200];
    char log[300];
    char root[300];
    char registry[300];
    char *text = NULL;
    size_t size = 0;
    struct cs_err err = {0};
    const struct audit_bus bus = {.ctx = k, .open = open_bus, .close = close_bus};
    FILE *f = open_memstream(&text, &size);
    CS_AUTO(audit_report) report = audit_report_new(f, true);
    harness_tmpdir(directory, sizeof(directory));
    story_write(s, directory, 5);
    assert_ok(cs_strf(log, sizeof(log), &err, "%s/log", directory), &err);
    assert_ok(cs_strf(root, sizeof(root), &err, "%s/root.pub", directory), &err);
    assert_ok(cs_strf(registry, sizeof(registry), &err, "%s/registry.bin", directory), &err);
    assert_ok(cs_file_write_atomic(registry, s->registry.ptr, s->registry.len, 0644, &err), &err);
    const struct audit_question q = {.log = log, .trust_root = root};
    assert_ok(audit_replay(&q, &bus, report, &err), &err);
    const int status = audit_report_end(report);
    fclose(f);
    if (code != NULL && strstr(text, code) == NULL)
        fail_msg("expected %s, got %s", code, text);
    free(text);
    harness_tmpdir_remove(directory);
    return status;
}

static struct story *signed_story(void)
{
    struct story *s = story_new(1);
    story_sign(s, &approved);
    return s;
}

static struct bus_fake kafka;

enum { NONE = STORY_RECORDS };

static void passes_when_kafka_matches_the_log(void **state)
{
    CS_AUTO(story) s = signed_story();
    (void)state;
    fill(&kafka, s, NONE, NULL);
    assert_int_equal(replay(s, &kafka, "\"compared\""), AUDIT_PASS);
    bus_fake_done(&kafka);
}

static void reports_changed_source_record(void **state)
{
    CS_AUTO(story) s = signed_story();
    (void)state;
    struct cs_record other = s->records[5];
    other.value = changed(s, other.value);
    fill(&kafka, s, 5, &other);
    assert_int_equal(replay(s, &kafka, "audit.kafka_differs"), AUDIT_INTEGRITY);
    bus_fake_done(&kafka);
}

/* Both topics have the same wrong bytes, so only the checkpoint's root reveals the change. */
static void reports_leaf_that_changes_the_root(void **state)
{
    CS_AUTO(story) s = signed_story();
    (void)state;
    const struct cs_record good = s->records[5];
    s->records[5].value = changed(s, good.value);
    fill(&kafka, s, NONE, NULL);
    s->records[5] = good;
    assert_int_equal(replay(s, &kafka, "audit.replay_root"), AUDIT_INTEGRITY);
    bus_fake_done(&kafka);
}

/* Finds a record with a successor in its partition, so that its loss leaves a gap. */
static size_t one_in_the_middle(const struct story *s)
{
    for (size_t i = 1; i < s->n; i++) {
        for (size_t j = i + 1; j < s->n; j++) {
            if (strcmp(s->records[i].topic, s->records[j].topic) == 0 &&
                s->records[i].partition == s->records[j].partition && s->records[i].offset > 0)
                return i;
        }
    }
    fail_msg("no partition has two records");
    return 0;
}

static void reports_record_lost_by_kafka(void **state)
{
    CS_AUTO(story) s = signed_story();
    (void)state;
    fill(&kafka, s, one_in_the_middle(s), NULL);
    assert_int_equal(replay(s, &kafka, "audit.kafka_lost"), AUDIT_INCOMPLETE);
    bus_fake_done(&kafka);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(passes_when_kafka_matches_the_log),
        cmocka_unit_test(reports_changed_source_record),
        cmocka_unit_test(reports_leaf_that_changes_the_root),
        cmocka_unit_test(reports_record_lost_by_kafka),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
