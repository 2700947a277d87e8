/* Declares the issuer checks and display names that chain.c and chain_read.c share.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "chain.h"

#include <openssl/x509.h>

enum { CHAIN_NAME = 100 };

/* Returns true if 'issuer' issued 'subject', according to names, key identifiers and the
 * signature. */
bool chain_issued(X509 *issuer, X509 *subject);
/* Starting from chain[0], appends every certificate of 'certs' that issued one already in
 * 'chain'. A cross-signed CA can add two paths. Returns the resulting length. The pointers are
 * borrowed. */
size_t chain_add_issuers(STACK_OF(X509) * certs, X509 *chain[CS_CHAIN_MAX]);
/* Writes the common name to 'out', falling back to the organization or the unit. Truncates at a
 * character boundary. Returns 'out'. */
const char *chain_common_name(const X509_NAME *name, char out[CHAIN_NAME]);

/* Applies chain_common_name to the subject of 'x'. */
const char *chain_subject(const X509 *x, char out[CHAIN_NAME]);
