/* Handles POST Files/Verify, whose caller has computed the file's digests.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/hex.h"
#include "crypto/hash.h"
#include "handlers.h"
#include "http/json_fields.h"
#include "lookup.h"

#include <string.h>

enum { MAX_DIGESTS = 4, MAX_SIGNATURES = 32, MAX_DIGEST_BYTES = 512 };

/* Decodes a digest of 'size' bytes, or of any size if that is 0. */
static struct cs_bytes decode(struct json_fields *f, const char *name, const char *text,
                              size_t size)
{
    const size_t n = size != 0 ? size : strlen(text) / 2;
    uint8_t *bytes = n == 0 || n > MAX_DIGEST_BYTES ? NULL : cs_arena_alloc(f->c->a, n);
    if (bytes != NULL && cs_hex_decode(text, bytes, n, NULL) == CS_OK)
        return cs_bytes(bytes, n);
    json_fields_error(f, name, "must be %s",
                      size != 0 ? "64 hexadecimal digits" : "a digest in hexadecimal");
    return cs_bytes(NULL, 0);
}

void handle_verify_digests(struct call *c)
{
    struct json_fields f = {.c = c};
    struct cs_bytes digests[MAX_DIGESTS];
    struct cs_bytes signatures[MAX_SIGNATURES];
    struct file_digests file = {.digests = digests, .signatures = signatures};
    bool has_digests = false;
    const char *sha256 = json_fields_text(&f, "sha256", MAX_DIGEST_BYTES, true);
    if (sha256 != NULL)
        file.sha256 = decode(&f, "sha256", sha256, CS_SHA256_SIZE);
    char **texts = json_fields_texts(&f, "digests", MAX_DIGESTS, &file.n_digests, &has_digests);
    for (size_t i = 0; texts != NULL && i < file.n_digests; i++)
        digests[i] = decode(&f, "digests", texts[i], 0);
    texts =
        json_fields_texts(&f, "signatures", MAX_SIGNATURES, &file.n_signatures, &file.inspected);
    for (size_t i = 0; texts != NULL && i < file.n_signatures; i++)
        signatures[i] = decode(&f, "signatures", texts[i], CS_SHA256_SIZE);
    if (has_digests != file.inspected)
        json_fields_error(&f, has_digests ? "signatures" : "digests",
                          "is required; send both digests and signatures, or neither");
    if (json_fields_finish(&f))
        lookup_answer(c, &file);
}
