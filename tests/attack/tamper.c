/* Attack test: tampers with the audit log in sixteen ways, mostly as an insider who holds the
 * auditor's key. `audit verify` must detect each one, with the expected exit status, error code and
 * leaf. Run it with tests/attack/run. SPDX-License-Identifier: Apache-2.0 */
#include "audit/audit_verify.h"
#include "index/index.h"
#include "story.h"

#include "base/file.h"
#include "base/str.h"
#include "harness/harness.h"
#include "tlog/record.h"

#include <cmocka.h>
#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define FIRST "1a000000-0000-8000-8000-000000000001"
#define SECOND "2a000000-0000-8000-8000-000000000002"
#define VICTIM "3a000000-0000-8000-8000-000000000003"
enum { NOWHERE = -1 };

/* One log, what was done to it, and what has to be found. */
struct attack {
    struct story *s;
    char directory[200];
    char kept[300]; /* checkpoint of before; "": none was kept */
    int64_t leaf;   /* where it is; NOWHERE: at no leaf */
};

struct tampering {
    const char *what;
    void (*fn)(struct attack *d);
    int status;
    const char *code;
};

/* --- the log before --------------------------------------------------------------------------- */

static void begin_quorum(struct attack *d, unsigned quorum)
{
    d->s = story_new(quorum);
    story_sign(d->s, &(struct story_request){.id = FIRST, .approvals = 2});
    story_wait(d->s, 10000);
    story_sign(d->s, &(struct story_request){.id = SECOND, .approvals = 2});
}

static void begin(struct attack *d)
{
    begin_quorum(d, 1);
}

/* What was told must have arrived: more than a minute, and one request more. */
static void settle(struct attack *d)
{
    story_wait(d->s, 120000);
    story_sign(d->s, &(struct story_request){.id = "4a000000-0000-8000-8000-000000000004",
                                             .approvals = 3});
}

/* The leaf of the n-th record of that type that is the request's. */
static int64_t leaf_of(const struct attack *d, const char *type, const char *request, int nth)
{
    for (size_t i = story_find(d->s, type, 0);; i = story_find(d->s, type, i + 1)) {
        if (cs_bytes_eq(d->s->records[i].key, cs_bytes_str(request)) && nth-- == 0)
            return (int64_t)i;
    }
}

/* The first record at or after 'from' of the same partition. */
static int64_t next_of(const struct attack *d, const struct cs_record *r, size_t from)
{
    for (size_t i = from; i < d->s->n; i++) {
        if (d->s->records[i].partition == r->partition &&
            strcmp(d->s->records[i].topic, r->topic) == 0)
            return (int64_t)i;
    }
    return NOWHERE;
}

static void write_log(struct attack *d)
{
    story_write(d->s, d->directory, 11);
}

static void path_of(const struct attack *d, const char *name, char path[300])
{
    struct cs_err err = {0};
    assert_ok(cs_strf(path, 300, &err, "%s/%s", d->directory, name), &err);
}

static void keep_checkpoint(struct attack *d)
{
    char from[300];
    struct cs_err err = {0};
    CS_AUTO_BUF bytes = CS_BUF_INIT(8192);
    path_of(d, "log/checkpoint", from);
    path_of(d, "kept", d->kept);
    assert_ok(cs_file_read(from, &bytes, &err), &err);
    assert_ok(cs_file_write_atomic(d->kept, bytes.ptr, bytes.len, 0644, &err), &err);
}

static void remove_log(const struct attack *d)
{
    char path[300];
    path_of(d, "log", path);
    const char *const rm[] = {"rm", "-rf", path, NULL};
    assert_int_equal(harness_run(rm, NULL), 0);
}

/* --- sixteen ways ----------------------------------------------------------------------------- */

static void dropped(struct attack *d)
{
    begin(d);
    const size_t i = (size_t)leaf_of(d, "cs.results.SigningStarted", FIRST, 0);
    const struct cs_record gone = d->s->records[i];
    story_drop(d->s, i);
    d->leaf = next_of(d, &gone, i);
    write_log(d);
}

static void swapped(struct attack *d)
{
    begin(d);
    const size_t i = (size_t)leaf_of(d, "cs.results.SigningStarted", FIRST, 0);
    const struct cs_record r = d->s->records[i];
    d->s->records[i] = d->s->records[i + 1];
    d->s->records[i + 1] = r;
    d->leaf = (int64_t)i;
    write_log(d);
}

static void edited(struct attack *d)
{
    begin(d);
    const size_t i = (size_t)leaf_of(d, "cs.commands.RequestSubmitted", SECOND, 0);
    struct cs_record *r = &d->s->records[i];
    uint8_t *value = cs_arena_memdup(d->s->a, r->value.ptr, r->value.len);
    uint8_t *name = memmem(value, r->value.len, "hello.exe", 9);
    assert_non_null(name);
    memcpy(name, "jello.exe", 9);
    r->value.ptr = value;
    d->leaf = (int64_t)i;
    write_log(d);
}

/* Nothing is missing: two partitions were told in another order than before. */
static void forked(struct attack *d)
{
    begin(d);
    write_log(d);
    keep_checkpoint(d);
    d->leaf = (int64_t)d->s->n;
    const struct cs_record r = d->s->records[5];
    d->s->records[5] = d->s->records[4];
    d->s->records[4] = r;
    settle(d);
    remove_log(d);
    write_log(d);
}

/* A backup of the log, genuine in every byte. */
static void rolled_back(struct attack *d)
{
    char from[300];
    char to[300];
    begin(d);
    write_log(d);
    path_of(d, "log", from);
    path_of(d, "backup", to);
    const char *const cp[] = {"cp", "-r", from, to, NULL};
    assert_int_equal(harness_run(cp, NULL), 0);
    d->leaf = (int64_t)d->s->n;
    settle(d);
    write_log(d);
    keep_checkpoint(d);
    remove_log(d);
    assert_int_equal(rename(to, from), 0);
}

static void forged_checkpoint(struct attack *d)
{
    CS_AUTO(cs_signing_key) registered = NULL;
    begin(d);
    registered = d->s->keys[STORY_AUDITOR];
    d->s->keys[STORY_AUDITOR] = cs_signing_key_generate();
    assert_non_null(registered);
    d->leaf = NOWHERE;
    write_log(d);
}

/* The last three entries go, the checkpoint stays. */
static void cut_tail(struct attack *d)
{
    char path[300];
    char name[80];
    struct stat st;
    struct cs_err err = {0};
    begin(d);
    write_log(d);
    assert_ok(cs_strf(name, sizeof(name), &err, "log/tile/entries/000.p/%zu", d->s->n), &err);
    path_of(d, name, path);
    assert_int_equal(stat(path, &st), 0);
    off_t size = st.st_size;
    for (size_t i = d->s->n - 3; i < d->s->n; i++) {
        struct cs_bytes entry;
        assert_ok(cs_log_entry_encode(&d->s->records[i], d->s->a, &entry, &err), &err);
        size -= 2 + (off_t)entry.len;
    }
    assert_int_equal(truncate(path, size), 0);
    d->leaf = (int64_t)d->s->n - 3;
}

/* Kafka never had it, as far as offsets tell. */
static void deleted_in_kafka(struct attack *d)
{
    begin(d);
    settle(d);
    const size_t i = (size_t)leaf_of(d, "cs.events.RequestStateChanged", FIRST, 1);
    const struct cs_record gone = d->s->records[i];
    story_remove(d->s, i);
    d->leaf = next_of(d, &gone, i);
    write_log(d);
}

static void inserted(struct attack *d)
{
    begin(d);
    story_garbage(d->s, false);
    d->leaf = (int64_t)d->s->n - 1;
    write_log(d);
}

/* The revision that asked nobody lives on after it was replaced. */
static void backdated_policy(struct attack *d)
{
    begin_quorum(d, 0);
    const struct cs_bytes body = d->s->policy_body;
    const struct cs_bytes envelope = d->s->policy_envelope;
    story_new_policy(d->s, 2);
    story_wait(d->s, 3600000);
    d->s->policy_body = body;
    d->s->policy_envelope = envelope;
    d->s->policy_revision = 1;
    story_sign(d->s, &(struct story_request){.id = VICTIM});
    d->leaf = leaf_of(d, "cs.results.SigningStarted", VICTIM, 0);
    write_log(d);
}

static void sign_victim(struct attack *d, unsigned quorum, const struct story_request *r)
{
    begin_quorum(d, quorum);
    story_sign(d->s, r);
    settle(d);
    d->leaf = leaf_of(d, "cs.results.SigningStarted", VICTIM, 0);
    write_log(d);
}

static void missing_vote(struct attack *d)
{
    sign_victim(d, 2, &(struct story_request){.id = VICTIM, .approvals = 1});
}

static void use_number(struct attack *d)
{
    sign_victim(d, 1, &(struct story_request){.id = VICTIM, .approvals = 1, .skip_uses = 2});
}

/* The token counts one use more than the log tells of; what the auditor then says is in the log. */
static void use_counter(struct attack *d)
{
    char log[300];
    char root[300];
    char registry[300];
    struct cs_err err = {0};
    struct store *store = NULL;
    struct index *x = NULL;
    begin(d);
    write_log(d);
    path_of(d, "log", log);
    path_of(d, "root.pub", root);
    path_of(d, "registry.bin", registry);
    assert_ok(cs_file_write_atomic(registry, d->s->registry.ptr, d->s->registry.len, 0644, &err),
              &err);
    const struct index_options o = {.directory = log, .root = root, .registry = registry};
    assert_ok(store_open(log, "countersign/audit-test", d->s->keys[STORY_AUDITOR], &store, &err),
              &err);
    assert_ok(index_open(&o, store, &x, &err), &err);
    const struct key_usage_totals t = key_usage_total(index_uses(x), "*");
    const struct key_usage_baseline base = {.key = "*"};
    assert_int_equal(t.made, 2);
    assert_int_equal(key_usage_discrepancy(&base, t.made, &t, &t), 0);
    const bool noticed = key_usage_discrepancy(&base, t.made + 1, &t, &t) == 1;
    index_close(x);
    store_close(store);
    if (noticed)
        story_alarm(d->s);
    d->leaf = (int64_t)d->s->n - 1;
    write_log(d);
}

static void wrong_role(struct attack *d)
{
    sign_victim(
        d, 1, &(struct story_request){.id = VICTIM, .approvals = 1, .authorizer = STORY_NOTIFIER});
    d->leaf = leaf_of(d, "cs.events.RequestAuthorized", VICTIM, 0);
}

static void late_vote(struct attack *d)
{
    sign_victim(d, 1, &(struct story_request){.id = VICTIM, .approvals = 1, .late_votes = true});
}

static void two_finals(struct attack *d)
{
    sign_victim(d, 1, &(struct story_request){.id = VICTIM, .approvals = 1, .second_final = true});
    d->leaf = leaf_of(d, "cs.events.RequestStateChanged", VICTIM, 3);
}

static const struct tampering ways[] = {
    {"record dropped", dropped, AUDIT_INCOMPLETE, "audit.offset_gap"},
    {"records swapped", swapped, AUDIT_INCOMPLETE, "audit.offset_gap"},
    {"record edited", edited, AUDIT_UNAUTHORIZED, "envelope.bad_signature"},
    {"fork", forked, AUDIT_INTEGRITY, "audit.forked"},
    {"rollback", rolled_back, AUDIT_INTEGRITY, "audit.rolled_back"},
    {"forged checkpoint", forged_checkpoint, AUDIT_INTEGRITY, "note.unsigned"},
    {"cut tail", cut_tail, AUDIT_INTEGRITY, "audit.bundle_damaged"},
    {"Kafka record deleted", deleted_in_kafka, AUDIT_INCOMPLETE, "audit.sequence_gap"},
    {"insider insert", inserted, AUDIT_UNAUTHORIZED, "envelope.malformed"},
    {"backdated policy", backdated_policy, AUDIT_UNAUTHORIZED, "audit.policy_superseded"},
    {"missing vote", missing_vote, AUDIT_UNAUTHORIZED, "evidence.quorum"},
    {"key-use number out of bounds", use_number, AUDIT_INCOMPLETE, "audit.use_numbers"},
    {"use-counter mismatch", use_counter, AUDIT_INCOMPLETE, "audit.unlogged_use"},
    {"wrong role", wrong_role, AUDIT_UNAUTHORIZED, "envelope.wrong_role"},
    {"late vote", late_vote, AUDIT_UNAUTHORIZED, "evidence.expired"},
    {"two final states", two_finals, AUDIT_UNAUTHORIZED, "audit.two_finals"},
};
enum { WAYS = sizeof(ways) / sizeof(ways[0]) };

/* --- the judge -------------------------------------------------------------------------------- */

static json_t *verify(const struct attack *d, int *status)
{
    char log[300];
    char root[300];
    char *text = NULL;
    size_t size = 0;
    struct cs_err err = {0};
    FILE *f = open_memstream(&text, &size);
    CS_AUTO(audit_report) report = audit_report_new(f, true);
    path_of(d, "log", log);
    path_of(d, "root.pub", root);
    const struct audit_question q = {
        .log = log, .trust_root = root, .since = d->kept[0] == '\0' ? NULL : d->kept};
    if (audit_verify(&q, report, &err) != CS_OK)
        audit_finding(report, AUDIT_CANNOT, NULL, err.code, "%s", err.msg);
    *status = audit_report_end(report);
    fclose(f);
    json_t *said = json_loads(text, 0, NULL);
    free(text);
    return said;
}

/* A finding with that code, at that leaf. */
static bool named(const json_t *said, const struct tampering *w, int64_t leaf)
{
    size_t i = 0;
    const json_t *f = NULL;
    json_array_foreach(json_object_get(said, "findings"), i, f)
    {
        const json_t *at = json_object_get(f, "leaf");
        const char *code = json_string_value(json_object_get(f, "code"));
        if (strcmp(code, w->code) == 0 && (at == NULL ? NOWHERE : json_integer_value(at)) == leaf)
            return true;
    }
    return false;
}

static bool found(const struct tampering *w)
{
    struct attack d = {.leaf = NOWHERE};
    int status = 0;
    harness_tmpdir(d.directory, sizeof(d.directory));
    w->fn(&d);
    json_t *said = verify(&d, &status);
    const bool good = status == w->status && named(said, w, d.leaf);
    char *text = json_dumps(said, JSON_INDENT(1));
    if (!good)
        fprintf(stderr, "%s: %d %s at leaf %lld expected, got %s\n", w->what, w->status, w->code,
                (long long)d.leaf, text);
    free(text);
    json_decref(said);
    story_free(d.s);
    harness_tmpdir_remove(d.directory);
    return good;
}

/* The same log without tampering passes: the judge does not cry wolf. */
static bool passes(void)
{
    struct attack d = {.leaf = NOWHERE};
    int status = 0;
    harness_tmpdir(d.directory, sizeof(d.directory));
    begin(&d);
    settle(&d);
    write_log(&d);
    keep_checkpoint(&d);
    json_decref(verify(&d, &status));
    story_free(d.s);
    harness_tmpdir_remove(d.directory);
    return status == AUDIT_PASS;
}

static void sixteen_ways(void **state)
{
    size_t n = 0;
    (void)state;
    assert_true(passes());
    for (size_t i = 0; i < WAYS; i++)
        n += found(&ways[i]) ? 1 : 0;
    printf("ROW\ttamper\t%d\t%zu\t-\taudit verify, exit status and leaf\n", (int)WAYS, n);
    fflush(stdout);
    assert_int_equal(n, WAYS);
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(sixteen_ways)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
