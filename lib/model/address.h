/* Validates e-mail addresses. The configuration and the notifier use the same rule, so every
 * address that is accepted can be mailed to.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/err.h"

/* The size of an address buffer. RFC 5321 limits a path to 256 bytes, including the brackets. */
enum { CS_MAIL_ADDRESS = 255 };

/* Validates 'written' and stores it in 'out' in ASCII, which every relay accepts. An
 * internationalized domain is converted to A-labels (IDNA 2008: "joerg@müller.example" becomes
 * "joerg@xn--mller-kva.example"); everything else is unchanged. A non-ASCII local part is rejected,
 * because it needs SMTPUTF8 on every relay, which the first relay cannot guarantee.
 *
 * Returns CS_INVALID "mail.address" with a message that explains the problem and the fix. The
 * message never contains the address, so it is safe to put into events. */
enum cs_rc cs_mail_address(const char *written, char out[CS_MAIL_ADDRESS],
                           struct cs_err *err) CS_MUST_CHECK;
