/* Validates the items of a manifest, lists those to be signed with their order, and finds the
 * items that can share one signature.
 * SPDX-License-Identifier: Apache-2.0 */
#include "chain.h"

#include "base/guard.h"
#include "crypto/hash.h"
#include "model/directive.h"
#include "model/file_format.h"
#include "signature_count.h"

#include <stdlib.h>
#include <string.h>

enum { RULES = 3 /* newest manifest rules supported */, LEVELS = CS_MAX_LEVELS };

typedef Cs__Evidence__ManifestItem Item;
typedef Cs__Evidence__Manifest Manifest;

/* --- Validation of items --------------------------------------------------------------------- */

/* A sorted index of the ids by which items refer to each other. */
struct ids {
    struct id {
        const char *id;
        size_t at;
    } * of;
    size_t n;
};

static int by_id(const void *a, const void *b)
{
    return strcmp(((const struct id *)a)->id, ((const struct id *)b)->id);
}

static enum cs_rc read_ids(const Manifest *m, struct cs_arena *a, struct ids *out,
                           struct cs_err *err)
{
    out->of = cs_arena_alloc(a, (m->n_items + 1) * sizeof(*out->of));
    if (out->of == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory for %zu items", m->n_items);
    for (size_t i = 0; i < m->n_items; i++)
        out->of[out->n++] = (struct id){.id = m->items[i]->item_id, .at = i};
    qsort(out->of, out->n, sizeof(*out->of), by_id);
    return CS_OK;
}

/* Returns the position of the item with this id, or SIZE_MAX. */
static size_t find_item(const struct ids *ids, const char *id)
{
    const struct id key = {.id = id};
    const struct id *found =
        ids->n == 0 ? NULL : bsearch(&key, ids->of, ids->n, sizeof(*ids->of), by_id);
    return found == NULL ? SIZE_MAX : found->at;
}

static size_t digests_of(const Item *it, const char *algorithm)
{
    size_t found = 0;
    for (size_t k = 0; k < it->n_digests; k++)
        found += strcmp(it->digests[k]->algorithm, algorithm) == 0;
    return found;
}

/* Requires a directive that keyd supports, the policy's certificate, and exactly one digest of
 * the chosen algorithm. A file that changes before it is signed (level above 0) must have no
 * such digest. */
static bool is_signable(const struct chain *c, const Item *it)
{
    const struct cs_directive_kind *d = cs_directive_find(it->signing->directive);
    if (d == NULL || d->makes == CS_DIRECTIVE_CHECKS ||
        strcmp(it->signing->certificate_id, c->policy->certificate_id) != 0)
        return false;
    const bool output = d->makes == CS_DIRECTIVE_OUTPUT;
    return output == (it->output_of[0] != '\0') &&
           (output || digests_of(it, it->signing->hash_algorithm) == (it->level == 0));
}

/* Each appended signature follows an embedded one, keeps it, and uses the policy's certificate. */
static bool has_valid_appended(const struct chain *c, const Item *it)
{
    if (it->n_appended == 0)
        return true;
    if (c->manifest->rules < CS_RULES_SIGNATURE_COUNTS || it->signing == NULL ||
        it->output_of[0] != '\0' || it->level + it->n_appended >= LEVELS)
        return false;
    for (size_t k = 0; k < it->n_appended; k++) {
        const Cs__Evidence__SigningOptions *s = it->appended[k];
        if (!s->append || strcmp(s->directive, it->signing->directive) != 0 ||
            strcmp(s->certificate_id, c->policy->certificate_id) != 0)
            return false;
    }
    return true;
}

/* Checks an item's position. An item follows its container, and a detached signature follows its
 * file. If that file is signed too, the detached signature has a higher level. */
static bool has_valid_position(const Manifest *m, const struct ids *ids, size_t i)
{
    const Item *it = m->items[i];
    const size_t container = find_item(ids, it->container);
    const size_t of = find_item(ids, it->output_of);
    if (it->level >= LEVELS || (it->container[0] == '\0') != (i == 0) ||
        (i > 0 && (container >= i || it->name.len == 0)))
        return false;
    if (i == 0)
        return cs_bytes_eq(cs_field_bytes(&it->sha256), cs_field_bytes(&m->artifact_sha256));
    if (it->output_of[0] == '\0')
        return it->sha256.len == CS_SHA256_SIZE;
    return of < i && m->items[of]->output_of[0] == '\0' && it->signing != NULL &&
           strcmp(m->items[of]->container, it->container) == 0 &&
           (m->items[of]->signing == NULL ||
            m->items[of]->level + m->items[of]->n_appended < it->level);
}

static bool is_valid_item(const struct chain *c, const struct ids *ids, size_t i)
{
    const Manifest *m = c->manifest;
    const Item *it = m->items[i];
    const bool unique = i == 0 || strcmp(ids->of[i - 1].id, ids->of[i].id) != 0;
    const bool reserved = m->rules >= CS_RULES_SIGNATURE_COUNTS && strchr(it->item_id, '-') != NULL;
    return unique && !reserved && (it->signing == NULL || is_signable(c, it)) &&
           has_valid_appended(c, it) &&
           (m->rules == 0 ? m->n_items == 1 : has_valid_position(m, ids, i));
}

enum cs_rc chain_items(const struct chain *c, const Cs__Results__InspectionCompleted *ic,
                       struct cs_err *err)
{
    const Manifest *m = c->manifest;
    struct ids ids = {0};
    size_t n = 0;
    bool verifies = false;
    if (m->rules > RULES)
        return cs_err_code(err, CS_DENIED, "evidence.rules",
                           "the manifest uses rules version %u, but this build supports version %d",
                           m->rules, RULES);
    CS_TRY(read_ids(m, c->arena, &ids, err));
    for (size_t i = 0; i < m->n_items; i++) {
        n += m->items[i]->signing != NULL;
        verifies = verifies || m->items[i]->verified;
        if (CS_GUARD("evidence-items") && !is_valid_item(c, &ids, i))
            return cs_err_code(
                err, CS_DENIED, "evidence.manifest",
                "manifest item '%.20s' is invalid: it is a duplicate, has no digest, names another "
                "certificate, has no container or uses an unknown signing method",
                m->items[i]->item_id);
    }
    if (n == 0 && !(verifies && m->rules >= CS_RULES_SIGNATURE_COUNTS))
        return cs_err_code(err, CS_DENIED, "evidence.manifest",
                           "the manifest lists nothing to sign");
    if (CS_GUARD("evidence-items") &&
        (ic->items != m->n_items || ic->to_be_signed != n || ic->rules != m->rules))
        return cs_err_code(err, CS_DENIED, "evidence.inspection",
                           "the inspection result counts %u items, %u of them to be signed, but "
                           "the manifest has %zu and %zu",
                           ic->items, ic->to_be_signed, m->n_items, n);
    return CS_OK;
}

/* --- Items to be signed ---------------------------------------------------------------------- */

/* Returns the file name of a detached signature in its container, or NULL for other items. */
static const char *output_name(const struct chain *c, const Item *it)
{
    return it->output_of[0] == '\0'
               ? NULL
               : cs_arena_strndup(c->arena, (const char *)it->name.data, it->name.len);
}

static void fill_item(const struct chain *c, size_t i, size_t file, struct cs_authorized_item *out)
{
    const Manifest *m = c->manifest;
    const Item *it = m->items[i];
    *out = (struct cs_authorized_item){
        .item_id = it->item_id,
        .path = it->path,
        .directive = it->signing->directive,
        .format = m->items[file]->format,
        .file_sha256 = cs_field_bytes(&m->items[file]->sha256),
        .content_sha256 = cs_field_bytes(&m->items[file]->content_sha256),
        .digest_algorithm = it->signing->hash_algorithm,
        .description = it->signing->description,
        .description_url = it->signing->description_url,
        .append = it->signing->append != 0,
        .rsa_padding = it->signing->rsa_padding,
        .output_encoding = it->signing->output_encoding,
        .output = output_name(c, it),
        .at = i,
        .file = file,
        .level = it->level,
    };
    for (size_t k = 0; k < it->n_digests; k++) {
        if (strcmp(it->digests[k]->algorithm, out->digest_algorithm) == 0)
            out->digest = cs_field_bytes(&it->digests[k]->digest);
    }
}

/* Adds the appended signatures of 'it', whose first signature is the last of out->at. Their IDs are
 * the item's ID with "-1", "-2" and so on. As for any item above level 0, keyd computes the digest
 * from the approved content. */
static enum cs_rc fill_appended(const struct chain *c, const Item *it, struct chain_items *out,
                                struct cs_err *err)
{
    for (size_t k = 0; k < it->n_appended; k++) {
        struct cs_authorized_item next = out->at[out->n - 1];
        next.item_id = cs_arena_printf(c->arena, "%s-%zu", it->item_id, k + 1);
        if (next.item_id == NULL)
            return cs_err_set(err, CS_NOMEM, "out of memory");
        next.digest_algorithm = it->appended[k]->hash_algorithm;
        next.digest = cs_bytes(NULL, 0);
        next.description = it->appended[k]->description;
        next.description_url = it->appended[k]->description_url;
        next.append = true;
        next.level++;
        out->at[out->n++] = next;
    }
    return CS_OK;
}

/* A digest of all inputs to an item's signature, and the item's position. */
struct signature_inputs {
    uint8_t key[CS_SHA256_SIZE];
    size_t at;
};

static void hash_inputs(const struct cs_authorized_item *it, size_t at,
                        struct signature_inputs *out)
{
    const struct cs_bytes zero = cs_bytes("", 1);
    const char append = it->append ? 1 : 0;
    const struct cs_bytes parts[] = {it->file_sha256,
                                     it->digest,
                                     cs_bytes(&append, 1),
                                     cs_bytes_str(it->directive),
                                     zero,
                                     cs_bytes_str(it->digest_algorithm),
                                     zero,
                                     cs_bytes_str(it->description),
                                     zero,
                                     cs_bytes_str(it->description_url),
                                     zero,
                                     cs_bytes_str(it->rsa_padding),
                                     zero,
                                     cs_bytes_str(it->output_encoding)};
    cs_sha256_parts(parts, sizeof(parts) / sizeof(parts[0]), out->key);
    out->at = at;
}

static int by_inputs(const void *a, const void *b)
{
    const struct signature_inputs *x = a;
    const struct signature_inputs *y = b;
    const int order = memcmp(x->key, y->key, sizeof(x->key));
    return order != 0 ? order : (x->at > y->at) - (x->at < y->at);
}

/* Lets identical files with identical options share one signature. Items above level 0 never
 * share, because their final content is not known yet. */
static enum cs_rc share_signatures(const struct chain *c, struct cs_authorized_item *items,
                                   size_t n, struct cs_err *err)
{
    struct signature_inputs *all = cs_arena_alloc(c->arena, (n + 1) * sizeof(*all));
    size_t count = 0;
    if (all == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory for %zu items", n);
    for (size_t i = 0; i < n; i++) {
        items[i].same_as = i;
        if (items[i].level == 0)
            hash_inputs(&items[i], i, &all[count++]);
    }
    qsort(all, count, sizeof(*all), by_inputs);
    for (size_t i = 1; i < count; i++) {
        if (memcmp(all[i - 1].key, all[i].key, sizeof(all[i].key)) == 0)
            items[all[i].at].same_as = items[all[i - 1].at].same_as;
    }
    return CS_OK;
}

static void fill_hash(const struct chain *c, struct cs_authorized_item *out)
{
    *out = (struct cs_authorized_item){.item_id = CS_HASH_ITEM,
                                       .path = "",
                                       .directive = "hash",
                                       .format = "hash",
                                       .digest_algorithm = "",
                                       .digest = cs_field_bytes(&c->request->hash->hash),
                                       .description = "",
                                       .description_url = "",
                                       .rsa_padding = "",
                                       .output_encoding = ""};
}

enum cs_rc cs_manifest_link(const Manifest *m, struct cs_arena *a, struct cs_manifest_links *out,
                            struct cs_err *err)
{
    struct ids ids = {0};
    const struct cs_manifest_links l = {
        .container = cs_arena_alloc(a, (m->n_items + 1) * sizeof(size_t)),
        .file = cs_arena_alloc(a, (m->n_items + 1) * sizeof(size_t))};
    if (l.container == NULL || l.file == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory for %zu items", m->n_items);
    CS_TRY(read_ids(m, a, &ids, err));
    for (size_t i = 0; i < m->n_items; i++) {
        const Item *it = m->items[i];
        l.container[i] = it->container[0] == '\0' ? 0 : find_item(&ids, it->container);
        l.file[i] = it->output_of[0] == '\0' ? i : find_item(&ids, it->output_of);
        if ((i > 0 && l.container[i] >= i) || l.file[i] > i)
            return cs_err_code(err, CS_INVALID, "evidence.manifest",
                               "manifest item '%.20s' refers to an item that does not precede it",
                               it->item_id);
    }
    *out = l;
    return CS_OK;
}

enum cs_rc chain_fill_items(const struct chain *c, struct chain_items *out, struct cs_err *err)
{
    const Manifest *m = c->manifest;
    const size_t n = m == NULL ? 1 : m->n_items;
    size_t room = n;
    for (size_t i = 0; m != NULL && i < n; i++)
        room += m->items[i]->n_appended;
    *out = (struct chain_items){.at = cs_arena_alloc(c->arena, room * sizeof(*out->at))};
    if (out->at == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory for %zu items", n);
    if (m == NULL) {
        fill_hash(c, &out->at[out->n++]);
        return CS_OK;
    }
    CS_TRY(cs_manifest_link(m, c->arena, &out->links, err));
    for (size_t i = 0; i < n; i++) {
        if (m->items[i]->signing == NULL)
            continue;
        fill_item(c, i, out->links.file[i], &out->at[out->n++]);
        CS_TRY(fill_appended(c, m->items[i], out, err));
    }
    return share_signatures(c, out->at, out->n, err);
}

enum cs_rc cs_manifest_count_signatures(const Manifest *m, struct cs_arena *a, uint32_t *out,
                                        struct cs_err *err)
{
    const struct chain c = {.manifest = m, .arena = a};
    struct chain_items items;
    CS_TRY(chain_fill_items(&c, &items, err));
    *out = 0;
    for (size_t i = 0; i < items.n; i++)
        *out += items.at[i].same_as == i;
    return CS_OK;
}
