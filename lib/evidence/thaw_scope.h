/* Tracks which keys a thaw would release, for the gateway and the scheduler.
 * SPDX-License-Identifier: Apache-2.0 */

/* The scope lists every key, project and organization that each signing policy has ever had. A
 * request authorized under an older revision can still be signed, so thawing a policy releases
 * all of its keys. The gateway can write a revision with a different key on its own, and that
 * must not lower the number of signatures that a thaw needs. */
#pragma once
#include "trust/trust.h"

#include "proto/config.pb-c.h"

/* A set of policy keys. NULL is the empty set. */
struct cs_thaw_scope;

/* Adds the key of a policy revision to *list, and creates the set if needed. Skips duplicates.
 * Also skips a revision that never took effect, because nothing is signed under it. Can fail
 * with CS_NOMEM. */
enum cs_rc cs_thaw_scope_add(struct cs_thaw_scope **list, const struct cs_trust *trust,
                             const Cs__Config__ConfigChanged *m,
                             const Cs__Config__SigningPolicy *policy,
                             struct cs_err *err) CS_MUST_CHECK;
/* Frees the set. Accepts NULL. */
void cs_thaw_scope_free(struct cs_thaw_scope *list);
/* Appends the set to 'out' in a form that only the same program can read back. */
enum cs_rc cs_thaw_scope_save(const struct cs_thaw_scope *list, struct cs_buf *out,
                              struct cs_err *err) CS_MUST_CHECK;
/* Adds the entries saved by cs_thaw_scope_save() to *list. Returns CS_INVALID if their length is
 * wrong. */
enum cs_rc cs_thaw_scope_restore(struct cs_bytes kept, struct cs_thaw_scope **list,
                                 struct cs_err *err) CS_MUST_CHECK;

/* Returns true if the freeze covers a key that a policy of its organization has used. */
bool cs_thaw_scope_covers(const struct cs_thaw_scope *list, const Cs__Config__Freeze *freeze);
/* Returns how many administrators must sign to lift this freeze of a key, policy, project or
 * organization. Only the policies of the freeze's own organization count. */
unsigned cs_thaw_scope_signatures(const struct cs_thaw_scope *list, const struct cs_trust *trust,
                                  const Cs__Config__Freeze *freeze);
