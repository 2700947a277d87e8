/* Fuzzes the signatures of executables by changing a valid file that is built at startup. Neither
 * reader may crash, and the one that verifies the output must accept no other content. Run it with
 * tests/fuzz/run. SPDX-License-Identifier: Apache-2.0 */
#include "authenticode/authenticode.h"
#include "base/file.h"
#include "digest/digest.h"
#include "format/format.h"
#include "fuzz/fuzz.h"

#include <assert.h>
#include <openssl/evp.h>
#include <openssl/x509.h>
#include <sys/mman.h>
#include <unistd.h>

static struct cs_buf file;
static uint8_t leaf[2048];
static int leaf_len;
static uint8_t digest[32];

static void put(uint8_t *p, size_t at, uint32_t v)
{
    for (size_t i = 0; i < 4; i++)
        p[at + i] = (uint8_t)(v >> 8 * i);
}

/* The smallest image that has a place for a signature. */
static void image(uint8_t pe[512])
{
    memset(pe, 0, 512);
    memcpy(pe, "MZ", 2);
    put(pe, 0x3c, 64);
    memcpy(pe + 64, "PE\0\0\x64\x86", 6);
    put(pe, 64 + 20, 240);
    put(pe, 64 + 24, 0x20b);
    put(pe, 64 + 24 + 108, 16);
}

static EVP_PKEY *key_and_leaf(void)
{
    EVP_PKEY *key = EVP_EC_gen("P-256");
    X509 *x = X509_new();
    unsigned char *p = leaf;
    X509_gmtime_adj(X509_getm_notBefore(x), 0);
    X509_gmtime_adj(X509_getm_notAfter(x), 86400);
    X509_NAME_add_entry_by_txt(X509_get_subject_name(x), "CN", MBSTRING_ASC,
                               (const unsigned char *)"x", -1, -1, 0);
    X509_set_issuer_name(x, X509_get_subject_name(x));
    X509_set_pubkey(x, key);
    assert(X509_sign(x, key, EVP_sha256()) > 0);
    leaf_len = i2d_X509(x, &p);
    X509_free(x);
    return key;
}

static enum cs_rc sign(void *ctx, const struct cs_format_digest *d, struct cs_buf *out,
                       struct cs_err *err)
{
    uint8_t sig[128];
    size_t n = sizeof(sig);
    CS_AUTO_BUF attributes = CS_BUF_INIT(1 << 16);
    EVP_MD_CTX *md = EVP_MD_CTX_new();
    const struct cs_bytes chain = cs_bytes(leaf, (size_t)leaf_len);
    const struct cs_authenticode in = {.hash = "sha256",
                                       .digest = cs_bytes(d->bytes, d->len),
                                       .description = "x",
                                       .description_url = "",
                                       .signing_time_ms = 1700000000000,
                                       .chain = &chain,
                                       .n_chain = 1};
    memcpy(digest, d->bytes, sizeof(digest));
    CS_TRY(cs_authenticode_attributes(&in, &attributes, err));
    assert(EVP_DigestSignInit(md, NULL, EVP_sha256(), NULL, ctx) == 1);
    assert(EVP_DigestSign(md, sig, &n, attributes.ptr, attributes.len) == 1);
    EVP_MD_CTX_free(md);
    return cs_authenticode_build(&in, cs_bytes(sig, n), cs_bytes(NULL, 0), out, err);
}

static enum cs_rc verify(int fd)
{
    const struct cs_second_expect want = {.algorithm = "sha256",
                                          .digest = cs_bytes(digest, sizeof(digest)),
                                          .leaf = cs_bytes(leaf, (size_t)leaf_len)};
    return cs_second_pe_verify(CS_WHOLE(fd), &want, NULL, NULL);
}

static void make(void)
{
    uint8_t pe[512];
    CS_AUTO_FD in = memfd_create("in", MFD_CLOEXEC);
    CS_AUTO_FD out = memfd_create("out", MFD_CLOEXEC);
    EVP_PKEY *key = key_and_leaf();
    file = CS_BUF_INIT(1 << 20);
    const struct cs_format_signer s = {.algorithm = "sha256", .sign = sign, .ctx = key};
    image(pe);
    assert(cs_fd_write_all(in, pe, sizeof(pe), NULL) == CS_OK);
    assert(cs_format_pe.assemble(CS_WHOLE(in), CS_SPOOL(out), &s, NULL) == CS_OK);
    assert(verify(out) == CS_OK);
    const off_t n = lseek(out, 0, SEEK_END);
    assert(n > 512 && cs_buf_reserve(&file, (size_t)n, NULL) == CS_OK);
    assert(cs_fd_pread_full(out, file.ptr, (size_t)n, 0, NULL) == CS_OK);
    file.len = (size_t)n;
    EVP_PKEY_free(key);
}

static void judge(int fd)
{
    struct cs_second_digest second;
    if (verify(fd) != CS_OK)
        return;
    assert(cs_second_pe_digest(CS_WHOLE(fd), "sha256", &second, NULL) == CS_OK);
    assert(memcmp(second.image, digest, sizeof(digest)) == 0);
}

static void look(int fd)
{
    static const char *const algorithms[] = {"sha256"};
    struct cs_inspected seen = {0};
    CS_AUTO(cs_arena) a = cs_arena_new(8 << 20);
    assert(a != NULL);
    if (cs_format_pe.inspect(CS_WHOLE(fd), algorithms, 1, a, &seen, NULL) != CS_OK)
        return;
    for (size_t i = 0; i < seen.n_signers; i++)
        assert(seen.signers[i].valid || seen.signers[i].detail[0] != '\0');
}

static void append(int fd)
{
    static const uint8_t der[] = {0x30, 0x03, 0x02, 0x01, 0x01};
    const struct cs_bytes added = cs_bytes(der, sizeof(der));
    const struct cs_format_signer s = cs_format_signed(&added, true);
    CS_AUTO_FD out = memfd_create("again", MFD_CLOEXEC);
    assert(out >= 0);
    cs_ignore(cs_format_pe.assemble(CS_WHOLE(fd), CS_SPOOL(out), &s, NULL),
              "what is there may be unreadable");
}

/* The first byte chooses who reads it: each takes about a millisecond. */
int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static void (*const readers[])(int) = {judge, look, append};
    size_t n = 0;
    if (file.len == 0)
        make();
    if (size == 0)
        return 0;
    uint8_t *changed = fuzz_change(cs_buf_view(&file), cs_bytes(data + 1, size - 1), &n);
    CS_AUTO_FD fd = memfd_create("signed", MFD_CLOEXEC);
    assert(fd >= 0 && cs_fd_write_all(fd, changed, n, NULL) == CS_OK);
    free(changed);
    readers[data[0] % 3](fd);
    return 0;
}
