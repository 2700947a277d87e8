/* Identifies a person by e-mail address, however it is spelled. For example,
 * "Alice.A+ci@Example.COM" is the same person as "alice.a@example.com".
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/buf.h"

/* The buffer size for an e-mail address. */
enum { CS_ADDRESS_TEXT = 256 };

/* Writes the canonical form of 'email' to 'out': in lower case, and without white space, a
 * "+tag" or the dots in the local part of a Gmail address. Returns CS_LIMIT if 'email' is longer
 * than 255 bytes. */
enum cs_rc cs_address_plain(const char *email, char out[CS_ADDRESS_TEXT],
                            struct cs_err *err) CS_MUST_CHECK;
/* Computes Approver.person_hash, which is SHA-256(policy ID + "\n" + canonical address). Two
 * approvers of one policy with equal hashes are the same person. Fails as cs_address_plain does. */
enum cs_rc cs_person_hash(const char *policy_id, const char *email, uint8_t out[32],
                          struct cs_err *err) CS_MUST_CHECK;
/* Computes User.address_hash, which is SHA-256(salt + address in lower case). It allows
 * recognizing a configured address without disclosing it. Returns false if 'email' is longer
 * than 255 bytes. */
bool cs_address_hash(struct cs_bytes salt, const char *email, uint8_t out[32]);
