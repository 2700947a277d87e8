/* What a thaw sets free, for the gateway that is asked and the scheduler that issues leases. Which
 * keys, projects and organisations each signing policy ever led to. What was authorized under
 * an older revision may still be signed, so whoever sets a policy free sets all of them free; the
 * gateway alone may write a revision that leads elsewhere, and it must gain nothing by that.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "trust/trust.h"

#include "proto/config.pb-c.h"

struct reach;

/* Adds where this revision leads to, unless that is known, or the revision does not bind: nothing
 * is signed under such a one, so it protects nothing either. CS_NOMEM. */
enum cs_rc reach_add(struct reach **list, const struct cs_trust *trust,
                     const Cs__Config__ConfigChanged *m, const Cs__Config__SigningPolicy *policy,
                     struct cs_err *err) CS_MUST_CHECK;
void reach_free(struct reach *list);
/* The list as bytes, for the same program when it goes on later; CS_INVALID: they are no list. */
enum cs_rc reach_keep(const struct reach *list, struct cs_buf *out,
                      struct cs_err *err) CS_MUST_CHECK;
enum cs_rc reach_restore(struct cs_bytes kept, struct reach **list,
                         struct cs_err *err) CS_MUST_CHECK;

/* Returns how many administrators must sign to lift this freeze of a policy, project or
 * organization. Only the policies of the freeze's own organization count. */
unsigned reach_thaw_signatures(const struct reach *list, const struct cs_trust *trust,
                               const Cs__Config__Freeze *freeze);
