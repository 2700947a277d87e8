/* Fuzzes the import of PFX files. An accepted file yields a key and a chain that starts with that
 * key's certificate. A rejected file yields no key.
 *
 * The input's first line is the passphrase, and the rest is the file. The seeds hold throwaway keys
 * and use one iteration of key derivation, for speed.
 * SPDX-License-Identifier: Apache-2.0 */
#include "fuzz/fuzz.h"
#include "signer/keytool/keys_import.h"

#include <assert.h>
#include <openssl/err.h>
#include <openssl/pem.h>

enum { MAX_CHAIN = 4 << 20 };

static void check_accepted(const EVP_PKEY *key, const struct cs_buf *chain)
{
    BIO *pem = BIO_new_mem_buf(chain->ptr, (int)chain->len);
    X509 *first = PEM_read_bio_X509(pem, NULL, NULL, NULL);
    assert(key != NULL && first != NULL && X509_check_private_key(first, key) == 1);
    X509_free(first);
    BIO_free(pem);
    ERR_clear_error();
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    CS_AUTO_BUF chain = CS_BUF_INIT(MAX_CHAIN);
    struct cs_bytes in = cs_bytes(data, size);
    struct cs_err err = {0};
    EVP_PKEY *key = NULL;
    char *passphrase = fuzz_line(&in);
    /* pfx_read never unloads its providers. After OpenSSL's cleanup they would look like leaks. */
    OPENSSL_init_crypto(OPENSSL_INIT_NO_ATEXIT, NULL);
    const enum cs_rc rc = pfx_read(in, passphrase, &key, &chain, &err);
    assert(ERR_peek_error() == 0);
    if (rc == CS_OK)
        check_accepted(key, &chain);
    else
        assert(key == NULL && err.msg[0] != '\0');
    EVP_PKEY_free(key);
    free(passphrase);
    return 0;
}
