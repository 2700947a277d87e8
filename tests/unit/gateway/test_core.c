/* The gateway's pure rules: routes, multipart as real clients send it, ranges, permissions.
 * SPDX-License-Identifier: Apache-2.0 */
#include "codec/field.h"
#include "harness/harness.h"

#include "core/authorize.h"
#include "core/content_range.h"
#include "core/multipart.h"
#include "core/query.h"
#include "core/queue_eta.h"
#include "core/range.h"
#include "core/route.h"
#include "core/search_terms.h"
#include "core/web_routes.h"

#include <cmocka.h>
#include <stdio.h>
#include <string.h>

#define ORG "11111111-1111-4111-8111-111111111111"
#define REQ "22222222-2222-4222-8222-222222222222"

static void paths_find_their_routes(void **state)
{
    (void)state;
    static const struct {
        const char *method;
        const char *path;
        enum route_id id;
        bool wrong_method;
        bool bad_id;
    } rows[] = {
        {"GET", "/Api/healthz", ROUTE_HEALTHZ, false, false},
        {"GET", "/api/HEALTHZ/", ROUTE_HEALTHZ, false, false},
        {"GET", "/API/openapi.yaml", ROUTE_OPENAPI, false, false},
        {"POST", "/API/v1/" ORG "/SigningRequests", ROUTE_SUBMIT, false, false},
        {"POST", "/Api/v1/" ORG "/signingrequests/SubmitWithArtifact/", ROUTE_SUBMIT, false, false},
        {"GET", "/Api/v1/" ORG "/SigningRequests", ROUTE_LIST, false, false},
        {"POST", "/Api/v1/" ORG "/SigningRequests/SignHash", ROUTE_SIGN_HASH, false, false},
        {"GET", "/Api/v1/" ORG "/SigningRequests/" REQ, ROUTE_REQUEST, false, false},
        {"GET", "/Api/v1/" ORG "/SigningRequests/" REQ "/Receipt", ROUTE_RECEIPT, false, false},
        {"GET", "/Api/v1/" ORG "/SigningRequests/" REQ "/BuildSettingsFile", ROUTE_SETTINGS, false,
         false},
        {"GET", "/Api/v1/" ORG "/SigningRequests/Repeat", ROUTE_REPEAT, false, false},
        {"HEAD", "/Api/v1/" ORG "/SigningRequests/" REQ "/SignedArtifact", ROUTE_SIGNED, false,
         false},
        {"GET", "/Api/v1/" ORG "/SigningRequests/" REQ "/Approve", ROUTE_APPROVE, true, false},
        {"GET", "/Api/v1/" ORG "/SigningRequests/nonsense", ROUTE_REQUEST, false, true},
        {"GET", "/Api/v1/nonsense/SigningRequests/" REQ, ROUTE_REQUEST, false, true},
        {"POST", "/Api/v1/" ORG "/Keys/default/Resume", ROUTE_KEYS_RESUME, false, false},
        {"POST", "/Api/v1/" ORG "/Keys/..%2F/Resume", ROUTE_KEYS_RESUME, false, true},
        {"GET", "/Api/v1/" ORG "/Keys/default/Resume", ROUTE_KEYS_RESUME, true, false},
        {"POST", "/Api/v1/Decisions", ROUTE_DECIDE, false, false},
        {"GET", "/Api/v1/Decisions", ROUTE_DECIDE, true, false},
        {"POST", "/Api/v1/Decisions/Preview", ROUTE_PREVIEW, false, false},
        {"GET", "/decide", ROUTE_FILE, false, false},
        {"POST", "/decide", ROUTE_NONE, false, false},
        {"GET", "/Api/v1/" ORG "/Nothing", ROUTE_NONE, false, false},
        {"GET", "/Api/a/b/c/d/e/f/g/h/i/j", ROUTE_NONE, false, false}};
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        const struct route r = route_find(rows[i].method, rows[i].path);
        if (r.id != rows[i].id || r.wrong_method != rows[i].wrong_method ||
            r.bad_id != rows[i].bad_id)
            fail_msg("%s %s: route %d, wrong method %d, bad id %d", rows[i].method, rows[i].path,
                     (int)r.id, r.wrong_method, r.bad_id);
    }
    assert_string_equal(
        route_find("GET", "/Api/v1/AAAAAAAA-1111-4111-8111-111111111111/SigningRequests")
            .organization,
        "aaaaaaaa-1111-4111-8111-111111111111");
}

static void ranges_are_read_or_ignored(void **state)
{
    (void)state;
    static const struct {
        const char *header;
        uint64_t size;
        enum range_answer answer;
        uint64_t first;
        uint64_t length;
    } rows[] = {{NULL, 100, RANGE_WHOLE, 0, 100},
                {"bytes=0-9", 100, RANGE_PART, 0, 10},
                {"bytes=90-", 100, RANGE_PART, 90, 10},
                {"bytes=-10", 100, RANGE_PART, 90, 10},
                {"bytes=-1000", 100, RANGE_PART, 0, 100},
                {"bytes=50-1000", 100, RANGE_PART, 50, 50},
                {"bytes=100-", 100, RANGE_UNSATISFIABLE, 0, 0},
                {"bytes=-0", 100, RANGE_UNSATISFIABLE, 0, 0},
                {"bytes=0-", 0, RANGE_UNSATISFIABLE, 0, 0},
                {"bytes=9-3", 100, RANGE_WHOLE, 0, 100},
                {"bytes=0-1,5-6", 100, RANGE_WHOLE, 0, 100},
                {"bytes=99999999999999999999-", 100, RANGE_WHOLE, 0, 100},
                {"lines=1-2", 100, RANGE_WHOLE, 0, 100}};
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        uint64_t first = 0;
        uint64_t length = 0;
        const enum range_answer a = range_parse(rows[i].header, rows[i].size, &first, &length);
        if (a != rows[i].answer ||
            (a != RANGE_UNSATISFIABLE && (first != rows[i].first || length != rows[i].length)))
            fail_msg("%s: %d, %llu+%llu", rows[i].header, (int)a, (unsigned long long)first,
                     (unsigned long long)length);
    }
}

/* --- multipart ----------------------------------------------------------------------------------
 */

struct collected {
    char out[4096];
    size_t n;
    size_t runs; /* of data */
};

static void say(struct collected *c, const void *p, size_t n)
{
    assert_true(c->n + n < sizeof(c->out));
    memcpy(c->out + c->n, p, n);
    c->n += n;
    c->out[c->n] = '\0';
}

static enum cs_rc part_begin(void *ctx, const struct multipart_part *p, struct cs_err *err)
{
    (void)err;
    say(ctx, p->name, strlen(p->name));
    say(ctx, p->is_file ? "@" : "=", 1);
    say(ctx, p->file_name, strlen(p->file_name));
    say(ctx, ":", 1);
    return CS_OK;
}
static enum cs_rc part_data(void *ctx, struct cs_bytes piece, struct cs_err *err)
{
    (void)err;
    ((struct collected *)ctx)->runs++;
    say(ctx, piece.ptr, piece.len);
    return CS_OK;
}
static enum cs_rc part_end(void *ctx, struct cs_err *err)
{
    (void)err;
    say(ctx, ";", 1);
    return CS_OK;
}

static enum cs_rc parse(const char *type, const char *body, size_t len, size_t step,
                        struct collected *c)
{
    struct multipart m;
    struct cs_err err = {0};
    const struct multipart_sink sink = {c, part_begin, part_data, part_end};
    c->n = c->runs = 0;
    c->out[0] = '\0';
    CS_TRY(multipart_init(&m, type, &sink, &err));
    for (size_t at = 0; at < len; at += step)
        CS_TRY(multipart_feed(&m, cs_bytes(body + at, len - at < step ? len - at : step), &err));
    return multipart_finish(&m, &err);
}

static void bodies_are_read_whatever_the_pieces(void **state)
{
    (void)state;
    static const struct {
        const char *type;
        const char *body;
        const char *want;
    } rows[] = {{"multipart/form-data; boundary=x",
                 "--x\r\nContent-Disposition: form-data; name=\"A\"\r\n\r\nvalue\r\n--x--\r\n",
                 "A=:value;"},
                /* .NET: unquoted names, filename and filename* */
                {"multipart/form-data; boundary=\"a b\"",
                 "--a b\r\nContent-Disposition: form-data; name=Artifact; filename=x.exe; "
                 "filename*=utf-8''x%20y.exe\r\n\r\nMZ\r\n--a b--",
                 "Artifact@x y.exe:MZ;"},
                /* jsign: Content-Type first, no line end after the last boundary */
                {"multipart/form-data; boundary=----j",
                 "------j\r\nContent-Type: application/json\r\nContent-Disposition: form-data; "
                 "name=\"Artifact\"; filename=\"payload.json\"\r\n\r\n{}\r\n------j--",
                 "Artifact@payload.json:{};"},
                {"multipart/form-data;boundary=x; charset=utf-8",
                 "preamble\r\n--x\r\ncontent-disposition: form-data; name=\"e\"\r\n\r\n\r\n--x\r\n"
                 "Content-Disposition: form-data; name=\"f\"; "
                 "filename=\"a\\\"b\"\r\n\r\n\r\n-\r\n--\r\n--y\r\n--x--epilogue",
                 "e=:;f@a\"b:\r\n-\r\n--\r\n--y;"},
                {"multipart/form-data; boundary=x", "--x--", ""}};
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        for (size_t step = 1; step < 40; step++) {
            struct collected c;
            assert_rc(CS_OK, parse(rows[i].type, rows[i].body, strlen(rows[i].body), step, &c));
            assert_string_equal(c.out, rows[i].want);
        }
    }
}

static void line_ends_cut_no_file_into_pieces(void **state)
{
    static const char body[] = "--xy\r\nContent-Disposition: form-data; name=A\r\n\r\n"
                               "a\r\rb\r\nc\r\n--xz\r\r\n--xy--";
    struct collected c;
    (void)state;
    assert_rc(CS_OK, parse("multipart/form-data; boundary=xy", body, strlen(body), 1000, &c));
    assert_string_equal(c.out, "A=:a\r\rb\r\nc\r\n--xz\r;");
    assert_int_equal(c.runs, 1);
}

static void broken_bodies_are_refused(void **state)
{
    (void)state;
    static const struct {
        const char *type;
        const char *body;
    } rows[] = {
        {"application/json", "{}"},
        {"multipart/form-data", "--x--"},
        {"multipart/form-data; boundary=", "--x--"},
        {"multipart/form-data; boundary=x", ""},
        {"multipart/form-data; boundary=x",
         "--x\r\nContent-Disposition: form-data; name=a\r\n\r\nva"},
        {"multipart/form-data; boundary=x", "--x\r\nContent-Type: text/plain\r\n\r\nv\r\n--x--"},
        {"multipart/form-data; boundary=x",
         "--x\r\nContent-Disposition: form-data\r\n\r\nv\r\n--x--"},
        {"multipart/form-data; boundary=x", "--xy\r\n"}};
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        struct collected c;
        assert_rc(CS_INVALID, parse(rows[i].type, rows[i].body, strlen(rows[i].body), 7, &c));
    }
}

/* --- permissions --------------------------------------------------------------------------------
 */

static void everybody_may_do_exactly_this(void **state)
{
    (void)state;
    /* R read, S submit, D decide, C cancel, E resend, J see the project, V the configuration, P
     * people; change O organisation, U users, G roles, Z certificates, N projects, A artifact
     * configurations, Y policies; F freeze, T thaw, K resume keys */
    static const struct {
        const char *who;
        const char *role;
        bool ci;
        bool disabled;
        const char *may;
    } rows[] = {{"stranger", "", false, false, ""},
                {"alice", "", false, false, "RDJ"}, /* an approver */
                {"alice", "", true, false, "RJ"},   /* a CI user never decides */
                {"ci", "", true, false, "RSCEJ"},   /* the submitter */
                {"ci", "", true, true, ""},         /* disabled */
                {"bob", "", false, false, "RJ"},    /* reads the project */
                {"dan", "", false, false, "RJA"},   /* configures it */
                {"root", "global-administrator", false, false, "RCEJVPOUGZNAYFTK"},
                {"eve", "global-reader", false, false, "RJVP"},
                {"op", "operator", false, false, "RCEJFK"},
                {"kim", "certificate-administrator", false, false, "JVZYFTK"},
                {"una", "user-administrator", false, false, "VPU"},
                {"pat", "project-administrator", false, false, "JVNA"},
                {"typo", "global-administator", false, false, ""}};
    Cs__Config__Approver approver = CS__CONFIG__APPROVER__INIT;
    Cs__Config__Approver *approvers[] = {&approver};
    Cs__Config__SigningPolicy policy = CS__CONFIG__SIGNING_POLICY__INIT;
    Cs__Config__Project project = CS__CONFIG__PROJECT__INIT;
    char *submitters[] = {cs_field_text("ci")};
    char *readers[] = {cs_field_text("bob")};
    char *configurators[] = {cs_field_text("dan")};
    approver.user_id = cs_field_text("alice");
    policy.approvers = approvers;
    policy.n_approvers = 1;
    policy.submitter_ids = submitters;
    policy.n_submitter_ids = 1;
    project.reader_ids = readers;
    project.n_reader_ids = 1;
    project.configurator_ids = configurators;
    project.n_configurator_ids = 1;
    const struct subject s = {.policy = &policy, .project = &project, .submitter_id = "ci"};
    static const char letters[] = "RSDCEJVPOUGZNAYFTK";
    assert_int_equal(strlen(letters), ACTIONS);
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        Cs__Config__User u = CS__CONFIG__USER__INIT;
        char *roles[] = {cs_field_text(rows[i].role)};
        u.id = cs_field_text(rows[i].who);
        u.is_ci = rows[i].ci;
        u.disabled = rows[i].disabled;
        u.roles = roles;
        u.n_roles = rows[i].role[0] != '\0';
        for (int a = 0; letters[a] != '\0'; a++) {
            const bool want = strchr(rows[i].may, letters[a]) != NULL;
            if (authorize(&u, (enum action)a, &s) != want)
                fail_msg("%s (%s), action %c: expected %d", rows[i].who, rows[i].role, letters[a],
                         want);
        }
    }
}

static void query_values_are_numbers_or_nothing(void **state)
{
    (void)state;
    static const struct {
        const char *text;
        int64_t want; /* -1: refused */
    } rows[] = {{NULL, 7},  {"0", -1},   {"1", 1},    {"25", 25},
                {"26", 25}, {"60", 25},  {"", -1},    {"-1", -1},
                {"+1", -1}, {" 1", -1},  {"1 ", -1},  {"5x", -1},
                {"x", -1},  {"0x5", -1}, {"1e1", -1}, {"99999999999999999999999", -1}};
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        int64_t got = -1;
        const bool ok = query_number(rows[i].text, 1, 25, 7, &got);
        if (ok != (rows[i].want >= 0) || got != rows[i].want)
            fail_msg("'%s': %d %lld", rows[i].text == NULL ? "NULL" : rows[i].text, ok,
                     (long long)got);
    }
}

static void a_cursor_comes_back_as_it_was(void **state)
{
    (void)state;
    static const char *const bad[] = {"",       "1",          "1.",      "." REQ,
                                      "x." REQ, "1." REQ "0", "-1." REQ, "1700000000000"};
    const struct query_cursor c = {.at_ms = 1700000000123, .id = REQ};
    struct query_cursor back = {0};
    char text[QUERY_CURSOR_TEXT];
    query_cursor_format(&c, text);
    assert_true(query_cursor_parse(text, &back));
    assert_true(back.at_ms == c.at_ms);
    assert_string_equal(back.id, c.id);
    for (size_t i = 0; i < sizeof(bad) / sizeof(bad[0]); i++)
        assert_false(query_cursor_parse(bad[i], &back));
}

static void the_former_cursor_is_a_time_or_a_cursor(void **state)
{
    (void)state;
    struct query_cursor c = {0};
    assert_true(query_before_parse("1700000000123." REQ, &c));
    assert_true(c.at_ms == 1700000000123);
    assert_string_equal(c.id, REQ);
    assert_true(query_before_parse("1700000000123", &c));
    assert_true(c.at_ms == 1700000000123);
    assert_string_equal(c.id, "");
    assert_false(query_before_parse("yesterday", &c));
    assert_false(query_before_parse("", &c));
}

static void a_wait_is_read_as_clients_write_it(void **state)
{
    (void)state;
    static const struct {
        const char *text;
        int64_t want;
    } rows[] = {{NULL, 0}, {"", 0},   {"0", 0},    {"20", 20}, {"20.0", 20},
                {"5s", 5}, {"-1", 0}, {"soon", 0}, {"60", 25}, {"99999999999999999999999", 25}};
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++)
        assert_int_equal(query_wait(rows[i].text, 25), rows[i].want);
}

static void a_queue_takes_what_it_took(void **state)
{
    (void)state;
    enum { NOW = 10000000, S = 1000 };
    static const struct {
        const char *what;
        struct queue_eta_sample samples[4];
        size_t n;
        int64_t place;
        int64_t want; /* -1: nobody knows */
    } rows[] = {
        {"nothing was signed yet", {{0, 0}}, 0, 1, -1},
        {"two are no measure", {{NOW - 9 * S, NOW - 6 * S}, {NOW - 9 * S, NOW - 8 * S}}, 2, 1, -1},
        {"a busy queue: one ends every 2 s, whatever each waited",
         {{NOW - 60 * S, NOW - 2 * S}, {NOW - 60 * S, NOW - 4 * S}, {NOW - 60 * S, NOW - 6 * S}},
         3,
         5,
         10},
        {"an idle queue: one a minute, 1 s each",
         {{NOW - 61 * S, NOW - 60 * S},
          {NOW - 121 * S, NOW - 120 * S},
          {NOW - 181 * S, NOW - 180 * S}},
         3,
         2,
         2},
        {"ends in another order than begins",
         {{NOW - 20 * S, NOW - 6 * S}, {NOW - 30 * S, NOW - 2 * S}, {NOW - 40 * S, NOW - 4 * S}},
         3,
         1,
         2},
        {"what is long ago says nothing",
         {{NOW - 4000 * S, NOW - 3999 * S},
          {NOW - 4000 * S, NOW - 3998 * S},
          {NOW - 4000 * S, NOW - 3997 * S}},
         3,
         1,
         -1},
        {"less than a second is a second",
         {{NOW - 1000, NOW - 900}, {NOW - 2000, NOW - 1900}, {NOW - 3000, NOW - 2900}},
         3,
         1,
         1},
    };
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        int64_t seconds = -1;
        const bool known = queue_eta(rows[i].samples, rows[i].n, rows[i].place, NOW, &seconds);
        if (known != (rows[i].want >= 0) || seconds != rows[i].want)
            fail_msg("%s: %lld, expected %lld", rows[i].what, (long long)seconds,
                     (long long)rows[i].want);
    }
}

static void browsers_find_pages_and_errors_stay_text(void **state)
{
    static const struct {
        const char *path;
        const char *file;
        bool browser;
    } rows[] = {{"/", "/app.html", false},
                {"/account", "/app.html", false},
                {"/Decide/", "/decide.html", true},
                {"/Web/x/SigningRequests/y", "/app.html", false},
                {"/assets/app.js", "/assets/app.js", true},
                {"/countersign.svg", "/countersign.svg", true},
                {"/requests", "/app.html", true},
                {"/stop/token/ci/build.1", "/app.html", true},
                {"/requests", "/requests", false},
                {"/healthz", "/healthz", false}};
    struct cs_err err = {0};
    CS_AUTO_BUF page = CS_BUF_INIT(4096);
    char methods[ROUTE_METHODS];
    (void)state;
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++)
        assert_string_equal(web_routes_file(rows[i].path, rows[i].browser), rows[i].file);
    assert_true(
        web_routes_is_browser("text/html,application/xhtml+xml,application/xml;q=0.9,*/*;q=0.8"));
    assert_false(web_routes_is_browser("text/html, image/gif, image/jpeg, *; q=.2, */*; q=.2"));
    assert_false(web_routes_is_browser(NULL));
    const struct web_routes_error p = {
        .title = "Bad", .detail = "<script>alert(\"1\")</script> & more", .trace = "t"};
    assert_ok(web_routes_error_page(&p, &page, &err), &err);
    assert_null(strstr(cs_buf_cstr(&page), "<script"));
    assert_non_null(
        strstr(cs_buf_cstr(&page), "&lt;script&gt;alert(&quot;1&quot;)&lt;/script&gt; &amp; more"));
    route_methods("/Api/v1/Sessions", methods);
    assert_string_equal(methods, "GET, HEAD, POST, DELETE");
}

static void names_are_found_by_their_words(void **state)
{
    static const struct {
        const char *text;
        const char *words; /* with blanks between */
    } rows[] = {{"HelloSetup-3.2.exe", "HelloSetup Setup 3 2 exe"},
                {"Gr\xC3\xB6\xC3\x9F"
                 "enpr\xC3\xBC"
                 "fung (x64).msi",
                 "Gr\xC3\xB6\xC3\x9F"
                 "enpr\xC3\xBC"
                 "fung x64 msi"},
                {"\xE2\x80\x9Ehello\xE2\x80\x9C", "hello"},
                {"", ""},
                {"._-", ""}};
    char words[SEARCH_TERMS_MAX][SEARCH_TERM_SIZE];
    char long_one[200];
    (void)state;
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        char all[400] = "";
        const size_t n = search_terms_split(rows[i].text, 1, words);
        for (size_t k = 0; k < n; k++)
            snprintf(all + strlen(all), sizeof(all) - strlen(all), "%s%s", k == 0 ? "" : " ",
                     words[k]);
        assert_string_equal(all, rows[i].words);
    }
    memset(long_one, 'a', sizeof(long_one) - 1);
    long_one[sizeof(long_one) - 1] = '\0';
    assert_int_equal(search_terms_split(long_one, 1, words), 1);
    assert_int_equal(strlen(words[0]), SEARCH_TERM_SIZE - 1);
}

static void a_release_is_compared_with_the_one_before(void **state)
{
    static const struct {
        const char *a;
        const char *b;
        bool same;
    } rows[] = {{"HelloSetup-3.2.0.exe", "hello-setup_3.10.exe", true},
                {"HelloSetup-3.2.0.exe", "HelloSetup-3.2.0.msi", false},
                {"Hello.exe", "HelloSetup.exe", false},
                {"\xC3\x9C"
                 "bung 2.exe",
                 "\xC3\x9C"
                 "bung.exe",
                 true},
                {"1.2", "", true}};
    (void)state;
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        assert_int_equal(search_terms_same_product(rows[i].a, rows[i].b), rows[i].same);
        assert_int_equal(search_terms_same_product(rows[i].b, rows[i].a), rows[i].same);
    }
}

static void parts_of_uploads_are_read(void **state)
{
    static const char *const wrong[] = {
        "",           "bytes",     "bytes 5-4/10", "bytes 0-10/10", "bytes */10",
        "bytes 0-9/", "bytes 0-9", "items 0-9/10", "bytes -1-9/10", "bytes 0-9/10x"};
    struct content_range p;
    (void)state;
    assert_true(content_range_parse("bytes 0-9/10", &p));
    assert_int_equal(p.last, 9);
    assert_int_equal(p.total, 10);
    assert_true(content_range_parse("bytes 5-9/*", &p));
    assert_true(p.total == CONTENT_RANGE_UNKNOWN);
    for (size_t i = 0; i < sizeof(wrong) / sizeof(wrong[0]); i++)
        assert_false(content_range_parse(wrong[i], &p));
}

static void manual_paths_map_to_built_files(void **state)
{
    static const char *const rows[][2] = {
        {"/manual", "/manual/index.html"},
        {"/manual/", "/manual/index.html"},
        {"/manual/reference/cli/", "/manual/reference/cli.html"},
        {"/manual/source/organization.yaml", "/manual/source/organization.yaml.html"},
        {"/manual/pictures/send.png", "/manual/pictures/send.png"},
        {"/manual/manual.css", "/manual/manual.css"}};
    char file[64];
    (void)state;
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        assert_true(web_routes_manual_file(rows[i][0], file, sizeof(file)));
        assert_string_equal(file, rows[i][1]);
    }
    assert_false(web_routes_manual_file("/manuals", file, sizeof(file)));
    assert_false(web_routes_manual_file("/manual/reference/cli", file, 24));
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(paths_find_their_routes),
                                       cmocka_unit_test(browsers_find_pages_and_errors_stay_text),
                                       cmocka_unit_test(manual_paths_map_to_built_files),
                                       cmocka_unit_test(names_are_found_by_their_words),
                                       cmocka_unit_test(parts_of_uploads_are_read),
                                       cmocka_unit_test(a_release_is_compared_with_the_one_before),
                                       cmocka_unit_test(ranges_are_read_or_ignored),
                                       cmocka_unit_test(bodies_are_read_whatever_the_pieces),
                                       cmocka_unit_test(line_ends_cut_no_file_into_pieces),
                                       cmocka_unit_test(broken_bodies_are_refused),
                                       cmocka_unit_test(query_values_are_numbers_or_nothing),
                                       cmocka_unit_test(the_former_cursor_is_a_time_or_a_cursor),
                                       cmocka_unit_test(a_wait_is_read_as_clients_write_it),
                                       cmocka_unit_test(a_cursor_comes_back_as_it_was),
                                       cmocka_unit_test(everybody_may_do_exactly_this),
                                       cmocka_unit_test(a_queue_takes_what_it_took)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
