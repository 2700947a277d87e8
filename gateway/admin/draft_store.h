/* Stores drafts: configuration changes that take effect only after administrators sign them with
 * their own keys. A draft has the format of `config apply --export`, so administrators sign
 * exactly the stored bytes.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "changes.h"

/* Stores 'ch' as a new draft, and answers the call with 202 and the draft's id, or with an
 * error. 'missing' is the number of signatures still needed. */
void drafts_create(struct call *c, const struct changes *ch, unsigned missing);
/* Stores 'ch' as the draft 'id' without answering the call. The call's principal is its author.
 * An existing draft with this id is kept. */
enum cs_rc drafts_put(struct call *c, const struct changes *ch, const char *id,
                      struct cs_err *err) CS_MUST_CHECK;
