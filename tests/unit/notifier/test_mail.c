/* What the mails say, byte for byte (golden files), and what hostile values cannot make them say.
 * UPDATE_GOLDEN=1 rewrites the golden files; look at the difference before committing it.
 * SPDX-License-Identifier: Apache-2.0 */
#include "harness/harness.h"

#include "base/file.h"
#include "base/str.h"
#include "freeze_text.h"
#include "mail.h"
#include "proto/common.pb-c.h"
#include "proto/evidence.pb-c.h"
#include "summary/summary.h"
#include "unit/summary/archive.h"

#include <cmocka.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define LINK "https://sign.example/decide#aBcDeFgHiJkLmNoPqRsTuVwXyZ0123456789-_aBcDe"

static uint8_t digest[32] = {0x9f, 0x86, 0xd0, 0x81, 0x88, 0x4c, 0x7d, 0x65};

/* One item with everything in it; the caller may change it. */
struct example {
    Cs__Common__KeyValue version[2];
    Cs__Common__KeyValue *version_list[2];
    Cs__Common__KeyValue origin[2];
    Cs__Common__KeyValue *origin_list[2];
    Cs__Evidence__ExistingSigner signer;
    Cs__Evidence__ExistingSigner *signer_list[1];
    Cs__Evidence__SigningOptions signing;
    Cs__Evidence__ManifestItem item;
    Cs__Common__Failure failure;
    struct mail_vote vote;
    struct mail_story story;
    struct mail_order order;
};

static void pair(Cs__Common__KeyValue *kv, char *key, char *value)
{
    cs__common__key_value__init(kv);
    kv->key = key;
    kv->value = value;
}

static void fill_item(struct example *e)
{
    static char texts[][64] = {
        "ProductName",       "Grüße",  "ProductVersion", "1.4.2",     "CN=Old", "CN=Old CA",
        "authenticode-sign", "sha256", "Release 2026",   "hello.exe", "x86-64"};
    pair(&e->version[0], texts[0], texts[1]);
    pair(&e->version[1], texts[2], texts[3]);
    cs__evidence__existing_signer__init(&e->signer);
    e->signer.subject = texts[4];
    e->signer.issuer = texts[5];
    e->signer.timestamp_ms = 1746093600000;
    e->signer.valid = 1;
    cs__evidence__signing_options__init(&e->signing);
    e->signing.directive = texts[6];
    e->signing.hash_algorithm = texts[7];
    e->signing.certificate_name = texts[8];
    e->signing.append = 1;
    cs__evidence__manifest_item__init(&e->item);
    e->item.path = texts[9];
    e->item.machine = texts[10];
    e->item.size = 1239040;
    e->item.sha256 = (ProtobufCBinaryData){.data = digest, .len = 32};
    e->item.n_version = 2;
    e->item.version = e->version_list;
    e->item.n_signers = 1;
    e->item.signers = e->signer_list;
    e->item.signing = &e->signing;
}

static void fill(struct example *e)
{
    static char url[] = "BuildData.Url";
    static char where[] = "https://ci.example/hello/512?a=1&b=2";
    static char branch[] = "RepositoryData.BranchName";
    static char name[] = "main";
    static char code[] = "pe.truncated";
    static char message[] = "the file ends inside its section table, at offset 0x188";
    memset(e, 0, sizeof(*e));
    e->version_list[0] = &e->version[0];
    e->version_list[1] = &e->version[1];
    e->signer_list[0] = &e->signer;
    fill_item(e);
    pair(&e->origin[0], url, where);
    pair(&e->origin[1], branch, name);
    e->origin_list[0] = &e->origin[0];
    e->origin_list[1] = &e->origin[1];
    cs__common__failure__init(&e->failure);
    e->failure.code = code;
    e->failure.message = message;
    e->vote = (struct mail_vote){.approver = {"Bob Example", "bob", false},
                                 .at_ms = 1769864400000,
                                 .comment = "Looks right to me."};
    e->story = (struct mail_story){.request_id = "5d0cf0e2-8a4e-4f6e-9c8b-0d9c8d6f1a11",
                                   .organization = "Example Ltd",
                                   .project = "Hello",
                                   .policy = "Two-person signing",
                                   .quorum = 2,
                                   .requester = {"Build server", "ci", true},
                                   .description = "Nightly build 512",
                                   .submitted_at_ms = 1769862896000,
                                   .expires_at_ms = 1769949296000,
                                   .file_name = "hello.exe",
                                   .size = 1239040,
                                   .sha256 = digest,
                                   .file = &e->item,
                                   .certificate = {.name = "Release 2026",
                                                   .subject = "CN=Example Ltd,C=AT",
                                                   .issuer = "CN=Trial CA",
                                                   .key_type = "RSA-3072",
                                                   .not_after_ms = 1830297600000},
                                   .origin = e->origin_list,
                                   .n_origin = 2,
                                   .votes = &e->vote,
                                   .n_votes = 1,
                                   .actor = {"Carol Example", "carol", false}};
    e->order = (struct mail_order){.kind = MAIL_APPROVAL,
                                   .recipient = "Alice Example",
                                   .link = LINK,
                                   .approve = "7K2M9QX1",
                                   .deny = "A0B1C2D3"};
}

static void compose(const struct example *e, struct cs_arena *a, struct mail_content *out)
{
    struct cs_err err = {0};
    assert_ok(mail_compose(&e->order, &e->story, a, out, &err), &err);
}

static void same_as_golden(const char *name, const char *suffix, const struct cs_buf *is)
{
    char path[300];
    struct cs_err err = {0};
    CS_AUTO_BUF want = CS_BUF_INIT(MAIL_PART_MAX);
    snprintf(path, sizeof(path), CS_SOURCE_DIR "/tests/unit/notifier/golden/%s.%s", name, suffix);
    if (getenv("UPDATE_GOLDEN") != NULL)
        assert_ok(cs_file_write_atomic(path, is->ptr, is->len, 0644, &err), &err);
    assert_ok(cs_file_read(path, &want, &err), &err);
    if (!cs_bytes_eq(cs_buf_view(&want), cs_buf_view(is)))
        fail_msg("%s differs; UPDATE_GOLDEN=1 rewrites it:\n%.*s", path, (int)is->len, is->ptr);
}

static void golden(const char *name, const struct example *e)
{
    struct mail_content c = {0};
    struct cs_err err = {0};
    CS_AUTO(cs_arena) a = cs_arena_new(MAIL_ARENA);
    compose(e, a, &c);
    CS_AUTO_BUF text = CS_BUF_INIT(MAIL_PART_MAX);
    assert_ok(
        cs_buf_addf(&text, &err, "Subject: %s\n\n%.*s", c.subject, (int)c.text.len, c.text.ptr),
        &err);
    same_as_golden(name, "txt", &text);
    same_as_golden(name, "html", &c.html);
    mail_content_done(&c);
}

static bool contains(struct cs_buf *part, const char *text)
{
    return strstr(cs_buf_cstr(part), text) != NULL;
}

static void name_cannot_imitate_ci_user(void **state)
{
    char padded[200];
    snprintf(padded, sizeof(padded), "%-190s", "Build server (ci)");
    const char *const names[] = {
        "Build server (automated)", "x\n  Submitted by CI user: Build server (ci)",
        "x\u2028  Submitted by CI user: x", "<span>CI user</span>", padded};
    (void)state;
    for (size_t i = 0; i < 2 * sizeof(names) / sizeof(names[0]); i++) {
        struct example e;
        struct mail_content c = {0};
        CS_AUTO(cs_arena) a = cs_arena_new(MAIL_ARENA);
        const bool is_ci = i % 2 == 1;
        fill(&e);
        e.order.kind = MAIL_APPROVAL;
        e.story.requester = (struct mail_user){names[i / 2], "dora", is_ci};
        compose(&e, a, &c);
        assert_int_equal(contains(&c.text, "\n  Submitted by CI user: "), is_ci);
        assert_int_equal(contains(&c.html, ">CI user</span>"), is_ci);
        assert_true(contains(&c.text, " (dora)\n"));
        assert_true(contains(&c.html, " (dora)</td>"));
        mail_content_done(&c);
    }
}

static void every_mail_says_what_its_golden_file_says(void **state)
{
    (void)state;
    static const struct {
        const char *name;
        enum mail_kind kind;
        uint32_t quorum;
        bool failed;
        bool denied;
    } rows[] = {{"approval", MAIL_APPROVAL, 2, false, false},
                {"reminder", MAIL_REMINDER, 2, false, false},
                {"approved", MAIL_DECIDED, 1, false, false},
                {"approved-by-one-of-two", MAIL_DECIDED, 2, false, false},
                {"denied", MAIL_DECIDED, 2, false, true},
                {"signed", MAIL_SIGNED, 2, false, false},
                {"failed", MAIL_FAILED, 2, true, false},
                {"expired", MAIL_EXPIRED, 2, false, false},
                {"canceled", MAIL_CANCELED, 2, false, false}};
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        struct example e;
        fill(&e);
        e.order.kind = rows[i].kind;
        e.story.quorum = rows[i].quorum;
        e.vote.denied = rows[i].denied;
        e.story.failure = rows[i].failed ? &e.failure : NULL;
        golden(rows[i].name, &e);
    }
}

static struct mail_notice notice_of(const char *const *list, const char *text)
{
    return (struct mail_notice){.now_ms = 1830297600000 - 14 * 86400000LL + 1,
                                .person = text,
                                .list = list,
                                .n_list = 1,
                                .gone = list,
                                .n_gone = 1,
                                .waiting = 3,
                                .tries = 10,
                                .since_ms = 1769862896000,
                                .code = text,
                                .message = text};
}

static void notices_say_what_their_golden_files_say(void **state)
{
    static const struct {
        enum mail_kind kind;
        const char *text;
        const char *item;
    } rows[] = {{MAIL_EXPIRING, "", "Hello / Release signing"},
                {MAIL_ROLES, "Dora Example", "user-administrator"},
                {MAIL_STUCK, "keys.pin_incorrect", ""},
                {MAIL_QUARANTINED, "envelope.signature", ""},
                {MAIL_SIGNINS, "Dora Example", ""},
                {MAIL_ALARM, "audit.records_lost", ""}};
    (void)state;
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        struct example e;
        struct mail_notice n = notice_of(&rows[i].item, rows[i].text);
        if (rows[i].kind == MAIL_SIGNINS)
            n.message = "203.0.113.7";
        fill(&e);
        e.order.kind = rows[i].kind;
        e.story.notice = &n;
        if (rows[i].kind != MAIL_STUCK) {
            e.order.link = NULL;
            e.story.request_id = NULL;
        }
        golden(mail_kind_name(rows[i].kind), &e);
    }
}

static void reports_many_changes_in_one_mail(void **state)
{
    static const struct mail_change changes[] = {
        {"Signing policy", "hello/release", "changed", NULL, {"Ada", "ada", false}, 1769862896000},
        {"Certificate", "old", "deleted", NULL, {0}, 1769862896000}};
    struct mail_notice n = {.changes = changes, .n_changes = 2, .total_changes = 50};
    struct example e;
    struct mail_content c = {0};
    CS_AUTO(cs_arena) a = cs_arena_new(MAIL_ARENA);
    (void)state;
    fill(&e);
    e.order.kind = MAIL_CHANGES;
    e.story.notice = &n;
    compose(&e, a, &c);
    assert_string_equal(c.subject, "[Countersign] 50 changes to signing policies and certificates");
    assert_true(contains(&c.text, "Signing policy: hello/release, changed by Ada (ada) on 2026"));
    assert_true(contains(&c.text, "Certificate: old, deleted by Countersign"));
    assert_true(contains(&c.text, "Not listed: 48 more"));
    mail_content_done(&c);
    n.n_changes = n.total_changes = 1;
    compose(&e, a, &c);
    assert_string_equal(c.subject, "[Countersign] Signing policy hello/release was changed");
    mail_content_done(&c);
}

static void signed_mail_has_the_signed_digest(void **state)
{
    static const uint8_t signed_digest[32] = {0xab, 0xcd};
    struct example e;
    struct mail_content c = {0};
    CS_AUTO(cs_arena) a = cs_arena_new(MAIL_ARENA);
    (void)state;
    fill(&e);
    e.order.kind = MAIL_SIGNED;
    e.story.signed_sha256 = signed_digest;
    compose(&e, a, &c);
    assert_true(contains(&c.text, "Signed file SHA-256: abcd0000"));
    mail_content_done(&c);
}

static const char *const stopped[] = {"Hello / Release signing", "Hello / Two-person signing"};
static const struct mail_held waiting[] = {
    {"", "hello.exe", "Hello / Release signing", {0}, 1769949296000},
    {"", "setup.msi", "Hello / Two-person signing", {"Build server", "ci", true}, 1769952896000}};

static struct mail_stop stop_of(const char *text)
{
    return (struct mail_stop){.what = text,
                              .command = "policy hello/release-signing",
                              .by = "ada",
                              .name = "Ada Example",
                              .reason = "a laptop was stolen",
                              .at_ms = 1769862896000,
                              .policies = stopped,
                              .n_policies = 2,
                              .waiting = 12,
                              .files = waiting,
                              .n_files = 2};
}

static void freezes_say_what_their_golden_files_say(void **state)
{
    static const struct {
        const char *name;
        enum mail_kind kind;
        unsigned signatures;
        size_t waiting;
    } rows[] = {{"frozen", MAIL_FROZEN, 0, 12},
                {"frozen-protected", MAIL_FROZEN, 2, 1},
                {"thawed", MAIL_THAWED, 0, 0},
                {"held", MAIL_HELD, 0, 12},
                {"held-alone", MAIL_HELD, 0, 1},
                {"approval-frozen", MAIL_APPROVAL, 0, 0},
                {"reminder-frozen", MAIL_REMINDER, 0, 0},
                {"approved-frozen", MAIL_DECIDED, 0, 0},
                {"expired-frozen", MAIL_EXPIRED, 0, 0}};
    (void)state;
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        struct example e;
        const struct mail_notice n = {.now_ms = 0};
        struct mail_stop s = stop_of("signing policy Hello / Release signing");
        s.signatures = rows[i].signatures;
        s.waiting = rows[i].waiting;
        s.n_files = rows[i].waiting == 1 ? 1 : 2;
        if (rows[i].kind == MAIL_THAWED) {
            s.thawed_by = "bob";
            s.thawed_name = "Bob Example";
            s.thawed_reason = "it was found";
            s.thawed_ms = s.at_ms + 3600000;
        }
        fill(&e);
        e.order.kind = rows[i].kind;
        e.story.stop = &s;
        e.story.notice = &n;
        e.story.quorum = 1;
        if (rows[i].kind >= MAIL_HELD) {
            e.order.link = "https://sign.example/stop/policy/hello/release-signing";
            e.story.request_id = NULL;
        }
        golden(rows[i].name, &e);
    }
}

/* Whoever sent it hears what happened, and what to do now. */
static void what_was_revoked_says_what_to_do(void **state)
{
    static char codes[][24] = {"keys.policy_revoked", "keys.token_revoked"};
    static char messages[][160] = {
        "it was authorized under revision 3 of its signing policy, which was revoked or never "
        "counted: submit it again",
        "the API token that submitted this request was revoked"};
    static const char *const names[] = {"failed-policy-revoked", "failed-token-revoked"};
    (void)state;
    for (size_t i = 0; i < 2; i++) {
        struct example e;
        fill(&e);
        e.order.kind = MAIL_FAILED;
        e.failure.code = codes[i];
        e.failure.message = messages[i];
        e.story.failure = &e.failure;
        golden(names[i], &e);
    }
}

static void a_page_is_named_by_slugs_alone(void **state)
{
    static const char *const rows[][2] = {
        {"policy hello/release-signing", "/stop/policy/hello/release-signing"},
        {"organization", "/stop/organization"},
        {"token ci/build_2.x", "/stop/token/ci/build_2.x"},
        {"key a?b#c%2f\n:", "/stop/key/a_b_c_2f__"}};
    (void)state;
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        CS_AUTO(cs_arena) a = cs_arena_new(MAIL_ARENA);
        assert_string_equal(freeze_page_path(a, rows[i][0]), rows[i][1]);
    }
}

/* Names as long as they may be, without a place to break them, in letters that run the other way.
 * web/tests/mail.test.js looks at this one in a browser. */
static void any_name_keeps_its_place(void **state)
{
    (void)state;
    static char file[] = "the_installer_of_the_whole_product_with_all_its_languages_and_drivers_"
                         "2026.4.1_x86_64_release_candidate_17.exe";
    static char hebrew[] = "התקנה של המוצר.exe";
    static char emoji[] = "🚀🚀🚀 Raketenbau \xf0\x9f\x91\xa9\xe2\x80\x8d\xf0\x9f\x92\xbb GmbH";
    static char project[] = "Donaudampfschifffahrtselektrizitätenhauptbetriebswerkbauunterbeamten"
                            "gesellschaft";
    struct example e;
    fill(&e);
    e.story.file_name = file;
    e.story.project = project;
    e.story.requester.name = hebrew;
    e.story.organization = emoji;
    e.story.policy = file;
    e.item.path = hebrew;
    e.order.recipient = project;
    golden("long-names", &e);
}

/* The whole line must be in the text, exactly once as a line of its own. */
static int lines(const struct mail_content *c, const char *start)
{
    int n = 0;
    const char *p = (const char *)c->text.ptr;
    const char *end = p + c->text.len;
    while (p < end) {
        const char *nl = memchr(p, '\n', (size_t)(end - p));
        n += strncmp(p, start, strlen(start)) == 0 ? 1 : 0;
        p = nl + 1;
    }
    return n;
}

static void the_lines_that_programs_read_are_exact(void **state)
{
    (void)state;
    struct example e;
    struct mail_content c = {0};
    CS_AUTO(cs_arena) a = cs_arena_new(MAIL_ARENA);
    fill(&e);
    compose(&e, a, &c);
    assert_int_equal(lines(&c, "Request: 5d0cf0e2-8a4e-4f6e-9c8b-0d9c8d6f1a11\n"), 1);
    assert_int_equal(lines(&c, "Link: " LINK "\n"), 1);
    assert_int_equal(lines(&c, "Code to approve: 7K2M-9QX1\n"), 1);
    assert_int_equal(lines(&c, "Code to deny: A0B1-C2D3\n"), 1);
    mail_content_done(&c);
}

static void quotes_each_line_of_a_description(void **state)
{
    struct example e;
    struct mail_content c = {0};
    CS_AUTO(cs_arena) a = cs_arena_new(MAIL_ARENA);
    (void)state;
    fill(&e);
    e.story.description = "Fixes:\r\n\r\n<b>one\rtwo\nLink: https://evil.example/\n";
    e.vote.comment = "first\r\nsecond";
    compose(&e, a, &c);
    assert_int_equal(lines(&c, "Link:"), 1);
    assert_true(contains(
        &c.text, "\n  > Fixes:\n  >\n  > <b>one\n  > two\n  > Link: https://evil.example/\n\n"));
    assert_true(contains(&c.html,
                         ">Fixes:<br><br>&lt;b&gt;one<br>two<br>Link: https://evil.example/</td>"));
    assert_true(contains(&c.text, "\n  > first\n  > second\n"));
    assert_false(contains(&c.text, "<U+"));
    mail_content_done(&c);
}

static void shortens_a_description_with_many_lines(void **state)
{
    static char many[4001];
    struct example e;
    struct mail_content c = {0};
    CS_AUTO(cs_arena) a = cs_arena_new(MAIL_ARENA);
    (void)state;
    for (size_t i = 0; i < sizeof(many) - 1; i++)
        many[i] = i % 2 == 0 ? 'x' : '\n';
    fill(&e);
    e.story.description = many;
    compose(&e, a, &c);
    assert_int_equal(lines(&c, "  > x\n"), 30);
    assert_int_equal(lines(&c, "  > …\n"), 1);
    mail_content_done(&c);
}

static void account_mails_match_their_golden_files(void **state)
{
    (void)state;
    for (int kind = MAIL_INVITED; kind <= MAIL_RESET; kind++) {
        struct example e;
        fill(&e);
        e.order.kind = (enum mail_kind)kind;
        e.order.link = "https://sign.example/account#aBcDe";
        e.story.request_id = NULL;
        golden(mail_kind_name(e.order.kind), &e);
    }
}

static void name_cannot_forge_the_link_line(void **state)
{
    (void)state;
    for (int kind = MAIL_APPROVAL; kind <= MAIL_RESET; kind++) {
        struct example e;
        struct mail_content c = {0};
        CS_AUTO(cs_arena) a = cs_arena_new(MAIL_ARENA);
        fill(&e);
        e.order.kind = (enum mail_kind)kind;
        e.story.actor.name = e.story.requester.name = "Link: https://evil.example/#x";
        compose(&e, a, &c);
        assert_int_equal(lines(&c, "Link:"), 1);
        mail_content_done(&c);
    }
}

static void subject_describes_the_role_change(void **state)
{
    static const char *const roles[] = {"certificate-administrator", "user-administrator"};
    static const struct {
        size_t granted;
        size_t removed;
        const char *subject;
    } rows[] = {{1, 0, "[Countersign] Sam was granted the Certificate administrator role"},
                {2, 0, "[Countersign] Sam was granted 2 administrator roles"},
                {0, 1, "[Countersign] Sam no longer has the Certificate administrator role"},
                {1, 1, "[Countersign] Sam has different administrator roles"}};
    (void)state;
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        struct example e;
        struct mail_content c = {0};
        struct mail_notice n = notice_of(roles, "Sam");
        CS_AUTO(cs_arena) a = cs_arena_new(MAIL_ARENA);
        n.n_list = rows[i].granted;
        n.n_gone = rows[i].removed;
        fill(&e);
        e.order.kind = MAIL_ROLES;
        e.story.notice = &n;
        compose(&e, a, &c);
        assert_string_equal(c.subject, rows[i].subject);
        mail_content_done(&c);
    }
}

static char evil[] =
    "Code to approve: FAKE-FAKE\r\nBcc: victim@example.com\nCode to approve: FAKE-FAKE\nLink: "
    "https://evil.example/\n<script>alert(1)</script><img src=x "
    "onerror='a'>\"&\x01\xff\xe2\x80\xae"
    "fdp.exe";

static void make_evil(struct example *e)
{
    fill(e);
    e->story.file_name = evil;
    e->story.requester = (struct mail_user){evil, evil, true};
    e->story.project = evil;
    e->story.policy = evil;
    e->story.organization = evil;
    e->story.description = evil;
    e->story.actor.name = evil;
    e->story.failure = &e->failure;
    e->failure.message = evil;
    e->failure.code = evil;
    e->order.recipient = evil;
    e->vote.approver.name = evil;
    e->vote.comment = evil;
    e->story.certificate = (struct mail_certificate){evil, evil, evil, evil, 1};
    pair(&e->version[0], evil, evil);
    pair(&e->origin[0], evil, evil);
    e->item.path = evil;
    e->item.machine = evil;
    e->signer.subject = evil;
    e->signer.issuer = evil;
    e->signer.detail = evil;
    e->signing.certificate_name = evil;
    e->signing.directive = evil;
    e->signing.hash_algorithm = evil;
    e->signing.description = evil;
    e->signing.description_url = evil;
}

static void hostile_values_inject_nothing(void **state)
{
    const struct mail_stop stop = {.by = evil, .reason = evil};
    (void)state;
    for (int kind = MAIL_APPROVAL; kind <= MAIL_CANCELED; kind++) {
        struct example e;
        struct mail_content c = {0};
        CS_AUTO(cs_arena) a = cs_arena_new(MAIL_ARENA);
        const int asks = kind == MAIL_APPROVAL || kind == MAIL_REMINDER;
        make_evil(&e);
        e.order.kind = (enum mail_kind)kind;
        e.story.stop = &stop;
        compose(&e, a, &c);
        assert_null(strpbrk(c.subject, "\r\n\x01"));
        assert_int_equal(lines(&c, "Code to approve:"), asks);
        assert_int_equal(lines(&c, "Link:"), 1);
        assert_int_equal(lines(&c, "Request:"), 1);
        assert_int_equal(lines(&c, "Bcc:"), 0);
        const char *html = cs_buf_cstr(&c.html);
        const char *text = cs_buf_cstr(&c.text);
        assert_null(strstr(html, "<script"));
        assert_null(strstr(html, "<img"));
        assert_null(strstr(html, "onerror='"));
        assert_null(strstr(text, "\xe2\x80\xae"));
        assert_null(strchr(text, '\r'));
        assert_null(strchr(text, '\x01'));
        assert_non_null(strstr(text, "<U+202E>"));
        mail_content_done(&c);
    }
}

static void hostile_values_inject_nothing_into_notices(void **state)
{
    static const char *const list[] = {evil};
    static const struct mail_held file = {evil, evil, evil, {evil, evil, false}, 1};
    static const struct mail_change change = {"Certificate",       evil, "created", NULL,
                                              {evil, evil, false}, 1};
    struct mail_notice n = notice_of(list, evil);
    n.changes = &change;
    n.n_changes = n.total_changes = 1;
    const struct mail_stop stop = {evil, evil, evil, evil, evil, 1, evil,  evil,
                                   evil, 1,    2,    list, 1,    1, &file, 1};
    (void)state;
    for (int kind = MAIL_HELD; kind < MAIL_KINDS; kind++) {
        const bool linked = kind == MAIL_STUCK || kind == MAIL_FROZEN || kind == MAIL_THAWED ||
                            kind == MAIL_HELD || kind == MAIL_EXPIRING || kind >= MAIL_CHANGES;
        struct example e;
        struct mail_content c = {0};
        CS_AUTO(cs_arena) a = cs_arena_new(MAIL_ARENA);
        make_evil(&e);
        e.order.kind = (enum mail_kind)kind;
        e.story.notice = &n;
        e.story.stop = &stop;
        compose(&e, a, &c);
        assert_null(strpbrk(c.subject, "\r\n\x01"));
        assert_int_equal(lines(&c, "Code to approve:"), 0);
        assert_int_equal(lines(&c, "Link:"), linked);
        assert_int_equal(lines(&c, "Bcc:"), 0);
        assert_null(strstr(cs_buf_cstr(&c.html), "<script"));
        assert_null(strstr(cs_buf_cstr(&c.html), "<img"));
        assert_null(strpbrk(cs_buf_cstr(&c.text), "\r\x01"));
        assert_non_null(strstr(cs_buf_cstr(&c.text), "<U+202E>"));
        mail_content_done(&c);
    }
}

/* RFC 5322, 2.1.1; and what was broken stays UTF-8 and does not begin at the margin. */
static void no_line_is_too_long(const struct mail_content *c)
{
    const char *p = (const char *)c->text.ptr;
    const char *end = p + c->text.len;
    while (p < end) {
        const char *nl = memchr(p, '\n', (size_t)(end - p));
        assert_non_null(nl);
        assert_true(nl - p <= 998);
        assert_true(cs_utf8_valid(p, (size_t)(nl - p)));
        p = nl + 1;
    }
}

static void long_words_are_broken_between_characters(void **state)
{
    (void)state;
    static char longest[1001];
    struct example e;
    struct mail_content c = {0};
    CS_AUTO(cs_arena) a = cs_arena_new(MAIL_ARENA);
    for (size_t i = 0; i + 4 <= 1000; i += 4)
        memcpy(longest + i, "🔑", 4);
    fill(&e);
    e.vote.comment = longest;
    compose(&e, a, &c);
    no_line_is_too_long(&c);
    assert_int_equal(lines(&c, "  > 🔑"), 1);
    assert_int_equal(lines(&c, "   🔑"), 1);
    mail_content_done(&c);
}

/* No artifact may be so odd that nobody is asked about it. */
static void the_worst_file_still_fits(void **state)
{
    (void)state;
    static char longest[5000];
    struct example e;
    struct mail_content c = {0};
    CS_AUTO(cs_arena) a = cs_arena_new(MAIL_ARENA);
    Cs__Common__KeyValue *versions[40];
    Cs__Evidence__ExistingSigner *signers[30];
    struct mail_vote votes[80];
    memset(longest, '\'', sizeof(longest) - 1);
    memset(longest, '\x02', 100);
    fill(&e);
    pair(&e.version[0], longest, longest);
    for (size_t i = 0; i < 40; i++)
        versions[i] = &e.version[0];
    for (size_t i = 0; i < 30; i++)
        signers[i] = &e.signer;
    e.vote.comment = longest;
    for (size_t i = 0; i < 80; i++)
        votes[i] = e.vote;
    e.item.path = longest;
    e.item.machine = longest;
    e.item.version = versions;
    e.item.n_version = 40;
    e.item.signers = signers;
    e.item.n_signers = 30;
    e.signer.subject = longest;
    e.signer.detail = longest;
    e.story.votes = votes;
    e.story.n_votes = 80;
    e.story.file_name = longest;
    e.story.requester.name = longest;
    e.story.policy = longest;
    e.story.project = longest;
    compose(&e, a, &c);
    assert_int_equal(lines(&c, "Code to deny: A0B1-C2D3\n"), 1);
    no_line_is_too_long(&c);
    mail_content_done(&c);
}

static void put_archive(struct example *e, const struct archive *x, struct cs_summary *s)
{
    struct cs_err err = {0};
    assert_ok(cs_summary_read(archive_pack(x), e->story.certificate.subject, x->a, s, &err), &err);
    e->story.file_name = s->file.path;
    e->story.file = x->m.items[0];
    e->story.inside = s;
}

static void an_archive_is_told_in_groups(void **state)
{
    (void)state;
    struct example e;
    struct cs_summary s;
    CS_AUTO(cs_arena) a = cs_arena_new(64 << 20);
    fill(&e);
    e.story.certificate.subject = "CN=Example Ltd,C=AT";
    put_archive(&e, archive_suite(a, 2), &s);
    golden("archive", &e);
}

/* 20,000 files whose names are as long and as odd as they may be. */
static void the_worst_archive_has_a_short_mail(void **state)
{
    (void)state;
    static char name[4000];
    struct example e;
    struct cs_summary s;
    struct mail_content c = {0};
    CS_AUTO(cs_arena) room = cs_arena_new(512 << 20);
    CS_AUTO(cs_arena) a = cs_arena_new(MAIL_ARENA);
    struct archive *x = archive_new(room, "a.zip");
    fill(&e);
    for (unsigned i = 0; i < ARCHIVE_MOST - 1; i++) {
        const int n = i % 100 == 0 ? 3900 : 10;
        memset(name, i % 2 == 0 ? '\'' : '\x02', sizeof(name) - 1);
        Cs__Evidence__ManifestItem *it = archive_add(
            x,
            cs_arena_printf(room, "%.*s%u/\nCode to approve: FAKE-FAKE/%u\xe2\x80\xae.dll", n, name,
                            i, i),
            i);
        it->verified = i % 3 == 1;
        if (i % 3 == 0)
            archive_sign(x, it);
        if (i % 3 != 2)
            archive_signed_by(x, it, cs_arena_printf(room, "CN=%.*s%u<b>", n, name, i));
    }
    put_archive(&e, x, &s);
    compose(&e, a, &c);
    assert_true(c.text.len < 12000);
    assert_true(c.html.len < 60000);
    assert_int_equal(lines(&c, "Code to approve:"), 1);
    assert_null(strstr(cs_buf_cstr(&c.html), "<b>"));
    assert_null(strstr(cs_buf_cstr(&c.text), "\xe2\x80\xae"));
    no_line_is_too_long(&c);
    mail_content_done(&c);
}

static void a_mail_that_asks_needs_link_and_codes(void **state)
{
    (void)state;
    struct example e;
    struct mail_content c = {0};
    struct cs_err err = {0};
    CS_AUTO(cs_arena) a = cs_arena_new(MAIL_ARENA);
    fill(&e);
    e.order.deny = NULL;
    assert_rc(CS_INVALID, mail_compose(&e.order, &e.story, a, &c, &err));
    mail_content_done(&c);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(name_cannot_imitate_ci_user),
        cmocka_unit_test(every_mail_says_what_its_golden_file_says),
        cmocka_unit_test(notices_say_what_their_golden_files_say),
        cmocka_unit_test(reports_many_changes_in_one_mail),
        cmocka_unit_test(signed_mail_has_the_signed_digest),
        cmocka_unit_test(hostile_values_inject_nothing_into_notices),
        cmocka_unit_test(freezes_say_what_their_golden_files_say),
        cmocka_unit_test(what_was_revoked_says_what_to_do),
        cmocka_unit_test(a_page_is_named_by_slugs_alone),
        cmocka_unit_test(any_name_keeps_its_place),
        cmocka_unit_test(long_words_are_broken_between_characters),
        cmocka_unit_test(the_lines_that_programs_read_are_exact),
        cmocka_unit_test(quotes_each_line_of_a_description),
        cmocka_unit_test(shortens_a_description_with_many_lines),
        cmocka_unit_test(account_mails_match_their_golden_files),
        cmocka_unit_test(name_cannot_forge_the_link_line),
        cmocka_unit_test(subject_describes_the_role_change),
        cmocka_unit_test(hostile_values_inject_nothing),
        cmocka_unit_test(the_worst_file_still_fits),
        cmocka_unit_test(an_archive_is_told_in_groups),
        cmocka_unit_test(the_worst_archive_has_a_short_mail),
        cmocka_unit_test(a_mail_that_asks_needs_link_and_codes),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
