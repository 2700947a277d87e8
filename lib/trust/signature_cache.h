/* Caches verified signatures, so that the root of a batch is verified only once for all its
 * events and readers.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "codec/envelope.h"

/* A thread-safe, set-associative cache. A full set evicts its oldest entry. */
struct cs_signature_cache;

/* Creates a cache for at least 'n' signatures, at 32 bytes each. Returns NULL if memory runs
 * out. */
struct cs_signature_cache *cs_signature_cache_new(size_t n);
/* Frees the cache. Accepts NULL. */
void cs_signature_cache_free(struct cs_signature_cache *s);
/* Removes all entries. */
void cs_signature_cache_clear(struct cs_signature_cache *s);

/* Returns true if raw->sig is this key's signature over raw->root. Calls cs_envelope_check()
 * only if the signature is not cached. Entries stay correct when the registry changes, because
 * the caller checks separately whether the key is authorized. */
bool cs_signature_cache_check(struct cs_signature_cache *s, const struct cs_raw_envelope *raw,
                              const uint8_t public_key[CS_ED25519_PUBLIC]);
