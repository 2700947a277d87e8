/* Fuzzes the JSON bodies of Decisions, Freezes, Thaw, Configuration and key Resume. Each call
 * must get exactly one JSON response, and only validated data may be passed on. It runs the real
 * handlers with stubbed dependencies.
 * SPDX-License-Identifier: Apache-2.0 */
#include "admin/config_writer.h"
#include "admin/draft_store.h"
#include "admin/handlers.h"
#include "admin/relay.h"
#include "approval/handlers.h"
#include "approval/invitation.h"
#include "approval/passkey_factor.h"
#include "approval/verdict.h"
#include "auth/revocations.h"
#include "auth/two_factor_rule.h"
#include "base/log.h"
#include "base/mem.h"
#include "codec/envelope.h"
#include "codec/message.h"
#include "crypto/hash.h"
#include "evidence/evidence.h"
#include "evidence/freeze.h"
#include "evidence/thaw_scope.h"
#include "fuzz/fuzz.h"
#include "http/access_log.h"
#include "http/answer.h"
#include "keys/freeze.h"
#include "keys/handlers.h"
#include "keys/key_ownership.h"
#include "keys/protection.h"
#include "store/webhook_key.h"
#include "users/distinct_people.h"
#include "users/renames.h"

#include "proto/envelope.pb-c.h"

#include <assert.h>

#define ORGANIZATION "11111111-1111-8111-8111-111111111111"
#define PROJECT "22222222-2222-8222-8222-222222222222"
#define POLICY "33333333-3333-8333-8333-333333333333"
#define USER "44444444-4444-8444-8444-444444444444"
#define FREEZE "55555555-5555-8555-8555-555555555555"
#define INVITATION "66666666-6666-8666-8666-666666666666"

enum { BODY = 1 << 20, ARENA = 4 << 20, COMMENT = 2000, SIGNATURES = 8 };

/* Stubs the decision proof, which would take 10 ms and many megabytes; see CMakeLists.txt. */
enum cs_rc __wrap_cs_decision_proof(const char *invitation_id, const char *view_token,
                                    const char *code, uint8_t out[CS_SHA256_SIZE],
                                    struct cs_err *err);

static unsigned answered;
static unsigned handed_on;
static struct cs_arena *kept;
static struct gateway gateway;
static Cs__Config__User user = CS__CONFIG__USER__INIT;
static Cs__Config__Token token = CS__CONFIG__TOKEN__INIT;

/* --- answers ---------------------------------------------------------------------------------- */

void http_reply(struct http_call *c, unsigned status, const char *type, struct cs_bytes body)
{
    (void)c;
    assert(status >= 200 && type != NULL);
    json_t *j = json_loadb((const char *)body.ptr, body.len, 0, NULL);
    assert(j != NULL);
    json_decref(j);
    answered++;
}
void http_reply_header(struct http_call *c, const char *name, const char *value)
{
    (void)c;
    assert(name != NULL && value != NULL);
}
bool http_replied(const struct http_call *c)
{
    (void)c;
    return false;
}
const char *http_method(const struct http_call *c)
{
    (void)c;
    return "POST";
}
const char *http_path(const struct http_call *c)
{
    (void)c;
    return "/";
}
const char *http_query(const struct http_call *c, const char *name)
{
    (void)c;
    (void)name;
    return NULL;
}

const char *http_header(const struct http_call *c, const char *name)
{
    (void)c;
    (void)name;
    return NULL;
}

/* --- the database: one invitation for every token, in a state that the token chooses ---------- */

enum cs_rc dbpool_take(struct dbpool *p, struct cs_db **out, struct cs_err *err)
{
    (void)p;
    (void)err;
    *out = NULL;
    return CS_OK;
}
void dbpool_give(struct dbpool *p, struct cs_db *db)
{
    (void)p;
    (void)db;
}
void dbpool_release(struct dbpool *p, struct cs_db **db)
{
    (void)p;
    (void)db;
}

/* The key of webhook URLs is all zeros here. */
enum cs_rc cs_webhook_key_create(struct cs_db *db, struct cs_err *err)
{
    (void)db;
    (void)err;
    return CS_OK;
}

enum cs_rc cs_webhook_key_read(struct cs_db *db, struct cs_arena *a,
                               uint8_t out[CS_WEBHOOK_KEY_BYTES], struct cs_err *err)
{
    (void)db;
    (void)a;
    (void)err;
    memset(out, 0, CS_WEBHOOK_KEY_BYTES);
    return CS_OK;
}

enum cs_rc cs_webhook_key_open_url(struct cs_db *db, const Cs__Config__Webhook *m,
                                   struct cs_arena *a, const char **out, struct cs_err *err)
{
    static const uint8_t key[CS_WEBHOOK_KEY_BYTES];
    (void)db;
    return cs_webhook_url_open(key, m, a, out, err);
}

enum cs_rc call_take_db(struct call *c, struct cs_err *err)
{
    (void)c;
    (void)err;
    return CS_OK;
}
void call_release_db(struct call *c)
{
    c->db = NULL;
}
enum cs_rc request_open(struct cs_bytes record, struct cs_arena *a, struct found_request *out,
                        struct cs_err *err)
{
    ProtobufCMessage *m = NULL;
    CS_TRY(cs_message_unpack(&cs__store__request_record__descriptor, record, a, &m, err));
    out->r = (const Cs__Store__RequestRecord *)m;
    CS_TRY(cs_envelope_stored(cs_field_bytes(&out->r->request_envelope),
                              &cs__commands__request_submitted__descriptor, a, &m, err));
    out->request = (const Cs__Commands__RequestSubmitted *)m;
    return CS_OK;
}

static struct cs_bytes packed(ProtobufCMessage *m, struct cs_arena *a)
{
    struct cs_bytes out = {0};
    assert(cs_message_pack(m, a, &out, NULL) == CS_OK);
    return out;
}

static struct cs_bytes record(struct cs_arena *a)
{
    Cs__Commands__RequestSubmitted s = CS__COMMANDS__REQUEST_SUBMITTED__INIT;
    Cs__Envelope__Envelope e = CS__ENVELOPE__ENVELOPE__INIT;
    Cs__Store__RequestRecord r = CS__STORE__REQUEST_RECORD__INIT;
    Cs__Store__Invitation i = CS__STORE__INVITATION__INIT;
    Cs__Store__Invitation *list[] = {&i};
    uint8_t proof[CS_SHA256_SIZE] = {1};
    uint8_t sha256[CS_SHA256_SIZE];
    cs_sha256(proof, sizeof(proof), sha256);
    s.request_id = cs_field_text(PROJECT);
    e.payload_type = cs_field_text(s.base.descriptor->name);
    e.payload = cs_field_data(packed(&s.base, a));
    i.invitation_id = cs_field_text(INVITATION);
    i.approve_proof_sha256 = cs_field_data(cs_bytes(sha256, sizeof(sha256)));
    i.deny_proof_sha256 = cs_field_data(cs_bytes(proof, sizeof(proof)));
    r.organization_id = cs_field_text(ORGANIZATION);
    r.request_envelope = cs_field_data(packed(&e.base, a));
    r.state = CS__EVENTS__STATE__STATE_AWAITING_APPROVAL;
    r.invitations = list;
    r.n_invitations = 1;
    return packed(&r.base, a);
}

enum cs_rc cs_db_query(struct cs_db *db, const char *sql, const struct cs_value *values, size_t n,
                       struct cs_arena *a, struct cs_rows *out, struct cs_err *err)
{
    static const char *const states[] = {"open",       "open",    "open",   "used",
                                         "superseded", "expired", "voided", NULL};
    static struct cs_bytes row;
    (void)db;
    (void)err;
    if (strncmp(sql, "SELECT 1 FROM users_private", 27) == 0) { /* no user is stored */
        *out = (struct cs_rows){0};
        return CS_OK;
    }
    assert(n == 1);
    if (strncmp(sql, "SELECT COALESCE", strlen("SELECT COALESCE")) == 0) { /* a freeze's revision */
        static struct cs_bytes one;
        one = cs_bytes_str("1");
        *out = (struct cs_rows){.rows = 1, .columns = 1, .cells = &one};
        return CS_OK;
    }
    assert(values[0].bytes.len == CS_SHA256_SIZE);
    const char *state = states[values[0].bytes.ptr[0] % 8];
    if (row.ptr == NULL)
        row = record(kept);
    struct cs_bytes *cells = cs_arena_alloc(a, 6 * sizeof(*cells));
    *out = (struct cs_rows){.rows = state != NULL, .columns = 6, .cells = cells};
    if (state == NULL || cells == NULL)
        return CS_OK;
    const char *const texts[] = {INVITATION, PROJECT, USER, state, "99999999999999"};
    for (size_t i = 0; i < 5; i++)
        cells[i] = cs_bytes_str(texts[i]);
    cells[5] = row;
    return CS_OK;
}
int64_t cs_cell_int(const struct cs_rows *r, size_t at, size_t column)
{
    return strtoll(cs_cell_text(r, at, column), NULL, 10);
}
const char *cs_cell_text(const struct cs_rows *r, size_t at, size_t column)
{
    return (const char *)cs_cell(r, at, column).ptr;
}

/* --- Decisions -------------------------------------------------------------------------------- */

enum cs_rc __wrap_cs_decision_proof(const char *invitation_id, const char *view_token,
                                    const char *code, uint8_t out[CS_SHA256_SIZE],
                                    struct cs_err *err)
{
    (void)invitation_id;
    (void)err;
    assert(view_token[0] != '\0' && strlen(view_token) <= 128 && strlen(code) == 8);
    memset(out, 0, CS_SHA256_SIZE);
    out[0] = (uint8_t)(code[0] == 'A');
    return CS_OK;
}
Cs__Common__SealedText *verdict_seal(struct call *c, struct cs_db *db, const char *person_id,
                                     const char *text)
{
    (void)c;
    (void)db;
    (void)person_id;
    assert(text == NULL || strlen(text) <= COMMENT);
    return NULL;
}
void verdict_decide(struct call *c, const char *request_id, Cs__Commands__DecisionSubmitted *m)
{
    assert(strcmp(request_id, PROJECT) == 0 && m->n_factors == 1);
    assert(m->factors[0]->email_token->proof.len == CS_SHA256_SIZE);
    handed_on++;
    answer_json(c, 202, json_object());
}
void verdict_refuse(struct call *c, const struct refused *r)
{
    assert(r->code != NULL && r->approver_id != NULL && r->organization_id != NULL);
    answer_problem(c, 409, r->code, NULL, "no");
}
void verdict_refusal(struct call *c, const char *code)
{
    assert(code != NULL);
    answer_problem(c, 409, code, NULL, "no");
}

/* --- Freezes and Configuration: nothing is written -------------------------------------------- */

static void is_whole(const Cs__Config__ConfigChanged *m)
{
    ProtobufCMessage *body = NULL;
    CS_AUTO(cs_arena) a = cs_arena_new(ARENA);
    assert(cs_uuid_valid(m->entity_id) && strcmp(m->organization_id, ORGANIZATION) == 0);
    assert(m->revision > 0 && m->changed_by != NULL && m->n_signatures <= SIGNATURES);
    for (size_t i = 0; i < m->n_signatures; i++)
        assert(m->signatures[i]->key_id != NULL && m->signatures[i]->sig.data != NULL);
    assert(view_descriptor(m->kind) != NULL);
    assert(cs_message_unpack(view_descriptor(m->kind), cs_field_bytes(&m->body), a, &body, NULL) ==
           CS_OK);
}

enum cs_rc config_writer_apply(struct config_writer *w, struct cs_db *db,
                               const struct config_write *what, struct cs_err *err)
{
    (void)w;
    (void)db;
    assert(strcmp(what->client, "127.0.0.1") == 0);
    for (size_t i = 0; i < what->n; i++) {
        is_whole(what->changes[i]);
        handed_on++;
    }
    for (size_t i = 0; i < what->n_people; i++)
        assert(cs_uuid_valid(what->people[i].user_id) && what->people[i].name != NULL &&
               what->people[i].email != NULL);
    for (size_t i = 0; i < what->n_webhooks; i++)
        assert(cs_uuid_valid(what->webhooks[i].webhook_id));
    return cs_err_code(err, CS_RETRY, "fuzz.nothing", "nothing is written here");
}
void access_client(const struct call *c, char out[CALLER_ADDRESS])
{
    (void)c;
    memcpy(out, "127.0.0.1", sizeof("127.0.0.1"));
}
void drafts_create(struct call *c, const struct changes *ch, unsigned missing)
{
    (void)ch;
    (void)missing;
    answer_problem(c, 500, NULL, NULL, "nobody asked for a draft");
    abort();
}
unsigned cs_evidence_missing(const struct cs_trust *trust,
                             const struct Cs__Config__ConfigChanged *cc,
                             const struct Cs__Config__SigningPolicy *p, int64_t at_ms)
{
    (void)trust;
    (void)cc;
    (void)p;
    (void)at_ms;
    return 0;
}
bool cs_evidence_late(const struct Cs__Config__ConfigChanged *cc,
                      const struct Cs__Config__SigningPolicy *p, int64_t at_ms)
{
    (void)cc;
    return p->not_after_ms > 0 && at_ms > p->not_after_ms;
}
bool relay_flush(struct relay *r, int timeout_ms)
{
    (void)r;
    return timeout_ms > 0;
}
int64_t relay_waiting(struct relay *r)
{
    (void)r;
    return 0;
}
void revocations_poll_now(struct revocations *r)
{
    (void)r;
}
enum cs_rc renames_record(struct call *c, struct changes *ch, struct cs_err *err)
{
    (void)c;
    (void)err;
    assert(ch->n <= CHANGES_MAX && ch->n_people <= CHANGES_MAX);
    return CS_OK;
}

enum cs_rc distinct_people_check(struct call *c, struct cs_db *db,
                                 const struct distinct_people_input *p, struct cs_err *err)
{
    (void)c;
    (void)db;
    (void)err;
    for (size_t i = 0; i < p->n_changes; i++)
        assert(p->changes[i]->kind != CS__CONFIG__ENTITY_KIND__ENTITY_FREEZE);
    return CS_OK;
}
enum cs_rc cs_evidence_binds(const struct cs_trust *trust,
                             const struct Cs__Config__ConfigChanged *cc,
                             const struct Cs__Config__SigningPolicy *p, int64_t at_ms,
                             struct cs_err *err)
{
    (void)trust;
    (void)at_ms;
    assert(p->revision == cc->revision);
    return p->quorum % 2 == 0 ? CS_OK
                              : cs_err_code(err, CS_DENIED, "fuzz.signatures", "it does not bind");
}
unsigned cs_evidence_administrators(const struct cs_trust *trust, const char *kind,
                                    const struct Cs__Config__ConfigChanged *cc, int64_t at_ms,
                                    char names[CS_ADMINISTRATOR_NAMES])
{
    (void)trust;
    (void)kind;
    (void)at_ms;
    (void)names;
    return (unsigned)cc->n_signatures;
}
unsigned cs_freeze_signatures(const struct cs_trust *trust, const struct cs_thaw_scope *reach,
                              const Cs__Config__Freeze *f)
{
    (void)trust;
    (void)reach;
    assert(f->kind[0] != '\0');
    return CS_THAW_SIGNATURES;
}
enum cs_rc cs_freeze_validate(const struct cs_trust *trust, const struct cs_thaw_scope *reach,
                              const Cs__Config__ConfigChanged *m, const Cs__Config__Freeze *f,
                              bool frozen, struct cs_err *err)
{
    (void)trust;
    (void)reach;
    (void)frozen;
    (void)err;
    assert(f->revision == m->revision);
    return CS_OK;
}
enum cs_rc cs_thaw_scope_add(struct cs_thaw_scope **list, const struct cs_trust *trust,
                             const Cs__Config__ConfigChanged *m,
                             const Cs__Config__SigningPolicy *policy, struct cs_err *err)
{
    (void)list;
    (void)trust;
    (void)m;
    (void)policy;
    (void)err;
    return CS_OK;
}
void cs_thaw_scope_free(struct cs_thaw_scope *list)
{
    assert(list == NULL);
}
const char *cs_reloader_environment(const struct cs_reloader *l)
{
    (void)l;
    return "fuzz";
}
struct cs_trust *cs_reloader_trust(struct cs_reloader *l)
{
    (void)l;
    return NULL;
}
void cs_reloader_poll_now(struct cs_reloader *l)
{
    (void)l;
}
void cs_trust_freep(struct cs_trust **t)
{
    *t = NULL;
}

enum cs_rc cs_trust_floor(const struct cs_trust *t, const char *organization_id, const char *pool,
                          struct cs_bytes spki_sha256, struct cs_floor *out, struct cs_err *err)
{
    (void)t, (void)organization_id, (void)pool, (void)spki_sha256, (void)out;
    return cs_err_set(err, CS_DENIED, "no registry");
}

bool passkey_factor_add(struct call *c, const struct invitation *i, struct passkey_factor *storage,
                        Cs__Commands__DecisionSubmitted *m)
{
    (void)c, (void)i, (void)storage, (void)m;
    return true;
}

const char *two_factor_check_change(const struct call *c,
                                    const Cs__Config__Organization *organization)
{
    (void)c, (void)organization;
    return NULL;
}

bool protection_check_changes(struct call *c, const struct changes *ch)
{
    (void)c, (void)ch;
    return true;
}

unsigned protection_enrolled_administrators(struct call *c)
{
    (void)c;
    return 0;
}

bool key_ownership_check_changes(struct call *c, struct changes *ch)
{
    (void)c, (void)ch;
    return true;
}

enum cs_rc key_ownership_check_certificate(struct call *c, const Cs__Config__Certificate *m,
                                           const char **alert, struct cs_err *err)
{
    (void)c, (void)m, (void)alert;
    return cs_err_set(err, CS_DENIED, "no registry");
}

/* --- Resume ----------------------------------------------------------------------------------- */

const char *cs_option_text(const struct cs_options *o, const char *name)
{
    (void)o;
    assert(strcmp(name, "topics.pools") == 0);
    return "default, hsm,,third";
}
enum cs_rc request_command(struct gateway *g, const char *request_id, ProtobufCMessage *m,
                           struct cs_err *err)
{
    (void)g;
    (void)m;
    (void)err;
    assert(strcmp(request_id, "default") == 0 || strcmp(request_id, "hsm") == 0 ||
           strcmp(request_id, "third") == 0);
    handed_on++;
    return CS_OK;
}

/* --- the configuration ------------------------------------------------------------------------ */

static void add(Cs__Config__EntityKind kind, const char *id, ProtobufCMessage *body)
{
    Cs__Config__ConfigChanged m = CS__CONFIG__CONFIG_CHANGED__INIT;
    m.organization_id = cs_field_text(ORGANIZATION);
    m.kind = kind;
    m.entity_id = cs_field_text(id);
    m.revision = 1;
    m.body = cs_field_data(packed(body, kept));
    assert(view_apply(gateway.view, NULL, &m, NULL) == CS_OK);
}

static void configure(void)
{
    static char *roles[1];
    Cs__Config__Project project = CS__CONFIG__PROJECT__INIT;
    Cs__Config__SigningPolicy policy = CS__CONFIG__SIGNING_POLICY__INIT;
    Cs__Config__Freeze freeze = CS__CONFIG__FREEZE__INIT;
    kept = cs_arena_new(ARENA);
    gateway.view = view_new();
    assert(kept != NULL && gateway.view != NULL);
    cs_log_init("fuzz", CS_LOG_ERROR);
    roles[0] = cs_field_text("global-administrator");
    user.id = cs_field_text(USER);
    user.organization_id = cs_field_text(ORGANIZATION);
    user.slug = cs_field_text("ada");
    user.roles = roles;
    user.n_roles = 1;
    add(CS__CONFIG__ENTITY_KIND__ENTITY_USER, USER, &user.base);
    project.id = cs_field_text(PROJECT);
    project.organization_id = cs_field_text(ORGANIZATION);
    project.slug = cs_field_text("hello");
    add(CS__CONFIG__ENTITY_KIND__ENTITY_PROJECT, PROJECT, &project.base);
    policy.id = cs_field_text(POLICY);
    policy.organization_id = cs_field_text(ORGANIZATION);
    policy.project_id = cs_field_text(PROJECT);
    policy.slug = cs_field_text("release");
    policy.revision = 1;
    add(CS__CONFIG__ENTITY_KIND__ENTITY_SIGNING_POLICY, POLICY, &policy.base);
    freeze.id = cs_field_text(FREEZE);
    freeze.organization_id = cs_field_text(ORGANIZATION);
    freeze.kind = cs_field_text("policy");
    freeze.target = cs_field_text(POLICY);
    freeze.by = cs_field_text("bob");
    freeze.reason = cs_field_text("a laptop is gone");
    freeze.revision = 1;
    add(CS__CONFIG__ENTITY_KIND__ENTITY_FREEZE, FREEZE, &freeze.base);
}

/* The first byte selects the call, and the rest is its body. Resume has no body and uses it as
 * the pool name. */
int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static const struct {
        char letter;
        void (*handler)(struct call *c);
    } calls[] = {{'D', handle_decision},
                 {'F', handle_freeze},
                 {'T', handle_thaw},
                 {'C', handle_configuration_change},
                 {'R', handle_pin_resume}};
    CS_AUTO(cs_arena) a = cs_arena_new(ARENA);
    CS_AUTO_BUF body = CS_BUF_INIT(BODY);
    size_t which = 0;
    if (kept == NULL)
        configure();
    if (a == NULL || size == 0 || cs_buf_add(&body, data + 1, size - 1, NULL) != CS_OK)
        return 0;
    while (which < 4 && calls[which].letter != (char)data[0])
        which++;
    struct call c = {.g = &gateway, .a = a, .known = true, .body = body};
    memcpy(c.route.organization, ORGANIZATION, sizeof(ORGANIZATION));
    memcpy(c.route.request, FREEZE, sizeof(FREEZE));
    memcpy(c.route.pool, data + 1, size - 1 < ROUTE_NAME ? size - 1 : ROUTE_NAME - 1);
    c.who.user = &user;
    c.who.token = &token;
    answered = handed_on = 0;
    c.json = calls[which].letter == 'R' ? NULL : answer_body(&c);
    if (c.json != NULL || calls[which].letter == 'R')
        calls[which].handler(&c);
    json_decref(c.json);
    assert(answered == 1 && handed_on <= 2000);
    body = c.body;
    return 0;
}
