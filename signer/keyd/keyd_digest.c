/* keyd's own look at the artifact, by a confined child and the second implementation.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/file.h"
#include "base/guard.h"
#include "codec/field.h"
#include "codec/uses.h"
#include "crypto/hash.h"
#include "digest_request.h"
#include "inspect/children.h"
#include "keyd.h"
#include "signature/signature.h"

#include "proto/evidence.pb-c.h"

#include <string.h>
#include <sys/stat.h>

enum { DIGEST_TIMEOUT_MS = 300000, ARENA = 192 << 20, MAX_SUFFIX = 4096 };

/* One look, on its way. */
struct looking {
    struct keyd *k;
    const struct cs_authorized *authorized;
    const struct keyd_files *files;
    unsigned level;
    struct cs_arena *a; /* of this look */
    struct digest_items items;
    const struct cs_authorized_item *all;
    size_t n;
    int current; /* descriptor of the artifact as it is */
    int submitted;
};

void keyd_seen_forget(struct keyd_seen *s)
{
    cs_arena_free(s->arena);
    *s = (struct keyd_seen){0};
}

static bool equal(struct cs_bytes want, const ProtobufCBinaryData *have)
{
    return want.len > 0 && cs_bytes_eq(want, cs_field_bytes(have));
}

static enum cs_rc other(struct cs_err *err)
{
    return cs_err_code(err, CS_DENIED, "keyd.digest",
                       "the artifact in the store does not match the one that was submitted");
}

static enum cs_rc ask(const struct looking *l, const char *verb, const Cs__Signer__DigestRequest *q,
                      const Cs__Signer__DigestAnswer **out, struct cs_err *err)
{
    CS_AUTO_FD room = -1;
    struct ProtobufCMessage *m = NULL;
    if (l->items.n > 1)
        CS_TRY(keyd_file(l->k, &room, err));
    const struct child_question question = {.path = l->k->o.digest_path,
                                            .nursery = &l->k->digests,
                                            .verb = verb,
                                            .in = l->current,
                                            .out = l->submitted,
                                            .room = room,
                                            .message = &q->base,
                                            .answer = &cs__signer__digest_answer__descriptor,
                                            .timeout_ms = DIGEST_TIMEOUT_MS};
    CS_TRY(child_ask(&question, l->a, &m, err));
    *out = (const Cs__Signer__DigestAnswer *)m;
    if ((*out)->failure == NULL)
        return CS_OK;
    return cs_err_code(
        err, CS_DENIED, strcmp(verb, "verify") == 0 ? (*out)->failure->code : "keyd.digest",
        "the independent verifier rejected the artifact: %.300s", (*out)->failure->message);
}

/* --- what was signed before ---------------------------------------------------------------------
 */

static enum cs_rc not_made(struct cs_err *err, const char *why)
{
    return cs_err_code(err, CS_DENIED, "keyd.made",
                       "the signatures of the nested files are invalid: %s", why);
}

/* By keyd's own signed word for it, of whatever boot. */
static enum cs_rc note_made(const struct looking *l, const struct cs_event *e,
                            struct digest_signature *made, struct cs_err *err)
{
    char job[CS_UUID_TEXT];
    struct cs_use use;
    size_t i = 0;
    cs_authorized_job_id(l->authorized, job);
    for (struct cs_uses at = {0}; cs_uses_next(e->message, &at, &use);) {
        if (strcmp(use.job_id, job) != 0)
            return not_made(err, "a signature belongs to another job");
        while (i < l->n && strcmp(l->all[i].item_id, use.item_id) != 0)
            i++;
        if (i == l->n || l->all[i].level >= l->level)
            return not_made(err, "an item is not nested below the level that is being signed");
        const void *copy =
            cs_arena_memdup(l->a, use.signature_sha256.ptr, use.signature_sha256.len);
        if (copy == NULL)
            return cs_err_set(err, CS_NOMEM, "out of memory");
        made[i].value_sha256 = cs_bytes(copy, use.signature_sha256.len);
        made[i].digest = l->all[i].digest;
    }
    return CS_OK;
}

static enum cs_rc read_made(const struct looking *l, struct digest_signature *made,
                            struct cs_err *err)
{
    for (size_t i = 0; i < l->files->n_made; i++) {
        struct cs_event e;
        CS_TRY(cs_open(l->k->opener, cs_field_bytes(&l->files->made[i]), NULL, -1, l->a, &e, err));
        if (strcmp(e.type->name, "cs.results.SignatureMade") != 0 ||
            strcmp(e.pool, l->k->o.pool) != 0)
            return not_made(err, "a signature was reported by the wrong type of event, or by "
                                 "another pool's key daemon");
        CS_TRY(note_made(l, &e, made, err));
    }
    for (size_t i = 0; i < l->n; i++) {
        if (l->all[i].level < l->level && l->all[i].same_as == i && made[i].value_sha256.len == 0)
            return not_made(err, "a signature is missing");
    }
    return CS_OK;
}

/* Nothing has changed but signatures, and those are the submitted ones and keyd's. */
static enum cs_rc check_signed(const struct looking *l, struct cs_err *err)
{
    Cs__Signer__DigestRequest q = CS__SIGNER__DIGEST_REQUEST__INIT;
    const Cs__Signer__DigestAnswer *answer = NULL;
    struct digest_signature *made = cs_arena_alloc(l->a, l->n * sizeof(*made));
    if (made == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    CS_TRY(read_made(l, made, err));
    CS_TRY(digest_request_verify(l->authorized, &l->items, made, l->a, &q, err));
    return ask(l, "verify", &q, &answer, err);
}

/* --- what will be signed ------------------------------------------------------------------------
 */

static enum cs_rc want(const struct looking *l, size_t i, Cs__Signer__DigestWanted **out,
                       struct cs_err *err)
{
    CS_AUTO_BUF suffix = CS_BUF_INIT(MAX_SUFFIX);
    const struct cs_authorized_item *it = &l->all[i];
    Cs__Signer__DigestWanted *w = cs_arena_alloc(l->a, sizeof(*w));
    CS_TRY(cs_signature_suffix(l->authorized, it, &suffix, err));
    const void *copy = cs_arena_memdup(l->a, suffix.ptr, suffix.len);
    if (w == NULL || (copy == NULL && suffix.len > 0))
        return cs_err_set(err, CS_NOMEM, "out of memory");
    cs__signer__digest_wanted__init(w);
    w->item = (uint32_t)l->items.place[it->file];
    w->algorithm = cs_field_text(it->digest_algorithm);
    w->plain = it->output != NULL;
    w->suffix = cs_field_data(cs_bytes(copy, suffix.len));
    *out = w;
    return CS_OK;
}

/* Whether the second implementation found what the first one had approved. */
static enum cs_rc compare(const struct cs_authorized_item *it, const Cs__Signer__DigestedItem *have,
                          const ProtobufCBinaryData *digest, struct cs_err *err)
{
    if (CS_GUARD("keyd-content") && it->content_sha256.len > 0 &&
        !equal(it->content_sha256, &have->content))
        return cs_err_code(err, CS_DENIED, "keyd.digest",
                           "the contents of '%.80s' differ from the approved contents", it->path);
    if (it->level == 0 && it->content_sha256.len > 0 && !equal(it->file_sha256, &have->sha256))
        return other(err);
    if (CS_GUARD("keyd-image-digest") && it->digest.len > 0 && !equal(it->digest, digest))
        return cs_err_code(
            err, CS_DENIED, "keyd.digest",
            "the data to be signed differs from the approved data (%s digest of '%.80s')",
            it->digest_algorithm, it->path);
    return CS_OK;
}

static enum cs_rc take(const struct looking *l, size_t i, const Cs__Signer__DigestAnswer *answer,
                       size_t wanted, struct keyd_digest *out, struct cs_err *err)
{
    const struct cs_authorized_item *it = &l->all[i];
    const Cs__Signer__DigestedItem *have = answer->digests[l->items.place[it->file]];
    const ProtobufCBinaryData *digest = &answer->wanted[wanted];
    if (digest->len == 0 || digest->len > sizeof(out->digest) || have->sha256.len != 32 ||
        have->content.len != 32)
        return cs_err_code(err, CS_DENIED, "keyd.digest",
                           "the independent verifier returned no result");
    CS_TRY(compare(it, have, digest, err));
    memcpy(out->digest, digest->data, digest->len);
    out->len = digest->len;
    memcpy(out->file_sha256, have->sha256.data, 32);
    memcpy(out->content_sha256, have->content.data, 32);
    return CS_OK;
}

/* Above the first level files that signing added stand in it; check_signed has told them from the
 * contents. */
static enum cs_rc check_artifact(const struct looking *l, const Cs__Signer__DigestAnswer *answer,
                                 struct cs_err *err)
{
    const Cs__Evidence__Manifest *m = cs_authorized_manifest(l->authorized);
    const struct cs_bytes content = cs_field_bytes(&m->items[0]->content_sha256);
    if (l->level > 0)
        return CS_OK;
    if (CS_GUARD("keyd-artifact-sha256") &&
        (!equal(cs_authorized_artifact_sha256(l->authorized), &answer->digests[0]->sha256) ||
         answer->digests[0]->size != cs_authorized_artifact_size(l->authorized)))
        return other(err);
    if (CS_GUARD("keyd-content") && m->rules > 0 && !equal(content, &answer->digests[0]->content))
        return cs_err_code(err, CS_DENIED, "keyd.digest",
                           "the contents of the artifact differ from the approved contents");
    return CS_OK;
}

static enum cs_rc digest_items(const struct looking *l, struct keyd_digest *out, struct cs_err *err)
{
    Cs__Signer__DigestRequest q = CS__SIGNER__DIGEST_REQUEST__INIT;
    const Cs__Signer__DigestAnswer *answer = NULL;
    q.items = l->items.items;
    q.n_items = l->items.n;
    q.wanted = cs_arena_alloc(l->a, l->n * sizeof(*q.wanted));
    if (q.wanted == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    for (size_t i = 0; i < l->n; i++) {
        if (l->all[i].level == l->level)
            CS_TRY(want(l, i, &q.wanted[q.n_wanted++], err));
    }
    CS_TRY(ask(l, "digest", &q, &answer, err));
    if (answer->n_digests != q.n_items || answer->n_wanted != q.n_wanted)
        return cs_err_code(err, CS_DENIED, "keyd.digest",
                           "the independent verifier returned the wrong number of digests");
    CS_TRY(check_artifact(l, answer, err));
    for (size_t i = 0, w = 0; i < l->n; i++) {
        if (l->all[i].level == l->level)
            CS_TRY(take(l, i, answer, w++, &out[i], err));
    }
    return CS_OK;
}

/* Under the first rules there is one file, read once and from front to back: no copy is needed. */
static enum cs_rc look(struct looking *l, struct keyd_digest *out, struct cs_err *err)
{
    CS_CLEANUP(keyd_copy_done) struct keyd_copy submitted = {.fd = -1};
    CS_CLEANUP(keyd_copy_done) struct keyd_copy current = {.fd = -1};
    CS_TRY(digest_request_items(cs_authorized_manifest(l->authorized),
                                cs_authorized_links(l->authorized), l->a, &l->items, err));
    if (cs_authorized_manifest(l->authorized)->rules == 0 && l->level == 0)
        return digest_items(l, out, err);
    CS_TRY(keyd_copy(l->k, l->files->fds[0], &submitted, err));
    if (CS_GUARD("keyd-artifact-sha256") &&
        !cs_bytes_eq(cs_bytes(submitted.sha256, sizeof(submitted.sha256)),
                     cs_authorized_artifact_sha256(l->authorized)))
        return other(err);
    l->current = submitted.fd;
    if (l->level > 0) {
        if (l->files->fds[1] < 0)
            return cs_err_code(err, CS_INVALID, "keyd.artifact",
                               "the partially signed artifact is missing from the request");
        CS_TRY(keyd_copy(l->k, l->files->fds[1], &current, err));
        l->submitted = submitted.fd;
        l->current = current.fd;
        CS_TRY(check_signed(l, err));
        l->submitted = -1;
    }
    return l->level < cs_authorized_levels(l->authorized) ? digest_items(l, out, err) : CS_OK;
}

/* The worker chooses the descriptors. Copying a device such as /dev/zero would fill keyd's disk. */
static bool is_regular_file(int fd)
{
    struct stat st;
    return fstat(fd, &st) == 0 && S_ISREG(st.st_mode);
}

enum cs_rc keyd_check_artifact(struct keyd *k, const struct cs_authorized *authorized,
                               unsigned level, const struct keyd_files *files,
                               const struct keyd_digest **out, struct cs_err *err)
{
    struct keyd_seen *seen = &k->seen;
    const struct cs_bytes body = cs_authorized_body_sha256(authorized);
    struct looking l = {.k = k,
                        .authorized = authorized,
                        .files = files,
                        .level = level,
                        .current = files->fds[0],
                        .submitted = -1};
    if (seen->arena != NULL && seen->more && seen->level == level &&
        cs_bytes_eq(body, cs_bytes(seen->body_sha256, sizeof(seen->body_sha256)))) {
        *out = seen->digests;
        return CS_OK;
    }
    keyd_seen_forget(seen);
    if (files->fds[0] < 0)
        return cs_err_code(err, CS_INVALID, "keyd.artifact", "the request includes no artifact");
    if (!is_regular_file(files->fds[0]) || (files->fds[1] >= 0 && !is_regular_file(files->fds[1])))
        return cs_err_code(err, CS_INVALID, "keyd.artifact", "the artifact is not a regular file");
    CS_AUTO(cs_arena) mine = cs_arena_new(ARENA);
    CS_AUTO(cs_arena) kept = cs_arena_new(ARENA);
    l.n = cs_authorized_items(authorized, &l.all);
    l.a = mine;
    struct keyd_digest *digests =
        kept == NULL ? NULL : cs_arena_alloc(kept, l.n * sizeof(*digests));
    if (mine == NULL || digests == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    CS_TRY(look(&l, digests, err));
    memcpy(seen->body_sha256, body.ptr, sizeof(seen->body_sha256));
    seen->level = level;
    /* The finished artifact is another one in each try. */
    seen->more = l.n > CS_SIGNED_TOGETHER && level < cs_authorized_levels(authorized);
    seen->digests = digests;
    seen->arena = CS_STEAL(kept);
    *out = digests;
    return CS_OK;
}
