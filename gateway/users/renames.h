/* Records changes of users' names in the audit log. A rename is a revision of the user that carries
 * the old and the new name, encrypted under the user's key. SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "admin/changes.h"

/* Attaches a rename to the revision of each existing user whose name ch->people changes. Adds that
 * revision to 'ch' if it is missing. Needs c->db. */
enum cs_rc renames_record(struct call *c, struct changes *ch, struct cs_err *err) CS_MUST_CHECK;
/* Fills the empty 'ch' with the change of the caller's own name. 'ch' stays empty if the caller
 * already has this name. Needs c->db. */
enum cs_rc renames_prepare_own(struct call *c, const char *name, struct changes *ch,
                               struct cs_err *err) CS_MUST_CHECK;
