/* Parses certificates through a cache of recent ones; see x509.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "x509.h"

#include "base/memo.h"
#include "hash.h"

#include <openssl/err.h>

static bool hold(void *x)
{
    return X509_up_ref(x) == 1;
}

static void drop(void *x)
{
    X509_free(x);
}

static struct cs_memo recent = {.hold = hold, .drop = drop, .lock = PTHREAD_MUTEX_INITIALIZER};

X509 *cs_x509_read(struct cs_bytes der)
{
    const unsigned char *p = der.ptr;
    if (der.len == 0 || der.len > CS_X509_MAX)
        return NULL;
    X509 *x = cs_memo_find(&recent, der);
    if (x != NULL)
        return x;
    x = d2i_X509(NULL, &p, (long)der.len);
    ERR_clear_error();
    if (x != NULL && p != der.ptr + der.len) {
        X509_free(x);
        return NULL;
    }
    if (x != NULL)
        cs_memo_add(&recent, der, x);
    return x;
}

bool cs_x509_key(const X509 *x, uint8_t sha256[32])
{
    unsigned char *spki = NULL;
    const int n = i2d_X509_PUBKEY(X509_get_X509_PUBKEY(x), &spki);
    if (n > 0)
        cs_sha256(spki, (size_t)n, sha256);
    OPENSSL_free(spki);
    return n > 0;
}
