/* Stores SHA-256(key, root, signature) in sets of four entries; see signature_cache.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "trust/signature_cache.h"

#include "base/mem.h"
#include "crypto/hash.h"

#include <pthread.h>
#include <string.h>

enum { WAYS = 4, LOCKS = 16 };

struct set {
    uint8_t digests[WAYS][CS_SHA256_SIZE]; /* newest first; all zeros if unused */
};

struct cs_signature_cache {
    pthread_mutex_t locks[LOCKS]; /* each one guards every 16th set */
    size_t n;                     /* number of sets, a power of two */
    struct set *sets;
};

struct cs_signature_cache *cs_signature_cache_new(size_t n)
{
    struct cs_signature_cache *s = cs_calloc(1, sizeof(*s));
    if (s == NULL)
        return NULL;
    for (s->n = LOCKS; s->n * WAYS < n;)
        s->n *= 2;
    s->sets = cs_calloc(s->n, sizeof(*s->sets));
    if (s->sets == NULL) {
        cs_free(s);
        return NULL;
    }
    for (size_t i = 0; i < LOCKS; i++)
        pthread_mutex_init(&s->locks[i], NULL);
    return s;
}

void cs_signature_cache_free(struct cs_signature_cache *s)
{
    if (s == NULL)
        return;
    for (size_t i = 0; i < LOCKS; i++)
        pthread_mutex_destroy(&s->locks[i]);
    cs_free(s->sets);
    cs_free(s);
}

void cs_signature_cache_clear(struct cs_signature_cache *s)
{
    for (size_t i = 0; i < s->n; i++) {
        pthread_mutex_lock(&s->locks[i % LOCKS]);
        memset(&s->sets[i], 0, sizeof(s->sets[i]));
        pthread_mutex_unlock(&s->locks[i % LOCKS]);
    }
}

static size_t set_of(const struct cs_signature_cache *s, const uint8_t digest[CS_SHA256_SIZE])
{
    size_t at = 0;
    memcpy(&at, digest, sizeof(at));
    return at & (s->n - 1);
}

static bool find(struct cs_signature_cache *s, const uint8_t digest[CS_SHA256_SIZE])
{
    bool found = false;
    const size_t at = set_of(s, digest);
    pthread_mutex_lock(&s->locks[at % LOCKS]);
    for (size_t i = 0; i < WAYS && !found; i++)
        found = memcmp(s->sets[at].digests[i], digest, CS_SHA256_SIZE) == 0;
    pthread_mutex_unlock(&s->locks[at % LOCKS]);
    return found;
}

static void add(struct cs_signature_cache *s, const uint8_t digest[CS_SHA256_SIZE])
{
    const size_t at = set_of(s, digest);
    pthread_mutex_lock(&s->locks[at % LOCKS]);
    struct set *set = &s->sets[at];
    memmove(set->digests[1], set->digests[0], sizeof(set->digests) - sizeof(set->digests[0]));
    memcpy(set->digests[0], digest, CS_SHA256_SIZE);
    pthread_mutex_unlock(&s->locks[at % LOCKS]);
}

bool cs_signature_cache_check(struct cs_signature_cache *s, const struct cs_raw_envelope *raw,
                              const uint8_t public_key[CS_ED25519_PUBLIC])
{
    uint8_t digest[CS_SHA256_SIZE];
    const struct cs_bytes parts[] = {cs_bytes(public_key, CS_ED25519_PUBLIC),
                                     cs_bytes(raw->root.b, sizeof(raw->root.b)), raw->sig};
    if (raw->sig.len != CS_ED25519_SIGNATURE)
        return false;
    cs_sha256_parts(parts, 3, digest);
    if (find(s, digest))
        return true;
    if (!cs_envelope_check(raw, public_key))
        return false;
    add(s, digest);
    return true;
}
