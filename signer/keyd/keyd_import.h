/* Obtains the private key and the certificates of an uploaded PFX file. keyd only decrypts the
 * upload; a sandboxed child parses it.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "keyd.h"

#include <openssl/evp.h>

struct Cs__Commands__KeyRequested;

/* The contents of a PFX file. Both members are owned. */
struct keyd_import {
    EVP_PKEY *key;
    char *certificates; /* PEM, the key's own certificate first */
};

/* Frees the members and zeroes 'i'. */
void keyd_import_done(struct keyd_import *i);

/* Fills *out from the upload that the verified request 'm' names. The caller passes *out to
 * keyd_import_done, also after an error. Returns CS_INVALID with a "pfx." code if the file cannot
 * be imported, and with "keys.not_owned" if the registry gives its key to another organization. */
enum cs_rc keyd_import_read(const struct keyd *k, const struct Cs__Commands__KeyRequested *m,
                            struct cs_bytes envelope, struct keyd_import *out,
                            struct cs_err *err) CS_MUST_CHECK;
