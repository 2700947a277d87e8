/* Decrypts an uploaded PFX file and has a sandboxed child parse it; see keyd_import.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "keyd_import.h"

#include "base/file.h"
#include "base/guard.h"
#include "base/mem.h"
#include "base/str.h"
#include "codec/field.h"
#include "crypto/hash.h"
#include "crypto/pfx_envelope.h"
#include "inspect/children.h"
#include "pfx_key.h"
#include "trust/ownership.h"

#include "proto/commands.pb-c.h"

#include <openssl/x509.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

/* Firefox and NSS use the most rounds among common tools: three derivations of 600,000 each. */
enum { MAX_ROUNDS = 2000000, MAX_PEM = 32 << 10, TIMEOUT_MS = 60000, ARENA = 1 << 20, PATH = 512 };

void keyd_import_done(struct keyd_import *i)
{
    EVP_PKEY_free(i->key);
    cs_free(i->certificates);
    *i = (struct keyd_import){0};
}

static enum cs_rc rewind_file(int fd, struct cs_err *err)
{
    return lseek(fd, 0, SEEK_SET) == 0 ? CS_OK : cs_file_failed("keyd.room", "lseek", err);
}

static enum cs_rc decrypt_to(int fd, const struct keyd *k, const Cs__Commands__KeyRequested *m,
                             struct cs_bytes envelope, struct cs_err *err)
{
    CS_AUTO_SECRET_BUF plain = CS_BUF_INIT(CS_PFX_ENVELOPE_MAX);
    uint8_t sha256[CS_SHA256_SIZE];
    const struct cs_pfx_target target = {m->organization_id, k->o.pool, m->label};
    cs_sha256(envelope.ptr, envelope.len, sha256);
    if (CS_GUARD("keyd-import-upload-digest") &&
        !cs_bytes_eq(cs_bytes(sha256, sizeof(sha256)), cs_field_bytes(&m->pfx_sha256)))
        return cs_err_code(err, CS_INVALID, "pfx.replaced",
                           "the file in the artifact store is not the one that was uploaded; "
                           "import the PFX file again");
    CS_TRY(cs_pfx_open(&target, k->service_key, envelope, &plain, err));
    CS_TRY(cs_fd_write_all(fd, plain.ptr, plain.len, err));
    return rewind_file(fd, err);
}

/* keyd signs this text, and it comes from a process that has read an untrusted file. */
static bool is_pem_text(const char *text)
{
    size_t n = 0;
    while (text[n] == '\n' || (text[n] >= ' ' && text[n] <= '~'))
        n++;
    return n <= MAX_PEM && text[n] == '\0' && cs_str_starts(text, "-----BEGIN CERTIFICATE-----");
}

static enum cs_rc run_parser(int in, int key_file, char **certificates, struct cs_err *err)
{
    CS_AUTO(cs_arena) a = cs_arena_new(ARENA);
    Cs__Signer__PfxRequest request = CS__SIGNER__PFX_REQUEST__INIT;
    struct ProtobufCMessage *m = NULL;
    struct cs_err why = {0};
    char path[PATH];
    if (a == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    if (child_path("countersign-parser", path, sizeof(path), &why) != CS_OK)
        return cs_err_code(err, CS_RETRY, "pfx.no_parser", "%s", why.msg);
    request.max_rounds = MAX_ROUNDS;
    const struct child_question question = {.path = path,
                                            .verb = "pfx",
                                            .in = in,
                                            .out = key_file,
                                            .message = &request.base,
                                            .answer = &cs__signer__pfx_answer__descriptor,
                                            .timeout_ms = TIMEOUT_MS};
    CS_TRY(child_ask(&question, a, &m, err));
    const Cs__Signer__PfxAnswer *answer = (const Cs__Signer__PfxAnswer *)m;
    const Cs__Common__Failure *f = answer->failure;
    if (f != NULL) /* other codes would let the child make the signer retry or raise an alert */
        return cs_err_code(err, CS_INVALID,
                           cs_str_starts(f->code, "pfx.") ? f->code : "pfx.malformed", "%.300s",
                           f->message);
    if (!is_pem_text(answer->certificates))
        return cs_err_code(err, CS_INVALID, "pfx.malformed",
                           "the certificates in the PFX file cannot be read");
    *certificates = cs_strdup(answer->certificates);
    return *certificates != NULL ? CS_OK : cs_err_set(err, CS_NOMEM, "out of memory");
}

static enum cs_rc check_registry(const struct keyd *k, const char *organization_id,
                                 const EVP_PKEY *key, struct cs_err *err)
{
    uint8_t sha256[CS_SHA256_SIZE];
    unsigned char *der = NULL;
    const int n = i2d_PUBKEY(key, &der);
    if (n <= 0)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    cs_sha256(der, (size_t)n, sha256);
    OPENSSL_free(der);
    if (!CS_GUARD("keyd-import-owner") ||
        cs_key_registered(cs_trust_registry(k->trust), cs_bytes(sha256, sizeof(sha256)),
                          organization_id) != CS_KEY_REGISTERED_FOREIGN)
        return CS_OK;
    return cs_err_code(err, CS_INVALID, CS_KEY_NOT_OWNED,
                       "the key in the PFX file is assigned to another organization; ask an "
                       "operator to share it with 'countersign trust assign'");
}

/* The secrets pass through memory files, so that they reach neither a disk nor a message buffer. */
enum cs_rc keyd_import_read(const struct keyd *k, const Cs__Commands__KeyRequested *m,
                            struct cs_bytes envelope, struct keyd_import *out, struct cs_err *err)
{
    CS_AUTO_FD in = memfd_create("pfx", MFD_CLOEXEC);
    CS_AUTO_FD key_file = memfd_create("key", MFD_CLOEXEC);
    if (in < 0 || key_file < 0)
        return cs_file_failed("keyd.room", "memfd_create", err);
    CS_TRY(decrypt_to(in, k, m, envelope, err));
    CS_TRY(run_parser(in, key_file, &out->certificates, err));
    CS_TRY(rewind_file(key_file, err));
    CS_TRY(pfx_key_read(key_file, &out->key, err));
    return check_registry(k, m->organization_id, out->key, err);
}
