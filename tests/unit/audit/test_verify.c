/* Sixteen ways to tamper with a log, and the stories that must pass: each by its exit status, and
 * by the place that is named. SPDX-License-Identifier: Apache-2.0 */
#include "audit/audit_verify.h"
#include "inspected.h"
#include "story.h"

#include "base/file.h"
#include "base/hex.h"
#include "base/mem.h"
#include "base/str.h"
#include "codec/field.h"
#include "codec/message.h"
#include "harness/harness.h"
#include "model/ids.h"
#include "tlog/cosignature.h"

#include "proto/config.pb-c.h"
#include "proto/results.pb-c.h"

#include <cmocka.h>
#include <fcntl.h>
#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

static const struct story_request plain = {.id = "0a000000-0000-8000-8000-000000000001"};
static const struct story_request approved = {.id = "1a000000-0000-8000-8000-000000000002",
                                              .approvals = 1};
static const struct story_request twice = {.id = "2a000000-0000-8000-8000-000000000003",
                                           .approvals = 2};

/* What verifying one log said. */
struct said {
    int status;
    json_t *document;
    char directory[200];
};

/* Questions that go beyond the log itself; zeroed by most. */
static struct audit_question asked;

static void verify(struct said *v, const char *log_key, const char *since)
{
    char log[300];
    char root[300];
    char *text = NULL;
    size_t size = 0;
    struct cs_err err = {0};
    FILE *f = open_memstream(&text, &size);
    CS_AUTO(audit_report) report = audit_report_new(f, true);
    assert_ok(cs_strf(log, sizeof(log), &err, "%s/log", v->directory), &err);
    assert_ok(cs_strf(root, sizeof(root), &err, "%s/root.pub", v->directory), &err);
    struct audit_question q = asked;
    q.log = log;
    q.trust_root = root;
    q.log_key = log_key;
    q.since = since;
    if (audit_verify(&q, report, &err) != CS_OK)
        audit_finding(report, AUDIT_CANNOT, NULL, err.code, "%s", err.msg);
    v->status = audit_report_end(report);
    fclose(f);
    json_decref(v->document);
    v->document = json_loads(text, 0, NULL);
    free(text);
    assert_non_null(v->document);
}

static void assert_said(const struct said *v, int status, const char *code)
{
    char *text = json_dumps(v->document, JSON_INDENT(1));
    const json_t *first = json_array_get(json_object_get(v->document, "findings"), 0);
    const char *got = json_string_value(json_object_get(first, "code"));
    if (v->status != status || (code != NULL && (got == NULL || strcmp(got, code) != 0)))
        fail_msg("expected %d %s, got %s", status, code == NULL ? "" : code, text);
    free(text);
}

static json_int_t said_number(const struct said *v, const char *name)
{
    const json_t *first = json_array_get(json_object_get(v->document, "findings"), 0);
    const json_t *n = json_object_get(first, name);
    return n == NULL ? -1 : json_integer_value(n);
}

static void begin(struct said *v)
{
    *v = (struct said){.status = -1};
    harness_tmpdir(v->directory, sizeof(v->directory));
}

static void end(struct said *v)
{
    json_decref(v->document);
    harness_tmpdir_remove(v->directory);
}

/* Two good requests under a policy of quorum 1; what most tests tamper with. */
static struct story *good_story(void)
{
    static const struct story_request second = {.id = "3a000000-0000-8000-8000-000000000004",
                                                .approvals = 1};
    struct story *s = story_new(1);
    story_sign(s, &approved);
    story_wait(s, 10000);
    story_sign(s, &twice);
    story_wait(s, 120000);
    story_sign(s, &second);
    story_publish_registry(s);
    return s;
}

static void told(const struct story *s, int status, const char *code)
{
    struct said v;
    begin(&v);
    story_write(s, v.directory, 5);
    verify(&v, NULL, NULL);
    assert_said(&v, status, code);
    end(&v);
}

static void stories_that_pass(void **state)
{
    (void)state;
    for (unsigned quorum = 0; quorum <= 1; quorum++) {
        CS_AUTO(story) s = story_new(quorum);
        if (quorum == 0)
            story_sign(s, &plain);
        story_sign(s, &approved);
        story_sign(s, &twice);
        told(s, AUDIT_PASS, NULL);
    }
    CS_AUTO(story) s = good_story();
    story_garbage(s, true);
    story_publish_registry(s);
    told(s, AUDIT_PASS, NULL);
}

/* A key signs its own certificate request: uses without an authorization, and no finding; but each
 * of them was announced, like any other. */
static void keys_certify_themselves(void **state)
{
    static const char id[] = "5a000000-0000-8000-8000-000000000001";
    CS_AUTO(story) s = story_new(0);
    (void)state;
    story_certify_key(s, id, 2);
    story_sign(s, &plain);
    story_certify_key(s, id, 1); /* its job came again */
    story_wait(s, 120000);
    story_sign(s, &(struct story_request){.id = "6a000000-0000-8000-8000-000000000001"});
    story_publish_registry(s);
    told(s, AUDIT_PASS, NULL);
    story_remove(s, story_find(s, "cs.results.KeyMaking", 0));
    told(s, AUDIT_INCOMPLETE, NULL);
}

static void an_empty_log_passes_and_an_unknown_root_cannot(void **state)
{
    CS_AUTO(story) s = good_story();
    CS_AUTO(story) other = good_story();
    struct said v;
    (void)state;
    begin(&v);
    story_write(s, v.directory, 0);
    memcpy(s->root_text, other->root_text, sizeof(s->root_text));
    story_write(s, v.directory, 0);
    verify(&v, NULL, NULL);
    assert_said(&v, AUDIT_CANNOT, "audit.no_registry");
    end(&v);
}

/* Flips one bit at 'at' (from the end when negative) of a file of the log. */
static void flip(const struct said *v, const char *name, long at)
{
    char path[300];
    struct cs_err err = {0};
    assert_ok(cs_strf(path, sizeof(path), &err, "%s/log/%s", v->directory, name), &err);
    FILE *f = fopen(path, "r+b");
    assert_non_null(f);
    fseek(f, at, at < 0 ? SEEK_END : SEEK_SET);
    const long where = ftell(f);
    const int c = fgetc(f);
    fseek(f, where, SEEK_SET);
    fputc(c ^ 1, f);
    fclose(f);
}

static void a_flipped_bit_anywhere_is_integrity(void **state)
{
    CS_AUTO(story) s = good_story();
    char entries[64];
    char hashes[64];
    struct cs_err err = {0};
    (void)state;
    assert_ok(cs_strf(entries, sizeof(entries), &err, "tile/entries/000.p/%zu", s->n), &err);
    assert_ok(cs_strf(hashes, sizeof(hashes), &err, "tile/0/000.p/%zu", s->n), &err);
    const struct {
        const char *file;
        long at;
    } rows[] = {{entries, 200},    {entries, -3},      {hashes, 40},       {hashes, -1},
                {"checkpoint", 2}, {"checkpoint", 30}, {"checkpoint", -20}};
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        struct said v;
        begin(&v);
        story_write(s, v.directory, 0);
        flip(&v, rows[i].file, rows[i].at);
        verify(&v, NULL, NULL);
        assert_said(&v, AUDIT_INTEGRITY, NULL);
        if (rows[i].at == 40) {
            assert_int_equal(said_number(&v, "leaf"), 1);
            assert_int_equal(said_number(&v, "offset"), (int)s->records[1].offset);
        }
        end(&v);
    }
}

static void flipped_evidence_is_integrity(void **state)
{
    CS_AUTO(story) s = good_story();
    struct said v;
    (void)state;
    begin(&v);
    story_write(s, v.directory, 0);
    flip(&v, s->blobs[1].name, 50);
    verify(&v, NULL, NULL);
    assert_said(&v, AUDIT_INTEGRITY, "audit.blob_differs");
    end(&v);
}

static void missing_files(void **state)
{
    CS_AUTO(story) s = good_story();
    const struct {
        const char *file;
        int status;
        const char *code;
    } rows[] = {{s->blobs[1].name, AUDIT_INCOMPLETE, "audit.evidence_missing"},
                {"checkpoint", AUDIT_CANNOT, NULL}};
    (void)state;
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        char path[400];
        struct said v;
        struct cs_err err = {0};
        begin(&v);
        story_write(s, v.directory, 0);
        assert_ok(cs_strf(path, sizeof(path), &err, "%s/log/%s", v.directory, rows[i].file), &err);
        assert_int_equal(unlink(path), 0);
        verify(&v, NULL, NULL);
        assert_said(&v, rows[i].status, rows[i].code);
        end(&v);
    }
}

static void each_dropped_record_is_missed(void **state)
{
    CS_AUTO(story) whole = good_story();
    size_t tails = 0;
    (void)state;
    for (size_t i = 0; i < whole->n; i++) {
        CS_AUTO(story) s = good_story();
        bool last = true;
        const struct cs_record gone = s->records[i];
        for (size_t k = i + 1; k < s->n; k++)
            last = last && (s->records[k].partition != gone.partition ||
                            strcmp(s->records[k].topic, gone.topic) != 0);
        tails += last ? 1 : 0;
        if (last)
            continue; /* a cut tail: only an earlier checkpoint can tell */
        story_drop(s, i);
        told(s, AUDIT_INCOMPLETE, NULL);
    }
    assert_true(whole->n - tails > 25);
}

static void a_record_that_kafka_never_had_is_missed(void **state)
{
    CS_AUTO(story) s = good_story();
    (void)state;
    story_remove(s, story_find(s, "cs.events.RequestStateChanged", 0));
    told(s, AUDIT_INCOMPLETE, "audit.sequence_gap");
}

/* What Kafka took is named each time, and nothing else: a hole that is not declared stays one. */
static void declared_losses_are_named_and_no_findings(void **state)
{
    const struct {
        bool declared;
        enum story_role by;
        bool another; /* is missing, and nobody says so */
        int status;
        const char *code;
    } rows[] = {{false, STORY_AUDITOR, false, AUDIT_INCOMPLETE, "audit.padding"},
                {true, STORY_AUDITOR, false, AUDIT_PASS, NULL},
                {true, STORY_SCHEDULER, false, AUDIT_UNAUTHORIZED, "audit.recovered"},
                {true, STORY_AUDITOR, true, AUDIT_INCOMPLETE, "audit.sequence_gap"}};
    (void)state;
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        CS_AUTO(story) s = good_story();
        size_t at = story_find(s, "cs.events.RequestStateChanged", 0);
        if (!rows[i].declared) /* of the log's last record nothing else tells */
            at = s->n - 1;
        story_lose(s, at);
        if (rows[i].declared)
            story_declare_lost(s, at, rows[i].by);
        if (rows[i].another)
            story_remove(s, story_find(s, "cs.events.RequestStateChanged", at));
        told(s, rows[i].status, rows[i].code);
    }
}

/* Of two uses of a key Kafka may take the earlier one: they are in different partitions. */
static void a_use_that_was_declared_lost_leaves_no_hole(void **state)
{
    static const char *const types[] = {"cs.results.SigningStarted", "cs.results.SignatureMade",
                                        "cs.results.SigningCompleted"};
    CS_AUTO(story) s = good_story();
    (void)state;
    story_wait(s, 120000);
    for (size_t i = 0; i < 3; i++) {
        const size_t at = story_find(s, types[i], 0);
        story_lose(s, at);
        story_declare_lost(s, at, STORY_AUDITOR);
    }
    told(s, AUDIT_PASS, NULL);
}

/* A loss explains the number that is missing around it, not one further on. */
static void a_declared_loss_excuses_no_other_hole(void **state)
{
    CS_AUTO(story) s = story_new(0);
    (void)state;
    story_garbage(s, false);
    const size_t lost = s->n - 1;
    story_lose(s, lost);
    story_sign(s, &(struct story_request){.id = "5a000000-0000-8000-8000-000000000007"});
    story_declare_lost(s, lost, STORY_AUDITOR);
    const size_t first = story_find(s, "cs.events.RequestStateChanged", lost);
    const size_t gone = story_find(s, "cs.events.RequestStateChanged", first + 1);
    assert_int_equal(s->records[gone].partition, s->records[lost].partition);
    story_remove(s, gone);
    told(s, AUDIT_INCOMPLETE, "audit.sequence_gap");
}

static void evidence_that_was_declared_lost_is_named(void **state)
{
    (void)state;
    for (int declared = 0; declared < 2; declared++) {
        char path[400];
        struct said v;
        struct cs_err err = {0};
        CS_AUTO(story) s = good_story();
        if (declared)
            story_declare_missing(s, s->blobs[1].name, STORY_AUDITOR);
        begin(&v);
        story_write(s, v.directory, 0);
        assert_ok(cs_strf(path, sizeof(path), &err, "%s/log/%s", v.directory, s->blobs[1].name),
                  &err);
        assert_int_equal(unlink(path), 0);
        verify(&v, NULL, NULL);
        assert_said(&v, declared ? AUDIT_PASS : AUDIT_INCOMPLETE,
                    declared ? NULL : "audit.evidence_missing");
        end(&v);
    }
}

static void swapped_records_are_noticed(void **state)
{
    CS_AUTO(story) s = good_story();
    const size_t i = story_find(s, "cs.results.SigningStarted", 0);
    const struct cs_record r = s->records[i];
    (void)state;
    s->records[i] = s->records[i + 1];
    s->records[i + 1] = r;
    told(s, AUDIT_INCOMPLETE, "audit.offset_gap");
}

static void an_edited_event_is_not_believed(void **state)
{
    CS_AUTO(story) s = good_story();
    const size_t i = story_find(s, "cs.events.RequestAuthorized", 0);
    uint8_t *value = cs_arena_memdup(s->a, s->records[i].value.ptr, s->records[i].value.len);
    (void)state;
    value[s->records[i].value.len / 2] ^= 1;
    s->records[i].value.ptr = value;
    told(s, AUDIT_UNAUTHORIZED, NULL);
}

static void an_inserted_record_is_not_believed(void **state)
{
    CS_AUTO(story) s = good_story();
    (void)state;
    story_garbage(s, false);
    told(s, AUDIT_UNAUTHORIZED, "envelope.malformed");
}

static void a_false_registry_is_noticed(void **state)
{
    CS_AUTO(story) s = good_story();
    (void)state;
    story_publish_false_registry(s);
    told(s, AUDIT_UNAUTHORIZED, "audit.registry_refused");
}

static void accepts_a_bare_registry_only_from_the_root_key(void **state)
{
    CS_AUTO(story) s = good_story();
    CS_AUTO(story) other = good_story();
    const struct story_request r = {.id = "b1000000-0000-8000-8000-000000000001", .approvals = 1};
    (void)state;
    story_wait(s, 1000);
    story_rotate_unpublished(s, STORY_SCHEDULER, false);
    story_publish_bare_registry(s, s->registry);
    story_sign(s, &r);
    told(s, AUDIT_PASS, NULL);
    story_publish_bare_registry(s, other->registry);
    told(s, AUDIT_UNAUTHORIZED, "audit.registry_refused");
}

static void stories_that_fail(void **state)
{
    static const struct {
        const char *what;
        struct story_request r;
        unsigned quorum;
        int status;
        const char *code;
    } rows[] = {
        {"no vote", {.id = "4a000000-0000-8000-8000-000000000005"}, 1, 3, "evidence.quorum"},
        {"vote left out of the evidence",
         {.id = "4a000000-0000-8000-8000-000000000005", .approvals = 1, .leave_out_votes = true},
         1,
         3,
         "evidence.quorum"},
        {"one vote of two",
         {.id = "4a000000-0000-8000-8000-000000000005", .approvals = 1},
         2,
         3,
         "evidence.quorum"},
        {"wrong role",
         {.id = "4a000000-0000-8000-8000-000000000005", .authorizer = STORY_NOTIFIER},
         0,
         3,
         NULL},
        {"no SigningStarted",
         {.id = "4a000000-0000-8000-8000-000000000005", .forget_announcement = true},
         0,
         2,
         "audit.use_not_announced"},
        {"no use of a key at all",
         {.id = "4a000000-0000-8000-8000-000000000005", .forget_use = true},
         0,
         2,
         "audit.job_without_use"},
        {"authorization not logged",
         {.id = "4a000000-0000-8000-8000-000000000005", .forget_authorization = true},
         0,
         2,
         "audit.event_not_logged"},
        {"use numbers skipped",
         {.id = "4a000000-0000-8000-8000-000000000005", .skip_uses = 2},
         0,
         2,
         "audit.use_numbers"},
        {"a use for another item",
         {.id = "4a000000-0000-8000-8000-000000000005", .other_item = true},
         0,
         3,
         "audit.use_differs"},
        {"use number for two jobs",
         {.id = "4a000000-0000-8000-8000-000000000005", .use_twice = true},
         0,
         3,
         "audit.use_reused"},
        {"two final states",
         {.id = "4a000000-0000-8000-8000-000000000005", .second_final = true},
         0,
         3,
         "audit.two_finals"},
    };
    (void)state;
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        static const struct story_request later = {.id = "5a000000-0000-8000-8000-000000000006",
                                                   .approvals = 3};
        CS_AUTO(story) s = story_new(rows[i].quorum);
        story_sign(s, &rows[i].r);
        story_wait(s, 120000); /* nothing can still be arriving */
        story_sign(s, &later);
        print_message("  %s\n", rows[i].what);
        told(s, rows[i].status, rows[i].code);
    }
}

/* --- archives: many uses in one event ------------------------------------------------------------
 */

enum { PROGRAMS = 253 /* more than are announced at once */ };

static const char *said_fact(const struct said *v, const char *name)
{
    const json_t *facts = json_object_get(v->document, "facts");
    return json_string_value(json_object_get(facts, name));
}

/* Two programs are the same, and get the same signature. */
static void the_uses_of_an_archive_pass(void **state)
{
    CS_AUTO(story) s = story_new(1);
    struct story_request r = approved;
    struct said v;
    (void)state;
    r.manifest = inspected_suite(s->a, PROGRAMS);
    story_sign(s, &r);
    story_wait(s, 120000);
    story_sign(s, &twice);
    begin(&v);
    story_write(s, v.directory, 5);
    verify(&v, NULL, NULL);
    assert_said(&v, AUDIT_PASS, NULL);
    assert_string_equal(said_fact(&v, "key uses"),
                        "255 write-ahead records, 255 signatures, 2 completed jobs");
    end(&v);
}

/* The format allows it: one announcement for two requests. */
static void uses_of_two_requests_in_one_event_pass(void **state)
{
    static const struct story_request later = {.id = "5a000000-0000-8000-8000-000000000006",
                                               .approvals = 1};
    CS_AUTO(story) s = story_new(1);
    struct story_request r[] = {approved, approved};
    struct said v;
    (void)state;
    r[1].id = "1a000000-0000-8000-8000-000000000009";
    r[0].manifest = inspected_suite(s->a, 3);
    r[1].manifest = inspected_suite(s->a, 6);
    story_sign_together(s, r, 2);
    story_wait(s, 120000);
    story_sign(s, &later);
    begin(&v);
    story_write(s, v.directory, 5);
    verify(&v, NULL, NULL);
    assert_said(&v, AUDIT_PASS, NULL);
    assert_string_equal(said_fact(&v, "key uses"),
                        "12 write-ahead records, 12 signatures, 3 completed jobs");
    end(&v);
}

/* Announced with their evidence; keyd's word for the signatures stands in the first one's result.
 */
static void lists_of_hashes_are_judged_by_what_they_carry(void **state)
{
    static const struct {
        struct story_request first;
        int status;
        const char *code;
    } rows[] = {{{.hash = true}, AUDIT_PASS, "[]"},
                {{.hash = true, .other_evidence = true}, AUDIT_UNAUTHORIZED, "evidence.changed"},
                {{.hash = true, .other_cargo = true}, AUDIT_UNAUTHORIZED, "envelope.other_type"}};
    (void)state;
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        struct story_request r[] = {rows[i].first, {.id = approved.id, .hash = true}};
        CS_AUTO(story) s = story_new(0);
        struct said v;
        r[0].id = "1a000000-0000-8000-8000-000000000009";
        s->hashes = true;
        story_new_policy(s, 0);
        story_sign_together(s, r, 2);
        story_wait(s, 120000);
        story_sign(s, &plain);
        begin(&v);
        story_write(s, v.directory, 5);
        verify(&v, NULL, NULL);
        assert_said(&v, rows[i].status, NULL);
        char *findings = json_dumps(json_object_get(v.document, "findings"), 0);
        assert_non_null(strstr(findings, rows[i].code));
        free(findings);
        end(&v);
    }
}

/* Of inspected_suite(3), where the programs are 2, 3 and 4, and 7 is a signature beside a file. */
static void flip_in(ProtobufCBinaryData *field, const char *item, const Cs__Results__ItemUse *u)
{
    static uint8_t other[32];
    if (strcmp(u->item_id, item) != 0)
        return;
    if (field->len > 0)
        memcpy(other, field->data, sizeof(other));
    other[0] ^= 1;
    *field = (ProtobufCBinaryData){.data = other, .len = sizeof(other)};
}

static void another_digest(Cs__Results__ItemUse *u)
{
    flip_in(&u->digest, "3", u);
}
static void another_content(Cs__Results__ItemUse *u)
{
    flip_in(&u->content_sha256, "3", u);
}
static void another_file(Cs__Results__ItemUse *u)
{
    flip_in(&u->file_sha256, "3", u);
}
static void another_signature(Cs__Results__ItemUse *u)
{
    flip_in(&u->to_be_signed_sha256, "3", u);
}
static void another_digest_beside(Cs__Results__ItemUse *u)
{
    flip_in(&u->digest, "7", u);
}
static void without_a_digest(Cs__Results__ItemUse *u)
{
    flip_in(&u->to_be_signed_sha256, "3", u);
    u->digest.len = strcmp(u->item_id, "3") == 0 ? 0 : u->digest.len;
}
static void an_item_that_is_not_signed(Cs__Results__ItemUse *u)
{
    static char readme[] = "1";
    u->item_id = strcmp(u->item_id, "3") == 0 ? readme : u->item_id;
}

static void a_use_of_something_else_is_noticed(void **state)
{
    static void (*const lies[])(Cs__Results__ItemUse *) = {another_digest,
                                                           another_content,
                                                           another_file,
                                                           another_signature,
                                                           another_digest_beside,
                                                           without_a_digest,
                                                           an_item_that_is_not_signed};
    (void)state;
    for (size_t i = 0; i < sizeof(lies) / sizeof(lies[0]); i++) {
        CS_AUTO(story) s = story_new(1);
        struct story_request r = approved;
        r.manifest = inspected_suite(s->a, 3);
        r.lie = lies[i];
        story_sign(s, &r);
        print_message("  lie %zu\n", i);
        told(s, AUDIT_UNAUTHORIZED, "audit.use_differs");
    }
}

static void a_hole_in_the_numbers_of_an_archive_is_noticed(void **state)
{
    CS_AUTO(story) s = story_new(1);
    struct story_request r = approved;
    (void)state;
    story_sign(s, &twice);
    r.manifest = inspected_suite(s->a, 3);
    r.skip_uses = 1;
    story_sign(s, &r);
    story_wait(s, 120000);
    story_publish_registry(s);
    told(s, AUDIT_INCOMPLETE, "audit.use_numbers");
}

/* Another revision comes, and the old one, which asked nobody, lives on. */
static void sign_under_the_old_one(struct story *s)
{
    const struct cs_bytes old_body = s->policy_body;
    const struct cs_bytes old_envelope = s->policy_envelope;
    story_sign(s, &plain);
    story_wait(s, 1000);
    story_new_policy(s, 2);
    story_wait(s, 3600000);
    s->policy_body = old_body;
    s->policy_envelope = old_envelope;
    s->policy_revision = 1;
    story_sign(s, &approved);
}

static void a_superseded_policy_is_noticed(void **state)
{
    CS_AUTO(story) s = story_new(0);
    (void)state;
    sign_under_the_old_one(s);
    told(s, AUDIT_UNAUTHORIZED, "audit.policy_superseded");
}

/* Whoever writes such a revision, the one before stays in force: using it is no fault. */
static void what_never_bound_supersedes_nothing(void **state)
{
    (void)state;
    for (unsigned i = 0; i < 2; i++) {
        CS_AUTO(story) s = story_new(0);
        s->late = i == 0;
        s->misplaced = i == 1;
        sign_under_the_old_one(s);
        told(s, AUDIT_PASS, NULL);
    }
}

static void a_policy_signed_over_another_one_is_noticed(void **state)
{
    CS_AUTO(story) s = story_new(0);
    (void)state;
    story_new_policy(s, 0);
    story_sign(s, &plain);
    told(s, AUDIT_PASS, NULL);
    s->misplaced = true;
    story_new_policy(s, 0);
    story_sign(s, &approved);
    told(s, AUDIT_UNAUTHORIZED, "audit.policy_misplaced");
}

static void a_floor_that_was_lowered_is_noticed(void **state)
{
    static const uint32_t two = 2;
    static const uint32_t none = 0;
    CS_AUTO(story) s = story_new(0);
    (void)state;
    s->guarded = &two;
    story_new_registry(s);
    told(s, AUDIT_PASS, NULL);
    s->guarded = &none;
    story_new_registry(s);
    told(s, AUDIT_UNAUTHORIZED, "audit.floor_lowered");
}

/* A scheduler that ignores a freeze writes evidence that holds. */
static void a_use_of_what_was_frozen_is_noticed(void **state)
{
    static const char *const policy[] = {"policy", STORY_POLICY};
    static const char *const organization[] = {"organization", STORY_ORGANIZATION};
    static const char *const other[] = {"project", STORY_POLICY};
    static const struct {
        const char *const *what;
        int64_t after_ms; /* it is signed so long after the freeze */
        bool thaw;        /* and after a thaw */
        int status;
    } rows[] = {{policy, 300000, false, AUDIT_UNAUTHORIZED},
                {organization, 300000, false, AUDIT_UNAUTHORIZED},
                {policy, 300000, true, AUDIT_PASS},
                {policy, 1000, false, AUDIT_PASS}, /* clocks differ */
                {other, 300000, false, AUDIT_PASS}};
    (void)state;
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        CS_AUTO(story) s = story_new(0);
        story_freeze(s, rows[i].what[0], rows[i].what[1], false);
        story_wait(s, rows[i].after_ms);
        if (rows[i].thaw)
            story_freeze(s, rows[i].what[0], rows[i].what[1], true);
        story_sign(s, &plain);
        story_wait(s, 300000);
        story_publish_registry(s);
        told(s, rows[i].status, rows[i].status == AUDIT_PASS ? NULL : "audit.frozen");
    }
}

static void ignores_a_freeze_of_another_organization(void **state)
{
    static const char other[] = "99999999-9999-8999-8999-999999999999";
    char key[65];
    char id[CS_UUID_TEXT];
    struct cs_bytes body;
    struct cs_err err = {0};
    Cs__Common__Header h = CS__COMMON__HEADER__INIT;
    Cs__Config__ConfigChanged m = CS__CONFIG__CONFIG_CHANGED__INIT;
    Cs__Config__Freeze f = CS__CONFIG__FREEZE__INIT;
    CS_AUTO(story) s = story_new(0);
    (void)state;
    cs_hex_encode(s->spki_sha256, sizeof(s->spki_sha256), key);
    cs_entity_id("audit-test", "key", other, key, id);
    m.header = &h;
    m.kind = CS__CONFIG__ENTITY_KIND__ENTITY_FREEZE;
    m.entity_id = f.id = id;
    m.organization_id = f.organization_id = cs_field_text(other);
    m.revision = f.revision = 1;
    f.kind = cs_field_text("key");
    f.target = key;
    assert_ok(cs_message_pack(&f.base, s->a, &body, &err), &err);
    m.body = cs_field_data(body);
    story_emit(s, STORY_GATEWAY, "cs.config", &m.base, &h, id);
    story_wait(s, 300000);
    story_sign(s, &plain);
    story_wait(s, 300000);
    story_publish_registry(s);
    told(s, AUDIT_PASS, NULL);
}

static void freeze_policy(struct story *s)
{
    story_freeze(s, "policy", STORY_POLICY, false);
}

static void freeze_other_project(struct story *s)
{
    story_freeze(s, "project", STORY_POLICY, false);
}

static void freeze_and_thaw_policy(struct story *s)
{
    freeze_policy(s);
    story_wait(s, 5000);
    story_freeze(s, "policy", STORY_POLICY, true);
}

static void reports_signatures_released_under_a_freeze(void **state)
{
    enum { VALID = 1000, EXPIRED = -6000, OLD_VERSION = 0 };
    static const struct {
        void (*while_signing)(struct story *s);
        int64_t hsm_ms;
        int64_t lease_left_ms;
        int status;
        size_t warnings;
    } rows[] = {{freeze_policy, 8000, EXPIRED, AUDIT_UNAUTHORIZED, 0},
                {freeze_policy, 8000, OLD_VERSION, AUDIT_PASS, 1},
                {freeze_policy, 2000, OLD_VERSION, AUDIT_PASS, 0},    /* not in effect yet */
                {freeze_policy, 30000, VALID, AUDIT_PASS, 0},         /* clocks differ */
                {freeze_policy, 90000, VALID, AUDIT_UNAUTHORIZED, 0}, /* the lease left it out */
                {freeze_and_thaw_policy, 90000, VALID, AUDIT_PASS, 0},
                {freeze_and_thaw_policy, 1000, OLD_VERSION, AUDIT_PASS, 0},
                {freeze_other_project, 8000, EXPIRED, AUDIT_PASS, 0}};
    (void)state;
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        struct said v;
        CS_AUTO(story) s = story_new(0);
        story_sign(s, &(struct story_request){.id = plain.id,
                                              .while_signing = rows[i].while_signing,
                                              .hsm_ms = rows[i].hsm_ms,
                                              .lease_left_ms = rows[i].lease_left_ms});
        story_wait(s, 300000);
        story_publish_registry(s);
        begin(&v);
        story_write(s, v.directory, 5);
        verify(&v, NULL, NULL);
        assert_said(&v, rows[i].status,
                    rows[i].status == AUDIT_PASS ? NULL : "audit.frozen_release");
        assert_int_equal(json_array_size(json_object_get(v.document, "warnings")),
                         rows[i].warnings);
        end(&v);
    }
}

/* Whoever has a revoked key writes a revision that seems to be of the time before; the registry
 * that revoked it is in front of it, and nobody can move that. */
static void finds_a_change_behind_its_signers_revocation(void **state)
{
    CS_AUTO(story) s = story_new(0);
    (void)state;
    story_sign(s, &plain);
    story_wait(s, 3600000);
    story_rotate(s, STORY_GATEWAY, true);
    struct cs_signing_key *now = s->keys[STORY_GATEWAY];
    s->keys[STORY_GATEWAY] = s->former[0].key;
    story_wait(s, -1800000);
    story_new_policy(s, 0);
    s->keys[STORY_GATEWAY] = now;
    story_wait(s, 1800000);
    told(s, AUDIT_UNAUTHORIZED, "audit.backdated");
}

/* The same change, on its way when the key was revoked, is none. */
static void takes_a_change_that_crossed_its_signers_revocation(void **state)
{
    CS_AUTO(story) s = story_new(0);
    (void)state;
    story_wait(s, 10000);
    story_rotate(s, STORY_GATEWAY, true);
    struct cs_signing_key *now = s->keys[STORY_GATEWAY];
    s->keys[STORY_GATEWAY] = s->former[0].key;
    story_wait(s, -2000);
    story_new_policy(s, 0);
    s->keys[STORY_GATEWAY] = now;
    story_wait(s, 2000);
    told(s, AUDIT_PASS, NULL);
}

static void keep_checkpoint(const struct said *v, char path[300])
{
    char from[300];
    struct cs_err err = {0};
    CS_AUTO_BUF bytes = CS_BUF_INIT(4096);
    assert_ok(cs_strf(from, sizeof(from), &err, "%s/log/checkpoint", v->directory), &err);
    assert_ok(cs_strf(path, 300, &err, "%s/kept", v->directory), &err);
    assert_ok(cs_file_read(from, &bytes, &err), &err);
    assert_ok(cs_file_write_atomic(path, bytes.ptr, bytes.len, 0644, &err), &err);
}

static void remove_log(const struct said *v)
{
    char path[300];
    struct cs_err err = {0};
    assert_ok(cs_strf(path, sizeof(path), &err, "%s/log", v->directory), &err);
    const char *const rm[] = {"rm", "-rf", path, NULL};
    assert_int_equal(harness_run(rm, NULL), 0);
}

static void forks_rollbacks_and_cut_tails_against_an_earlier_checkpoint(void **state)
{
    CS_AUTO(story) s = good_story();
    struct said v;
    char kept[300];
    (void)state;
    begin(&v);
    story_write(s, v.directory, 0);
    keep_checkpoint(&v, kept);
    /* The log grows: fine. */
    story_sign(
        s, &(struct story_request){.id = "5a000000-0000-8000-8000-000000000007", .approvals = 1});
    story_write(s, v.directory, 0);
    verify(&v, NULL, kept);
    assert_said(&v, AUDIT_PASS, NULL);
    /* Rewritten with the auditor's own key: the order of two partitions changed, nothing missing.
     */
    remove_log(&v);
    const struct cs_record r = s->records[5];
    s->records[5] = s->records[4];
    s->records[4] = r;
    story_write(s, v.directory, 0);
    verify(&v, NULL, kept);
    assert_said(&v, AUDIT_INTEGRITY, "audit.forked");
    /* Cut. */
    remove_log(&v);
    s->n = 20;
    story_write(s, v.directory, 0);
    verify(&v, NULL, kept);
    assert_said(&v, AUDIT_INTEGRITY, "audit.rolled_back");
    end(&v);
}

static void a_checkpoint_of_another_tree_does_not_fit(void **state)
{
    CS_AUTO(story) s = good_story();
    struct said v;
    char kept[300];
    char back[300];
    struct cs_err err = {0};
    (void)state;
    begin(&v);
    story_write(s, v.directory, 0);
    keep_checkpoint(&v, kept);
    remove_log(&v);
    const struct cs_record r = s->records[5];
    s->records[5] = s->records[4];
    s->records[4] = r;
    story_write(s, v.directory, 0);
    assert_ok(cs_strf(back, sizeof(back), &err, "%s/log/checkpoint", v.directory), &err);
    assert_int_equal(rename(kept, back), 0);
    verify(&v, NULL, NULL);
    assert_said(&v, AUDIT_INTEGRITY, "audit.root_differs");
    end(&v);
}

static void another_key_cannot_sign_the_log(void **state)
{
    CS_AUTO(story) s = good_story();
    CS_AUTO(cs_signing_key) registered = s->keys[STORY_AUDITOR];
    struct said v;
    (void)state;
    assert_non_null(registered);
    begin(&v);
    s->keys[STORY_AUDITOR] = cs_signing_key_generate();
    story_write(s, v.directory, 0);
    verify(&v, NULL, NULL);
    assert_said(&v, AUDIT_INTEGRITY, "note.unsigned");
    end(&v);
}

/* Puts a witness's cosignature below a checkpoint of the log. */
static void cosign(const struct said *v, const char *file, const struct cs_signing_key *key,
                   struct cs_buf *note)
{
    char path[300];
    struct cs_err err = {0};
    struct cs_bytes text;
    struct cs_bytes lines;
    CS_AUTO_BUF more = CS_BUF_INIT(1024);
    assert_ok(cs_strf(path, sizeof(path), &err, "%s/log/%s", v->directory, file), &err);
    if (note->len == 0)
        assert_ok(cs_file_read(path, note, &err), &err);
    assert_ok(cs_note_split(cs_buf_view(note), &text, &lines, &err), &err);
    assert_ok(cs_cosign("witness.example/w1", key, text, 1790000000, &more, &err), &err);
    assert_ok(cs_buf_add(note, more.ptr, more.len, &err), &err);
    assert_ok(cs_file_write_atomic(path, note->ptr, note->len, 0644, &err), &err);
}

static void keep_cosigned(const struct said *v, const struct cs_buf *note)
{
    char path[300];
    struct cs_err err = {0};
    assert_ok(cs_strf(path, sizeof(path), &err, "%s/log/checkpoint.cosigned", v->directory), &err);
    assert_ok(cs_file_write_atomic(path, note->ptr, note->len, 0644, &err), &err);
}

/* A quorum of witnesses may have cosigned the newest checkpoint, or one shortly before it. */
static void witnesses_are_counted(void **state)
{
    static const uint8_t seed[32] = {21};
    CS_AUTO(story) s = good_story();
    CS_AUTO(cs_signing_key) key = cs_signing_key_from_seed(seed);
    CS_AUTO_BUF vkey = CS_BUF_INIT(512);
    CS_AUTO_BUF note = CS_BUF_INIT(8192);
    struct cs_note_key k;
    struct cs_err err = {0};
    struct said v;
    (void)state;
    assert_ok(cs_note_key_make_typed("witness.example/w1", CS_NOTE_COSIGNATURE,
                                     cs_signing_key_public(key), &k, &err),
              &err);
    assert_ok(cs_note_key_format(&k, &vkey, &err), &err);
    asked = (struct audit_question){.witnesses = {cs_buf_cstr(&vkey), cs_buf_cstr(&vkey)},
                                    .n_witnesses = 1};
    begin(&v);
    story_write(s, v.directory, 0);
    verify(&v, NULL, NULL);
    assert_said(&v, AUDIT_INTEGRITY, "audit.witness_quorum");
    cosign(&v, "checkpoint", key, &note);
    verify(&v, NULL, NULL);
    assert_said(&v, AUDIT_PASS, NULL);
    asked.n_witnesses = 2; /* the same one twice is one */
    verify(&v, NULL, NULL);
    assert_said(&v, AUDIT_INTEGRITY, "audit.witness_quorum");
    asked.n_witnesses = 1;
    /* The log grows; its older checkpoint is the cosigned one. */
    keep_cosigned(&v, &note);
    story_sign(
        s, &(struct story_request){.id = "6a000000-0000-8000-8000-000000000008", .approvals = 1});
    story_write(s, v.directory, 0);
    verify(&v, NULL, NULL);
    assert_said(&v, AUDIT_PASS, NULL);
    /* The cosigned one is of another tree. */
    remove_log(&v);
    const struct cs_record r = s->records[5];
    s->records[5] = s->records[4];
    s->records[4] = r;
    story_write(s, v.directory, 0);
    keep_cosigned(&v, &note);
    verify(&v, NULL, NULL);
    assert_said(&v, AUDIT_INTEGRITY, "audit.forked");
    asked = (struct audit_question){.log = NULL};
    end(&v);
}

/* Each service changes its key within its boot; the former keys are revoked afterwards. */
static void rotated_keys_pass(void **state)
{
    CS_AUTO(story) s = good_story();
    struct story_request r = {.approvals = 1};
    struct said v;
    char id[40];
    (void)state;
    begin(&v);
    for (unsigned i = 0; i <= STORY_AUDITOR; i++) {
        story_wait(s, 1000);
        story_rotate(s, (enum story_role)i, i % 2 == 1);
        snprintf(id, sizeof(id), "b0000000-0000-8000-8000-%012u", i);
        r.id = id;
        story_sign(s, &r);
    }
    story_write(s, v.directory, 0);
    verify(&v, NULL, NULL);
    assert_said(&v, AUDIT_PASS, NULL);
    end(&v);
}

/* Two registries within a moment: the gateways publish the second one only. */
static void a_key_of_an_unpublished_registry_passes(void **state)
{
    CS_AUTO(story) s = good_story();
    const struct story_request r = {.id = "b1000000-0000-8000-8000-000000000001", .approvals = 1};
    struct said v;
    (void)state;
    begin(&v);
    story_wait(s, 1000);
    story_rotate_unpublished(s, STORY_SCHEDULER, false);
    story_sign(s, &r);
    story_wait(s, 1000);
    story_rotate(s, STORY_NOTIFIER, false);
    story_write(s, v.directory, 0);
    verify(&v, NULL, NULL);
    assert_said(&v, AUDIT_PASS, NULL);
    end(&v);
}

static void a_revoked_key_cannot_sign_the_log(void **state)
{
    CS_AUTO(story) s = good_story();
    struct said v;
    (void)state;
    begin(&v);
    story_rotate(s, STORY_AUDITOR, true);
    struct cs_signing_key *fresh = s->keys[STORY_AUDITOR];
    s->keys[STORY_AUDITOR] = s->former[0].key; /* the thief's log */
    story_write(s, v.directory, 0);
    verify(&v, NULL, NULL);
    assert_said(&v, AUDIT_INTEGRITY, "note.unsigned");
    s->keys[STORY_AUDITOR] = fresh;
    end(&v);
}

/* Returns a log that lost a record in a disaster; *lost is the record. */
static struct story *story_with_loss(size_t *lost)
{
    struct story *s = good_story();
    *lost = story_find(s, "cs.events.RequestStateChanged", 0);
    story_lose(s, *lost);
    return s;
}

static void accepts_declaration_and_checkpoint_from_before_the_revocation(void **state)
{
    size_t lost = 0;
    struct said v;
    struct cs_err err = {0};
    char path[300];
    char kept[300];
    CS_AUTO(story) s = story_with_loss(&lost);
    CS_AUTO_BUF checkpoint = CS_BUF_INIT(4096);
    (void)state;
    story_declare_lost(s, lost, STORY_AUDITOR);
    story_declare_missing(s, s->blobs[1].name, STORY_AUDITOR);
    begin(&v);
    story_write(s, v.directory, 0);
    assert_ok(cs_strf(path, sizeof(path), &err, "%s/log/checkpoint", v.directory), &err);
    assert_ok(cs_strf(kept, sizeof(kept), &err, "%s/kept", v.directory), &err);
    assert_ok(cs_file_read(path, &checkpoint, &err), &err);
    assert_ok(cs_file_write_atomic(kept, checkpoint.ptr, checkpoint.len, 0600, &err), &err);
    story_wait(s, 1000);
    story_rotate(s, STORY_AUDITOR, true);
    story_write(s, v.directory, 0);
    verify(&v, NULL, kept);
    assert_said(&v, AUDIT_PASS, NULL);
    end(&v);
}

/* Revokes the auditor's key, which then declares a loss and dates it 'shift_ms' from now. */
static void declare_with_revoked_key(bool published_first, int64_t shift_ms)
{
    size_t lost = 0;
    CS_AUTO(story) s = story_with_loss(&lost);
    story_wait(s, 10000);
    story_rotate_unpublished(s, STORY_AUDITOR, true);
    if (published_first)
        story_publish_registry(s);
    struct cs_signing_key *fresh = s->keys[STORY_AUDITOR];
    s->keys[STORY_AUDITOR] = s->former[0].key;
    s->now_ms += shift_ms;
    story_declare_lost(s, lost, STORY_AUDITOR);
    s->keys[STORY_AUDITOR] = fresh;
    story_wait(s, 10000);
    story_publish_registry(s);
    told(s, AUDIT_UNAUTHORIZED, "audit.recovered");
}

static void rejects_declaration_from_after_the_revocation(void **state)
{
    (void)state;
    declare_with_revoked_key(false, 5000);
}

static void rejects_backdated_declaration_of_a_revoked_key(void **state)
{
    (void)state;
    declare_with_revoked_key(true, -5000);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(stories_that_pass),
        cmocka_unit_test(keys_certify_themselves),
        cmocka_unit_test(an_empty_log_passes_and_an_unknown_root_cannot),
        cmocka_unit_test(a_flipped_bit_anywhere_is_integrity),
        cmocka_unit_test(flipped_evidence_is_integrity),
        cmocka_unit_test(missing_files),
        cmocka_unit_test(each_dropped_record_is_missed),
        cmocka_unit_test(a_record_that_kafka_never_had_is_missed),
        cmocka_unit_test(declared_losses_are_named_and_no_findings),
        cmocka_unit_test(accepts_declaration_and_checkpoint_from_before_the_revocation),
        cmocka_unit_test(rejects_declaration_from_after_the_revocation),
        cmocka_unit_test(rejects_backdated_declaration_of_a_revoked_key),
        cmocka_unit_test(a_use_that_was_declared_lost_leaves_no_hole),
        cmocka_unit_test(a_declared_loss_excuses_no_other_hole),
        cmocka_unit_test(evidence_that_was_declared_lost_is_named),
        cmocka_unit_test(swapped_records_are_noticed),
        cmocka_unit_test(an_edited_event_is_not_believed),
        cmocka_unit_test(an_inserted_record_is_not_believed),
        cmocka_unit_test(a_false_registry_is_noticed),
        cmocka_unit_test(accepts_a_bare_registry_only_from_the_root_key),
        cmocka_unit_test(stories_that_fail),
        cmocka_unit_test(the_uses_of_an_archive_pass),
        cmocka_unit_test(uses_of_two_requests_in_one_event_pass),
        cmocka_unit_test(lists_of_hashes_are_judged_by_what_they_carry),
        cmocka_unit_test(a_use_of_something_else_is_noticed),
        cmocka_unit_test(a_hole_in_the_numbers_of_an_archive_is_noticed),
        cmocka_unit_test(a_superseded_policy_is_noticed),
        cmocka_unit_test(a_floor_that_was_lowered_is_noticed),
        cmocka_unit_test(a_use_of_what_was_frozen_is_noticed),
        cmocka_unit_test(ignores_a_freeze_of_another_organization),
        cmocka_unit_test(reports_signatures_released_under_a_freeze),
        cmocka_unit_test(what_never_bound_supersedes_nothing),
        cmocka_unit_test(a_policy_signed_over_another_one_is_noticed),
        cmocka_unit_test(finds_a_change_behind_its_signers_revocation),
        cmocka_unit_test(takes_a_change_that_crossed_its_signers_revocation),
        cmocka_unit_test(forks_rollbacks_and_cut_tails_against_an_earlier_checkpoint),
        cmocka_unit_test(a_checkpoint_of_another_tree_does_not_fit),
        cmocka_unit_test(another_key_cannot_sign_the_log),
        cmocka_unit_test(witnesses_are_counted),
        cmocka_unit_test(rotated_keys_pass),
        cmocka_unit_test(a_key_of_an_unpublished_registry_passes),
        cmocka_unit_test(a_revoked_key_cannot_sign_the_log),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
