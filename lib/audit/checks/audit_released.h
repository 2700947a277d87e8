/* Pairs each SignatureMade with its SigningStarted, so that audit_frozen can check when the
 * signatures left the key daemon. SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "audit_frozen.h"

/* Returns an empty table for write-ahead records whose signatures are not in the log yet, or
 * NULL without memory. The caller frees it with audit_table_free. */
struct audit_table *audit_released_new(void);

/* Records that the SigningStarted 'e' announced signatures for the request in 'under'. Returns
 * CS_NOMEM without memory. */
enum cs_rc audit_released_announce(struct audit_table *announced, const struct cs_event *e,
                                   const struct audit_use_scope *under,
                                   struct cs_err *err) CS_MUST_CHECK;

/* Passes each job of the SignatureMade 'e' to 'frozen' and removes its announcement from the table.
 * Returns CS_NOMEM without memory. */
enum cs_rc audit_released_check(struct audit_table *announced, struct audit_frozen *frozen,
                                const struct audit_place *where, const struct cs_event *e,
                                struct cs_err *err) CS_MUST_CHECK;
