/* Tests the scheduler's exactly-once processing on a real MariaDB, with repeated, late, foreign
 * and outdated records. It also tests how a restored database catches up with a real Kafka.
 *
 * Usage: scheduler_on_mariadb SOCKET SQL-DIRECTORY DIRECTORY KAFKA
 * SPDX-License-Identifier: Apache-2.0 */
#include "adapter/fsblob/fsblob.h"
#include "harness/harness.h"
#include "unit/audit/story.h"

#include "base/clock.h"
#include "base/file.h"
#include "base/hex.h"
#include "base/mem.h"
#include "base/str.h"
#include "base/uuid.h"
#include "codec/message.h"
#include "crypto/hash.h"
#include "handlers/transition.h"
#include "lease/deny_list.h"
#include "lease/lease_issue.h"
#include "model/ids.h"
#include "owners.h"
#include "restore/restore.h"
#include "restore/restore_finish.h"
#include "store/cluster.h"
#include "topics/make.h"
#include "txn/apply.h"
#include "txn/batch.h"
#include "txn/relay.h"
#include "txn/store.h"

#include "proto/events.pb-c.h"
#include "proto/evidence.pb-c.h"
#include "proto/jobs.pb-c.h"
#include "proto/leases.pb-c.h"
#include "proto/notices.pb-c.h"
#include "proto/results.pb-c.h"

#include <cmocka.h>
#include <string.h>

#define ORGANIZATION "11111111-1111-8111-8111-111111111111"
#define PROJECT "22222222-2222-8222-8222-222222222222"
#define CERTIFICATE "44444444-4444-8444-8444-444444444444"
#define SUBMITTER "55555555-5555-8555-8555-555555555555"
#define CONFIGURATION "66666666-6666-8666-8666-666666666666"
#define APPROVER "77777777-7777-8777-8777-777777777777"

enum { PARTITIONS = 4, ARENA = 64 << 20 };

static const char *socket_path;
static const char *sql_directory;
static const char *directory;
static const char *bootstrap;

/* Controls whether the fake consumer reports unread records in Kafka. */
struct kafka {
    bool unread;
};

/* Two schedulers that share a database, and the service keys of all roles. */
struct world {
    struct story *s;
    struct cs_trust *trust;
    struct cs_opener *opener;
    struct cs_blobs *blobs;
    struct kafka kafka;
    struct cs_bus_producer out;
    struct cs_bus_consumer in;
    struct sched a;
    struct sched b;
    char policy[CS_UUID_TEXT];
    char request[CS_UUID_TEXT];
    uint32_t timeout_s;           /* of submissions: CancellationTimeoutInSeconds */
    bool fast;                    /* the submitter waits for the signature */
    uint32_t signatures_per_hour; /* of the next policy */
    uint32_t signatures;          /* that inspections report */
    const char *file_name;
    const char *parameter; /* may be NULL */
    int64_t revoked_ms;    /* of the certificate */
};

static enum cs_rc partitions(void *self, const char *topic, int *out, struct cs_err *err)
{
    (void)self, (void)topic, (void)err;
    *out = PARTITIONS;
    return CS_OK;
}

static enum cs_rc watermarks(void *self, const char *topic, int partition, int64_t *low,
                             int64_t *high, struct cs_err *err)
{
    const struct kafka *k = self;
    (void)topic, (void)partition, (void)err;
    *low = 0;
    *high = k->unread ? INT64_MAX : 0;
    return CS_OK;
}

/* Counts what is sent. */
static enum cs_rc send(void *self, const struct cs_record *r, cs_bus_done *done, void *ctx,
                       struct cs_err *err)
{
    unsigned *sent = self;
    (void)r, (void)done, (void)ctx, (void)err;
    ++*sent;
    return CS_OK;
}

static void open_scheduler(struct world *w, struct sched *s)
{
    struct cs_err err = {0};
    const struct cs_db_options o = {.socket = socket_path,
                                    .user = "countersign",
                                    .database = "countersign",
                                    .allow_weak = true};
    int applied = 0;
    *s = (struct sched){.txn.trust = w->trust,
                        .opener = w->opener,
                        .txn.key = w->s->keys[STORY_SCHEDULER],
                        .blobs = w->blobs,
                        .bus = &w->out,
                        .in = &w->in,
                        .instance = "1",
                        .handlers.dispatch.limit = 16,
                        .handlers.keygen.timeout_ms = 3600000};
    cs_uuid_random(s->boot_id);
    s->arena = cs_arena_new(ARENA);
    assert_non_null(s->arena);
    assert_ok(cs_db_open(&o, &s->db, &err), &err);
    assert_ok(cs_db_migrate(s->db, sql_directory, &applied, &err), &err);
}

static void claim_all_partitions(struct sched *s)
{
    for (int p = 0; p < PARTITIONS; p++) {
        struct cs_err err = {0};
        struct cs_bus_position at = {.topic = "cs.commands", .partition = p};
        assert_ok(owners_take(s, &at, &err), &err);
    }
}

static void set_revision(struct world *w, Cs__Config__EntityKind kind, const char *id,
                         struct cs_bytes body)
{
    Cs__Common__Header h = CS__COMMON__HEADER__INIT;
    Cs__Config__ConfigChanged m = CS__CONFIG__CONFIG_CHANGED__INIT;
    struct cs_err err = {0};
    m.header = &h;
    m.organization_id = cs_field_text(ORGANIZATION);
    m.kind = kind;
    m.entity_id = cs_field_text(id);
    m.revision = 1;
    m.body = cs_field_data(body);
    const struct cs_bytes envelope = story_emit(w->s, STORY_GATEWAY, "cs.config", &m.base, &h, id);
    const struct cs_value v[] = {CS_VT(id),   CS_VT(ORGANIZATION), CS_VI(kind),
                                 CS_VB(body), CS_VB(envelope),     CS_VT(h.event_id)};
    assert_ok(cs_db_exec(w->a.db,
                         "REPLACE INTO config_revisions(entity_id, revision, organization_id, "
                         "kind, slug, body, envelope, event_id, is_head, created_at_ms) "
                         "VALUES(?,1,?,?,'x',?,?,?,TRUE,0)",
                         v, sizeof(v) / sizeof(v[0]), NULL, &err),
              &err);
}

static struct cs_bytes pack(struct world *w, const ProtobufCMessage *m)
{
    struct cs_err err = {0};
    struct cs_bytes out;
    assert_ok(cs_message_pack(m, w->s->a, &out, &err), &err);
    return out;
}

static void set_certificate(struct world *w, size_t n_chain)
{
    Cs__Config__Certificate c = CS__CONFIG__CERTIFICATE__INIT;
    ProtobufCBinaryData leaf = cs_field_data(w->s->certificate_der);
    c.id = cs_field_text(CERTIFICATE);
    c.organization_id = cs_field_text(ORGANIZATION);
    c.pool = cs_field_text("default");
    c.chain = &leaf;
    c.n_chain = n_chain;
    c.revoked_ms = w->revoked_ms;
    c.revocation_reason = cs_field_text(w->revoked_ms == 0 ? "" : "the key was stolen");
    set_revision(w, CS__CONFIG__ENTITY_KIND__ENTITY_CERTIFICATE, CERTIFICATE, pack(w, &c.base));
}

static void set_artifact_configuration(struct world *w, const char *xml)
{
    Cs__Config__ArtifactConfiguration a = CS__CONFIG__ARTIFACT_CONFIGURATION__INIT;
    a.xml = cs_field_data(cs_bytes_str(xml));
    a.id = cs_field_text(CONFIGURATION);
    a.organization_id = cs_field_text(ORGANIZATION);
    a.project_id = cs_field_text(PROJECT);
    set_revision(w, CS__CONFIG__ENTITY_KIND__ENTITY_ARTIFACT_CONFIGURATION, CONFIGURATION,
                 pack(w, &a.base));
}

/* Each test has its own signing policy. */
static void set_policy(struct world *w, unsigned quorum, unsigned signing_ttl_s)
{
    Cs__Config__SigningPolicy p = CS__CONFIG__SIGNING_POLICY__INIT;
    Cs__Config__Approver approver = CS__CONFIG__APPROVER__INIT;
    Cs__Config__Approver *approvers[] = {&approver};
    char *submitters[] = {cs_field_text(SUBMITTER)};
    approver.user_id = cs_field_text(APPROVER);
    p.id = w->policy;
    p.organization_id = cs_field_text(ORGANIZATION);
    p.project_id = cs_field_text(PROJECT);
    p.revision = 1;
    p.certificate_id = cs_field_text(CERTIFICATE);
    p.quorum = quorum;
    p.n_approvers = 1;
    p.approvers = approvers;
    p.n_submitter_ids = 1;
    p.submitter_ids = submitters;
    p.hash_signing_allowed = quorum == 0;
    p.approval_ttl_s = 3600;
    p.signing_ttl_s = signing_ttl_s;
    p.signatures_per_hour = w->signatures_per_hour;
    p.key_spki_sha256 =
        cs_field_data(cs_bytes(w->s->spki_sha256, w->s->uses_per_hour > 0 ? 32 : 0));
    p.pool = cs_field_text("default");
    cs_uuid_random(w->policy);
    set_revision(w, CS__CONFIG__ENTITY_KIND__ENTITY_SIGNING_POLICY, w->policy, pack(w, &p.base));
}

static int world_open(void **state)
{
    static struct world w;
    char blobs[400];
    struct cs_err err = {0};
    memset(&w, 0, sizeof(w));
    w.s = story_new(1);
    w.out = (struct cs_bus_producer){.self = &w, .partitions = partitions};
    w.in = (struct cs_bus_consumer){.self = &w.kafka, .watermarks = watermarks};
    assert_ok(cs_trust_parse(cs_bytes_str(w.s->root_text), w.s->registry, &w.trust, &err), &err);
    w.opener = cs_opener_new(w.trust);
    assert_non_null(w.opener);
    assert_ok(cs_strf(blobs, sizeof(blobs), &err, "%s/blobs", directory), &err);
    assert_ok(cs_blobs_open(blobs, &w.blobs, &err), &err);
    open_scheduler(&w, &w.a);
    open_scheduler(&w, &w.b);
    claim_all_partitions(&w.a);
    set_certificate(&w, 1);
    set_artifact_configuration(&w, "");
    w.file_name = "hello.exe";
    cs_uuid_random(w.request);
    *state = &w;
    return 0;
}

static int world_close(void **state)
{
    struct world *w = *state;
    cs_kafka_consumer_close(w->a.consumer);
    cs_kafka_producer_close(w->a.producer);
    cs_db_close(w->a.db);
    cs_db_close(w->b.db);
    cs_arena_free(w->a.arena);
    cs_arena_free(w->b.arena);
    cs_opener_free(w->opener);
    cs_trust_free(w->trust);
    cs_blobs_close(w->blobs);
    story_free(w->s);
    return 0;
}

/* --- input records ---------------------------------------------------------------------------- */

static const struct cs_record *last(const struct world *w)
{
    return &w->s->records[w->s->n - 1];
}

/* Has scheduler 's' apply the most recently emitted record. */
static enum cs_rc try_apply_last(struct world *w, struct sched *s, struct cs_err *err)
{
    return apply_records(s, last(w), 1, err);
}

static void apply_last(struct world *w, struct sched *s)
{
    struct cs_err err = {0};
    assert_ok(try_apply_last(w, s, &err), &err);
}

static void submit(struct world *w, bool hash)
{
    Cs__Common__Header h = CS__COMMON__HEADER__INIT;
    Cs__Common__Principal p = CS__COMMON__PRINCIPAL__INIT;
    Cs__Common__Artifact a = CS__COMMON__ARTIFACT__INIT;
    Cs__Common__HashPayload x = CS__COMMON__HASH_PAYLOAD__INIT;
    Cs__Common__KeyValue parameter = CS__COMMON__KEY_VALUE__INIT;
    Cs__Common__KeyValue *parameters[] = {&parameter};
    Cs__Commands__RequestSubmitted m = CS__COMMANDS__REQUEST_SUBMITTED__INIT;
    static uint8_t digest[CS_SHA256_SIZE] = {1};
    p.user_id = cs_field_text(SUBMITTER);
    a.sha256 = cs_field_data(cs_bytes(digest, sizeof(digest)));
    a.size = 12;
    a.file_name = cs_field_text(w->file_name);
    a.blob = cs_field_text("a/b/c");
    m.header = &h;
    m.organization_id = cs_field_text(ORGANIZATION);
    m.request_id = w->request;
    m.submitter = &p;
    m.project_id = cs_field_text(PROJECT);
    m.policy_id = w->policy;
    m.policy_revision = 1;
    if (hash) {
        m.hash = &x;
    } else {
        m.artifact = &a;
        m.configuration_id = cs_field_text(CONFIGURATION);
        m.configuration_revision = 1;
    }
    m.cancellation_timeout_s = w->timeout_s;
    m.fast = w->fast;
    parameter.key = cs_field_text("version");
    parameter.value = cs_field_text(w->parameter);
    m.parameters = parameters;
    m.n_parameters = w->parameter != NULL;
    story_emit(w->s, STORY_GATEWAY, "cs.commands", &m.base, &h, w->request);
}

static Cs__Store__RequestRecord *record(struct world *w)
{
    struct cs_err err = {0};
    struct cs_rows rows;
    ProtobufCMessage *m = NULL;
    const struct cs_value v[] = {CS_VT(w->request)};
    assert_ok(cs_db_query(w->b.db, "SELECT record FROM requests WHERE request_id=?", v, 1, w->s->a,
                          &rows, &err),
              &err);
    assert_int_equal(rows.rows, 1);
    assert_ok(cs_message_unpack(&cs__store__request_record__descriptor, cs_cell(&rows, 0, 0),
                                w->s->a, &m, &err),
              &err);
    return (Cs__Store__RequestRecord *)m;
}

static void inspected(struct world *w, const char *job_id)
{
    Cs__Common__Header h = CS__COMMON__HEADER__INIT;
    Cs__Results__InspectionCompleted m = CS__RESULTS__INSPECTION_COMPLETED__INIT;
    static uint8_t digest[CS_SHA256_SIZE] = {2};
    m.header = &h;
    m.request_id = w->request;
    m.job_id = cs_field_text(job_id);
    m.manifest_sha256 = cs_field_data(cs_bytes(digest, sizeof(digest)));
    m.signatures = w->signatures;
    story_emit(w->s, STORY_SIGNER, "cs.results", &m.base, &h, w->request);
}

static void deferred(struct world *w, const char *job_id)
{
    Cs__Common__Header h = CS__COMMON__HEADER__INIT;
    Cs__Common__Failure f = CS__COMMON__FAILURE__INIT;
    Cs__Results__JobDeferred m = CS__RESULTS__JOB_DEFERRED__INIT;
    f.code = cs_field_text("tsa.unreachable");
    f.message = cs_field_text("no timestamp authority answers");
    m.header = &h;
    m.request_id = w->request;
    m.job_id = cs_field_text(job_id);
    m.reason = &f;
    story_emit(w->s, STORY_SIGNER, "cs.results", &m.base, &h, w->request);
}

/* Emits the event with which a signer returns this attempt of the job. */
static void given_back(struct world *w, const char *code, unsigned attempt)
{
    Cs__Common__Header h = CS__COMMON__HEADER__INIT;
    Cs__Common__Failure f = CS__COMMON__FAILURE__INIT;
    Cs__Results__JobDeferred m = CS__RESULTS__JOB_DEFERRED__INIT;
    f.code = cs_field_text(code);
    f.message = cs_field_text("something is missing");
    m.header = &h;
    m.request_id = w->request;
    m.job_id = cs_field_text(record(w)->job_id);
    m.reason = &f;
    m.given_back = true;
    m.attempt = attempt;
    story_emit(w->s, STORY_SIGNER, "cs.results", &m.base, &h, w->request);
}

static void key_announced(struct world *w)
{
    Cs__Common__Header h = CS__COMMON__HEADER__INIT;
    Cs__Results__SigningStarted m = CS__RESULTS__SIGNING_STARTED__INIT;
    m.header = &h;
    m.request_id = w->request;
    m.job_id = cs_field_text(record(w)->job_id);
    story_emit(w->s, STORY_KEYD, "cs.results", &m.base, &h, w->request);
}

static void canceled(struct world *w)
{
    Cs__Common__Header h = CS__COMMON__HEADER__INIT;
    Cs__Commands__CancelRequested m = CS__COMMANDS__CANCEL_REQUESTED__INIT;
    m.header = &h;
    m.organization_id = cs_field_text(ORGANIZATION);
    m.request_id = w->request;
    story_emit(w->s, STORY_GATEWAY, "cs.commands", &m.base, &h, w->request);
}

static void completed(struct world *w, const char *job_id)
{
    Cs__Common__Header h = CS__COMMON__HEADER__INIT;
    Cs__Results__SigningCompleted m = CS__RESULTS__SIGNING_COMPLETED__INIT;
    static uint8_t signature[] = {3};
    m.header = &h;
    m.request_id = w->request;
    m.job_id = cs_field_text(job_id);
    m.signature = cs_field_data(cs_bytes(signature, sizeof(signature)));
    story_emit(w->s, STORY_SIGNER, "cs.results", &m.base, &h, w->request);
}

static void invited(struct world *w, struct cs_bytes authorization_sha256)
{
    Cs__Common__Header h = CS__COMMON__HEADER__INIT;
    Cs__Notices__InvitationCreated m = CS__NOTICES__INVITATION_CREATED__INIT;
    char id[CS_UUID_TEXT];
    uint8_t token[CS_SHA256_SIZE];
    cs_uuid_random(id);
    cs_sha256(id, sizeof(id), token);
    m.header = &h;
    m.organization_id = cs_field_text(ORGANIZATION);
    m.request_id = w->request;
    m.invitation_id = id;
    m.approver_id = cs_field_text(APPROVER);
    m.authorization_sha256 = cs_field_data(authorization_sha256);
    m.view_token_sha256 = cs_field_data(cs_bytes(token, sizeof(token)));
    m.approve_proof_sha256 = m.deny_proof_sha256 = m.view_token_sha256;
    m.expires_at_ms = INT64_MAX;
    m.generation = 1;
    story_emit(w->s, STORY_NOTIFIER, "cs.notices", &m.base, &h, w->request);
}

static void reported(struct world *w, const char *kind, const char *refused)
{
    Cs__Common__Header h = CS__COMMON__HEADER__INIT;
    Cs__Notices__DeliveryReported m = CS__NOTICES__DELIVERY_REPORTED__INIT;
    m.header = &h;
    m.organization_id = cs_field_text(ORGANIZATION);
    m.request_id = w->request;
    m.kind = cs_field_text(kind);
    m.recipient_id = cs_field_text(APPROVER);
    m.delivered = refused == NULL;
    m.detail = cs_field_text(refused == NULL ? "" : refused);
    story_emit(w->s, STORY_NOTIFIER, "cs.notices", &m.base, &h, w->request);
}

/* --- inspecting the database ------------------------------------------------------------------ */

static int64_t count(struct world *w, const char *sql)
{
    struct cs_err err = {0};
    struct cs_rows rows;
    const struct cs_value v[] = {CS_VT(w->request)};
    assert_ok(cs_db_query(w->b.db, sql, v, 1, w->s->a, &rows, &err), &err);
    return cs_cell_int(&rows, 0, 0);
}

static int64_t events(struct world *w)
{
    return count(w, "SELECT COUNT(*) FROM outbox WHERE record_key=?");
}

static Cs__Events__State state_of(struct world *w)
{
    return record(w)->state;
}

static void until_inspecting(struct world *w, unsigned quorum)
{
    set_policy(w, quorum, 3600);
    submit(w, false);
    apply_last(w, &w->a);
    assert_int_equal(state_of(w), CS__EVENTS__STATE__STATE_INSPECTING);
}

static bool deadline_passed(void *ctx)
{
    return cs_now_ms() > *(const int64_t *)ctx;
}

/* --- tests ------------------------------------------------------------------------------------ */

static void a_record_delivered_again_changes_nothing(void **state)
{
    struct world *w = *state;
    until_inspecting(w, 1);
    deferred(w, record(w)->job_id);
    apply_last(w, &w->a);
    const uint64_t version = record(w)->version;
    const int64_t before = events(w);
    apply_last(w, &w->a);
    assert_int_equal(record(w)->version, version);
    assert_int_equal(events(w), before);
}

static void former_partition_owner_changes_nothing(void **state)
{
    struct world *w = *state;
    struct cs_err err = {0};
    until_inspecting(w, 1);
    const int64_t before = events(w);
    claim_all_partitions(&w->b); /* the first scheduler is presumed dead */
    inspected(w, record(w)->job_id);
    assert_rc(CS_FATAL, try_apply_last(w, &w->a, &err));
    assert_string_equal(err.code, "scheduler.epoch");
    assert_int_equal(state_of(w), CS__EVENTS__STATE__STATE_INSPECTING);
    assert_int_equal(events(w), before);
    apply_last(w, &w->b);
    assert_int_equal(state_of(w), CS__EVENTS__STATE__STATE_AWAITING_APPROVAL);
}

/* Of two concurrent writers, the one that read the older version writes nothing. */
static void concurrent_change_is_not_overwritten(void **state)
{
    struct world *w = *state;
    struct cs_err err = {0};
    struct batch b;
    struct request *q = NULL;
    until_inspecting(w, 1);
    const Cs__Store__RequestRecord *r = record(w);
    batch_begin(&b, &w->a);
    assert_ok(cs_db_begin(w->a.db, &err), &err);
    assert_ok(batch_request(&b, w->request, &q, &err), &err);
    claim_all_partitions(&w->b);
    inspected(w, r->job_id);
    apply_last(w, &w->b);
    assert_ok(batch_end(&b, q, EV_FAIL, "x", "an older opinion", &err), &err);
    assert_rc(CS_CONFLICT, store_save_requests(&b, &err));
    cs_db_rollback(w->a.db);
    assert_int_equal(state_of(w), CS__EVENTS__STATE__STATE_AWAITING_APPROVAL);
}

static void the_result_of_another_job_changes_nothing(void **state)
{
    struct world *w = *state;
    until_inspecting(w, 1);
    inspected(w, CONFIGURATION);
    apply_last(w, &w->a);
    assert_int_equal(state_of(w), CS__EVENTS__STATE__STATE_INSPECTING);
    inspected(w, record(w)->job_id);
    apply_last(w, &w->a);
    assert_int_equal(state_of(w), CS__EVENTS__STATE__STATE_AWAITING_APPROVAL);
}

static void ignores_invitation_for_another_authorization(void **state)
{
    struct world *w = *state;
    static const uint8_t other[CS_SHA256_SIZE] = {9};
    until_inspecting(w, 1);
    inspected(w, record(w)->job_id);
    apply_last(w, &w->a);
    invited(w, cs_bytes(other, sizeof(other)));
    apply_last(w, &w->a);
    static const char issued[] = "SELECT COUNT(*) FROM invitations WHERE request_id=?";
    assert_int_equal(count(w, issued), 0);
    const ProtobufCBinaryData *asked = &record(w)->authorization_sha256;
    invited(w, cs_bytes(asked->data, asked->len));
    apply_last(w, &w->a);
    assert_int_equal(count(w, issued), 1);
}

static void records_undelivered_mail_until_a_delivery_succeeds(void **state)
{
    struct world *w = *state;
    static const struct {
        const char *kind;
        const char *refused;
        const char *known;
    } rows[] = {{"approval", "no such user", "no such user"},
                {"decided", "mailbox full", "no such user"}, /* this mail needs no action */
                {"reminder", "mailbox full", "mailbox full"},
                {"approval", NULL, ""}};
    until_inspecting(w, 1);
    inspected(w, record(w)->job_id);
    apply_last(w, &w->a);
    const ProtobufCBinaryData *asked = &record(w)->authorization_sha256;
    invited(w, cs_bytes(asked->data, asked->len));
    apply_last(w, &w->a);
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        reported(w, rows[i].kind, rows[i].refused);
        apply_last(w, &w->a);
        assert_string_equal(record(w)->invitations[0]->undelivered, rows[i].known);
    }
}

/* A record that was written before the deadline takes effect, however late it is read. */
static void deadline_waits_for_unread_records(void **state)
{
    struct world *w = *state;
    struct cs_err err = {0};
    set_policy(w, 0, 1);
    submit(w, true);
    apply_last(w, &w->a);
    int64_t deadline = record(w)->deadline_ms;
    assert_int_equal(state_of(w), CS__EVENTS__STATE__STATE_SIGNING);
    assert_true(harness_wait(deadline_passed, &deadline, 5000));
    w->kafka.unread = true;
    assert_ok(apply_timers(&w->a, &err), &err);
    assert_int_equal(state_of(w), CS__EVENTS__STATE__STATE_SIGNING);
    completed(w, record(w)->job_id);
    apply_last(w, &w->a);
    w->kafka.unread = false;
    assert_ok(apply_timers(&w->a, &err), &err);
    assert_int_equal(state_of(w), CS__EVENTS__STATE__STATE_COMPLETED);
}

static void deadline_expires_unfinished_request(void **state)
{
    struct world *w = *state;
    struct cs_err err = {0};
    set_policy(w, 0, 1);
    submit(w, true);
    apply_last(w, &w->a);
    int64_t deadline = record(w)->deadline_ms;
    assert_true(harness_wait(deadline_passed, &deadline, 5000));
    assert_ok(apply_timers(&w->a, &err), &err);
    assert_int_equal(state_of(w), CS__EVENTS__STATE__STATE_EXPIRED);
    const int64_t before = events(w);
    completed(w, record(w)->job_id);
    apply_last(w, &w->a);
    assert_int_equal(state_of(w), CS__EVENTS__STATE__STATE_EXPIRED);
    assert_int_equal(events(w), before);
}

/* The request fails before inspection and approval, because its signature would not verify. */
static void unusable_certificate_fails_request(void **state)
{
    struct world *w = *state;
    set_policy(w, 1, 60);
    set_certificate(w, 0);
    submit(w, false);
    apply_last(w, &w->a);
    assert_int_equal(state_of(w), CS__EVENTS__STATE__STATE_FAILED);
    assert_string_equal(record(w)->failure->code, "certificate.malformed");
}

static void revoke(struct world *w)
{
    w->revoked_ms = 1;
    set_certificate(w, 1);
}

static void assert_revoked(struct world *w)
{
    assert_int_equal(state_of(w), CS__EVENTS__STATE__STATE_FAILED);
    assert_string_equal(record(w)->failure->code, "certificate.revoked");
    assert_non_null(strstr(record(w)->failure->message, "the key was stolen"));
}

/* The configuration change fails the request, so that approvers do not decide in vain. */
static void revoked_certificate_fails_pending_request(void **state)
{
    struct world *w = *state;
    struct cs_err err = {0};
    until_inspecting(w, 1);
    inspected(w, record(w)->job_id);
    apply_last(w, &w->a);
    atomic_store(&w->a.lease.config_changed, true);
    assert_ok(apply_timers(&w->a, &err), &err);
    assert_int_equal(state_of(w), CS__EVENTS__STATE__STATE_AWAITING_APPROVAL);
    revoke(w);
    atomic_store(&w->a.lease.config_changed, true);
    w->kafka.unread = true; /* an earlier record may still change the outcome */
    assert_ok(apply_timers(&w->a, &err), &err);
    assert_int_equal(state_of(w), CS__EVENTS__STATE__STATE_AWAITING_APPROVAL);
    w->kafka.unread = false;
    assert_ok(apply_timers(&w->a, &err), &err);
    assert_revoked(w);
}

/* The certificate is revoked between authorization and dispatch. */
static void revoked_certificate_prevents_dispatch(void **state)
{
    struct world *w = *state;
    struct cs_err err = {0};
    w->a.handlers.dispatch.limit = 0;
    set_policy(w, 0, 3600);
    submit(w, true);
    apply_last(w, &w->a);
    assert_int_equal(state_of(w), CS__EVENTS__STATE__STATE_QUEUED);
    revoke(w);
    w->a.handlers.dispatch.limit = 16;
    assert_ok(apply_timers(&w->a, &err), &err);
    assert_revoked(w);
    cs_uuid_random(w->request);
    submit(w, true);
    apply_last(w, &w->a);
    assert_revoked(w);
}

static const char *text_of(struct world *w, size_t n)
{
    char *text = cs_arena_alloc(w->s->a, n + 1);
    assert_non_null(text);
    memset(text, 'x', n);
    text[n] = '\0';
    return text;
}

/* The parameters and the artifact configuration each fit, but together they exceed the size of a
 * job. */
static void oversized_job_fails_request(void **state)
{
    struct world *w = *state;
    set_policy(w, 1, 60);
    set_artifact_configuration(w, text_of(w, 40000));
    w->parameter = text_of(w, 20000);
    submit(w, false);
    apply_last(w, &w->a);
    assert_int_equal(state_of(w), CS__EVENTS__STATE__STATE_FAILED);
    assert_string_equal(record(w)->failure->code, "request.too_large");
}

/* Any other oversized event quarantines its input record, and the scheduler continues. */
static void oversized_event_quarantines_its_input(void **state)
{
    struct world *w = *state;
    struct cs_err err = {0};
    struct cs_rows rows;
    set_policy(w, 1, 60);
    set_artifact_configuration(w, text_of(w, 50000));
    w->file_name = text_of(w, 10000);
    submit(w, false);
    apply_last(w, &w->a);
    const struct cs_value v[] = {CS_VI(last(w)->partition), CS_VI(last(w)->offset)};
    assert_ok(cs_db_query(w->b.db,
                          "SELECT code FROM quarantine WHERE topic='cs.commands' AND "
                          "partition_no=? AND record_offset=?",
                          v, 2, w->s->a, &rows, &err),
              &err);
    assert_int_equal(rows.rows, 1);
    assert_string_equal(cs_cell_text(&rows, 0, 0), "event.too_large");
}

/* The submitter's timeout applies before the policy's deadlines, even after the partition has
 * moved to another scheduler. */
static void cancels_request_at_submitters_timeout(void **state)
{
    struct world *w = *state;
    struct cs_err err = {0};
    w->timeout_s = 1;
    until_inspecting(w, 1);
    inspected(w, record(w)->job_id);
    apply_last(w, &w->a);
    const Cs__Store__RequestRecord *r = record(w);
    int64_t deadline = r->submitted_at_ms + 1000;
    assert_int_equal(r->state, CS__EVENTS__STATE__STATE_AWAITING_APPROVAL);
    assert_int_equal(r->deadline_ms, deadline); /* the deadline shown to approvers */
    claim_all_partitions(&w->b);                /* the first scheduler died */
    assert_true(harness_wait(deadline_passed, &deadline, 5000));
    assert_ok(apply_timers(&w->b, &err), &err);
    r = record(w);
    assert_int_equal(r->state, CS__EVENTS__STATE__STATE_CANCELED);
    assert_string_equal(r->failure->code, "request.timeout");
}

/* The authorization expires with the submitter's timeout, so signers stop at the same moment. */
static void authorization_expires_at_submitters_timeout(void **state)
{
    struct world *w = *state;
    struct cs_err err = {0};
    ProtobufCMessage *m = NULL;
    w->timeout_s = 1;
    set_policy(w, 0, 3600);
    submit(w, true);
    apply_last(w, &w->a);
    const Cs__Store__RequestRecord *r = record(w);
    int64_t deadline = r->submitted_at_ms + 1000;
    assert_int_equal(r->state, CS__EVENTS__STATE__STATE_SIGNING);
    assert_ok(cs_message_unpack(&cs__evidence__authorization_body__descriptor,
                                cs_field_bytes(&r->authorization_body), w->s->a, &m, &err),
              &err);
    assert_int_equal(((const Cs__Evidence__AuthorizationBody *)m)->expires_at_ms, deadline);
    assert_true(harness_wait(deadline_passed, &deadline, 5000));
    assert_ok(apply_timers(&w->a, &err), &err);
    r = record(w);
    assert_int_equal(r->state, CS__EVENTS__STATE__STATE_EXPIRED);
    assert_string_equal(r->failure->code, "request.timeout");
}

/* Timers wait until earlier records are applied. Rereading from a lower offset must not undo
 * that progress. */
static void an_applied_offset_never_goes_back(void **state)
{
    static const char applied[] =
        "SELECT MAX(next_offset) FROM consumed_offsets WHERE topic='cs.commands' AND ?<>''";
    struct world *w = *state;
    struct cs_err err = {0};
    until_inspecting(w, 1);
    submit(w, false); /* a duplicate submission */
    apply_last(w, &w->a);
    const int64_t before = count(w, applied);
    size_t first = 0;
    while (first < w->s->n && strcmp(w->s->records[first].topic, "cs.commands") != 0)
        first++;
    assert_true(first < w->s->n && w->s->records[first].offset + 1 < before);
    assert_ok(apply_records(&w->a, &w->s->records[first], 1, &err), &err);
    assert_int_equal(count(w, applied), before);
}

/* Sets the database's clock 'ahead_s' seconds ahead, or back to the real time for 0. */
static void set_database_clock(struct sched *s, int64_t ahead_s)
{
    struct cs_err err = {0};
    const struct cs_value v[] = {CS_VI(ahead_s == 0 ? 0 : cs_now_ms() / 1000 + ahead_s)};
    assert_ok(cs_db_exec(s->db, "SET timestamp=?", v, 1, NULL, &err), &err);
    s->clock = (struct clock_check){0}; /* force a new comparison */
}

/* A wrong clock neither expires a request early nor delays it forever. */
static void nothing_is_decided_while_clocks_differ(void **state)
{
    struct world *w = *state;
    struct cs_err err = {0};
    set_policy(w, 0, 1);
    submit(w, true);
    apply_last(w, &w->a);
    int64_t deadline = record(w)->deadline_ms;
    assert_true(harness_wait(deadline_passed, &deadline, 5000));
    set_database_clock(&w->a, -60); /* by this clock the deadline has not passed */
    assert_rc(CS_RETRY, apply_timers(&w->a, &err));
    assert_string_equal(err.code, "scheduler.clock");
    assert_int_equal(state_of(w), CS__EVENTS__STATE__STATE_SIGNING);
    completed(w, record(w)->job_id);
    set_database_clock(&w->a, 60);
    assert_rc(CS_RETRY, try_apply_last(w, &w->a, &err));
    assert_string_equal(err.code, "scheduler.clock");
    set_database_clock(&w->a, 0);
    apply_last(w, &w->a);
    assert_int_equal(state_of(w), CS__EVENTS__STATE__STATE_COMPLETED);
}

/* Inserts n requests of another project in the given state. */
static void backlog(struct world *w, const char *state, const char *n)
{
    char sql[800];
    struct cs_err err = {0};
    assert_ok(cs_strf(sql, sizeof(sql), &err,
                      "INSERT INTO requests(request_id, partition_no, organization_id, project_id, "
                      "policy_id, submitter_id, state, version, lane, pool, submitted_at_ms, "
                      "queued_at_ms, record) SELECT UUID(), 0, '" ORGANIZATION "', 'another', "
                      "'p', 's', %s, 1, 'fast', 'default', 0, seq, '' FROM seq_1_to_%s",
                      state, n),
              &err);
    assert_ok(cs_db_exec_once(w->b.db, sql, &err), &err);
}

/* It does not matter how many of them are ahead in the queue, or for how long they have waited. */
static void backlog_of_another_project_causes_no_delay(void **state)
{
    struct world *w = *state;
    struct cs_err err = {0};
    backlog(w, "5", "2000"); /* queued */
    backlog(w, "6", "128");  /* signing: the limit for one project */
    set_policy(w, 0, 3600);
    submit(w, true);
    apply_last(w, &w->a);
    assert_int_equal(state_of(w), CS__EVENTS__STATE__STATE_SIGNING);
    assert_true(w->a.handlers.dispatch.backlog);
    assert_int_equal(count(w, "SELECT COUNT(*) FROM requests WHERE project_id='another' AND "
                              "state=6 AND request_id<>?"),
                     128);
    assert_ok(
        cs_db_exec(w->b.db, "DELETE FROM requests WHERE project_id='another'", NULL, 0, NULL, &err),
        &err);
}

/* A record that cannot be applied is quarantined with its reason, and the next one is applied. */
static void malformed_record_does_not_block_the_next(void **state)
{
    struct world *w = *state;
    struct cs_err err = {0};
    struct cs_record two[2];
    until_inspecting(w, 1);
    inspected(w, record(w)->job_id);
    two[1] = *last(w);
    two[0] = two[1];
    two[0].offset--;
    two[0].value = cs_bytes_str("not an envelope");
    assert_ok(apply_records(&w->a, two, 2, &err), &err);
    assert_int_equal(state_of(w), CS__EVENTS__STATE__STATE_AWAITING_APPROVAL);
    const struct cs_value v[] = {CS_VI(two[0].partition), CS_VI(two[0].offset)};
    struct cs_rows rows;
    assert_ok(cs_db_query(w->b.db,
                          "SELECT code FROM quarantine WHERE topic='cs.results' AND partition_no=? "
                          "AND record_offset=?",
                          v, 2, w->s->a, &rows, &err),
              &err);
    assert_int_equal(rows.rows, 1);
    assert_string_equal(cs_cell_text(&rows, 0, 0), "envelope.malformed");
}

enum revision { CHANGES, REVOKES, REMOVES };

/* Adds a revision of the policy, dated long ago, and runs the timers. */
static void revise(struct world *w, enum story_role by, uint64_t revision, enum revision what)
{
    Cs__Common__Header h = CS__COMMON__HEADER__INIT;
    Cs__Config__ConfigChanged m = CS__CONFIG__CONFIG_CHANGED__INIT;
    Cs__Config__SigningPolicy body = CS__CONFIG__SIGNING_POLICY__INIT;
    struct cs_err err = {0};
    body.id = cs_field_text(w->policy);
    body.revision = revision;
    body.revokes_older = what == REVOKES;
    m.header = &h;
    m.organization_id = cs_field_text(ORGANIZATION);
    m.kind = CS__CONFIG__ENTITY_KIND__ENTITY_SIGNING_POLICY;
    m.entity_id = cs_field_text(w->policy);
    m.revision = revision;
    m.deleted = what == REMOVES;
    m.body = cs_field_data(pack(w, &body.base));
    const struct cs_bytes envelope = story_emit(w->s, by, "cs.config", &m.base, &h, w->policy);
    const struct cs_value id[] = {CS_VT(w->policy)};
    const struct cs_value v[] = {CS_VT(w->policy),    CS_VI((int64_t)revision),
                                 CS_VT(ORGANIZATION), CS_VB(cs_field_bytes(&m.body)),
                                 CS_VB(envelope),     CS_VT(h.event_id)};
    assert_ok(cs_db_exec(w->a.db, "UPDATE config_revisions SET is_head=NULL WHERE entity_id=?", id,
                         1, NULL, &err),
              &err);
    assert_ok(cs_db_exec(w->a.db,
                         "INSERT INTO config_revisions(entity_id, revision, organization_id, kind, "
                         "slug, body, envelope, event_id, is_head, created_at_ms) "
                         "VALUES(?,?,?,7,'x',?,?,?,TRUE,0)",
                         v, 6, NULL, &err),
              &err);
    w->a.handlers.next_revoked_scan_ms = 0;
    assert_ok(apply_timers(&w->a, &err), &err);
}

/* An attacker with database access adds a revision that is signed by a role that may not change
 * configuration. The previous revision stays in force for both waiting and new requests. */
static void ignores_revision_signed_by_wrong_role(void **state)
{
    struct world *w = *state;
    until_inspecting(w, 1);
    inspected(w, record(w)->job_id);
    apply_last(w, &w->a);
    revise(w, STORY_AUDITOR, 2, CHANGES);
    assert_int_equal(state_of(w), CS__EVENTS__STATE__STATE_AWAITING_APPROVAL);
    cs_uuid_random(w->request);
    submit(w, false);
    apply_last(w, &w->a);
    assert_int_equal(state_of(w), CS__EVENTS__STATE__STATE_INSPECTING);
    assert_int_equal(record(w)->policy_revision, 1);
}

static void begin_signing(struct world *w)
{
    set_policy(w, 0, 3600);
    submit(w, true);
    apply_last(w, &w->a);
    assert_int_equal(state_of(w), CS__EVENTS__STATE__STATE_SIGNING);
}

/* The scheduler fails the request itself, because no signer is running. */
static void revoking_revision_fails_authorized_request(void **state)
{
    struct world *w = *state;
    begin_signing(w);
    revise(w, STORY_GATEWAY, 2, CHANGES);
    assert_int_equal(state_of(w), CS__EVENTS__STATE__STATE_SIGNING);
    revise(w, STORY_AUDITOR, 3, REVOKES); /* a role that may not change configuration */
    assert_int_equal(state_of(w), CS__EVENTS__STATE__STATE_SIGNING);
    revise(w, STORY_GATEWAY, 4, REVOKES);
    assert_int_equal(state_of(w), CS__EVENTS__STATE__STATE_FAILED);
    assert_string_equal(record(w)->failure->code, "keys.policy_revoked");
    assert_non_null(strstr(record(w)->failure->message, "submit it again"));
}

static void revoking_revision_fails_deferred_request(void **state)
{
    struct world *w = *state;
    begin_signing(w);
    given_back(w, "keys.missing", 1);
    apply_last(w, &w->a);
    assert_int_equal(state_of(w), CS__EVENTS__STATE__STATE_QUEUED);
    revise(w, STORY_GATEWAY, 2, REVOKES);
    assert_int_equal(state_of(w), CS__EVENTS__STATE__STATE_FAILED);
    assert_string_equal(record(w)->failure->code, "keys.policy_revoked");
}

static void deleted_policy_fails_authorized_request(void **state)
{
    struct world *w = *state;
    begin_signing(w);
    revise(w, STORY_GATEWAY, 2, REMOVES);
    assert_int_equal(state_of(w), CS__EVENTS__STATE__STATE_FAILED);
    assert_string_equal(record(w)->failure->code, "keys.policy_revoked");
    assert_non_null(strstr(record(w)->failure->message, "under another policy"));
}

/* The key has been used, so the signature is about to arrive. */
static void revocation_spares_request_whose_key_was_used(void **state)
{
    struct world *w = *state;
    begin_signing(w);
    key_announced(w);
    apply_last(w, &w->a);
    revise(w, STORY_GATEWAY, 2, REVOKES);
    completed(w, record(w)->job_id);
    apply_last(w, &w->a);
    assert_int_equal(state_of(w), CS__EVENTS__STATE__STATE_COMPLETED);
}

/* A lease permits signing. So only the owner of partition 0 may issue one, and only after it has
 * read all of cs.config. */
static void issues_leases_only_as_up_to_date_owner(void **state)
{
    struct world *w = *state;
    struct cs_err err = {0};
    unsigned sent = 0;
    const struct cs_bus_producer out = {.self = &sent, .send = send};
    struct sched s = {.bus = &out, .instance = "1"};
    struct lease_issuer l = {.s = &s,
                             .db = w->a.db,
                             .in = &w->in,
                             .standing = deny_list_new(),
                             .arena = w->a.arena,
                             .environment = cs_trust_environment(w->trust),
                             .key = w->a.txn.key};
    const uint64_t epoch = w->a.owned[0].epoch;
    cs_uuid_random(s.boot_id);
    assert_ok(lease_issue(&l, epoch, &err), &err);
    assert_int_equal(sent, 1);
    w->kafka.unread = true; /* the unread record could be a freeze */
    assert_rc(CS_RETRY, lease_issue(&l, epoch, &err));
    assert_string_equal(err.code, "lease.behind");
    assert_rc(CS_RETRY, lease_issue(&l, epoch, &err));
    l.target_head = l.head; /* it reached that attempt's end offset, and more has arrived */
    l.target_ms = cs_now_ms();
    assert_ok(lease_issue(&l, epoch, &err), &err);
    assert_int_equal(sent--, 2);
    w->kafka.unread = false;
    claim_all_partitions(&w->b); /* another scheduler owns it now */
    assert_rc(CS_CONFLICT, lease_issue(&l, epoch, &err));
    assert_string_equal(err.code, "lease.epoch");
    assert_int_equal(sent, 1);
    deny_list_free(l.standing);
}

/* An operator's resume command reaches the pool's signers under the scheduler's signature. A
 * command whose aggregate ID is not the pool's name does not. */
static void a_corrected_pin_reaches_the_pool(void **state)
{
    struct world *w = *state;
    struct cs_err err = {0};
    struct cs_rows rows;
    struct cs_event e;
    Cs__Common__Header h = CS__COMMON__HEADER__INIT;
    Cs__Commands__KeysResumeRequested m = CS__COMMANDS__KEYS_RESUME_REQUESTED__INIT;
    char pool[CS_UUID_TEXT];
    cs_uuid_random(pool); /* a name that no earlier run used */
    m.header = &h;
    m.pool = pool;
    story_emit(w->s, STORY_GATEWAY, "cs.commands", &m.base, &h, pool);
    apply_last(w, &w->a);
    apply_last(w, &w->a); /* delivered again */
    const struct cs_value v[] = {CS_VT(pool)};
    static const char sql[] =
        "SELECT topic, topic_partition, envelope FROM outbox WHERE record_key=?";
    assert_ok(cs_db_query(w->b.db, sql, v, 1, w->s->a, &rows, &err), &err);
    assert_int_equal(rows.rows, 1);
    assert_string_equal(cs_cell_text(&rows, 0, 0), "cs.leases");
    assert_ok(cs_open(w->opener, cs_cell(&rows, 0, 2), "cs.leases", (int)cs_cell_int(&rows, 0, 1),
                      w->s->a, &e, &err),
              &err);
    assert_string_equal(e.type->name, "cs.leases.KeysResume");
    assert_string_equal(((const Cs__Leases__KeysResume *)e.message)->pool, pool);
    story_emit(w->s, STORY_GATEWAY, "cs.commands", &m.base, &h,
               w->request); /* wrong aggregate ID */
    apply_last(w, &w->a);
    assert_ok(cs_db_query(w->b.db, sql, v, 1, w->s->a, &rows, &err), &err);
    assert_int_equal(rows.rows, 1);
}

/* --- key generation --------------------------------------------------------------------------- */

static void ask_for_key(struct world *w, const char *id, const char *pool)
{
    Cs__Common__Header h = CS__COMMON__HEADER__INIT;
    Cs__Commands__KeyRequested m = CS__COMMANDS__KEY_REQUESTED__INIT;
    m.header = &h;
    m.organization_id = cs_field_text(ORGANIZATION);
    m.key_id = cs_field_text(id);
    m.pool = cs_field_text(pool);
    m.label = cs_field_text("new");
    w->s->now_ms = cs_now_ms();
    story_emit(w->s, STORY_GATEWAY, "cs.commands", &m.base, &h, id);
    apply_last(w, &w->a);
}

static void answer_key(struct world *w, const char *id, bool made)
{
    Cs__Common__Header h = CS__COMMON__HEADER__INIT;
    Cs__Common__Failure f = CS__COMMON__FAILURE__INIT;
    Cs__Results__KeyMade yes = CS__RESULTS__KEY_MADE__INIT;
    Cs__Results__KeyFailed no = CS__RESULTS__KEY_FAILED__INIT;
    yes.header = no.header = &h;
    yes.key_id = no.key_id = cs_field_text(id);
    f.code = cs_field_text("keys.exists");
    f.message = cs_field_text("it is there");
    no.failure = &f;
    if (made)
        story_emit(w->s, STORY_KEYD, "cs.results", &yes.base, &h, id);
    else
        story_emit(w->s, STORY_SIGNER, "cs.results", &no.base, &h, id);
    apply_last(w, &w->a);
}

static void give_key_back(struct world *w, const char *id, unsigned attempt)
{
    Cs__Common__Header h = CS__COMMON__HEADER__INIT;
    Cs__Common__Failure f = CS__COMMON__FAILURE__INIT;
    Cs__Results__JobDeferred m = CS__RESULTS__JOB_DEFERRED__INIT;
    f.code = cs_field_text("keys.pin_incorrect");
    f.message = cs_field_text("the PIN");
    m.header = &h;
    m.request_id = cs_field_text(id);
    m.reason = &f;
    m.given_back = true;
    m.attempt = attempt;
    story_emit(w->s, STORY_SIGNER, "cs.results", &m.base, &h, id);
    apply_last(w, &w->a);
}

static void assert_key(struct world *w, const char *id, const char *state, const char *code)
{
    struct cs_err err = {0};
    struct cs_rows rows;
    const struct cs_value v[] = {CS_VT(id)};
    assert_ok(cs_db_query(w->b.db, "SELECT state, code FROM pool_keys WHERE key_id=?", v, 1,
                          w->s->a, &rows, &err),
              &err);
    assert_int_equal(rows.rows, 1);
    assert_string_equal(cs_cell_text(&rows, 0, 0), state);
    assert_string_equal(cs_cell_text(&rows, 0, 1), code);
}

/* Returns the number of the key's jobs in the outbox, and checks the newest one's attempt and
 * minimum reader version. */
static size_t key_jobs(struct world *w, const char *id)
{
    struct cs_err err = {0};
    struct cs_rows rows;
    struct cs_event e;
    const struct cs_value v[] = {CS_VT(id)};
    assert_ok(cs_db_query(w->b.db,
                          "SELECT topic, topic_partition, envelope FROM outbox WHERE record_key=? "
                          "ORDER BY id DESC",
                          v, 1, w->s->a, &rows, &err),
              &err);
    if (rows.rows > 0) {
        assert_string_equal(cs_cell_text(&rows, 0, 0), "cs.jobs.default.normal");
        assert_ok(cs_open(w->opener, cs_cell(&rows, 0, 2), "cs.jobs.default.normal",
                          (int)cs_cell_int(&rows, 0, 1), w->s->a, &e, &err),
                  &err);
        assert_string_equal(e.type->name, "cs.jobs.KeyJob");
        assert_int_equal(e.header->min_reader_version, 3);
        assert_int_equal(((const Cs__Jobs__KeyJob *)e.message)->attempt, rows.rows);
    }
    return rows.rows;
}

static void pass_time_of_keys(struct world *w, const char *sql)
{
    struct cs_err err = {0};
    assert_ok(cs_db_exec_once(w->b.db, sql, &err), &err);
    assert_ok(apply_timers(&w->a, &err), &err);
}

static void retries_key_job_until_it_succeeds(void **state)
{
    struct world *w = *state;
    char id[CS_UUID_TEXT];
    cs_uuid_random(id);
    ask_for_key(w, id, "default");
    apply_last(w, &w->a); /* delivered again */
    assert_key(w, id, "asked", "");
    assert_int_equal(key_jobs(w, id), 1);
    give_key_back(w, id, 1);
    assert_key(w, id, "asked", "keys.pin_incorrect");
    pass_time_of_keys(w, "UPDATE pool_keys SET next_at_ms=0 WHERE next_at_ms IS NOT NULL");
    assert_int_equal(key_jobs(w, id), 2);
    give_key_back(w, id, 1); /* about attempt 1, while attempt 2 is in progress */
    pass_time_of_keys(w, "DO 0");
    assert_int_equal(key_jobs(w, id), 2);
    answer_key(w, id, true);
    assert_key(w, id, "made", "");
    answer_key(w, id, false); /* the signer of the first job finds the label in use */
    assert_key(w, id, "made", "");
}

/* The key exists in the HSM token anyway. If the result were dropped, a new request would only
 * report that the label is in use. */
static void accepts_key_created_after_the_deadline(void **state)
{
    struct world *w = *state;
    char id[CS_UUID_TEXT];
    cs_uuid_random(id);
    ask_for_key(w, id, "default");
    pass_time_of_keys(w, "UPDATE pool_keys SET next_at_ms=0, ends_at_ms=0 WHERE state='asked'");
    assert_key(w, id, "failed", "keys.deadline");
    assert_int_equal(key_jobs(w, id), 1);
    answer_key(w, id, true);
    assert_key(w, id, "made", "");
}

static void ignores_key_result_from_another_pool(void **state)
{
    struct world *w = *state;
    char id[CS_UUID_TEXT];
    cs_uuid_random(id);
    ask_for_key(w, id, "release");
    answer_key(w, id, true); /* signed by a keyd of the pool "default" */
    answer_key(w, id, false);
    assert_key(w, id, "asked", "");
}

/* --- key ownership ---------------------------------------------------------------------------- */

#define OTHER_ORGANIZATION "22222222-1111-8111-8111-111111111111"

static const uint8_t owned_key[CS_SHA256_SIZE] = {7};

/* Registers a certificate of a current gateway, in an installation with two organizations. If
 * 'creator' is not NULL, the revision carries keyd's record that it created the key. The table of
 * keys stays empty, as it is after a restore. */
static void register_owned_key(struct world *w, const char *creator)
{
    Cs__Common__Header h[2] = {CS__COMMON__HEADER__INIT, CS__COMMON__HEADER__INIT};
    Cs__Results__KeyMade made = CS__RESULTS__KEY_MADE__INIT;
    Cs__Config__Certificate c = CS__CONFIG__CERTIFICATE__INIT;
    Cs__Config__ConfigChanged m = CS__CONFIG__CONFIG_CHANGED__INIT;
    ProtobufCBinaryData leaf = cs_field_data(w->s->certificate_der);
    struct cs_err err = {0};
    w->s->schema_version = 7;
    set_revision(w, CS__CONFIG__ENTITY_KIND__ENTITY_ORGANIZATION, ORGANIZATION, cs_bytes_str(""));
    set_revision(w, CS__CONFIG__ENTITY_KIND__ENTITY_ORGANIZATION, OTHER_ORGANIZATION,
                 cs_bytes_str(""));
    made.header = &h[0];
    made.organization_id = cs_field_text(creator != NULL ? creator : "");
    made.key_spki_sha256 = c.spki_sha256 = cs_field_data(cs_bytes(owned_key, sizeof(owned_key)));
    made.created = true;
    ProtobufCBinaryData creation =
        cs_field_data(story_emit(w->s, STORY_KEYD, "cs.results", &made.base, &h[0], CERTIFICATE));
    c.id = m.entity_id = cs_field_text(CERTIFICATE);
    c.organization_id = m.organization_id = cs_field_text(ORGANIZATION);
    c.pool = cs_field_text("default");
    c.chain = &leaf;
    c.n_chain = 1;
    m.header = &h[1];
    m.kind = CS__CONFIG__ENTITY_KIND__ENTITY_CERTIFICATE;
    m.revision = 1;
    m.body = cs_field_data(pack(w, &c.base));
    m.key_records = &creation;
    m.n_key_records = creator != NULL;
    const struct cs_value v[] = {
        CS_VB(cs_field_bytes(&m.body)),
        CS_VB(story_emit(w->s, STORY_GATEWAY, "cs.config", &m.base, &h[1], CERTIFICATE)),
        CS_VT(CERTIFICATE)};
    assert_ok(cs_db_exec(w->a.db,
                         "UPDATE config_revisions SET body=?, envelope=? WHERE entity_id=?", v, 3,
                         NULL, &err),
              &err);
}

/* The other tests share the database, and expect one organization. */
static int remove_organizations(void **state)
{
    struct world *w = *state;
    struct cs_err err = {0};
    assert_ok(cs_db_exec(w->a.db, "DELETE FROM config_revisions WHERE kind=1", NULL, 0, NULL, &err),
              &err);
    return world_close(state);
}

static void rejects_requests_for_a_key_that_the_organization_does_not_own(void **state)
{
    struct world *w = *state;
    const char *const creators[] = {NULL, OTHER_ORGANIZATION};
    set_policy(w, 0, 3600);
    for (size_t i = 0; i < 4; i++) {
        register_owned_key(w, creators[i / 2]);
        cs_uuid_random(w->request);
        submit(w, i % 2 == 0);
        apply_last(w, &w->a);
        assert_int_equal(state_of(w), CS__EVENTS__STATE__STATE_FAILED);
        assert_string_equal(record(w)->failure->code, "keys.not_owned");
    }
    register_owned_key(w, ORGANIZATION);
    cs_uuid_random(w->request);
    submit(w, false);
    apply_last(w, &w->a);
    assert_int_equal(state_of(w), CS__EVENTS__STATE__STATE_INSPECTING);
}

static void rejects_a_csr_request_for_a_foreign_key(void **state)
{
    struct world *w = *state;
    ProtobufCBinaryData key = cs_field_data(cs_bytes(owned_key, sizeof(owned_key)));
    register_owned_key(w, OTHER_ORGANIZATION);
    for (size_t lists_key = 0; lists_key < 2; lists_key++) {
        Cs__Common__Header h = CS__COMMON__HEADER__INIT;
        Cs__Commands__KeyRequested m = CS__COMMANDS__KEY_REQUESTED__INIT;
        char id[CS_UUID_TEXT];
        cs_uuid_random(id);
        m.header = &h;
        m.organization_id = cs_field_text(ORGANIZATION);
        m.key_id = id;
        m.pool = cs_field_text("default");
        m.label = cs_field_text("theirs");
        m.existing = true;
        m.owned_keys_only = lists_key == 1;
        m.owned_keys = &key;
        m.n_owned_keys = lists_key;
        w->s->now_ms = cs_now_ms();
        story_emit(w->s, STORY_GATEWAY, "cs.commands", &m.base, &h, id);
        apply_last(w, &w->a);
        assert_key(w, id, "failed", "keys.not_owned");
        assert_int_equal(key_jobs(w, id), 0);
    }
}

/* --- jobs that wait for an operator -------------------------------------------------------------
 */

static void submit_another(struct world *w)
{
    cs_uuid_random(w->request);
    submit(w, true);
    apply_last(w, &w->a);
}

static void run_timers(struct world *w)
{
    struct cs_err err = {0};
    assert_ok(apply_timers(&w->a, &err), &err);
}

/* Makes all retries due and runs the timers. */
static void run_due_retries(struct world *w)
{
    struct cs_err err = {0};
    assert_ok(cs_db_exec(w->b.db, "UPDATE waits SET retry_at_ms=0", NULL, 0, NULL, &err), &err);
    run_timers(w);
}

/* Counts the requests of this test's policy that are in the state. */
static int64_t in_state(struct world *w, Cs__Events__State state)
{
    struct cs_err err = {0};
    struct cs_rows rows;
    const struct cs_value v[] = {CS_VT(w->policy), CS_VI(state)};
    assert_ok(cs_db_query(w->b.db, "SELECT COUNT(*) FROM requests WHERE policy_id=? AND state=?", v,
                          2, w->s->a, &rows, &err),
              &err);
    return cs_cell_int(&rows, 0, 0);
}

/* Makes the policy's only request in this state the current request. */
static void select_request(struct world *w, Cs__Events__State state)
{
    struct cs_err err = {0};
    struct cs_rows rows;
    const struct cs_value v[] = {CS_VT(w->policy), CS_VI(state)};
    assert_ok(cs_db_query(w->b.db, "SELECT request_id FROM requests WHERE policy_id=? AND state=?",
                          v, 2, w->s->a, &rows, &err),
              &err);
    assert_int_equal(rows.rows, 1);
    assert_ok(cs_strf(w->request, sizeof(w->request), &err, "%s", cs_cell_text(&rows, 0, 0)), &err);
}

static void deferred_request_holds_no_queue_slot(void **state)
{
    struct world *w = *state;
    const int64_t others = count(w, "SELECT COUNT(*) FROM requests WHERE state=6 AND ?<>''");
    w->a.handlers.dispatch.limit = (unsigned)others + 1; /* one slot is free */
    set_policy(w, 0, 3600);
    submit_another(w);
    given_back(w, "keys.not_found", 1);
    apply_last(w, &w->a);
    assert_int_equal(state_of(w), CS__EVENTS__STATE__STATE_QUEUED);
    assert_string_equal(record(w)->waiting_code, "keys.not_found");
    set_policy(w, 0, 3600); /* another policy of the same project */
    submit_another(w);
    assert_int_equal(state_of(w), CS__EVENTS__STATE__STATE_SIGNING);
    completed(w, record(w)->job_id);
    apply_last(w, &w->a);
}

/* Only one request of a group is retried. Its success releases the others. */
static void retries_one_request_per_group(void **state)
{
    struct world *w = *state;
    set_policy(w, 0, 3600);
    for (int i = 0; i < 5; i++) {
        submit_another(w);
        given_back(w, "keys.not_found", 1);
        apply_last(w, &w->a);
    }
    assert_int_equal(in_state(w, CS__EVENTS__STATE__STATE_QUEUED), 5);
    for (unsigned tries = 0; tries < 3; tries++) {
        run_due_retries(w);
        run_due_retries(w);
        assert_int_equal(in_state(w, CS__EVENTS__STATE__STATE_SIGNING), 1);
        select_request(w, CS__EVENTS__STATE__STATE_SIGNING);
        assert_string_equal(record(w)->waiting_code, "keys.not_found"); /* kept during the retry */
        given_back(w, "keys.not_found", record(w)->attempt);
        apply_last(w, &w->a);
        run_timers(w); /* not yet due */
        assert_int_equal(in_state(w, CS__EVENTS__STATE__STATE_SIGNING), 0);
    }
    run_due_retries(w);
    select_request(w, CS__EVENTS__STATE__STATE_SIGNING);
    completed(w, record(w)->job_id);
    apply_last(w, &w->a);
    run_timers(w);
    assert_int_equal(in_state(w, CS__EVENTS__STATE__STATE_SIGNING), 4);
    assert_int_equal(count(w, "SELECT COUNT(*) FROM waiting WHERE ?<>''"), 0);
}

/* The request stays in INSPECTING for as long as the policy allows for signing. Each retry
 * starts a new inspection under the current configuration. */
static void an_inspection_waits_for_the_key(void **state)
{
    struct world *w = *state;
    until_inspecting(w, 1);
    const int64_t before = record(w)->deadline_ms;
    given_back(w, "keys.not_found", 0);
    apply_last(w, &w->a);
    assert_int_equal(state_of(w), CS__EVENTS__STATE__STATE_INSPECTING);
    assert_string_equal(record(w)->waiting_code, "keys.not_found");
    assert_true(record(w)->deadline_ms > before + 1800 * 1000);
    static const char jobs[] =
        "SELECT COUNT(*) FROM outbox WHERE record_key=? AND topic='cs.inspections.default'";
    assert_int_equal(count(w, jobs), 1);
    run_due_retries(w);
    assert_int_equal(count(w, jobs), 2);
    run_due_retries(w);
    assert_int_equal(count(w, jobs), 2); /* the retry is still in progress */
    assert_string_equal(record(w)->waiting_code, "keys.not_found");
    given_back(w, "keys.not_found", 0);
    apply_last(w, &w->a);
    run_due_retries(w);
    assert_int_equal(count(w, jobs), 3);
    assert_true(record(w)->deadline_ms > before + 1800 * 1000);
    inspected(w, record(w)->job_id);
    apply_last(w, &w->a);
    assert_int_equal(state_of(w), CS__EVENTS__STATE__STATE_AWAITING_APPROVAL);
    assert_string_equal(record(w)->waiting_code, "");
}

/* If a signer dies after it returned a job, the next signer may return the same attempt again. */
static void ignores_deferral_of_earlier_attempt(void **state)
{
    struct world *w = *state;
    set_policy(w, 0, 3600);
    submit_another(w);
    given_back(w, "tsa.unreachable", 1);
    apply_last(w, &w->a);
    run_due_retries(w);
    assert_int_equal(state_of(w), CS__EVENTS__STATE__STATE_SIGNING);
    given_back(w, "tsa.unreachable", 1);
    apply_last(w, &w->a);
    assert_int_equal(state_of(w), CS__EVENTS__STATE__STATE_SIGNING);
    completed(w, record(w)->job_id);
    apply_last(w, &w->a);
    assert_int_equal(state_of(w), CS__EVENTS__STATE__STATE_COMPLETED);
}

/* "keys resume" and a change of the request's own policy cause a retry. Other changes do not. */
static void correction_triggers_immediate_retry(void **state)
{
    struct world *w = *state;
    struct cs_err err = {0};
    Cs__Common__Header h = CS__COMMON__HEADER__INIT;
    Cs__Commands__KeysResumeRequested m = CS__COMMANDS__KEYS_RESUME_REQUESTED__INIT;
    set_policy(w, 0, 3600);
    submit_another(w);
    given_back(w, "keys.pin_incorrect", 1);
    apply_last(w, &w->a);
    assert_ok(
        cs_db_exec(w->b.db, "UPDATE waits SET retry_at_ms=retry_at_ms+60000", NULL, 0, NULL, &err),
        &err);
    run_timers(w);
    assert_int_equal(state_of(w), CS__EVENTS__STATE__STATE_QUEUED);
    m.header = &h;
    m.pool = cs_field_text("default");
    story_emit(w->s, STORY_GATEWAY, "cs.commands", &m.base, &h, "default");
    apply_last(w, &w->a);
    run_timers(w);
    assert_int_equal(state_of(w), CS__EVENTS__STATE__STATE_SIGNING);
    given_back(w, "keys.pin_incorrect", 2);
    apply_last(w, &w->a);
    const struct cs_value later[] = {CS_VT(w->request)};
    assert_ok(cs_db_exec(w->b.db,
                         "UPDATE waits g JOIN waiting w USING(wait_id) SET "
                         "g.retry_at_ms=g.retry_at_ms+60000, w.tried_at_ms=w.tried_at_ms+60000 "
                         "WHERE w.request_id=?",
                         later, 1, NULL, &err),
              &err);
    atomic_store(&w->a.lease.config_changed,
                 true); /* the policy has not changed since the last retry */
    run_timers(w);
    assert_int_equal(state_of(w), CS__EVENTS__STATE__STATE_QUEUED);
    assert_ok(cs_db_exec(w->b.db, "UPDATE waiting SET tried_at_ms=0 WHERE request_id=?", later, 1,
                         NULL, &err),
              &err);
    atomic_store(&w->a.lease.config_changed,
                 true); /* now its newest revision is younger than that retry */
    run_timers(w);
    assert_int_equal(state_of(w), CS__EVENTS__STATE__STATE_SIGNING);
    completed(w, record(w)->job_id);
    apply_last(w, &w->a);
}

/* Under an hourly limit, a success only allows a retry of the next request. */
static void a_limit_lets_one_through_at_a_time(void **state)
{
    struct world *w = *state;
    set_policy(w, 0, 3600);
    for (int i = 0; i < 4; i++) {
        submit_another(w);
        given_back(w, "keys.rate_limited", 1);
        apply_last(w, &w->a);
    }
    run_due_retries(w);
    for (int left = 3; left >= 0; left--) {
        select_request(w, CS__EVENTS__STATE__STATE_SIGNING);
        completed(w, record(w)->job_id);
        apply_last(w, &w->a);
        run_timers(w);
        assert_int_equal(in_state(w, CS__EVENTS__STATE__STATE_SIGNING), left > 0 ? 1 : 0);
    }
}

static void assert_held_by_limit(struct world *w, const char *text)
{
    assert_int_equal(state_of(w), CS__EVENTS__STATE__STATE_QUEUED);
    assert_string_equal(record(w)->waiting_code, "keys.rate_limited");
    assert_non_null(strstr(record(w)->waiting_message, text));
    assert_int_equal(
        count(w, "SELECT COUNT(*) FROM outbox WHERE record_key=? AND topic LIKE 'cs.jobs.%'"), 0);
}

static void submit_archive(struct world *w, uint32_t signatures)
{
    w->signatures = signatures;
    cs_uuid_random(w->request);
    submit(w, false);
    apply_last(w, &w->a);
    inspected(w, record(w)->job_id);
    apply_last(w, &w->a);
}

static void schedulers_share_an_hourly_limit(void **state)
{
    struct world *w = *state;
    struct cs_err err = {0};
    w->signatures_per_hour = 2;
    w->fast = true;
    set_policy(w, 0, 3600);
    for (int i = 0; i < 2; i++) {
        submit_another(w);
        assert_int_equal(state_of(w), CS__EVENTS__STATE__STATE_SIGNING);
    }
    claim_all_partitions(&w->b);
    cs_uuid_random(w->request);
    submit(w, true);
    apply_last(w, &w->b);
    assert_held_by_limit(w, "the signing policy has reached its limit of 2 signatures per hour");
    claim_all_partitions(&w->a);
    run_due_retries(w);
    assert_held_by_limit(w, "the next signature is allowed in");
    assert_ok(cs_db_exec(w->b.db, "UPDATE hourly_limits SET filled_at_ms=filled_at_ms-1800000",
                         NULL, 0, NULL, &err),
              &err);
    run_due_retries(w);
    assert_int_equal(state_of(w), CS__EVENTS__STATE__STATE_SIGNING);
}

static void policies_share_the_hourly_limit_of_their_key(void **state)
{
    struct world *w = *state;
    struct cs_err err = {0};
    CS_AUTO(cs_trust) limited = NULL;
    w->s->uses_per_hour = 1;
    story_new_registry(w->s);
    assert_ok(cs_trust_parse(cs_bytes_str(w->s->root_text), w->s->registry, &limited, &err), &err);
    w->a.txn.trust = limited;
    set_policy(w, 0, 3600);
    submit_another(w);
    assert_int_equal(state_of(w), CS__EVENTS__STATE__STATE_SIGNING);
    set_policy(w, 0, 3600);
    submit_another(w);
    assert_held_by_limit(w, "the signing key has reached its limit of 1 signatures per hour");
    canceled(w);
    apply_last(w, &w->a);
}

static void returned_job_counts_only_if_its_key_was_used(void **state)
{
    struct world *w = *state;
    w->signatures_per_hour = 5;
    set_policy(w, 0, 3600);
    submit_archive(w, 4);
    given_back(w, "keys.pin_incorrect", 1);
    apply_last(w, &w->a);
    canceled(w);
    apply_last(w, &w->a);
    submit_archive(w, 4);
    assert_int_equal(state_of(w), CS__EVENTS__STATE__STATE_SIGNING);
    key_announced(w);
    apply_last(w, &w->a);
    given_back(w, "tsa.unreachable", 1);
    apply_last(w, &w->a);
    run_due_retries(w);
    assert_int_equal(state_of(w), CS__EVENTS__STATE__STATE_SIGNING); /* it is not charged twice */
    submit_archive(w, 2);
    assert_held_by_limit(w, "its limit of 5 signatures");
    canceled(w);
    apply_last(w, &w->a);
    submit_archive(w, 1);
    assert_int_equal(state_of(w), CS__EVENTS__STATE__STATE_SIGNING);
}

/* keyd's write-ahead record for a hash embeds the evidence, and then the job fails. */
static void fail_after_key_use(struct world *w)
{
    Cs__Common__Header h[2] = {CS__COMMON__HEADER__INIT, CS__COMMON__HEADER__INIT};
    Cs__Results__SigningStarted started = CS__RESULTS__SIGNING_STARTED__INIT;
    Cs__Results__JobUses job = CS__RESULTS__JOB_USES__INIT;
    Cs__Results__JobUses *jobs[] = {&job};
    Cs__Results__ItemUse item = CS__RESULTS__ITEM_USE__INIT;
    Cs__Results__ItemUse *items[] = {&item};
    Cs__Results__SigningFailed failed = CS__RESULTS__SIGNING_FAILED__INIT;
    started.header = &h[0];
    failed.header = &h[1];
    job.request_id = failed.request_id = w->request;
    job.job_id = failed.job_id = record(w)->job_id;
    job.evidence = cs_field_data(cs_bytes_str("evidence"));
    job.items = items;
    job.n_items = 1;
    started.jobs = jobs;
    started.n_jobs = 1;
    story_emit(w->s, STORY_KEYD, "cs.results", &started.base, &h[0], w->request);
    apply_last(w, &w->a);
    story_emit(w->s, STORY_SIGNER, "cs.results", &failed.base, &h[1], w->request);
    apply_last(w, &w->a);
}

static void hash_that_fails_after_key_use_counts(void **state)
{
    struct world *w = *state;
    w->signatures_per_hour = 1;
    set_policy(w, 0, 3600);
    submit_another(w);
    fail_after_key_use(w);
    assert_int_equal(state_of(w), CS__EVENTS__STATE__STATE_FAILED);
    submit_another(w);
    assert_held_by_limit(w, "its limit of 1 signatures");
    canceled(w);
    apply_last(w, &w->a);
}

static void canceled_archive_above_the_limit_leaves_no_debt(void **state)
{
    struct world *w = *state;
    w->signatures_per_hour = 100;
    set_policy(w, 0, 3600);
    submit_archive(w, 5000);
    assert_int_equal(count(w, "SELECT COUNT(*) FROM hourly_limits WHERE allowance<0 AND ?<>''"), 1);
    canceled(w);
    apply_last(w, &w->a);
    assert_int_equal(count(w, "SELECT COUNT(*) FROM hourly_limits WHERE allowance<0 AND ?<>''"), 0);
}

static void job_can_be_canceled_until_its_key_is_used(void **state)
{
    struct world *w = *state;
    set_policy(w, 0, 3600);
    submit_another(w);
    canceled(w);
    apply_last(w, &w->a);
    assert_int_equal(state_of(w), CS__EVENTS__STATE__STATE_CANCELED);
    assert_int_equal(count(w, "SELECT COUNT(*) FROM outbox WHERE topic='cs.leases' AND "
                              "INSTR(envelope, ?)>0"),
                     1); /* the signers are notified */
    submit_another(w);
    key_announced(w);
    apply_last(w, &w->a);
    canceled(w);
    apply_last(w, &w->a);
    assert_int_equal(state_of(w), CS__EVENTS__STATE__STATE_SIGNING);
    /* The TSA is unavailable and the signature is stored. The request can be canceled again. */
    given_back(w, "tsa.unreachable", 1);
    apply_last(w, &w->a);
    canceled(w);
    apply_last(w, &w->a);
    assert_int_equal(state_of(w), CS__EVENTS__STATE__STATE_CANCELED);
    assert_int_equal(count(w, "SELECT COUNT(*) FROM waiting WHERE request_id=?"), 0);
}

/* One request's timer produces an oversized event. That request fails, and the other request's
 * timer still runs. */
static void failing_timer_fails_only_its_request(void **state)
{
    struct world *w = *state;
    char other[CS_UUID_TEXT];
    until_inspecting(w, 1);
    memcpy(other, w->request, sizeof(other));
    w->file_name = text_of(w, 10000);
    cs_uuid_random(w->request);
    submit(w, false);
    apply_last(w, &w->a);
    given_back(w, "keys.not_found", 1);
    apply_last(w, &w->a);
    char first[CS_UUID_TEXT];
    memcpy(first, w->request, sizeof(first));
    memcpy(w->request, other, sizeof(other));
    set_artifact_configuration(w, text_of(w, 50000)); /* makes the resent jobs larger */
    given_back(w, "keyd.other_key", 1);
    apply_last(w, &w->a);
    run_due_retries(w);
    memcpy(w->request, first, sizeof(first));
    assert_int_equal(state_of(w), CS__EVENTS__STATE__STATE_FAILED);
    assert_string_equal(record(w)->failure->code, "event.too_large");
    memcpy(w->request, other, sizeof(other));
    assert_int_equal(state_of(w), CS__EVENTS__STATE__STATE_INSPECTING);
    assert_int_equal(count(w, "SELECT COUNT(*) FROM outbox WHERE record_key=? AND "
                              "topic='cs.inspections.default'"),
                     2);
}

/* Returns the request's newest event for the topic in the outbox. */
static struct cs_event newest_in_outbox(struct world *w, const char *topic)
{
    struct cs_err err = {0};
    struct cs_rows rows;
    struct cs_event e;
    const struct cs_value v[] = {CS_VT(w->request), CS_VT(topic)};
    assert_ok(cs_db_query(w->a.db,
                          "SELECT envelope FROM outbox WHERE record_key=? AND topic=? ORDER BY id "
                          "DESC LIMIT 1",
                          v, 2, w->s->a, &rows, &err),
              &err);
    assert_int_equal(rows.rows, 1);
    assert_ok(cs_open(w->opener, cs_cell(&rows, 0, 0), NULL, -1, w->s->a, &e, &err), &err);
    return e;
}

static const char *newest_event(struct world *w, const char *topic)
{
    return newest_in_outbox(w, topic).header->event_id;
}

static int partition_of(struct world *w)
{
    return (int)count(w, "SELECT partition_no FROM requests WHERE request_id=?");
}

/* Signers have seen the epochs since the backup, and reject leases of an older epoch. */
static void restored_database_reuses_no_epoch(void **state)
{
    struct world *w = *state;
    struct cs_err err = {0};
    const uint64_t seen = w->a.owned[0].epoch;
    assert_ok(cs_db_exec(w->b.db, "UPDATE partition_owners SET epoch=1", NULL, 0, NULL, &err),
              &err);
    claim_all_partitions(&w->b);
    assert_true(w->b.owned[0].epoch > seen);
}

/* A restored outbox can list events as unsent that Kafka already has. */
static void does_not_resend_events_that_kafka_has(void **state)
{
    struct world *w = *state;
    struct restore_finish st;
    struct cs_err err = {0};
    until_inspecting(w, 1);
    assert_int_equal(events(w), 2);
    assert_ok(restore_finish_begin(&st, &w->a, partition_of(w), &err), &err);
    assert_true(restore_finish_mark_sent(&st, newest_event(w, "cs.events")));
    assert_false(restore_finish_mark_sent(&st, "00000000-0000-8000-8000-000000000000"));
    assert_ok(restore_finish_run(&st, false, &err), &err);
    restore_finish_done(&st);
    assert_int_equal(events(w), 1);
    newest_event(w, "cs.inspections.default"); /* the job may not have been sent */
}

static void a_job_that_was_answered_is_not_sent_again(void **state)
{
    struct world *w = *state;
    struct restore_finish st;
    struct cs_err err = {0};
    until_inspecting(w, 1);
    assert_ok(restore_finish_begin(&st, &w->a, partition_of(w), &err), &err);
    assert_ok(restore_finish_mark_answered(&st, record(w)->job_id, &err), &err);
    assert_ok(restore_finish_run(&st, true, &err), &err);
    restore_finish_done(&st);
    assert_int_equal(
        count(w, "SELECT COUNT(*) FROM outbox WHERE record_key=? AND topic LIKE 'cs.insp%'"), 0);
    assert_int_equal(state_of(w), CS__EVENTS__STATE__STATE_INSPECTING);
}

static void lost_upload_fails_its_request(void **state)
{
    struct world *w = *state;
    struct restore_finish st;
    struct cs_err err = {0};
    until_inspecting(w, 1);
    assert_ok(cs_blob_put(w->blobs, "a/b/c", cs_bytes_str("x"), NULL, &err), &err);
    assert_ok(restore_finish_begin(&st, &w->a, partition_of(w), &err), &err);
    assert_ok(restore_finish_run(&st, true, &err), &err);
    assert_int_equal(state_of(w), CS__EVENTS__STATE__STATE_INSPECTING);
    assert_ok(cs_blob_remove(w->blobs, "a/b/c", &err), &err);
    assert_ok(restore_finish_run(&st, true, &err), &err);
    restore_finish_done(&st);
    assert_int_equal(state_of(w), CS__EVENTS__STATE__STATE_FAILED);
    assert_string_equal(record(w)->failure->code, "artifact.lost");
}

static void unmounted_store_fails_no_request(void **state)
{
    struct world *w = *state;
    struct restore_finish st;
    struct cs_err err = {0};
    char path[400];
    struct cs_blobs *mounted = w->a.blobs;
    until_inspecting(w, 1);
    assert_ok(cs_strf(path, sizeof(path), &err, "%s/mount-point", directory), &err);
    assert_ok(cs_blobs_open(path, &w->a.blobs, &err), &err);
    assert_ok(restore_finish_begin(&st, &w->a, partition_of(w), &err), &err);
    assert_int_equal(restore_finish_run(&st, true, &err), CS_RETRY);
    assert_string_equal(err.code, "blob.empty");
    restore_finish_done(&st);
    cs_blobs_close(w->a.blobs);
    w->a.blobs = mounted;
    assert_int_equal(state_of(w), CS__EVENTS__STATE__STATE_INSPECTING);
}

static void another_kafka_is_refused(void **state)
{
    struct world *w = *state;
    struct cs_err err = {0};
    assert_ok(cs_cluster_set(w->a.db, "the first", &err), &err);
    assert_ok(cs_cluster_check(w->a.db, "the first", &err), &err);
    assert_int_equal(cs_cluster_check(w->a.db, "another", &err), CS_CONFLICT);
    assert_string_equal(err.code, "kafka.replaced");
    assert_ok(
        cs_db_exec(w->b.db, "DELETE FROM installation WHERE name='kafka'", NULL, 0, NULL, &err),
        &err);
}

/* --- a database behind Kafka --------------------------------------------------------------------
 */

static const char *const backup_tables[] = {"requests", "final_states", "inbox", "outbox",
                                            "consumed_offsets"};

/* Makes or restores a backup by copying between tables with the name prefixes 'from' and 'to'. */
static void copy_tables(struct world *w, const char *from, const char *to)
{
    for (size_t i = 0; i < sizeof(backup_tables) / sizeof(backup_tables[0]); i++) {
        struct cs_err err = {0};
        char sql[3][200];
        assert_ok(cs_strf(sql[0], sizeof(sql[0]), &err,
                          "CREATE TABLE IF NOT EXISTS kept_%s LIKE %s", backup_tables[i],
                          backup_tables[i]),
                  &err);
        assert_ok(cs_strf(sql[1], sizeof(sql[1]), &err, "DELETE FROM %s%s", to, backup_tables[i]),
                  &err);
        assert_ok(cs_strf(sql[2], sizeof(sql[2]), &err, "INSERT INTO %s%s SELECT * FROM %s%s", to,
                          backup_tables[i], from, backup_tables[i]),
                  &err);
        for (size_t k = 0; k < 3; k++)
            assert_ok(cs_db_exec_once(w->b.db, sql[k], &err), &err);
    }
}

/* Connects the first scheduler to the real Kafka. */
static void join_kafka(struct world *w)
{
    static const char *const topics[] = {"cs.config",           "cs.commands",
                                         "cs.results",          "cs.notices",
                                         "cs.events",           "cs.inspections.default",
                                         "cs.jobs.default.fast"};
    const struct cs_kafka_options k = {.bootstrap = bootstrap, .client_id = "test"};
    const struct cs_bus_position any = {.topic = "cs.config", .start = CS_BUS_BEGINNING};
    struct cs_err err = {0};
    assert_ok(cs_db_exec(w->b.db, "DELETE FROM requests", NULL, 0, NULL, &err), &err);
    assert_ok(cs_db_exec(w->b.db, "DELETE FROM outbox", NULL, 0, NULL, &err), &err);
    for (size_t i = 0; i < sizeof(topics) / sizeof(topics[0]); i++) {
        const struct cs_kafka_topic t = {.name = topics[i],
                                         .partitions = i == 0 ? 1 : PARTITIONS,
                                         .replication = 1,
                                         .min_insync = 1,
                                         .retention_ms = -1};
        char said[200];
        assert_ok(cs_topics_make(&k, &t, said, sizeof(said), &err), &err);
    }
    w->a.kafka = k;
    assert_ok(cs_kafka_producer_open(&k, &w->a.producer, &err), &err);
    w->a.bus = cs_kafka_producer_port(w->a.producer);
    assert_ok(cs_kafka_consumer_assign(&k, &any, 1, &w->a.consumer, &err), &err);
    w->a.in = cs_kafka_consumer_port(w->a.consumer);
    while (w->request[0] % PARTITIONS !=
           cs_partition_of(w->request, PARTITIONS)) /* so that story.c picks the same partition */
        cs_uuid_random(w->request);
}

static void send_outbox(struct world *w)
{
    struct cs_err err = {0};
    assert_ok(
        cs_db_exec(w->b.db, "DELETE FROM outbox WHERE topic='cs.leases'", NULL, 0, NULL, &err),
        &err);
    assert_ok(relay_run(&w->a, &err), &err);
    assert_int_equal(events(w), 0);
}

static void catch_up(struct world *w)
{
    struct cs_err err = {0};
    assert_ok(restore_run(&w->a, partition_of(w), &err), &err);
}

static int64_t events_offset(struct world *w)
{
    return count(w,
                 "SELECT COALESCE(SUM(next_offset), -1) FROM consumed_offsets JOIN requests USING "
                 "(partition_no) WHERE topic='cs.events' AND request_id=?");
}

/* Makes a backup, lets a request fail, and then restores the backup. */
static void restore_before_failure(struct world *w)
{
    struct restore_finish st;
    struct cs_err err = {0};
    join_kafka(w);
    until_inspecting(w, 1);
    send_outbox(w);
    copy_tables(w, "", "kept_");
    cs_ignore(cs_blob_remove(w->blobs, "a/b/c", NULL), "it may not be there");
    assert_ok(restore_finish_begin(&st, &w->a, partition_of(w), &err), &err);
    assert_ok(restore_finish_run(&st, true, &err), &err);
    restore_finish_done(&st);
    assert_int_equal(state_of(w), CS__EVENTS__STATE__STATE_FAILED);
    send_outbox(w);
    copy_tables(w, "kept_", "");
    assert_int_equal(state_of(w), CS__EVENTS__STATE__STATE_INSPECTING);
}

/* The failure was caused by neither a record nor a timer, so only the published event shows it. */
static void adopts_failure_from_earlier_restore(void **state)
{
    struct world *w = *state;
    restore_before_failure(w);
    catch_up(w);
    assert_int_equal(state_of(w), CS__EVENTS__STATE__STATE_FAILED);
    assert_string_equal(record(w)->failure->code, "artifact.lost");
    assert_int_equal(events(w), 0);
    assert_int_equal(count(w, "SELECT COUNT(*) FROM final_states WHERE request_id=?"), 1);
}

/* Gives the first scheduler a reloader, and a registry and key that it may replace. */
static void open_reloader(struct world *w)
{
    struct cs_err err = {0};
    const struct story *s = w->s;
    const struct cs_reloader_options o = {
        .root_path = cs_arena_printf(s->a, "%s/root.pub", directory),
        .registry_path = cs_arena_printf(s->a, "%s/registry.bin", directory),
        .key_path = cs_arena_printf(s->a, "%s/scheduler.key", directory),
        .role = CS_ROLE_SCHEDULER,
        .pool = ""};
    assert_ok(cs_file_write_atomic(o.root_path, s->root_text, strlen(s->root_text), 0644, &err),
              &err);
    assert_ok(cs_file_write_atomic(o.registry_path, s->registry.ptr, s->registry.len, 0644, &err),
              &err);
    assert_ok(cs_signing_key_save(s->keys[STORY_SCHEDULER], o.key_path, NULL, &err), &err);
    assert_ok(cs_reloader_open(&o, &w->a.live, &err), &err);
    w->a.txn.trust = cs_reloader_trust(w->a.live);
    w->a.txn.key = cs_reloader_key(w->a.live);
}

/* Under the older registry, each attempt could fail with "trust.superseded". */
static void restore_uses_the_newest_trust_registry(void **state)
{
    struct world *w = *state;
    restore_before_failure(w);
    open_reloader(w);
    story_new_registry(w->s);
    cs_reloader_offer(w->a.live, w->s->registry, "test");
    catch_up(w);
    assert_int_equal(state_of(w), CS__EVENTS__STATE__STATE_FAILED);
    assert_int_equal(cs_trust_version(w->a.txn.trust), w->s->registry_version);
    cs_trust_free(w->a.txn.trust);
    cs_signing_key_free(w->a.txn.key);
    cs_reloader_close(w->a.live);
}

/* The offset in cs.events can be missing, because an older version did not record it. It can
 * also be too low, because after partitions were added another partition's owner may have sent
 * the events. */
static void current_database_is_not_treated_as_restored(void **state)
{
    struct world *w = *state;
    struct cs_err err = {0};
    join_kafka(w);
    until_inspecting(w, 1);
    assert_ok(cs_blob_put(w->blobs, "a/b/c", cs_bytes_str("x"), NULL, &err), &err);
    send_outbox(w);
    const int64_t end = events_offset(w);
    assert_true(end > 0);
    assert_ok(cs_db_exec(w->b.db, "DELETE FROM consumed_offsets WHERE topic='cs.events'", NULL, 0,
                         NULL, &err),
              &err);
    catch_up(w);
    assert_int_equal(events(w), 0); /* no job is resent */
    assert_int_equal(events_offset(w), end);
    assert_ok(cs_db_exec(w->b.db,
                         "UPDATE consumed_offsets SET next_offset=0 WHERE "
                         "topic='cs.events'",
                         NULL, 0, NULL, &err),
              &err);
    catch_up(w);
    assert_int_equal(events(w), 0);
    assert_int_equal(events_offset(w), end);
}

/* There may be millions of events. The database already has all that are older than its newest
 * inbox row. */
static void skips_events_older_than_the_inbox(void **state)
{
    struct world *w = *state;
    struct cs_err err = {0};
    restore_before_failure(w);
    assert_ok(cs_db_exec(w->b.db, "DELETE FROM consumed_offsets WHERE topic='cs.events'", NULL, 0,
                         NULL, &err),
              &err);
    assert_ok(cs_db_exec(w->b.db, "UPDATE inbox SET at_ms=at_ms+3600000", NULL, 0, NULL, &err),
              &err);
    catch_up(w);
    assert_int_equal(state_of(w), CS__EVENTS__STATE__STATE_INSPECTING);
    assert_true(events_offset(w) > 0);
}

/* Sends the input records to the real Kafka too. */
static void send_inputs(struct world *w)
{
    struct cs_err err = {0};
    for (size_t i = 0; i < w->s->n; i++) {
        const struct cs_record *r = &w->s->records[i];
        const struct cs_record copy = {
            .topic = r->topic, .partition = r->partition, .key = r->key, .value = r->value};
        if (strcmp(r->topic, "cs.config") != 0)
            assert_ok(w->a.bus->send(w->a.bus->self, &copy, NULL, NULL, &err), &err);
    }
    assert_ok(w->a.bus->flush(w->a.bus->self, 30000, &err), &err);
}

/* The restored counter would allow the request, but the published events show that it waits. */
static void restore_repeats_the_wait_for_an_hourly_limit(void **state)
{
    struct world *w = *state;
    struct cs_err err = {0};
    w->signatures_per_hour = 1;
    set_policy(w, 0, 3600);
    submit_another(w);
    w->s->n = 0; /* only the second request reaches Kafka */
    /* The first request's offset would make the restore skip the second in the same partition. */
    assert_ok(
        cs_db_exec_once(w->b.db, "DELETE FROM consumed_offsets WHERE topic='cs.commands'", &err),
        &err);
    cs_uuid_random(w->request);
    join_kafka(w);
    copy_tables(w, "", "kept_");
    submit(w, true);
    apply_last(w, &w->a);
    const uint64_t version = record(w)->version;
    send_outbox(w);
    send_inputs(w);
    copy_tables(w, "kept_", "");
    assert_ok(cs_db_exec_once(w->b.db, "DELETE FROM hourly_limits", &err), &err);
    assert_ok(cs_db_exec_once(w->b.db, "DELETE FROM waiting", &err), &err);
    assert_ok(restore_run(&w->a, cs_partition_of(w->request, PARTITIONS), &err), &err);
    assert_held_by_limit(w, "its limit of 1 signatures");
    assert_int_equal(record(w)->version, version);
    assert_int_equal(events(w), 0);
    assert_int_equal(count(w, "SELECT COUNT(*) FROM waiting WHERE request_id=?"), 1);
}

/* The database has lost everything except its configuration. */
static void rebuilds_requests_from_kafka(void **state)
{
    struct world *w = *state;
    struct cs_err err = {0};
    join_kafka(w);
    set_policy(w, 0, 3600);
    submit(w, true);
    apply_last(w, &w->a);
    assert_int_equal(state_of(w), CS__EVENTS__STATE__STATE_SIGNING);
    send_outbox(w);
    send_inputs(w);
    for (size_t i = 0; i < sizeof(backup_tables) / sizeof(backup_tables[0]); i++) {
        char sql[100];
        assert_ok(cs_strf(sql, sizeof(sql), &err, "DELETE FROM %s", backup_tables[i]), &err);
        assert_ok(cs_db_exec_once(w->b.db, sql, &err), &err);
    }
    for (int p = 0; p < PARTITIONS; p++)
        assert_ok(restore_run(&w->a, p, &err), &err);
    assert_int_equal(state_of(w), CS__EVENTS__STATE__STATE_SIGNING);
    assert_int_equal(events(w), 1); /* the unanswered job */
    newest_event(w, "cs.jobs.default.fast");
}

/* --- retention -------------------------------------------------------------------------------- */

static void sweep(struct world *w)
{
    struct cs_err err = {0};
    w->a.txn.next_sweep_ms = 0;
    assert_ok(apply_sweep(&w->a, &err), &err);
}

/* A restored database may read an event again that has been in its inbox for months. */
static void keeps_inbox_rows_while_records_are_unread(void **state)
{
    static const char known[] = "SELECT COUNT(*) FROM inbox WHERE at_ms=5 AND ?<>''";
    struct world *w = *state;
    struct cs_err err = {0};
    until_inspecting(w, 1);
    assert_ok(cs_db_exec(w->b.db, "UPDATE inbox SET at_ms=5 LIMIT 1", NULL, 0, NULL, &err), &err);
    w->kafka.unread = true;
    sweep(w);
    assert_int_equal(count(w, known), 1);
    w->kafka.unread = false;
    sweep(w);
    assert_int_equal(count(w, known), 0);
    assert_true(count(w, "SELECT COUNT(*) FROM inbox WHERE ?<>''") > 0);
}

static void deletes_long_expired_invitations(void **state)
{
    static const char n[] = "SELECT COUNT(*) FROM invitations WHERE request_id=?";
    struct world *w = *state;
    struct cs_err err = {0};
    until_inspecting(w, 1);
    inspected(w, record(w)->job_id);
    apply_last(w, &w->a);
    const ProtobufCBinaryData *asked = &record(w)->authorization_sha256;
    invited(w, cs_bytes(asked->data, asked->len));
    apply_last(w, &w->a);
    sweep(w);
    assert_int_equal(count(w, n), 1);
    const struct cs_value v[] = {CS_VT(w->request)};
    assert_ok(cs_db_exec(w->b.db, "UPDATE invitations SET expires_at_ms=5 WHERE request_id=?", v, 1,
                         NULL, &err),
              &err);
    sweep(w);
    assert_int_equal(count(w, n), 0);
}

static void finish(struct world *w)
{
    assert_true(record(w)->authorization_envelope.len > 0);
    completed(w, record(w)->job_id);
    apply_last(w, &w->a);
    assert_int_equal(state_of(w), CS__EVENTS__STATE__STATE_COMPLETED);
    assert_true(record(w)->policy_envelope.len > 0);
}

/* The dropped envelopes remain available in the evidence bundle. */
static void a_finished_request_keeps_no_evidence(void **state)
{
    struct world *w = *state;
    until_inspecting(w, 0);
    inspected(w, record(w)->job_id);
    apply_last(w, &w->a);
    finish(w);
    assert_int_equal(record(w)->authorization_envelope.len, 0);
}

/* The job carries the evidence, except for the part that all requests of the policy share. */
static void a_hash_request_writes_no_file(void **state)
{
    struct world *w = *state;
    char name[100];
    char hex[2 * CS_SHA256_SIZE + 1];
    uint8_t whole[CS_SHA256_SIZE];
    CS_AUTO_BUF b = CS_BUF_INIT(1 << 20);
    struct cs_err err = {0};
    set_policy(w, 0, 3600);
    submit(w, true);
    apply_last(w, &w->a);
    const Cs__Jobs__SigningJob *job =
        (const Cs__Jobs__SigningJob *)newest_in_outbox(w, "cs.jobs.default.fast").message;
    assert_int_equal(job->header->min_reader_version, 6);
    cs_hex_encode(job->evidence_sha256.data, CS_SHA256_SIZE, hex);
    assert_ok(cs_strf(name, sizeof(name), &err, "evidence/%s", hex), &err);
    assert_rc(CS_NOT_FOUND, cs_blob_get(w->blobs, name, &b, &err));
    cs_hex_encode(job->shared_evidence_sha256.data, CS_SHA256_SIZE, hex);
    assert_ok(cs_strf(name, sizeof(name), &err, "evidence/%s", hex), &err);
    assert_ok(cs_blob_get(w->blobs, name, &b, &err), &err);
    cs_sha256_parts((const struct cs_bytes[]){cs_field_bytes(&job->evidence), cs_buf_view(&b)}, 2,
                    whole);
    assert_memory_equal(whole, job->evidence_sha256.data, CS_SHA256_SIZE);
    finish(w);
    assert_true(record(w)->authorization_envelope.len > 0);
}

/* It cannot be canceled, because a gateway may already have returned the signature. */
static void fast_hash_is_dispatched_at_once_and_cannot_be_canceled(void **state)
{
    struct world *w = *state;
    w->fast = true;
    set_policy(w, 0, 3600);
    submit_another(w);
    assert_int_equal(state_of(w), CS__EVENTS__STATE__STATE_SIGNING);
    assert_int_equal(events(w), 2); /* its authorization and its job */
    canceled(w);
    apply_last(w, &w->a);
    finish(w);
}

static void fast_hashes_respect_the_concurrency_limit(void **state)
{
    struct world *w = *state;
    struct cs_err err = {0};
    enum { ROOM = 8, N = ROOM + 3 };
    const struct cs_value v[] = {CS_VI(CS__EVENTS__STATE__STATE_CANCELED)};
    assert_ok(
        cs_db_exec(w->a.db, "UPDATE requests SET state=? WHERE state IN (5,6)", v, 1, NULL, &err),
        &err);
    w->fast = true;
    w->a.handlers.dispatch.limit = 1;
    set_policy(w, 0, 3600);
    for (unsigned i = 0; i < N; i++) {
        cs_uuid_random(w->request);
        submit(w, true);
    }
    assert_ok(apply_records(&w->a, last(w) - (N - 1), N, &err), &err);
    assert_int_equal(count(w, "SELECT COUNT(*) FROM requests WHERE state=6 AND ? IS NOT NULL"),
                     ROOM);
    assert_int_equal(state_of(w), CS__EVENTS__STATE__STATE_QUEUED);
}

int main(int argc, char **argv)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, world_open, world_close)
    const struct CMUnitTest tests[] = {
        TEST(a_record_delivered_again_changes_nothing),
        TEST(former_partition_owner_changes_nothing),
        TEST(concurrent_change_is_not_overwritten),
        TEST(the_result_of_another_job_changes_nothing),
        TEST(ignores_invitation_for_another_authorization),
        TEST(records_undelivered_mail_until_a_delivery_succeeds),
        TEST(deadline_waits_for_unread_records),
        TEST(deadline_expires_unfinished_request),
        TEST(unusable_certificate_fails_request),
        TEST(revoked_certificate_fails_pending_request),
        TEST(revoked_certificate_prevents_dispatch),
        TEST(oversized_job_fails_request),
        TEST(oversized_event_quarantines_its_input),
        TEST(cancels_request_at_submitters_timeout),
        TEST(authorization_expires_at_submitters_timeout),
        TEST(an_applied_offset_never_goes_back),
        TEST(nothing_is_decided_while_clocks_differ),
        TEST(backlog_of_another_project_causes_no_delay),
        TEST(malformed_record_does_not_block_the_next),
        TEST(ignores_revision_signed_by_wrong_role),
        TEST(revoking_revision_fails_authorized_request),
        TEST(revoking_revision_fails_deferred_request),
        TEST(deleted_policy_fails_authorized_request),
        TEST(revocation_spares_request_whose_key_was_used),
        TEST(issues_leases_only_as_up_to_date_owner),
        TEST(retries_key_job_until_it_succeeds),
        TEST(accepts_key_created_after_the_deadline),
        TEST(ignores_key_result_from_another_pool),
        cmocka_unit_test_setup_teardown(
            rejects_requests_for_a_key_that_the_organization_does_not_own, world_open,
            remove_organizations),
        cmocka_unit_test_setup_teardown(rejects_a_csr_request_for_a_foreign_key, world_open,
                                        remove_organizations),
        TEST(a_corrected_pin_reaches_the_pool),
        TEST(deferred_request_holds_no_queue_slot),
        TEST(retries_one_request_per_group),
        TEST(an_inspection_waits_for_the_key),
        TEST(ignores_deferral_of_earlier_attempt),
        TEST(correction_triggers_immediate_retry),
        TEST(a_limit_lets_one_through_at_a_time),
        TEST(schedulers_share_an_hourly_limit),
        TEST(policies_share_the_hourly_limit_of_their_key),
        TEST(returned_job_counts_only_if_its_key_was_used),
        TEST(hash_that_fails_after_key_use_counts),
        TEST(canceled_archive_above_the_limit_leaves_no_debt),
        TEST(job_can_be_canceled_until_its_key_is_used),
        TEST(failing_timer_fails_only_its_request),
        TEST(restored_database_reuses_no_epoch),
        TEST(does_not_resend_events_that_kafka_has),
        TEST(a_job_that_was_answered_is_not_sent_again),
        TEST(lost_upload_fails_its_request),
        TEST(unmounted_store_fails_no_request),
        TEST(another_kafka_is_refused),
        TEST(rebuilds_requests_from_kafka),
        TEST(restore_repeats_the_wait_for_an_hourly_limit),
        TEST(adopts_failure_from_earlier_restore),
        TEST(restore_uses_the_newest_trust_registry),
        TEST(current_database_is_not_treated_as_restored),
        TEST(skips_events_older_than_the_inbox),
        TEST(keeps_inbox_rows_while_records_are_unread),
        TEST(deletes_long_expired_invitations),
        TEST(a_finished_request_keeps_no_evidence),
        TEST(a_hash_request_writes_no_file),
        TEST(fast_hash_is_dispatched_at_once_and_cannot_be_canceled),
        TEST(fast_hashes_respect_the_concurrency_limit),
    };
    if (argc != 5)
        return 64;
    socket_path = argv[1];
    sql_directory = argv[2];
    directory = argv[3];
    bootstrap = argv[4];
    return cmocka_run_group_tests(tests, NULL, NULL);
}
