/* Fills an empty, migrated database with the rows of an installation that has run for a year.
 * SPDX-License-Identifier: Apache-2.0 */

/* Usage: bench-fill SOCKET REQUESTS. The requests are written directly to the tables. Most are
 * finished and some are waiting. Policies and submitters have very unequal shares, and many
 * requests have the same submission time. The same number of requests produces the same rows. */
#include "bench_fill.h"

#include "adapter/mariadb/mariadb.h"
#include "base/clock.h"
#include "base/hex.h"
#include "base/mem.h"
#include "base/str.h"
#include "codec/field.h"
#include "codec/message.h"
#include "crypto/sealed.h"

#include "proto/commands.pb-c.h"
#include "proto/config.pb-c.h"
#include "proto/envelope.pb-c.h"
#include "proto/store.pb-c.h"

#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum {
    WRITERS = 2,
    ROWS = 32, /* rows per INSERT statement */
    VALUES = 17,
    COMMIT_ROWS = 1024,
    ARENA = 8 << 20,
    TEXT = 64,
    DAY_MS = 86400000,
    YEAR_MS_DAYS = 365,
    OPEN_DAYS = 1, /* younger requests may still be unfinished */
    BATCH_LEAVES = 8
};

/* Sizes of the parts of a request record for a small PE file with one approval, excluding ids
 * and times. */
enum { INSPECTION = 530, CERTIFICATE = 2950, AUTHORIZATION = 950, INVITATION = 850, VOTE = 900 };

static uint64_t mix(uint64_t x)
{
    x += 0x9e3779b97f4a7c15U;
    x = (x ^ (x >> 30)) * 0xbf58476d1ce4e5b9U;
    x = (x ^ (x >> 27)) * 0x94d049bb133111ebU;
    return x ^ (x >> 31);
}

/* --- Request attributes ---------------------------------------------------------------------- */

struct row {
    char id[CS_UUID_TEXT];
    char project[CS_UUID_TEXT];
    char policy[CS_UUID_TEXT];
    char submitter[CS_UUID_TEXT];
    char certificate[CS_UUID_TEXT];
    char name[TEXT];
    char description[TEXT]; /* "" for most requests */
    uint8_t sha256[32];
    Cs__Events__State state;
    int64_t submitted_ms;
    int64_t finished_ms; /* 0 if unfinished */
    unsigned days;       /* artifact retention; 0 for the installation's default */
};

struct fill {
    const char *socket;
    uint64_t n;
    int64_t now_ms;
    uint64_t from;
    uint64_t to;
    struct cs_err err;
    pthread_t thread;
};

static Cs__Events__State state_of(uint64_t dice, bool young)
{
    static const struct {
        unsigned of_1000;
        Cs__Events__State state;
    } over[] = {{970, CS__EVENTS__STATE__STATE_COMPLETED},
                {985, CS__EVENTS__STATE__STATE_FAILED},
                {990, CS__EVENTS__STATE__STATE_DENIED},
                {997, CS__EVENTS__STATE__STATE_CANCELED},
                {1000, CS__EVENTS__STATE__STATE_EXPIRED}};
    static const Cs__Events__State open[] = {
        CS__EVENTS__STATE__STATE_AWAITING_APPROVAL, CS__EVENTS__STATE__STATE_AWAITING_APPROVAL,
        CS__EVENTS__STATE__STATE_INSPECTING, CS__EVENTS__STATE__STATE_QUEUED};
    size_t i = 0;
    if (young && dice % 4 == 0)
        return open[dice / 4 % 4];
    while (dice % 1000 >= over[i].of_1000)
        i++;
    return over[i].state;
}

/* Nearly every name and description is different. The rare policy and the oldest twentieth of the
 * requests have their own product names. */
static void generate_texts(const struct fill *f, unsigned policy, uint64_t dice, struct row *r)
{
    const int64_t age_days = (f->now_ms - r->submitted_ms) / DAY_MS;
    const char *product = age_days >= YEAR_MS_DAYS * 19 / 20 ? "Ancient" : "Product";
    snprintf(r->name, sizeof(r->name), "%s%u-setup-%u.%u.%u.exe",
             policy == FILL_RARE_POLICY ? "WinEyes" : product, policy / FILL_POLICIES_OF_PROJECT,
             (unsigned)(YEAR_MS_DAYS - age_days) / 30, policy % 10, (unsigned)(dice % 10000));
    r->description[0] = '\0';
    if ((dice >> 16) % 10 == 0)
        snprintf(r->description, sizeof(r->description), "Nightly build of commit %07x",
                 (unsigned)(dice >> 36));
}

/* Generates request 'i'. Ids ascend with 'i', which is the table's order; submission times are
 * in a different order. */
static void generate_row(const struct fill *f, uint64_t i, struct row *r)
{
    const uint64_t a = mix(i);
    const uint64_t b = mix(a);
    const uint64_t c = mix(b);
    const uint64_t slots = f->n * 3 / 4 + 1;
    const unsigned share = (unsigned)(b % 1000);
    unsigned policy = (unsigned)((uint64_t)share * share * share * FILL_POLICIES / 1000000000U);
    if (b % 50021 == 7)
        policy = FILL_RARE_POLICY;
    snprintf(r->id, sizeof(r->id), "%08x-%04x-4%03x-8%03x-%012llx",
             (unsigned)(i * UINT32_MAX / f->n), (unsigned)(a & 0xffff), (unsigned)(a >> 16 & 0xfff),
             (unsigned)(a >> 28 & 0xfff), (unsigned long long)(b & 0xffffffffffffU));
    fill_id('p', policy / FILL_POLICIES_OF_PROJECT, r->project);
    fill_id('s', policy, r->policy);
    fill_id('u', c % 50023 == 7 ? FILL_RARE_USER : policy / 2, r->submitter);
    for (size_t k = 0; k < 4; k++) {
        /* 1% of requests submit the same file. */
        const uint64_t part = c % 100 == 0 ? k : mix(c + k);
        memcpy(r->sha256 + 8 * k, &part, 8);
    }
    r->submitted_ms = f->now_ms - (int64_t)(a % slots * YEAR_MS_DAYS * DAY_MS / slots);
    r->state = state_of(c >> 8, r->submitted_ms > f->now_ms - (int64_t)OPEN_DAYS * DAY_MS);
    r->finished_ms = r->state < CS__EVENTS__STATE__STATE_COMPLETED
                         ? 0
                         : r->submitted_ms + 400 + (int64_t)(c >> 20 & 0x3ffff);
    fill_id('c', policy % 5, r->certificate);
    generate_texts(f, policy, mix(c), r);
    r->days = policy % 10 == 3 ? 3650 : 0;
}

/* --- Request records ------------------------------------------------------------------------- */

/* Returns incompressible bytes that stand in for signatures and digests. */
static ProtobufCBinaryData random_bytes(struct cs_arena *a, size_t n, uint64_t seed)
{
    uint64_t *p = cs_arena_alloc(a, n + 8);
    for (size_t i = 0; p != NULL && i <= n / 8; i++)
        p[i] = mix(seed + i);
    return (ProtobufCBinaryData){.data = (uint8_t *)p, .len = p == NULL ? 0 : n};
}

static enum cs_rc seal(const ProtobufCMessage *m, const char *type, struct cs_arena *a,
                       ProtobufCBinaryData *out, struct cs_err *err)
{
    Cs__Envelope__Envelope e = CS__ENVELOPE__ENVELOPE__INIT;
    Cs__Envelope__Signature sig = CS__ENVELOPE__SIGNATURE__INIT;
    Cs__Envelope__Signature *all[] = {&sig};
    ProtobufCBinaryData proof[] = {random_bytes(a, 32, 1), random_bytes(a, 32, 2),
                                   random_bytes(a, 32, 3)};
    struct cs_bytes bytes;
    CS_TRY(cs_message_pack(m, a, &bytes, err));
    e.payload = cs_field_data(bytes);
    e.payload_type = cs_field_text(type);
    sig.key_id = cs_field_text("0123456789abcdef");
    sig.sig = random_bytes(a, 64, 4);
    sig.tree_size = BATCH_LEAVES;
    sig.proof = proof;
    sig.n_proof = 3;
    e.signatures = all;
    e.n_signatures = 1;
    CS_TRY(cs_message_pack(&e.base, a, &bytes, err));
    *out = cs_field_data(bytes);
    return CS_OK;
}

static void name_blob(const struct row *r, char out[200])
{
    char hex[65];
    char organization[CS_UUID_TEXT];
    fill_id('o', 0, organization);
    cs_hex_encode(r->sha256, sizeof(r->sha256), hex);
    snprintf(out, 200, "%s/%s/%s", organization, r->id, hex);
}

static enum cs_rc submission(struct row *r, struct cs_arena *a, ProtobufCBinaryData *out,
                             struct cs_err *err)
{
    Cs__Common__Header h = CS__COMMON__HEADER__INIT;
    Cs__Common__Principal p = CS__COMMON__PRINCIPAL__INIT;
    Cs__Common__Artifact file = CS__COMMON__ARTIFACT__INIT;
    Cs__Commands__RequestSubmitted m = CS__COMMANDS__REQUEST_SUBMITTED__INIT;
    Cs__Common__SealedText description = CS__COMMON__SEALED_TEXT__INIT;
    CS_AUTO_BUF sealed = CS_BUF_INIT(TEXT + CS_SEAL_TAG);
    uint8_t nonce[CS_SEAL_NONCE];
    char blob[200];
    if (r->description[0] != '\0') {
        static const uint8_t key[CS_PERSON_KEY] = {0};
        CS_TRY(cs_text_seal(key, r->description, nonce, &sealed, err));
        description.person_id = r->submitter;
        description.nonce = cs_field_data(cs_bytes(nonce, sizeof(nonce)));
        description.ciphertext = cs_field_data(cs_bytes(sealed.ptr, sealed.len));
        m.description = &description;
    }
    name_blob(r, blob);
    h.event_id = h.aggregate_id = h.boot_id = r->id;
    h.event_type = cs_field_text("cs.commands.RequestSubmitted");
    h.environment = cs_field_text("production");
    h.producer_id = cs_field_text("gateway");
    h.topic = cs_field_text("cs.commands");
    h.occurred_at_ms = r->submitted_ms;
    p.user_id = r->submitter;
    p.is_ci = true;
    p.responsible_user_id = p.token_id = r->submitter;
    file.sha256 = cs_field_data(cs_bytes(r->sha256, sizeof(r->sha256)));
    file.size = 123456;
    file.file_name = r->name;
    file.blob = blob;
    m.header = &h;
    m.request_id = r->id;
    m.project_id = r->project;
    m.policy_id = r->policy;
    m.submitter = &p;
    m.artifact = &file;
    m.fingerprint = random_bytes(a, 32, 5);
    return seal(&m.base, "cs.commands.RequestSubmitted", a, out, err);
}

static enum cs_rc policy(struct row *r, struct cs_arena *a, ProtobufCBinaryData *out,
                         struct cs_err *err)
{
    Cs__Common__Header h = CS__COMMON__HEADER__INIT;
    Cs__Config__SigningPolicy p = CS__CONFIG__SIGNING_POLICY__INIT;
    Cs__Config__ConfigChanged m = CS__CONFIG__CONFIG_CHANGED__INIT;
    struct cs_bytes body;
    p.id = r->policy;
    p.project_id = r->project;
    p.slug = cs_field_text("release-signing");
    p.retention_days = r->days;
    p.certificate_sha256 = p.key_spki_sha256 = random_bytes(a, 32, 6);
    p.timestamp_policy = cs_field_text("required");
    CS_TRY(cs_message_pack(&p.base, a, &body, err));
    m.header = &h;
    m.entity_id = r->policy;
    m.revision = 1;
    m.body = cs_field_data(body);
    return seal(&m.base, "cs.config.ConfigChanged", a, out, err);
}

static enum cs_rc make_record(struct row *r, struct cs_arena *a, struct cs_bytes *out,
                              struct cs_err *err)
{
    Cs__Store__RequestRecord m = CS__STORE__REQUEST_RECORD__INIT;
    Cs__Store__Invitation invitation = CS__STORE__INVITATION__INIT;
    Cs__Store__Invitation *invitations[] = {&invitation};
    Cs__Store__Vote vote = CS__STORE__VOTE__INIT;
    Cs__Store__Vote *votes[] = {&vote};
    Cs__Common__Artifact signed_file = CS__COMMON__ARTIFACT__INIT;
    char blob[200];
    char organization[CS_UUID_TEXT];
    fill_id('o', 0, organization);
    m.request_id = m.job_id = r->id;
    m.organization_id = organization;
    m.project_id = r->project;
    m.policy_id = r->policy;
    m.certificate_id = r->certificate;
    m.state = r->state;
    m.version = 7;
    m.submitted_at_ms = r->submitted_ms;
    m.finished_at_ms = r->finished_ms;
    m.policy_revision = 1;
    m.lane = cs_field_text("normal");
    m.pool = cs_field_text("default");
    CS_TRY(submission(r, a, &m.request_envelope, err));
    CS_TRY(policy(r, a, &m.policy_envelope, err));
    m.certificate_envelope = random_bytes(a, CERTIFICATE, 8);
    m.authorization_body = random_bytes(a, AUTHORIZATION / 2, 9);
    if (r->finished_ms == 0) {
        m.inspection_envelope = random_bytes(a, INSPECTION, 7);
        m.authorization_envelope = random_bytes(a, AUTHORIZATION, 12);
        vote.envelope = random_bytes(a, VOTE, 11);
    }
    if (r->sha256[9] % 4 == 0) { /* a request with an approval */
        invitation.envelope = random_bytes(a, INVITATION, 10);
        m.invitations = invitations;
        vote.decision = CS__COMMANDS__DECISION__DECISION_APPROVE;
        vote.at_ms = r->finished_ms;
        m.quorum = 1;
        m.votes = votes;
        m.n_invitations = m.n_votes = 1;
    }
    if (r->state == CS__EVENTS__STATE__STATE_COMPLETED) {
        name_blob(r, blob);
        memcpy(blob + strlen(blob) - 6, "signed", 6);
        signed_file.blob = blob;
        signed_file.sha256 = random_bytes(a, 32, 13);
        m.signed_artifact = &signed_file;
    }
    return cs_message_pack(&m.base, a, out, err);
}

/* --- Tables ---------------------------------------------------------------------------------- */

#define ROW17 "(?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?)"
#define FOUR(x) x "," x "," x "," x
#define SIXTEEN(x) FOUR(FOUR(x))

static enum cs_rc insert(struct cs_db *db, struct row *rows, size_t n, struct cs_arena *a,
                         struct cs_err *err)
{
    static const char sql[] =
        "INSERT INTO requests(request_id, partition_no, organization_id, project_id, policy_id, "
        "submitter_id, artifact_sha256, state, version, lane, pool, submitted_at_ms, queued_at_ms, "
        "policy_revision, timer_at_ms, finished_at_ms, record) VALUES" SIXTEEN(ROW17) "," SIXTEEN(
            ROW17);
    static const char one[] =
        "INSERT INTO requests(request_id, partition_no, organization_id, project_id, policy_id, "
        "submitter_id, artifact_sha256, state, version, lane, pool, submitted_at_ms, queued_at_ms, "
        "policy_revision, timer_at_ms, finished_at_ms, record) VALUES" ROW17;
    struct cs_value v[ROWS * VALUES];
    char organization[CS_UUID_TEXT];
    fill_id('o', 0, organization);
    for (size_t i = 0; i < n; i++) {
        struct row *r = &rows[i];
        struct cs_bytes record;
        const bool over = r->finished_ms != 0;
        CS_TRY(make_record(r, a, &record, err));
        const struct cs_value row[VALUES] = {
            CS_VT(r->id),
            CS_VI(r->sha256[1] % 4),
            CS_VT(organization),
            CS_VT(r->project),
            CS_VT(r->policy),
            CS_VT(r->submitter),
            CS_VB(cs_bytes(r->sha256, sizeof(r->sha256))),
            CS_VI(r->state),
            CS_VI(7),
            CS_VT("normal"),
            CS_VT("default"),
            CS_VI(r->submitted_ms),
            r->state == CS__EVENTS__STATE__STATE_QUEUED || over ? CS_VI(r->submitted_ms + 300)
                                                                : CS_VNULL,
            CS_VI(1),
            over ? CS_VNULL : CS_VI(r->submitted_ms + (int64_t)7 * DAY_MS),
            over ? CS_VI(r->finished_ms) : CS_VNULL,
            CS_VB(record)};
        memcpy(v + i * VALUES, row, sizeof(row));
    }
    if (n == ROWS)
        return cs_db_exec(db, sql, v, n * VALUES, NULL, err);
    for (size_t i = 0; i < n; i++)
        CS_TRY(cs_db_exec(db, one, v + i * VALUES, VALUES, NULL, err));
    return CS_OK;
}

static enum cs_rc write_some(struct fill *f, struct cs_db *db, struct cs_arena *a,
                             struct cs_err *err)
{
    for (uint64_t at = f->from; at < f->to;) {
        struct row rows[ROWS];
        size_t n = 0;
        if ((at - f->from) % COMMIT_ROWS == 0) {
            if (at > f->from)
                CS_TRY(cs_db_commit(db, err));
            CS_TRY(cs_db_begin(db, err));
        }
        for (; n < ROWS && at < f->to; n++, at++)
            generate_row(f, at, &rows[n]);
        cs_arena_reset(a);
        CS_TRY(insert(db, rows, n, a, err));
    }
    return cs_db_commit(db, err);
}

static struct cs_db_options options_of(const struct fill *f)
{
    return (struct cs_db_options){.socket = f->socket,
                                  .user = "countersign",
                                  .database = "countersign",
                                  .allow_weak = true,
                                  .answer_s = 3600};
}

static void *write_requests(void *arg)
{
    struct fill *f = arg;
    const struct cs_db_options o = options_of(f);
    CS_AUTO(cs_db) db = NULL;
    CS_AUTO(cs_arena) a = cs_arena_new(ARENA);
    f->err.rc =
        a == NULL ? cs_err_set(&f->err, CS_NOMEM, "no memory") : cs_db_open(&o, &db, &f->err);
    if (f->err.rc == CS_OK && f->from < f->to)
        f->err.rc = write_some(f, db, a, &f->err);
    return NULL;
}

/* Derives the rows of the other tables from the requests. Each statement reads only an index. */
static enum cs_rc write_rest(const struct fill *f, struct cs_err *err)
{
    static const char *const all[] = {
        "INSERT INTO users_private SELECT CONCAT('00000075-0000-8000-8000-', "
        "LPAD(LOWER(HEX(seq)), 12, '0')), '', '', REPEAT(x'00', 32) FROM seq_0_to_200",
        "INSERT INTO final_states SELECT request_id, state, request_id, queued_at_ms FROM requests "
        "FORCE INDEX (by_queue) WHERE state>=7 ORDER BY request_id",
        "INSERT INTO submissions SELECT request_id, organization_id, UNHEX(SHA2(request_id, 256)), "
        "NULL, TRUE, submitted_at_ms FROM requests FORCE INDEX (by_organization) WHERE "
        "organization_id<>'' ORDER BY request_id",
        "INSERT INTO invitations SELECT request_id, request_id, organization_id, "
        "UNHEX(SHA2(request_id, 256)), 'used', 0, submitted_at_ms+86400000 FROM requests FORCE "
        "INDEX (by_organization) WHERE organization_id<>'' AND CRC32(request_id) % 4 = 0",
        "INSERT INTO deliveries(delivery_id, request_id, organization_id, recipient_id, kind, "
        "payload, state, due_at_ms) SELECT request_id, request_id, organization_id, "
        "organization_id, IF(CRC32(request_id) % 8 = 0, 'approval', 'decided'), REPEAT('x', 1500), "
        "IF(CRC32(request_id) % 1000 = 0, 'due', 'done'), submitted_at_ms FROM requests FORCE "
        "INDEX (by_organization) WHERE organization_id<>'' AND CRC32(request_id) % 4 = 0",
        "INSERT INTO inbox SELECT UUID(), s.seq % 4, r.submitted_at_ms+s.seq FROM requests r FORCE "
        "INDEX (by_organization), seq_1_to_7 s WHERE r.organization_id<>'' AND "
        "r.submitted_at_ms > (UNIX_TIMESTAMP()-20*86400)*1000"};
    const struct cs_db_options o = options_of(f);
    CS_AUTO(cs_db) db = NULL;
    CS_TRY(cs_db_open(&o, &db, err));
    for (size_t i = 0; i < sizeof(all) / sizeof(all[0]); i++)
        CS_TRY(cs_db_exec(db, all[i], NULL, 0, NULL, err));
    return CS_OK;
}

static enum cs_rc fill(const char *socket, uint64_t n, struct cs_err *err)
{
    struct fill parts[WRITERS];
    const int64_t now = cs_now_ms();
    for (size_t i = 0; i < WRITERS; i++) {
        parts[i] = (struct fill){.socket = socket,
                                 .n = n,
                                 .now_ms = now,
                                 .from = n * i / WRITERS,
                                 .to = n * (i + 1) / WRITERS};
        if (pthread_create(&parts[i].thread, NULL, write_requests, &parts[i]) != 0)
            return cs_err_set(err, CS_FATAL, "no thread");
    }
    for (size_t i = 0; i < WRITERS; i++)
        pthread_join(parts[i].thread, NULL);
    for (size_t i = 0; i < WRITERS; i++) {
        if (parts[i].err.rc != CS_OK) {
            *err = parts[i].err;
            return err->rc;
        }
    }
    return write_rest(&parts[0], err);
}

int main(int argc, char **argv)
{
    struct cs_err err = {0};
    const int64_t began = cs_monotonic_ms();
    const uint64_t n = argc == 3 ? strtoull(argv[2], NULL, 10) : 0;
    if (n == 0) {
        fprintf(stderr, "usage: bench-fill SOCKET REQUESTS\n");
        return 64;
    }
    if (fill(argv[1], n, &err) != CS_OK) {
        fprintf(stderr, "bench-fill: %s\n", err.msg);
        return 1;
    }
    printf("{\"requests\": %llu, \"seconds\": %.1f}\n", (unsigned long long)n,
           (double)(cs_monotonic_ms() - began) / 1000);
    return 0;
}
