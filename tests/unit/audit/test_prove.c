/* Tests that `audit check` accepts the proof files of `audit prove`, and rejects modified ones.
 * SPDX-License-Identifier: Apache-2.0 */
#include "audit/audit_prove.h"
#include "inspected.h"
#include "story.h"

#include "base/clock.h"
#include "base/file.h"
#include "base/mem.h"
#include "base/str.h"
#include "harness/harness.h"
#include "proof/proof.h"
#include "tlog/key_index.h"

#include <cmocka.h>
#include <jansson.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static const char request[] = "1a000000-0000-8000-8000-000000000002";
static const struct story_request approved = {.id = request, .approvals = 1};

struct proved {
    char directory[200];
    char root[300];
    char log[300];
    json_t *file;
};

/* Builds a proof from the test log, then deletes the log, because checking must work offline. */
static void prove(struct proved *p, const struct story *s, const char *id, enum cs_rc expected)
{
    struct cs_err err = {0};
    CS_AUTO_BUF text = CS_BUF_INIT(CS_PROOF_MAX);
    CS_AUTO(audit_report) report = audit_report_new(stderr, false);
    harness_tmpdir(p->directory, sizeof(p->directory));
    story_write(s, p->directory, 7);
    assert_ok(cs_strf(p->log, sizeof(p->log), &err, "%s/log", p->directory), &err);
    assert_ok(cs_strf(p->root, sizeof(p->root), &err, "%s/root.pub", p->directory), &err);
    const struct audit_question q = {.log = p->log, .trust_root = p->root};
    assert_int_equal(audit_prove(&q, id, &text, report, &err), expected);
    p->file = json_loadb((const char *)text.ptr, text.len, 0, NULL);
    const char *const rm[] = {"rm", "-rf", p->log, NULL};
    assert_int_equal(harness_run(rm, NULL), 0);
}

static void done(struct proved *p)
{
    json_decref(p->file);
    harness_tmpdir_remove(p->directory);
}

/* Returns the exit status. Sets 'code' and *leaf (-1 for none) from the first finding. */
static int check(const struct proved *p, const json_t *file, char code[64], json_int_t *leaf)
{
    char *said = NULL;
    size_t size = 0;
    struct cs_err err = {0};
    FILE *f = open_memstream(&said, &size);
    CS_AUTO(audit_report) report = audit_report_new(f, true);
    char *text = json_dumps(file, 0);
    const struct audit_question q = {.trust_root = p->root};
    if (audit_check(&q, cs_bytes_str(text), report, &err) != CS_OK)
        audit_finding(report, AUDIT_CANNOT, NULL, err.code, "%s", err.msg);
    const int status = audit_report_end(report);
    fclose(f);
    json_t *o = json_loads(said, 0, NULL);
    const json_t *first = json_array_get(json_object_get(o, "findings"), 0);
    const char *got = json_string_value(json_object_get(first, "code"));
    snprintf(code, 64, "%s", got == NULL ? "" : got);
    const json_t *n = json_object_get(first, "leaf");
    *leaf = n == NULL ? -1 : json_integer_value(n);
    json_decref(o);
    free(said);
    free(text);
    return status;
}

static void assert_found(const struct proved *p, const json_t *file, int status, const char *code)
{
    char got[64];
    json_int_t leaf = 0;
    const int s = check(p, file, got, &leaf);
    if (s != status || (code != NULL && strcmp(code, got) != 0))
        fail_msg("%d %s expected, got %d %s", status, code == NULL ? "" : code, s, got);
}

static struct story *a_story(void)
{
    struct story *s = story_new(1);
    story_sign(
        s, &(struct story_request){.id = "0a000000-0000-8000-8000-000000000001", .approvals = 1});
    story_sign(s, &approved);
    story_new_policy(s, 2);
    story_sign(
        s, &(struct story_request){.id = "2a000000-0000-8000-8000-000000000003", .approvals = 2});
    return s;
}

static void verifies_proof_without_the_log(void **state)
{
    CS_AUTO(story) s = a_story();
    struct proved p;
    (void)state;
    prove(&p, s, request, CS_OK);
    assert_found(&p, p.file, AUDIT_PASS, NULL);
    /* The request's records, the registry, the certificate and the policy then in force. */
    assert_int_equal(json_array_size(json_object_get(p.file, "leaves")), 15);
    assert_int_equal(json_array_size(json_object_get(p.file, "blobs")), 2);
    done(&p);
}

static void summarizes_a_proof_built_through_the_index(void **state)
{
    CS_AUTO(story) s = a_story();
    CS_AUTO_BUF text = CS_BUF_INIT(CS_PROOF_MAX);
    struct cs_err err = {0};
    struct proved p;
    char *printed = NULL;
    size_t size = 0;
    (void)state;
    s->owner = STORY_ORGANIZATION;
    story_new_registry(s);
    prove(&p, s, request, CS_OK);
    story_write(s, p.directory, 7);
    char index[320];
    assert_ok(cs_strf(index, sizeof(index), &err, "%s/places", p.log), &err);
    assert_ok(cs_file_write_atomic(index, CS_KEY_INDEX_HEAD, CS_KEY_INDEX_HEAD_BYTES, 0644, &err),
              &err);
    const struct audit_question q = {.log = p.log, .trust_root = p.root};
    assert_ok(audit_prove_for(&q, request, STORY_ORGANIZATION, &text, &err), &err);
    FILE *f = open_memstream(&printed, &size);
    CS_AUTO(audit_report) report = audit_report_new(f, false);
    assert_ok(audit_check(&q, cs_buf_view(&text), report, &err), &err);
    assert_int_equal(audit_report_end(report), AUDIT_PASS);
    fclose(f);
    assert_non_null(strstr(printed, "Artifact:"));
    assert_non_null(strstr(printed, "Approver:"));
    assert_string_equal(printed + size - 5, "PASS\n");
    free(printed);

    /* The registry names the story's organization, so no other one may receive it. */
    text.len = 0;
    assert_ok(audit_prove_for(&q, request, "another", &text, &err), &err);
    assert_non_null(strstr(cs_buf_cstr(&text), "\"registries\": []"));
    done(&p);
}

/* The policy refers to its previous revision, so the proof must include that too. */
static void includes_previous_policy_revision(void **state)
{
    CS_AUTO(story) s = a_story();
    struct proved p;
    (void)state;
    prove(&p, s, "2a000000-0000-8000-8000-000000000003", CS_OK);
    assert_found(&p, p.file, AUDIT_PASS, NULL);
    done(&p);
}

static void unknown_and_unfinished_requests_have_no_proof(void **state)
{
    CS_AUTO(story) s = a_story();
    struct proved p;
    (void)state;
    prove(&p, s, "9a000000-0000-8000-8000-000000000009", CS_NOT_FOUND);
    done(&p);
    size_t last = 0;
    for (size_t i = 0; i < s->n; i++)
        last = cs_bytes_eq(s->records[i].key, cs_bytes_str(request)) ? i : last;
    s->n = last; /* drop the final state */
    prove(&p, s, request, CS_NOT_FOUND);
    done(&p);
}

/* Removes each record and each blob in turn. */
static void rejects_proof_with_missing_parts(void **state)
{
    CS_AUTO(story) s = a_story();
    struct proved p;
    (void)state;
    prove(&p, s, request, CS_OK);
    const size_t leaves = json_array_size(json_object_get(p.file, "leaves"));
    size_t missed = 0;
    for (size_t i = 0; i < leaves; i++) {
        char code[64];
        json_int_t leaf = 0;
        json_t *file = json_deep_copy(p.file);
        json_array_remove(json_object_get(file, "leaves"), i);
        missed += check(&p, file, code, &leaf) == AUDIT_PASS ? 0 : 1;
        json_decref(file);
    }
    /* Nothing depends on these six: the registry's record (the file has the registry), two
     * intermediate state changes, the job, the SignatureMade and the job's completion. */
    assert_int_equal(leaves - missed, 6);
    for (size_t i = 0; i < 2; i++) {
        json_t *file = json_deep_copy(p.file);
        json_array_remove(json_object_get(file, "blobs"), i);
        assert_found(&p, file, AUDIT_INCOMPLETE, "audit.evidence_missing");
        json_decref(file);
    }
    done(&p);
}

/* Changes one character, keeping the text valid base64. */
static void change(json_t *list, size_t i, const char *member)
{
    json_t *at = json_array_get(list, i);
    const json_t *text = member == NULL ? at : json_object_get(at, member);
    char *copy = cs_strdup(json_string_value(text));
    copy[strlen(copy) / 2] = copy[strlen(copy) / 2] == 'A' ? 'B' : 'A';
    if (member == NULL)
        json_array_set_new(list, i, json_string(copy));
    else
        json_object_set_new(at, member, json_string(copy));
    cs_free(copy);
}

static void rejects_modified_proof(void **state)
{
    CS_AUTO(story) s = a_story();
    struct proved p;
    (void)state;
    prove(&p, s, request, CS_OK);
    const json_t *leaves = json_object_get(p.file, "leaves");
    for (size_t i = 0; i < json_array_size(leaves); i++) {
        char code[64];
        json_int_t leaf = 0;
        json_t *file = json_deep_copy(p.file);
        json_t *list = json_object_get(file, "leaves");
        change(list, i, "entry");
        assert_int_equal(check(&p, file, code, &leaf), AUDIT_INTEGRITY);
        assert_string_equal(code, "tlog.proof");
        assert_int_equal(leaf,
                         json_integer_value(json_object_get(json_array_get(list, i), "index")));
        json_decref(file);
        file = json_deep_copy(p.file);
        change(json_object_get(json_array_get(json_object_get(file, "leaves"), i), "proof"), 0,
               NULL);
        assert_found(&p, file, AUDIT_INTEGRITY, "tlog.proof");
        json_decref(file);
    }
    json_t *file = json_deep_copy(p.file);
    change(json_object_get(file, "registries"), 0, NULL);
    assert_true(check(&p, file, (char[64]){""}, &(json_int_t){0}) != AUDIT_PASS);
    json_decref(file);
    file = json_deep_copy(p.file);
    json_object_set_new(file, "request", json_string("0a000000-0000-8000-8000-000000000001"));
    assert_found(&p, file, AUDIT_INCOMPLETE, "audit.request_missing");
    json_decref(file);
    done(&p);
}

static void rejects_unsigned_checkpoint(void **state)
{
    CS_AUTO(story) s = a_story();
    struct proved p;
    (void)state;
    prove(&p, s, request, CS_OK);
    json_t *file = json_deep_copy(p.file);
    char *note = cs_strdup(json_string_value(json_object_get(file, "checkpoint")));
    char *size = strchr(note, '\n') + 1;
    *size = *size == '9' ? '8' : (char)(*size + 1);
    json_object_set_new(file, "checkpoint", json_string(note));
    assert_found(&p, file, AUDIT_INTEGRITY, "note.unsigned");
    cs_free(note);
    json_decref(file);
    done(&p);
}

static void rejects_proof_under_another_root(void **state)
{
    CS_AUTO(story) s = a_story();
    CS_AUTO(story) other = a_story();
    struct proved p;
    struct cs_err err = {0};
    (void)state;
    prove(&p, s, request, CS_OK);
    assert_ok(cs_file_write_atomic(p.root, other->root_text, strlen(other->root_text), 0644, &err),
              &err);
    assert_int_equal(check(&p, p.file, (char[64]){""}, &(json_int_t){0}), AUDIT_UNAUTHORIZED);
    done(&p);
}

/* An unauthorized request can be proved too; the check then reports it. */
static void reports_request_without_approvals(void **state)
{
    CS_AUTO(story) s = story_new(1);
    struct proved p;
    (void)state;
    story_sign(s, &(struct story_request){.id = request});
    prove(&p, s, request, CS_OK);
    assert_found(&p, p.file, AUDIT_UNAUTHORIZED, "evidence.quorum");
    done(&p);
}

static void waits_briefly_for_unlogged_result(void **state)
{
    (void)state;
    for (int64_t hours_ago = 0; hours_ago < 2; hours_ago++) {
        CS_AUTO(story) s = story_new(1);
        struct proved p;
        story_sign(s, &approved);
        story_remove(s, story_find(s, "cs.results.SigningCompleted", 0));
        for (size_t i = 0; i < s->n; i++)
            s->records[i].timestamp_ms = cs_now_ms() - hours_ago * 3600 * 1000;
        prove(&p, s, request, hours_ago == 0 ? CS_NOT_FOUND : CS_OK);
        done(&p);
    }
}

/* keyd may cover both requests in one event, which has the key of the first. */
static void proves_one_request_of_a_batch(void **state)
{
    struct story_request r[] = {{.id = "1a000000-0000-8000-8000-000000000001", .approvals = 1},
                                approved};
    (void)state;
    for (size_t i = 0; i < 2; i++) {
        CS_AUTO(story) s = story_new(1);
        struct proved p;
        for (size_t k = 0; k < 2; k++)
            r[k].manifest = inspected_suite(s->a, 3);
        story_sign_together(s, r, 2);
        prove(&p, s, r[i].id, CS_OK);
        assert_found(&p, p.file, AUDIT_PASS, NULL);
        /* Only this request's evidence and manifest are included. */
        assert_int_equal(json_array_size(json_object_get(p.file, "blobs")), 2);
        done(&p);
    }
}

static void proves_one_hash_of_a_batch(void **state)
{
    static const struct story_request r[] = {
        {.id = "1a000000-0000-8000-8000-000000000001", .hash = true},
        {.id = request, .hash = true}};
    (void)state;
    for (size_t i = 0; i < 2; i++) {
        CS_AUTO(story) s = story_new(0);
        struct proved p;
        s->hashes = true;
        story_new_policy(s, 0);
        story_sign_together(s, r, 2);
        prove(&p, s, r[i].id, CS_OK);
        assert_found(&p, p.file, AUDIT_PASS, NULL);
        done(&p);
    }
}

static void rejects_malformed_files(void **state)
{
    static const char *const texts[] = {
        "",
        "{",
        "[]",
        "{}",
        "{\"format\":\"countersign-proof/v1\"}",
        "{\"format\":\"countersign-proof/v1\",\"kind\":\"request\",\"request\":\"x\","
        "\"checkpoint\":\"x\",\"leaves\":[],\"blobs\":[],\"registries\":[]}"};
    (void)state;
    for (size_t i = 0; i < sizeof(texts) / sizeof(texts[0]); i++) {
        struct cs_err err = {0};
        struct cs_proof p;
        CS_AUTO(cs_arena) a = cs_arena_new(1 << 20);
        assert_int_equal(cs_proof_parse(cs_bytes_str(texts[i]), a, &p, &err), CS_INVALID);
        assert_string_equal(err.code, "proof.malformed");
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(verifies_proof_without_the_log),
        cmocka_unit_test(summarizes_a_proof_built_through_the_index),
        cmocka_unit_test(includes_previous_policy_revision),
        cmocka_unit_test(unknown_and_unfinished_requests_have_no_proof),
        cmocka_unit_test(rejects_proof_with_missing_parts),
        cmocka_unit_test(rejects_modified_proof),
        cmocka_unit_test(rejects_unsigned_checkpoint),
        cmocka_unit_test(rejects_proof_under_another_root),
        cmocka_unit_test(reports_request_without_approvals),
        cmocka_unit_test(proves_one_request_of_a_batch),
        cmocka_unit_test(waits_briefly_for_unlogged_result),
        cmocka_unit_test(proves_one_hash_of_a_batch),
        cmocka_unit_test(rejects_malformed_files),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
