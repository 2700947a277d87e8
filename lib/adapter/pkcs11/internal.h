/* Shared by the files of this folder.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "adapter/pkcs11/module.h"
#include "adapter/pkcs11/pkcs11.h"

#include <openssl/evp.h>
#include <p11-kit/pkcs11.h>

struct token_key {
    struct cs_key key;
    CK_OBJECT_HANDLE handle;
    bool stale; /* the handle belongs to a session that has ended */
    char *label;
    bool asks_each_time;   /* CKA_ALWAYS_AUTHENTICATE: the PIN, at every signature */
    uint8_t *spki_bytes;   /* owned; key.spki points here */
    EVP_PKEY *public_half; /* owned */
};

struct cs_pkcs11 {
    struct pkcs11_module module;
    CK_FUNCTION_LIST *fn; /* module.fn, set before a session is opened */
    char *module_path;
    char *init_args;
    struct cs_pkcs11_hooks hooks;
    struct cs_err start_error; /* why the module last failed to start; rc is CS_OK if it did not */
    bool connection_lost;      /* the module is initialized again before the next session */
    int64_t next_start_ms;     /* monotonic: the end of the pause after a failure */
    int64_t next_refresh_ms;   /* monotonic: the end of the pause after a refresh */
    char *token_label;
    char *pin_file;
    const char *pin;
    CK_SESSION_HANDLE session;
    bool open;
    bool pin_refused; /* one wrong PIN is enough: a token locks after three */
    /* One key for each label that was found. Callers keep pointers to them across sessions, so they
     * are freed only when the token is closed. */
    struct token_key **keys;
    size_t n_keys;
    struct cs_keys port;
};

static inline void *pkcs11_unconst(const void *p)
{
    union {
        const void *in;
        void *out; /* attribute templates predate const; searching only reads */
    } u = {.in = p};
    return u.out;
}

/* objects.c. Reads the attribute a->type of an object into a->pValue, which has room for
 * a->ulValueLen bytes, and sets a->ulValueLen to its length. The module receives a buffer of
 * exactly the value's size, because NSS rejects a larger one for some attributes. Returns the
 * module's result, or CKR_BUFFER_TOO_SMALL. If it returns CKR_OK and the module has no value, the
 * length is 0. */
CK_RV pkcs11_read_attribute(struct cs_pkcs11 *t, CK_OBJECT_HANDLE object, CK_ATTRIBUTE *a);
/* objects.c. The private key of that label, or the one whose public key or certificate has it.
 * CS_NOT_FOUND "keys.not_found". */
enum cs_rc pkcs11_private_key(struct cs_pkcs11 *t, const char *label, CK_OBJECT_HANDLE *out,
                              struct cs_err *err) CS_MUST_CHECK;
/* The public key object that belongs to it: of the same CKA_ID, else of the same label. */
enum cs_rc pkcs11_public_object(struct cs_pkcs11 *t, CK_OBJECT_HANDLE priv, const char *label,
                                CK_OBJECT_HANDLE *out, struct cs_err *err) CS_MUST_CHECK;
/* Reads the public half into k->key and what k owns: from the public key object, else from the
 * private key's CKA_PUBLIC_KEY_INFO or the certificate of the same CKA_ID. */
enum cs_rc pkcs11_public_half(struct cs_pkcs11 *t, struct token_key *k, const char *label,
                              struct cs_err *err) CS_MUST_CHECK;
void pkcs11_key_done(struct token_key *k);
/* How many private keys have that CKA_ID. */
enum cs_rc pkcs11_count(struct cs_pkcs11 *t, const char *id, size_t *out,
                        struct cs_err *err) CS_MUST_CHECK;
bool pkcs11_has_id(struct cs_pkcs11 *t, CK_OBJECT_HANDLE object, const char *id);
enum cs_rc pkcs11_list(void *self, cs_key_seen *each, void *ctx, struct cs_err *err) CS_MUST_CHECK;
/* generate.c */
enum cs_rc pkcs11_taken(const char *label, struct cs_err *err); /* CS_EXISTS "keys.exists" */
enum cs_rc pkcs11_make(void *self, const struct cs_key_wanted *w, const struct cs_key **out,
                       struct cs_err *err) CS_MUST_CHECK;
bool pkcs11_asks_each_time(struct cs_pkcs11 *t, CK_OBJECT_HANDLE key);

/* codes.c: what a return value means: CS_RETRY "keys.token", CS_DENIED "keys.operator",
 * CS_UNSUPPORTED "keys.unsupported". */
enum cs_rc pkcs11_say(CK_RV rv, const char *what, struct cs_err *err);
/* Writes the name and the number of a return value to 'out', and returns 'out'. */
enum { PKCS11_RV_TEXT = 80 };
const char *pkcs11_rv_text(CK_RV rv, char out[PKCS11_RV_TEXT]);
/* Like pkcs11_say, and the session is over; a refused PIN is remembered ("keys.pin_..."). */
enum cs_rc pkcs11_fail(struct cs_pkcs11 *t, CK_RV rv, const char *what, struct cs_err *err);
/* Opens and logs in unless that is done. */
enum cs_rc pkcs11_session(struct cs_pkcs11 *t, struct cs_err *err) CS_MUST_CHECK;
/* Finds a stale key in the current session, which it opens if necessary. Returns CS_RETRY
 * "keys.token" if the label now belongs to another key. */
enum cs_rc pkcs11_renew_handle(struct cs_pkcs11 *t, struct token_key *k,
                               struct cs_err *err) CS_MUST_CHECK;
enum cs_rc pkcs11_log_in(struct cs_pkcs11 *t, CK_USER_TYPE user, struct cs_err *err) CS_MUST_CHECK;
/* public.c: reads a public key object, or a SubjectPublicKeyInfo, into k->key and what k owns. */
enum cs_rc pkcs11_public_key(struct cs_pkcs11 *t, CK_OBJECT_HANDLE object, struct token_key *k,
                             struct cs_err *err) CS_MUST_CHECK;
enum cs_rc pkcs11_public_info(struct cs_bytes spki, struct token_key *k,
                              struct cs_err *err) CS_MUST_CHECK;
enum cs_rc pkcs11_certificate_key(struct cs_bytes der, struct token_key *k,
                                  struct cs_err *err) CS_MUST_CHECK;
/* What is signed, and with what. */
struct pkcs11_input {
    CK_OBJECT_HANDLE key;
    bool asks_each_time; /* as in struct token_key */
    CK_MECHANISM *mechanism;
    struct cs_bytes data;
};
/* sign.c: C_SignInit, the log-in that the key may ask for, C_Sign. *n is the room, then the length.
 */
enum cs_rc pkcs11_use(struct cs_pkcs11 *t, const struct pkcs11_input *in, uint8_t *out, CK_ULONG *n,
                      struct cs_err *err) CS_MUST_CHECK;
enum cs_rc pkcs11_sign(void *self, const struct cs_key *key, const struct cs_sign_input *in,
                       struct cs_buf *out, struct cs_err *err) CS_MUST_CHECK;

/* Stores w->imported in the token, and sets 'pair' to its public and its private object. The
 * session must be open. */
enum cs_rc pkcs11_store(struct cs_pkcs11 *t, const struct cs_key_wanted *w,
                        CK_OBJECT_HANDLE pair[2], struct cs_err *err) CS_MUST_CHECK;
