/* Signs PE files as the signer does, and verifies the results with independent tools.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "format/format.h"

struct evp_pkey_st;

/* The test state: a temporary directory, and two keys with their DER certificates. */
struct ctx {
    char dir[256];
    struct evp_pkey_st *key[2];
    uint8_t *cert[2];
    size_t cert_len[2];
};

/* The options for one signature. */
struct job {
    int key; /* 0: RSA-3072, 1: P-256 */
    const char *hash;
    bool append;
};

/* These cmocka group fixtures create and remove a struct ctx with an RSA-3072 and a P-256 key. */
int signing_setup(void **state);
int signing_teardown(void **state);
/* Writes the path of 'name' in the temporary directory to 'out'. */
void path_in(const struct ctx *c, const char *name, char out[300]);
/* Signs 'in' to 'out' as the signer does, and returns the signed digest in *digest. */
void sign_file(const struct ctx *c, const char *in, const char *out, const struct job *j,
               struct cs_format_digest *digest);
/* Works like sign_file(), with 'description' instead of "Test é". */
void sign_file_described(const struct ctx *c, const char *in, const char *out, const struct job *j,
                         const char *description, struct cs_format_digest *digest);
/* Asserts that osslsigncode finds this many valid signatures and a correct checksum. */
void assert_osslsigncode(const struct ctx *c, const char *file, int key, int signatures);
/* Asserts that 'out' equals 'in', except for the checksum, the certificate table and its directory
 * entry. */
void assert_only_signature_changed(const char *in, const char *out);
