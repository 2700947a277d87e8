/* Seals (encrypts and authenticates) data that only gateways may read or create: accounts in
 * MariaDB, sessions in Redis, and links in mails. An attacker who can write to those stores can
 * delete entries, but not read or forge them.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/arena.h"
#include "base/buf.h"

#include <protobuf-c/protobuf-c.h>

struct sealing_keys;

/* The kinds of sealed data. Each has its own key and its own message in proto/accounts.proto, so
 * that one kind cannot pass for another. */
enum sealed_kind { SEALED_ACCOUNT, SEALED_SESSION, SEALED_LINK, SEALED_STATE, SEALED_HANDOVER };

/* Loads the file accounts.key, which has one key of 64 hex digits per line, newest first. Older
 * keys are used only to unseal. Returns CS_DENIED if other users can access the file, CS_INVALID
 * if it is malformed, or CS_NOT_FOUND. */
enum cs_rc sealing_keys_open(const char *path, struct sealing_keys **out,
                             struct cs_err *err) CS_MUST_CHECK;
/* Wipes and frees the keys. Accepts NULL. */
void sealing_keys_free(struct sealing_keys *v);

/* Seals 'm' with the newest key. The result is in the arena. */
enum cs_rc sealing_keys_seal(const struct sealing_keys *v, enum sealed_kind kind,
                             const ProtobufCMessage *m, struct cs_arena *a, struct cs_bytes *out,
                             struct cs_err *err) CS_MUST_CHECK;
/* Unseals a message into the arena. Returns CS_DENIED unless a gateway sealed it as this kind. */
enum cs_rc sealing_keys_unseal(const struct sealing_keys *v, enum sealed_kind kind,
                               struct cs_bytes sealed, struct cs_arena *a, ProtobufCMessage **out,
                               struct cs_err *err) CS_MUST_CHECK;
/* Like sealing_keys_seal, but returns base64url text for links and cookies. */
enum cs_rc sealing_keys_seal_text(const struct sealing_keys *v, enum sealed_kind kind,
                                  const ProtobufCMessage *m, struct cs_arena *a, const char **out,
                                  struct cs_err *err) CS_MUST_CHECK;
/* Like sealing_keys_unseal, for base64url text. */
enum cs_rc sealing_keys_unseal_text(const struct sealing_keys *v, enum sealed_kind kind,
                                    const char *sealed, struct cs_arena *a, ProtobufCMessage **out,
                                    struct cs_err *err) CS_MUST_CHECK;
/* Derives a deterministic secret from the newest key and the 'n' parts. 'label' separates
 * different purposes. */
void sealing_keys_derive(const struct sealing_keys *v, const char *label,
                         const struct cs_bytes *parts, size_t n, uint8_t out[32]);
