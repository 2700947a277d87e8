/* Encrypts personal texts (descriptions, comments, reasons) under a per-user key that MariaDB
 * stores. The gateway caches all keys, so that no text is lost or delayed while the database is
 * unavailable.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "codec/field.h"
#include "storage/dbpool.h"

#include "proto/common.pb-c.h"

struct person_keys;

/* Creates the cache and starts a thread that reloads it every minute, so that an erased user's
 * key soon disappears here too. The pool is borrowed. Returns NULL without memory. */
struct person_keys *person_keys_new(struct dbpool *pool);
/* Stops the thread, wipes the keys and frees the cache. Accepts NULL. */
void person_keys_free(struct person_keys *k);

/* A text and its author. */
struct personal_text {
    const char *id;
    const char *slug; /* the name to store if a key must be created; NULL: create none */
    const char *text; /* the plaintext */
};

/* Encrypts who->text into the arena. *out is NULL for an empty text. 'db' is an open connection
 * or NULL. Without one, the cached key is used, and an uncached key is awaited for up to 3 s.
 * Returns CS_RETRY "person.no_key" if the key is unavailable; the caller must then fail rather
 * than drop the text. */
enum cs_rc personal_text_seal(struct person_keys *k, struct cs_db *db,
                              const struct personal_text *who, struct cs_arena *a,
                              Cs__Common__SealedText **out, struct cs_err *err) CS_MUST_CHECK;
/* Decrypts 't' into the arena. *out is NULL if the author's data was erased. Returns CS_RETRY
 * like personal_text_seal. */
enum cs_rc personal_text_open(struct person_keys *k, struct cs_db *db,
                              const Cs__Common__SealedText *t, struct cs_arena *a, const char **out,
                              struct cs_err *err) CS_MUST_CHECK;
