/* Derives the WebAuthn relying party from an installation's URL.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/err.h"

/* The site that passkeys are bound to, spelled as browsers spell it. */
struct cs_relying_party {
    char id[256];     /* "sign.example.com" */
    char origin[272]; /* "https://sign.example.com" */
};

/* Fills *out from 'url'. Returns CS_INVALID "passkey.unavailable" if browsers refuse passkeys at
 * that URL: its host is an IP address, or it uses HTTP on another host than localhost. */
enum cs_rc cs_relying_party_of(const char *url, struct cs_relying_party *out,
                               struct cs_err *err) CS_MUST_CHECK;
