/* Decides which organizations own a signing key, and which pool may use it. The gateway, the
 * scheduler, keyd, the notifier and the audit verifier all call this rule. It does no I/O.
 * SPDX-License-Identifier: Apache-2.0
 *
 * The first of these sources that knows the public key names its owners:
 *   1. the registry: a key assignment, else a key floor;
 *   2. keyd's record that it created the key for an organization, or imported it before any
 *      certificate claimed it;
 *   3. certificates: one that was registered while the installation had one organization, or one
 *      that existed at the upgrade from a version without key ownership.
 * A key's pool is the one in its assignment, else the one that created it, else the pool of its
 * owners' first certificate. */
#pragma once
#include "trust/key_records.h"

struct Cs__Trust__KeyAssignment;

/* The error codes of cs_key_check. */
#define CS_KEY_NOT_OWNED "keys.not_owned"
#define CS_KEY_OTHER_POOL "keys.other_pool"
#define CS_KEY_POOL_RESTRICTED "keys.pool_restricted"

/* An intended or past use of a key. All text is borrowed. */
struct cs_key_access {
    const char *organization_id;
    const char *pool;
    struct cs_bytes spki_sha256;
    const char *certificate_id; /* NULL for a CSR */
    int64_t at_ms;              /* the time of a past use; 0: now */
};

/* The source that determined a key's owner. */
enum cs_key_basis { CS_KEY_UNOWNED, CS_KEY_BY_REGISTRY, CS_KEY_BY_CREATION, CS_KEY_BY_CERTIFICATE };

/* Details of the result of cs_key_check(). */
struct cs_key_status {
    enum cs_key_basis basis;
    char request_id[CS_UUID_TEXT]; /* BY_CREATION: the key request that created the key */
    bool shared_since_upgrade;     /* several organizations own it, and it has no assignment */
    bool second_pool;              /* allowed only because the certificate predates the upgrade */
};

/* Checks a use of a key. The records must include all organizations, all key requests for this key,
 * and every revision of each certificate that ever had this key. With an empty list, the function
 * checks the registry alone. It always fills *status.
 * Returns CS_DENIED with one of the codes above. CS_KEY_NOT_OWNED has the same message whether the
 * key has another owner or none. */
enum cs_rc cs_key_check(const struct Cs__Trust__Registry *registry,
                        const struct cs_key_records *records, const struct cs_key_access *access,
                        struct cs_key_status *status, struct cs_err *err) CS_MUST_CHECK;
/* Returns whether cs_key_check uses this error code. */
bool cs_key_is_refusal(const char *code);
/* Returns the alert for the administrators of a certificate with this status, or NULL. Static. */
const char *cs_key_alert(const struct cs_key_status *status);

/* Returns CS_DENIED with CS_KEY_POOL_RESTRICTED if the pool is closed to the organization. */
enum cs_rc cs_pool_check(const struct Cs__Trust__Registry *registry, const char *pool,
                         const char *organization_id, struct cs_err *err) CS_MUST_CHECK;
/* Returns whether a second organization had been created by that time (0: now). */
bool cs_several_organizations(const struct cs_key_records *records, int64_t at_ms);

/* The results of cs_key_registered(). */
enum cs_key_registered { CS_KEY_UNREGISTERED, CS_KEY_REGISTERED_OWN, CS_KEY_REGISTERED_FOREIGN };
/* Returns whether the registry names owners for the key, and whether the organization is one. */
enum cs_key_registered cs_key_registered(const struct Cs__Trust__Registry *registry,
                                         struct cs_bytes spki_sha256, const char *organization_id);
/* Returns the key's assignment, or NULL. */
struct Cs__Trust__KeyAssignment *cs_key_assignment(const struct Cs__Trust__Registry *registry,
                                                   struct cs_bytes spki_sha256);
/* Returns whether the assignment, which may be NULL, names the organization. */
bool cs_key_assigned_to(const struct Cs__Trust__KeyAssignment *assignment,
                        const char *organization_id);
