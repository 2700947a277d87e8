/* Writes and parses the JSON format of proof files; see proof.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "codec/json_members.h"
#include "proof/proof.h"

#include "base/hex.h"
#include "base/mem.h"
#include "base/str.h"

#include <jansson.h>
#include <string.h>

static const char format_name[] = "countersign-proof/v1";
static const char *const kinds[] = {"receipt", "request"};

enum { ENTRY_MAX = CS_TLOG_ENTRY_MAX, BLOB_MAX = 64 << 20, REQUEST_MAX = 64 };

/* ---- writing ---- */

static json_t *base64(struct cs_bytes b)
{
    CS_AUTO_STR text = cs_base64_encode(b.ptr, b.len);
    return text == NULL ? NULL : json_string(text);
}

static json_t *base64_list(const struct cs_bytes *list, size_t n)
{
    json_t *out = json_array();
    for (size_t i = 0; i < n; i++)
        json_array_append_new(out, base64(list[i]));
    return out;
}

static json_t *leaf_json(const struct cs_proof_leaf *l)
{
    json_t *hashes = json_array();
    for (size_t i = 0; i < l->proof.n; i++)
        json_array_append_new(hashes, base64(cs_bytes(l->proof.hashes[i].b, 32)));
    return json_pack("{s:I,s:o,s:o}", "index", (json_int_t)l->index, "entry", base64(l->entry),
                     "proof", hashes);
}

static int write_out(const char *text, size_t n, void *ctx)
{
    return cs_buf_add(ctx, text, n, NULL) == CS_OK ? 0 : -1;
}

enum cs_rc cs_proof_format(const struct cs_proof *p, struct cs_buf *out, struct cs_err *err)
{
    json_t *leaves = json_array();
    for (size_t i = 0; i < p->n_leaves; i++)
        json_array_append_new(leaves, leaf_json(&p->leaves[i]));
    json_t *o =
        json_pack("{s:s,s:s,s:s,s:s%,s:o,s:o,s:o}", "format", format_name, "kind", kinds[p->kind],
                  "request", p->request, "checkpoint", (const char *)p->checkpoint.ptr,
                  p->checkpoint.len, "leaves", leaves, "blobs", base64_list(p->blobs, p->n_blobs),
                  "registries", base64_list(p->registries, p->n_registries));
    const int rc = o == NULL ? -1 : json_dump_callback(o, write_out, out, JSON_INDENT(1));
    json_decref(o);
    if (rc != 0)
        return cs_err_set(err, CS_LIMIT, "the proof is too large, or the program is out of memory");
    return cs_buf_add(out, "\n", 1, err);
}

/* ---- parsing ---- */

static enum cs_rc malformed(struct cs_err *err, const char *what)
{
    return cs_err_code(err, CS_INVALID, "proof.malformed", "invalid proof file: %s", what);
}

static enum cs_rc parse_base64(const json_t *j, size_t limit, struct cs_arena *a,
                               struct cs_bytes *out, struct cs_err *err)
{
    CS_AUTO_BUF raw = CS_BUF_INIT(limit + 3); /* the decoder needs extra space for the padding */
    const char *text = json_string_value(j);
    if (text == NULL || cs_base64_decode(text, json_string_length(j), &raw, NULL) != CS_OK ||
        raw.len > limit)
        return malformed(err, "a base64 value is missing, invalid or too long");
    const void *copy = cs_arena_memdup(a, raw.len == 0 ? (const void *)"" : raw.ptr, raw.len);
    if (copy == NULL)
        return cs_err_set(err, CS_LIMIT, "the proof is too large");
    *out = cs_bytes(copy, raw.len);
    return CS_OK;
}

/* The limits for a list. */
struct bounds {
    size_t items;
    size_t bytes; /* per item */
};

static enum cs_rc parse_list(const json_t *j, const struct bounds *limit, struct cs_arena *a,
                             struct cs_bytes **out, size_t *n, struct cs_err *err)
{
    *n = json_array_size(j);
    if (!json_is_array(j) || *n > limit->items)
        return malformed(err, "a list is missing or too long");
    *out = cs_arena_alloc(a, (*n + 1) * sizeof(**out));
    if (*out == NULL)
        return cs_err_set(err, CS_LIMIT, "the proof is too large");
    for (size_t i = 0; i < *n; i++)
        CS_TRY(parse_base64(json_array_get(j, i), limit->bytes, a, &(*out)[i], err));
    return CS_OK;
}

static enum cs_rc parse_leaf(const json_t *j, struct cs_arena *a, struct cs_proof_leaf *out,
                             struct cs_err *err)
{
    const json_t *index = json_object_get(j, "index");
    const json_t *proof = json_object_get(j, "proof");
    const size_t n = json_array_size(proof);
    if (!json_is_integer(index) || json_integer_value(index) < 0 || !json_is_array(proof) ||
        n > CS_TLOG_PROOF_MAX)
        return malformed(err, "a leaf has no valid index or inclusion proof");
    out->index = (uint64_t)json_integer_value(index);
    CS_TRY(parse_base64(json_object_get(j, "entry"), ENTRY_MAX, a, &out->entry, err));
    for (size_t i = 0; i < n; i++) {
        struct cs_bytes hash;
        CS_TRY(parse_base64(json_array_get(proof, i), 32, a, &hash, err));
        if (hash.len != 32)
            return malformed(err, "a hash is not 32 bytes long");
        memcpy(out->proof.hashes[i].b, hash.ptr, 32);
    }
    out->proof.n = n;
    return CS_OK;
}

/* Parses the leaves, which must be in log order without duplicates. */
static enum cs_rc parse_leaves(const json_t *j, struct cs_arena *a, struct cs_proof *out,
                               struct cs_err *err)
{
    out->n_leaves = json_array_size(j);
    if (!json_is_array(j) || out->n_leaves == 0 || out->n_leaves > CS_PROOF_LEAVES)
        return malformed(err, "the list of leaves is missing, empty or too long");
    out->leaves = cs_arena_alloc(a, out->n_leaves * sizeof(*out->leaves));
    if (out->leaves == NULL)
        return cs_err_set(err, CS_LIMIT, "the proof is too large");
    for (size_t i = 0; i < out->n_leaves; i++) {
        CS_TRY(parse_leaf(json_array_get(j, i), a, &out->leaves[i], err));
        if (i > 0 && out->leaves[i].index <= out->leaves[i - 1].index)
            return malformed(err, "the leaves are out of order");
    }
    return CS_OK;
}

static enum cs_rc parse_header(const json_t *o, struct cs_arena *a, struct cs_proof *out,
                               struct cs_err *err)
{
    const char *format = cs_json_string(o, "format");
    const char *kind = cs_json_string(o, "kind");
    const char *request = cs_json_string(o, "request");
    const json_t *note = json_object_get(o, "checkpoint");
    if (format == NULL || strcmp(format, format_name) != 0)
        return malformed(err, "its format is not countersign-proof/v1");
    if (kind == NULL || (strcmp(kind, kinds[0]) != 0 && strcmp(kind, kinds[1]) != 0))
        return malformed(err, "it is neither a receipt nor a request proof");
    if (request == NULL || strlen(request) > REQUEST_MAX || !json_is_string(note) ||
        json_string_length(note) > CS_NOTE_MAX)
        return malformed(err, "it has no valid request ID or checkpoint");
    out->kind = strcmp(kind, kinds[0]) == 0 ? CS_PROOF_RECEIPT : CS_PROOF_REQUEST;
    out->request = cs_arena_strdup(a, request);
    const void *text = cs_arena_memdup(a, json_string_value(note), json_string_length(note) + 1);
    if (out->request == NULL || text == NULL)
        return cs_err_set(err, CS_LIMIT, "the proof is too large");
    out->checkpoint = cs_bytes(text, json_string_length(note));
    return CS_OK;
}

static enum cs_rc parse_proof(const json_t *o, struct cs_arena *a, struct cs_proof *out,
                              struct cs_err *err)
{
    static const struct bounds blobs = {.items = CS_PROOF_BLOBS, .bytes = BLOB_MAX};
    static const struct bounds registries = {.items = CS_PROOF_REGISTRIES, .bytes = ENTRY_MAX};
    CS_TRY(parse_header(o, a, out, err));
    CS_TRY(parse_leaves(json_object_get(o, "leaves"), a, out, err));
    CS_TRY(parse_list(json_object_get(o, "blobs"), &blobs, a, &out->blobs, &out->n_blobs, err));
    return parse_list(json_object_get(o, "registries"), &registries, a, &out->registries,
                      &out->n_registries, err);
}

enum cs_rc cs_proof_parse(struct cs_bytes text, struct cs_arena *a, struct cs_proof *out,
                          struct cs_err *err)
{
    struct cs_proof p = {.kind = CS_PROOF_RECEIPT};
    json_error_t problem;
    if (text.len > CS_PROOF_MAX)
        return cs_err_set(err, CS_LIMIT, "the proof is too large");
    json_t *o = json_loadb((const char *)text.ptr, text.len, JSON_REJECT_DUPLICATES, &problem);
    const enum cs_rc rc = o == NULL ? malformed(err, problem.text) : parse_proof(o, a, &p, err);
    json_decref(o);
    if (rc == CS_OK)
        *out = p;
    return rc;
}
