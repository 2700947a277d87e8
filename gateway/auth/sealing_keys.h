/* Seals (encrypts and authenticates) data that only gateways may read or create: accounts in
 * MariaDB, sessions in Redis, and links in mails. An attacker who can write to those stores can
 * delete entries, but not read or forge them.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/arena.h"
#include "base/buf.h"

#include <protobuf-c/protobuf-c.h>

struct vault;

/* The kinds of sealed data. Each has its own key and its own message in proto/accounts.proto, so
 * that one kind cannot pass for another. */
enum vault_kind { VAULT_ACCOUNT, VAULT_SESSION, VAULT_LINK, VAULT_STATE, VAULT_HANDOVER };

/* Loads the file accounts.key, which has one key of 64 hex digits per line, newest first. Older
 * keys are used only to unseal. Returns CS_DENIED if other users can access the file, CS_INVALID
 * if it is malformed, or CS_NOT_FOUND. */
enum cs_rc vault_open(const char *path, struct vault **out, struct cs_err *err) CS_MUST_CHECK;
/* Wipes and frees the keys. Accepts NULL. */
void vault_free(struct vault *v);

/* Seals 'm' with the newest key. The result is in the arena. */
enum cs_rc vault_seal(const struct vault *v, enum vault_kind kind, const ProtobufCMessage *m,
                      struct cs_arena *a, struct cs_bytes *out, struct cs_err *err) CS_MUST_CHECK;
/* Unseals a message into the arena. Returns CS_DENIED unless a gateway sealed it as this kind. */
enum cs_rc vault_unseal(const struct vault *v, enum vault_kind kind, struct cs_bytes sealed,
                        struct cs_arena *a, ProtobufCMessage **out,
                        struct cs_err *err) CS_MUST_CHECK;
/* Like sealing_keys_seal, but returns base64url text for links and cookies. */
enum cs_rc vault_seal_text(const struct vault *v, enum vault_kind kind, const ProtobufCMessage *m,
                           struct cs_arena *a, const char **out, struct cs_err *err) CS_MUST_CHECK;
/* Like sealing_keys_unseal, for base64url text. */
enum cs_rc vault_unseal_text(const struct vault *v, enum vault_kind kind, const char *sealed,
                             struct cs_arena *a, ProtobufCMessage **out,
                             struct cs_err *err) CS_MUST_CHECK;
/* Derives a deterministic secret from the newest key and the 'n' parts. 'label' separates
 * different purposes. */
void vault_derive(const struct vault *v, const char *label, const struct cs_bytes *parts, size_t n,
                  uint8_t out[32]);
