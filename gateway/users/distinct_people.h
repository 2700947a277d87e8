/* Checks that the users in a signing policy are different people. The check compares normalized
 * e-mail addresses, which only the gateway has in plaintext.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "admin/config_writer.h"
#include "gateway.h"

/* The changes and personal data of one call, which are not in the database yet. */
struct distinct_people_input {
    Cs__Config__ConfigChanged *const *changes;
    size_t n_changes;
    const struct config_person *people;
    size_t n_people;
};

/* Checks all signing policies among the changes. Returns CS_INVALID "policy.one_person" if an
 * approver shares a mailbox with another approver, a submitter, or the owner of a submitting CI
 * user. Returns CS_INVALID "policy.person_hash" if an approver's hash does not match their
 * address. */
enum cs_rc distinct_people_check(struct call *c, struct cs_db *db,
                                 const struct distinct_people_input *p,
                                 struct cs_err *err) CS_MUST_CHECK;
