/* Lists what `countersign-keyd doctor` checks, and shares some of these checks with the signer.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "service/doctor.h"

/* The checks in the order of their output, ended by NULL. */
extern const struct cs_doctor_check *const keyd_doctor[];

/* sandbox: the child programs run in their sandbox, and the kernel offers all its layers. */
extern const struct cs_doctor_check doctor_check_sandbox;
/* What to do if the HSM does not respond. */
extern const char doctor_token_remedy[];
/* Checks the key daemon's service key, its state directory and the HSM token. It starts a key
 * daemon process of its own, which shares the record of a rejected PIN with all others. So it never
 * repeats a PIN that the HSM token has rejected. */
void doctor_check_key_daemon(struct cs_doctor *d, const struct cs_options *o);
