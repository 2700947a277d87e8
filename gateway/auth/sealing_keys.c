/* Loads the sealing keys, and seals and unseals messages; see sealing_keys.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sealing_keys.h"

#include "base/file.h"
#include "base/guard.h"
#include "base/hex.h"
#include "base/mem.h"
#include "base/private_file.h"
#include "codec/field.h"
#include "codec/message.h"
#include "crypto/hash.h"
#include "crypto/sealed.h"

#include "proto/accounts.pb-c.h"

#include <string.h>
#include <sys/stat.h>

enum {
    KEY = CS_PERSON_KEY,
    KINDS = SEALED_HANDOVER + 1,
    MOST_KEYS = 4,
    MAX_FILE = 4096,
    MAX_SEALED = 64 * 1024
};

struct sealing_keys {
    size_t n;
    uint8_t keys[MOST_KEYS][KINDS][KEY]; /* the newest first */
    uint8_t derived[KEY];                /* derived from the newest key */
};

static void derive(const uint8_t master[KEY], const char *label, uint8_t out[KEY])
{
    cs_hmac(cs_bytes(master, KEY), label, NULL, 0, out);
}

static const struct {
    const char *label;
    const ProtobufCMessageDescriptor *message;
} kinds[KINDS] = {
    [SEALED_ACCOUNT] = {"countersign/accounts/v1", &cs__accounts__account__descriptor},
    [SEALED_SESSION] = {"countersign/sessions/v1", &cs__accounts__session__descriptor},
    [SEALED_LINK] = {"countersign/links/v1", &cs__accounts__link__descriptor},
    [SEALED_STATE] = {"countersign/states/v1", &cs__accounts__state__descriptor},
    [SEALED_HANDOVER] = {"countersign/handovers/v1", &cs__accounts__handover__descriptor}};

static enum cs_rc add_key(struct sealing_keys *v, const char *line, size_t len, struct cs_err *err)
{
    char hex[2 * KEY + 1];
    uint8_t master[KEY];
    if (v->n == MOST_KEYS)
        return cs_err_set(err, CS_INVALID, "too many keys; the limit is %d", MOST_KEYS);
    if (len != 2 * KEY)
        return cs_err_set(err, CS_INVALID,
                          "each key must have %d hexadecimal digits (openssl rand -hex %d)",
                          2 * KEY, KEY);
    memcpy(hex, line, len);
    hex[len] = '\0';
    CS_TRY(cs_hex_decode(hex, master, KEY, err));
    for (size_t i = 0; i < KINDS; i++)
        derive(master, kinds[i].label, v->keys[v->n][i]);
    if (v->n == 0)
        derive(master, "countersign/derived/v1", v->derived);
    cs_wipe(master, sizeof(master));
    cs_wipe(hex, sizeof(hex));
    v->n++;
    return CS_OK;
}

static enum cs_rc read_keys(struct sealing_keys *v, const char *path, struct cs_err *err)
{
    CS_AUTO_BUF file = CS_BUF_INIT(MAX_FILE);
    struct stat st;
    CS_TRY(cs_file_read(path, &file, err));
    if (stat(path, &st) == 0 && !cs_private_file_allowed(&st))
        return cs_err_code(err, CS_DENIED, "accounts.key",
                           "%s: other users can read this key file (mode %03o); run chmod 600",
                           path, (unsigned)st.st_mode & 0777U);
    for (const char *p = cs_buf_cstr(&file); p != NULL && *p != '\0';) {
        const size_t len = strcspn(p, " \t\r\n");
        if (len > 0)
            CS_TRY(add_key(v, p, len, err));
        p += len + (p[len] != '\0');
    }
    cs_wipe(file.ptr, file.len);
    return v->n > 0 ? CS_OK : cs_err_set(err, CS_INVALID, "the file contains no key");
}

enum cs_rc sealing_keys_open(const char *path, struct sealing_keys **out, struct cs_err *err)
{
    struct sealing_keys *v = cs_calloc(1, sizeof(*v));
    if (v == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    if (read_keys(v, path, err) != CS_OK) {
        sealing_keys_free(v);
        return cs_err_wrap(err, "accounts.key %s", path);
    }
    *out = v;
    return CS_OK;
}

void sealing_keys_free(struct sealing_keys *v)
{
    if (v != NULL)
        cs_wipe(v, sizeof(*v));
    cs_free(v);
}

enum cs_rc sealing_keys_seal(const struct sealing_keys *v, enum sealed_kind kind,
                             const ProtobufCMessage *m, struct cs_arena *a, struct cs_bytes *out,
                             struct cs_err *err)
{
    CS_AUTO_BUF sealed = CS_BUF_INIT(MAX_SEALED);
    struct cs_bytes plain;
    CS_TRY(cs_message_pack(m, a, &plain, err));
    CS_TRY(cs_seal(v->keys[0][kind], plain, &sealed, err));
    const void *copy = cs_arena_memdup(a, sealed.ptr, sealed.len);
    if (copy == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    *out = cs_bytes(copy, sealed.len);
    return CS_OK;
}

/* With the guard disabled, test builds accept plaintext after the nonce, as an attacker with
 * write access to the database would store it. */
static enum cs_rc open_sealed(const struct sealing_keys *v, enum sealed_kind kind,
                              struct cs_bytes sealed, struct cs_buf *plain, struct cs_err *err)
{
    enum cs_rc rc = CS_DENIED;
    for (size_t i = 0; i < v->n && rc == CS_DENIED; i++)
        rc = cs_unseal(v->keys[i][kind], sealed, plain, err);
    if (rc == CS_DENIED && !CS_GUARD("gateway-vault") && sealed.len > CS_SEAL_NONCE)
        return cs_buf_add(plain, sealed.ptr + CS_SEAL_NONCE, sealed.len - CS_SEAL_NONCE, err);
    return rc;
}

enum cs_rc sealing_keys_unseal(const struct sealing_keys *v, enum sealed_kind kind,
                               struct cs_bytes sealed, struct cs_arena *a, ProtobufCMessage **out,
                               struct cs_err *err)
{
    CS_AUTO_BUF plain = CS_BUF_INIT(MAX_SEALED);
    CS_TRY(open_sealed(v, kind, sealed, &plain, err));
    return cs_message_unpack(kinds[kind].message, cs_buf_view(&plain), a, out, err);
}

enum cs_rc sealing_keys_seal_text(const struct sealing_keys *v, enum sealed_kind kind,
                                  const ProtobufCMessage *m, struct cs_arena *a, const char **out,
                                  struct cs_err *err)
{
    struct cs_bytes sealed;
    CS_TRY(sealing_keys_seal(v, kind, m, a, &sealed, err));
    CS_AUTO_STR text = cs_base64url_encode(sealed.ptr, sealed.len);
    *out = text == NULL ? NULL : cs_arena_strdup(a, text);
    return *out != NULL ? CS_OK : cs_err_set(err, CS_NOMEM, "out of memory");
}

enum cs_rc sealing_keys_unseal_text(const struct sealing_keys *v, enum sealed_kind kind,
                                    const char *sealed, struct cs_arena *a, ProtobufCMessage **out,
                                    struct cs_err *err)
{
    CS_AUTO_BUF bytes = CS_BUF_INIT(MAX_SEALED);
    if (cs_base64url_decode(sealed, strlen(sealed), &bytes, NULL) != CS_OK)
        return cs_err_code(err, CS_DENIED, "sealed.other_key", "the encrypted value is malformed");
    return sealing_keys_unseal(v, kind, cs_buf_view(&bytes), a, out, err);
}

void sealing_keys_derive(const struct sealing_keys *v, const char *label,
                         const struct cs_bytes *parts, size_t n, uint8_t out[32])
{
    cs_hmac(cs_bytes(v->derived, KEY), label, parts, n, out);
}
