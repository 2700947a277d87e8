/* countersign-digest: the second opinion, confined. "digest" says what an artifact's digests are,
 * "verify" whether it is the submitted one with the signatures that are named, and nothing else.
 * SPDX-License-Identifier: Apache-2.0 */
#include "child_io.h"
#include "codec/failure.h"
#include "codec/field.h"
#include "digest/digest.h"
#include "digest/identify.h"

#include "proto/files.pb-c.h"
#include "proto/signer_internal.pb-c.h"

#include <stdio.h>
#include <string.h>
#include <unistd.h>

enum { ARENA_MAX = 64 << 20 };

typedef Cs__Signer__DigestRequest Request;

static enum cs_rc nomem(struct cs_err *err)
{
    return cs_err_set(err, CS_NOMEM, "out of memory");
}

static enum cs_rc malformed(struct cs_err *err)
{
    return cs_err_code(err, CS_INVALID, "digest.items",
                       "the request to the independent verifier is invalid");
}

/* The items, and room for as many again: one that several digests are wanted of is listed as often.
 */
static enum cs_rc read_items(const Request *q, struct cs_arena *a, struct cs_second_item **out,
                             struct cs_err *err)
{
    struct cs_second_item *items =
        cs_arena_alloc(a, (q->n_items + q->n_wanted + 1) * sizeof(*items));
    if (items == NULL)
        return nomem(err);
    for (size_t i = 0; i < q->n_items; i++)
        items[i] = (struct cs_second_item){.in = q->items[i]->in,
                                           .name = cs_field_bytes(&q->items[i]->name),
                                           .format = q->items[i]->format};
    *out = items;
    return CS_OK;
}

/* places[i]: the item that answers what was wanted i-th. */
static enum cs_rc read_wanted(const Request *q, struct cs_second_item *items, size_t *n,
                              size_t *places, struct cs_err *err)
{
    *n = q->n_items;
    for (size_t i = 0; i < q->n_wanted; i++) {
        const Cs__Signer__DigestWanted *w = q->wanted[i];
        if (w->item >= q->n_items)
            return malformed(err);
        const bool taken = items[w->item].algorithm != NULL;
        places[i] = taken ? (*n)++ : w->item;
        items[places[i]] = items[w->item];
        items[places[i]].algorithm = w->algorithm;
        items[places[i]].plain = w->plain != 0;
        items[places[i]].suffix = cs_field_bytes(&w->suffix);
    }
    return CS_OK;
}

static enum cs_rc tell(const struct cs_second_digest *d, const size_t *places, const Request *q,
                       struct cs_arena *a, Cs__Signer__DigestAnswer *out, struct cs_err *err)
{
    Cs__Signer__DigestedItem *items = cs_arena_alloc(a, (q->n_items + 1) * sizeof(*items));
    out->digests = cs_arena_alloc(a, (q->n_items + 1) * sizeof(*out->digests));
    out->wanted = cs_arena_alloc(a, (q->n_wanted + 1) * sizeof(*out->wanted));
    if (items == NULL || out->digests == NULL || out->wanted == NULL)
        return nomem(err);
    for (size_t i = 0; i < q->n_items; i++) {
        cs__signer__digested_item__init(&items[i]);
        items[i].size = d[i].size;
        items[i].sha256 = cs_field_data(cs_bytes(d[i].sha256, sizeof(d[i].sha256)));
        items[i].content = cs_field_data(cs_bytes(d[i].content, sizeof(d[i].content)));
        out->digests[out->n_digests++] = &items[i];
    }
    for (size_t i = 0; i < q->n_wanted; i++)
        out->wanted[out->n_wanted++] =
            cs_field_data(cs_bytes(d[places[i]].image, d[places[i]].image_len));
    return CS_OK;
}

static struct cs_spool room(void)
{
    const uint64_t max = child_room();
    return (struct cs_spool){.fd = max > 0 ? CHILD_ROOM : -1, .max = max > 0 ? max : 1};
}

static enum cs_rc digest(const Request *q, struct cs_arena *a, Cs__Signer__DigestAnswer *answer,
                         struct cs_err *err)
{
    struct cs_second_item *items = NULL;
    struct cs_spool unpacked = room();
    size_t n = 0;
    size_t *places = cs_arena_alloc(a, (q->n_wanted + 1) * sizeof(*places));
    CS_TRY(read_items(q, a, &items, err));
    if (places == NULL)
        return nomem(err);
    CS_TRY(read_wanted(q, items, &n, places, err));
    struct cs_second_digest *d = cs_arena_alloc(a, (n + 1) * sizeof(*d));
    if (d == NULL)
        return nomem(err);
    CS_TRY(cs_second_read(CS_WHOLE(CHILD_IN), items, n, &unpacked, d, err));
    return tell(d, places, q, a, answer, err);
}

static enum cs_rc verify(const Request *q, struct cs_arena *a, struct cs_err *err)
{
    struct cs_second_item *items = NULL;
    struct cs_spool unpacked = room();
    struct cs_second_signature *list = cs_arena_alloc(a, (q->n_signatures + 1) * sizeof(*list));
    if (list == NULL)
        return nomem(err);
    struct cs_bytes *chain = cs_arena_alloc(a, (q->n_chain + 1) * sizeof(*chain));
    if (chain == NULL)
        return nomem(err);
    for (size_t i = 0; i < q->n_chain; i++)
        chain[i] = cs_field_bytes(&q->chain[i]);
    CS_TRY(read_items(q, a, &items, err));
    for (size_t i = 0; i < q->n_signatures; i++) {
        const Cs__Signer__DigestSignature *s = q->signatures[i];
        if (s->item >= q->n_items)
            return malformed(err);
        list[i] = (struct cs_second_signature){.item = s->item,
                                               .directive = s->directive,
                                               .algorithm = s->algorithm,
                                               .digest = cs_field_bytes(&s->digest),
                                               .leaf = chain[0],
                                               .chain = chain,
                                               .n_chain = q->n_chain,
                                               .value_sha256 = cs_field_bytes(&s->value_sha256),
                                               .rsa_padding = s->rsa_padding,
                                               .output = s->output[0] == '\0' ? NULL : s->output,
                                               .timestamp = s->timestamp != 0,
                                               .append = s->append != 0};
    }
    const struct cs_second_claim claim = {
        .items = items, .n = q->n_items, .signatures = list, .n_signatures = q->n_signatures};
    return cs_second_verify(CS_WHOLE(CHILD_IN), CS_WHOLE(CHILD_SUBMITTED), &claim, &unpacked, NULL,
                            err);
}

static enum cs_rc run(const char *what, struct cs_arena *a, struct cs_err *err)
{
    Cs__Signer__DigestAnswer answer = CS__SIGNER__DIGEST_ANSWER__INIT;
    struct cs_failure failure;
    struct ProtobufCMessage *q = NULL;
    CS_TRY(child_begin(&cs__signer__digest_request__descriptor, a, &q, err));
    const enum cs_rc rc = strcmp(what, "digest") == 0 ? digest((const Request *)q, a, &answer, err)
                                                      : verify((const Request *)q, a, err);
    if (rc == CS_RETRY || rc == CS_NOMEM || rc == CS_FATAL)
        return rc;
    if (rc != CS_OK) {
        answer = (Cs__Signer__DigestAnswer)CS__SIGNER__DIGEST_ANSWER__INIT;
        cs_failure_of(err, "digest.failed", &failure);
        answer.failure = &failure.message;
    }
    return child_answer(&answer.base, a, err);
}

/* Implements the verb "identify", which reports the digests of any file. */
static enum cs_rc identify(struct cs_arena *a, struct cs_err *err)
{
    Cs__Files__IdentifyAnswer answer = CS__FILES__IDENTIFY_ANSWER__INIT;
    ProtobufCBinaryData digests[CS_IDENTITY_DIGESTS];
    ProtobufCBinaryData signatures[CS_IDENTITY_SIGNATURES];
    struct ProtobufCMessage *q = NULL;
    struct cs_identity id;
    CS_TRY(child_begin(&cs__files__identify_request__descriptor, a, &q, err));
    struct cs_spool unpacked = room();
    CS_TRY(cs_second_identify(CS_WHOLE(CHILD_IN), &unpacked, &id, err));
    for (size_t i = 0; i < id.n_digests; i++)
        digests[i] = cs_field_data(cs_bytes(id.digests[i].bytes, id.digests[i].len));
    for (size_t i = 0; i < id.n_signatures; i++)
        signatures[i] = cs_field_data(cs_bytes(id.signatures[i], sizeof(id.signatures[i])));
    answer.sha256 = cs_field_data(cs_bytes(id.sha256, sizeof(id.sha256)));
    answer.digests = digests;
    answer.n_digests = id.n_digests;
    answer.signatures = signatures;
    answer.n_signatures = id.n_signatures;
    return child_answer(&answer.base, a, err);
}

int main(int argc, char **argv)
{
    struct cs_err err = {0};
    struct cs_arena *a = cs_arena_new(ARENA_MAX);
    const char *verb = argc == 2 ? child_verb(argv[1]) : "";
    const bool self_test = strcmp(verb, "self-test") == 0;
    const bool identifies = strcmp(verb, "identify") == 0;
    if (a == NULL ||
        (!self_test && !identifies && strcmp(verb, "digest") != 0 && strcmp(verb, "verify") != 0))
        return 2;
    const enum cs_rc rc = self_test    ? child_self_test(a, &err)
                          : identifies ? identify(a, &err)
                                       : run(verb, a, &err);
    if (rc != CS_OK)
        fprintf(stderr, "countersign-digest %s: %s\n", verb, err.msg);
    _exit(rc == CS_OK ? 0 : 1); /* libraries that tidy up would take longer than the job */
}
