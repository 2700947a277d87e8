/* Builds a submission from the options, and chooses its idempotency key.
 * SPDX-License-Identifier: Apache-2.0 */
#include "submission.h"

#include "adapter/curl/url.h"
#include "base/file.h"
#include "base/guard.h"
#include "base/hex.h"
#include "base/mem.h"
#include "base/str.h"
#include "base/uuid.h"
#include "ci/idempotency_key.h"
#include "ci/origin.h"
#include "codec/json_members.h"
#include "crypto/hash.h"
#include "output.h"
#include "preflight.h"
#include "progress.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <sys/stat.h>
#include <unistd.h>

enum { MAX_FIELDS = 160, MAX_CANCEL_S = 30 * 86400, MAX_AGAIN = 1000, PIECE = 1 << 20 };
enum { LOOKUP_S = 10 };   /* long enough for a gateway that is starting */
enum { MAX_ORIGIN = 64 }; /* the most origin fields that the gateway accepts */

/* --- form fields ------------------------------------------------------------------------------ */

struct fields {
    const char *list[MAX_FIELDS];
    size_t n;
    char names[MAX_FIELDS / 2][160];
    size_t n_names;
    char seconds[24];
    char repository[ORIGIN_TEXT]; /* from --origin, without credentials */
    size_t n_said;                /* entries from options; the detected origin follows them */
    struct origin found;
};

static enum cs_rc add_field(struct fields *f, const char *name, const char *value,
                            struct cs_err *err)
{
    if (value == NULL)
        return CS_OK;
    if (f->n + 3 > MAX_FIELDS)
        return cli_usage_error(err, "too many --param and --origin options");
    f->list[f->n++] = name;
    f->list[f->n++] = value;
    return CS_OK;
}

/* Adds the fields for --param k=v or --origin K=V. */
static enum cs_rc add_pairs(struct fields *f, const struct cli_args *a, const char *flag,
                            const char *prefix, struct cs_err *err)
{
    const char *pair = NULL;
    for (size_t i = 0; (pair = cli_nth(a, flag, i)) != NULL; i++) {
        const char *eq = strchr(pair, '=');
        if (f->n_names == MAX_FIELDS / 2)
            return cli_usage_error(err, "too many options: at most %d --%s options are allowed",
                                   MAX_FIELDS / 2, flag);
        if (eq == NULL || eq == pair)
            return cli_usage_error(err, "invalid --%s '%.80s': expected NAME=VALUE", flag, pair);
        char *name = f->names[f->n_names++];
        CS_TRY(cs_strf(name, sizeof(f->names[0]), err, "%s%.*s", prefix, (int)(eq - pair), pair));
        CS_TRY(add_field(f, name, eq + 1, err));
    }
    return CS_OK;
}

static enum cs_rc make_fields(const struct cli_args *a, struct fields *f, struct cs_err *err)
{
    const char *project = NULL;
    const char *policy = NULL;
    long seconds = 0;
    CS_TRY(cli_need(a, "project", &project, err));
    CS_TRY(cli_need(a, "policy", &policy, err));
    CS_TRY(add_field(f, "ProjectSlug", project, err));
    CS_TRY(add_field(f, "SigningPolicySlug", policy, err));
    CS_TRY(add_field(f, "ArtifactConfigurationSlug", cli_value(a, "configuration"), err));
    CS_TRY(add_field(f, "Description", cli_value(a, "description"), err));
    CS_TRY(add_pairs(f, a, "param", "Parameters.", err));
    CS_TRY(add_pairs(f, a, "origin", "Origin.", err));
    if (cli_value(a, "cancel-after") == NULL)
        return CS_OK;
    CS_TRY(cli_number(a, "cancel-after", 1, MAX_CANCEL_S, &seconds, err));
    CS_TRY(cs_strf(f->seconds, sizeof(f->seconds), err, "%ld", seconds));
    return add_field(f, "CancellationTimeoutInSeconds", f->seconds, err);
}

/* Returns the field's index in the list, or f->n if it is absent. */
static size_t index_of(const struct fields *f, enum origin_item line)
{
    size_t i = 0;
    while (i < f->n && strcasecmp(f->list[i], origin_field(line)) != 0)
        i += 2;
    return i;
}

/* Removes credentials from the repository URL. With the caller's own idempotency key, a user
 * name without a password stays, because the gateway compares the body with the first
 * submission. */
static void hide_credentials(struct fields *f, bool own_key)
{
    const size_t i = index_of(f, ORIGIN_REPOSITORY);
    if (i == f->n ||
        cs_strf(f->repository, sizeof(f->repository), NULL, "%s", f->list[i + 1]) != CS_OK)
        return;
    origin_hide_credentials(f->repository, own_key);
    f->list[i + 1] = f->repository;
}

/* Adds the detected origin items that --origin does not set. With the caller's own idempotency
 * key this happens only on request: another build with that key would send a different body and
 * be rejected. */
static enum cs_rc add_origin(const struct cli_args *a, struct fields *f, struct cs_err *err)
{
    const bool own_key = cli_value(a, "idempotency-key") != NULL;
    bool said = false;
    bool yes = false;
    hide_credentials(f, own_key);
    f->n_said = f->n;
    CS_TRY(cli_either(a, "find-origin", &said, &yes, err));
    if ((said ? !yes : own_key) || cli_nth(a, "origin", MAX_ORIGIN - ORIGIN_ITEMS) != NULL ||
        f->n + 2 * (size_t)ORIGIN_ITEMS >= MAX_FIELDS)
        return CS_OK;
    origin_find(getenv, &f->found);
    for (enum origin_item line = 0; line < ORIGIN_ITEMS; line++) {
        if (f->found.line[line][0] != '\0' && index_of(f, line) == f->n)
            CS_TRY(add_field(f, origin_field(line), f->found.line[line], err));
    }
    return CS_OK;
}

/* --- the idempotency key ---------------------------------------------------------------------- */

struct submission {
    const struct cli_args *a;
    struct cli_http *h;
    struct fields fields;
    const char *file;
    const char *file_name;
    const char *settings; /* the --build-settings file, or NULL */
};

static const char *name_of(const char *path)
{
    const char *slash = strrchr(path, '/');
    return slash == NULL ? path : slash + 1;
}

static enum cs_rc sha256_of(const char *path, uint8_t out[CS_SHA256_SIZE], struct cs_err *err)
{
    CS_AUTO(cs_sha256_stream) s = cs_sha256_stream_new();
    CS_AUTO_STR piece = cs_calloc(1, PIECE);
    const int fd = open(path, O_RDONLY | O_CLOEXEC);
    size_t got = PIECE;
    if (s == NULL || piece == NULL || fd < 0) {
        if (fd >= 0)
            close(fd);
        return fd < 0 ? cs_err_set(err, CS_INVALID, "cannot read %s: %s", path, strerror(errno))
                      : cs_err_set(err, CS_NOMEM, "out of memory");
    }
    enum cs_rc rc = CS_OK;
    while (rc == CS_OK && got == PIECE) {
        rc = cs_fd_read_full(fd, piece, PIECE, &got, err);
        if (rc == CS_OK)
            cs_sha256_stream_add(s, piece, got);
    }
    close(fd);
    cs_sha256_stream_final(s, out);
    return rc;
}

/* The input of the idempotency key: everything submitted except the detected origin. That origin
 * belongs to the build, and its URL may differ in a second attempt. */
struct content {
    struct cs_bytes parts[MAX_FIELDS + 4];
    size_t n;
    uint8_t file[CS_SHA256_SIZE];
    uint8_t settings[CS_SHA256_SIZE];
};

static enum cs_rc read_content(const struct submission *s, struct content *out, struct cs_err *err)
{
    CS_TRY(sha256_of(s->file, out->file, err));
    out->parts[out->n++] = cs_bytes(out->file, sizeof(out->file));
    out->parts[out->n++] = cs_bytes_str(s->file_name);
    if (s->settings != NULL) {
        CS_TRY(sha256_of(s->settings, out->settings, err));
        out->parts[out->n++] = cs_bytes(out->settings, sizeof(out->settings));
        out->parts[out->n++] = cs_bytes_str(name_of(s->settings));
    }
    for (size_t i = 0; i < s->fields.n_said; i++)
        out->parts[out->n++] = cs_bytes_str(s->fields.list[i]);
    return CS_OK;
}

static enum cs_rc add_query(char *path, size_t size, const char *name, const char *value,
                            struct cs_err *err)
{
    const size_t len = strlen(path);
    if (value == NULL)
        return CS_OK;
    char *escaped = cs_curl_escape(value);
    const enum cs_rc rc = escaped == NULL
                              ? cs_err_set(err, CS_NOMEM, "out of memory")
                              : cs_strf(path + len, size - len, err, "%c%s=%s",
                                        strchr(path, '?') == NULL ? '?' : '&', name, escaped);
    cs_free(escaped);
    return rc;
}

/* Sets *out to the request that the gateway has under the key, or to NULL. Returns CS_NOT_FOUND
 * if the gateway responds but cannot check, because its database is unavailable. Earlier gateway
 * versions report that with 503. */
static enum cs_rc look_up(const struct submission *s, const char *key, json_t **out,
                          struct cs_err *err)
{
    char path[768] = "/SigningRequests/Repeat";
    struct cli_response answer = {0};
    *out = NULL;
    CS_TRY(add_query(path, sizeof(path), "projectSlug", cli_value(s->a, "project"), err));
    CS_TRY(add_query(path, sizeof(path), "signingPolicySlug", cli_value(s->a, "policy"), err));
    CS_TRY(add_query(path, sizeof(path), "artifactConfigurationSlug",
                     cli_value(s->a, "configuration"), err));
    const struct cli_request q = {.method = "GET",
                                  .path = path,
                                  .idempotency_key = key,
                                  .out_fd = -1,
                                  .unavailable_s = LOOKUP_S};
    const enum cs_rc rc = cli_http_call(s->h, &q, &answer, err);
    CS_AUTO(json_t) j = json_loadb((const char *)answer.body.ptr, answer.body.len, 0, NULL);
    cs_buf_done(&answer.body);
    if (CS_GUARD("cli-submit-without-lookup") &&
        (answer.status == 503 || cs_json_is_true(j, "unknown")))
        return CS_NOT_FOUND;
    if (rc == CS_RETRY || rc == CS_NOMEM)
        return rc;
    /* Ignore other errors: the submission will report them, and an older gateway lacks this
     * route. */
    if (rc == CS_OK && cs_json_is_true(j, "found"))
        *out = CS_STEAL(j);
    return CS_OK;
}

/* --- the submission --------------------------------------------------------------------------- */

static void log_upload(const struct submission *s)
{
    struct stat st;
    char name[512];
    char size[PROGRESS_SIZE];
    cli_escape(s->file_name, name, sizeof(name));
    if (stat(s->file, &st) == 0 && S_ISREG(st.st_mode))
        fprintf(stderr, "Uploading %s (%s)\n", name, progress_size(st.st_size, size));
    else
        fprintf(stderr, "Uploading %s\n", name);
}

static enum cs_rc send_file(const struct submission *s, const char *key, json_t **out,
                            struct cs_err *err)
{
    CS_CLEANUP(progress_end) struct progress p = {0};
    const char *const more[] = {"Origin.BuildData.BuildSettingsFile", s->settings,
                                s->settings == NULL ? NULL : name_of(s->settings), NULL};
    progress_begin(&p, "Uploading", cli_wants_json(s->a));
    if (!p.quiet && !p.terminal)
        log_upload(s);
    const struct cli_request q = {.method = "POST",
                                  .path = "/SigningRequests",
                                  .file = s->file,
                                  .file_name = s->file_name,
                                  .more_files = s->settings == NULL ? NULL : more,
                                  .fields = s->fields.list,
                                  .idempotency_key = key,
                                  .out_fd = -1,
                                  .progress = progress_bytes,
                                  .progress_ctx = &p};
    return cli_http_json(s->h, &q, out, err);
}

/* The random key only lets a retry after a timeout find the first request. */
static enum cs_rc send_as_new(const struct submission *s, json_t **out, struct cs_err *err)
{
    char key[CS_UUID_TEXT];
    cs_uuid_random(key);
    return send_file(s, key, out, err);
}

/* Finds or creates the request for one key of this build. Returns CS_EXISTS if the key is used
 * up, either by a request that is no longer current, or by an attempt that sent another origin
 * and died before the response. */
static enum cs_rc find_or_send(const struct submission *s, const struct ci_build *b,
                               const char *key, json_t **out, struct cs_err *err)
{
    CS_AUTO(json_t) found = NULL;
    const enum cs_rc looked = look_up(s, key, &found, err);
    /* The build's key may belong to a request that was denied. Under that key the gateway would
     * accept the file and never sign it, which is worse than a duplicate. */
    if (looked == CS_NOT_FOUND) {
        if (!cli_wants_json(s->a))
            fprintf(stderr,
                    "countersign: warning: the gateway cannot check whether this build has "
                    "submitted %s before; submitting it as a new request\n",
                    s->file);
        cs_err_clear(err);
        return send_as_new(s, out, err);
    }
    CS_TRY(looked);
    if (found == NULL) {
        const enum cs_rc rc = send_file(s, key, out, err);
        return rc == CS_INVALID && strcmp(err->code, "idempotency.other_body") == 0 ? CS_EXISTS
                                                                                    : rc;
    }
    if (!cs_json_is_true(found, "current"))
        return CS_EXISTS;
    if (!cli_wants_json(s->a))
        fprintf(stderr, "%s: this build (%s) has submitted it before; using the existing request\n",
                s->file, b->system);
    json_object_del(found, "found");
    json_object_del(found, "current");
    *out = CS_STEAL(found);
    return CS_OK;
}

static enum cs_rc send_in_build(const struct submission *s, const struct ci_build *b, json_t **out,
                                struct cs_err *err)
{
    struct content content = {.n = 0};
    char key[IDEMPOTENCY_KEY_TEXT];
    CS_TRY(read_content(s, &content, err));
    for (unsigned again = 0; again < MAX_AGAIN; again++) {
        idempotency_key(b, content.parts, content.n, again, key);
        const enum cs_rc rc = find_or_send(s, b, key, out, err);
        if (rc != CS_EXISTS)
            return rc;
    }
    return cs_err_set(err, CS_INVALID,
                      "this build has submitted the same file %d times without a usable result; "
                      "start a new build, or use another --build-name",
                      MAX_AGAIN);
}

static bool can_be_read_twice(const char *path)
{
    struct stat st;
    return path == NULL || (stat(path, &st) == 0 && S_ISREG(st.st_mode));
}

static bool find_build(const struct submission *s, struct ci_build *out)
{
    const char *name = cli_value(s->a, "build-name");
    if (!can_be_read_twice(s->file) || !can_be_read_twice(s->settings))
        return false;
    if (name == NULL || *name == '\0')
        return idempotency_find_build(getenv, out);
    *out = (struct ci_build){.system = "--build-name", .facts = {name}, .n = 1};
    return true;
}

static enum cs_rc send_or_find(struct submission *s, json_t **out, struct cs_err *err)
{
    struct ci_build b;
    const char *key = cli_value(s->a, "idempotency-key");
    CS_TRY(make_fields(s->a, &s->fields, err));
    CS_TRY(add_origin(s->a, &s->fields, err));
    CS_TRY(preflight_input(s->file, SUBMISSION_ONE_FILE, err));
    if (s->settings != NULL)
        CS_TRY(preflight_input(s->settings, "--build-settings accepts one file", err));
    if (key != NULL)
        return send_file(s, key, out, err);
    if (find_build(s, &b))
        return send_in_build(s, &b, out, err);
    return send_as_new(s, out, err);
}

enum cs_rc submission_send(const struct cli_args *a, struct cli_http *h, json_t **out,
                           struct cs_err *err)
{
    struct submission *s = cs_calloc(1, sizeof(*s));
    if (s == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    *out = NULL;
    s->a = a;
    s->h = h;
    s->file = cli_word(a);
    s->file_name = name_of(s->file);
    s->settings = cli_value(a, "build-settings");
    const enum cs_rc rc = send_or_find(s, out, err);
    cs_free(s);
    return rc;
}
