/* Reads key ownership records from MariaDB and applies the rule of trust/ownership.h to them. A
 * row is used only if the envelope in it verifies.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "adapter/mariadb/mariadb.h"
#include "trust/ownership.h"

/* Appends all organizations, and the records of the keys and certificates that contain 'filter':
 * a SubjectPublicKeyInfo digest or a label. An empty filter loads everything. The result can
 * include unrelated records. CS_RETRY as cs_db_query. */
enum cs_rc cs_key_owners_load(struct cs_db *db, const struct cs_trust *trust,
                              struct cs_bytes filter, struct cs_key_records *out,
                              struct cs_err *err) CS_MUST_CHECK;

/* Loads the key's records and returns the result of cs_key_check, or CS_RETRY. Before it refuses,
 * it tries the published registry if that is newer than 'trust': an assignment may not have reached
 * this machine yet. */
enum cs_rc cs_key_owners_check(struct cs_db *db, const struct cs_trust *trust,
                               const struct cs_key_access *access, struct cs_key_status *status,
                               struct cs_err *err) CS_MUST_CHECK;

enum { CS_KEY_CACHE_SLOTS = 256 };

/* Remembers permitted uses for a minute, so that most requests need no query. A new registry
 * version invalidates all of them. Zero-initialize it. Not thread-safe. */
struct cs_key_cache {
    struct cs_key_cache_slot {
        uint8_t id[CS_SHA256_SIZE];
        int64_t expires_ms; /* monotonic */
        struct cs_key_status status;
    } slots[CS_KEY_CACHE_SLOTS];
};

/* Returns true and fills *status if this use of a certificate was permitted recently. */
bool cs_key_cache_get(const struct cs_key_cache *cache, const struct cs_trust *trust,
                      const struct cs_key_access *access, struct cs_key_status *status);
/* Remembers a permitted use of a certificate. */
void cs_key_cache_put(struct cs_key_cache *cache, const struct cs_trust *trust,
                      const struct cs_key_access *access, const struct cs_key_status *status);
