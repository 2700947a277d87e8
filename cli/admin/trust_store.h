/* A trust directory: root key, registry, the services' keys. Every change signs a new version of
 * the registry. SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "admin_key.h"
#include "base/arena.h"
#include "crypto/sign.h"

#include "proto/trust.pb-c.h"

enum { TRUST_MAX_KEYS = 256 };
/* How long before its making a new service key counts: clocks differ between machines, and an event
 * may wait a while between the time in its header and its signature. */
enum { TRUST_SLACK_MS = 60000 };

struct trust_store {
    const char *directory;        /* borrowed */
    int lock_fd;                  /* one writer at a time */
    struct admin_key *root;       /* NULL: opened to read */
    struct cs_trust *former;      /* the registry that was there; NULL: none */
    Cs__Trust__Registry registry; /* pointers into the arena */
    struct cs_arena *arena;
};

void trust_store_done(struct trust_store *s);

/* The root key: a file or "pkcs11:..." (NULL: root.key in the directory). */
struct trust_root {
    const char *where;
    bool plain; /* a new file gets no passphrase */
};

/* A new one; CS_EXISTS when the directory has a root already. A root key that is not there is
 * made. */
enum cs_rc trust_store_create(struct trust_store *s, const char *directory, const char *environment,
                              const struct trust_root *root, struct cs_err *err) CS_MUST_CHECK;
/* Reads what is there. With 'root' also the root's private key, for changes; CS_RETRY while another
 * command holds the directory. */
enum cs_rc trust_store_open(struct trust_store *s, const char *directory,
                            const struct trust_root *root, struct cs_err *err) CS_MUST_CHECK;
/* Version + 1, signed, checked against root.pub, written atomically. */
enum cs_rc trust_store_save(struct trust_store *s, struct cs_err *err) CS_MUST_CHECK;

/* Adds entries; text and bytes are copied. An administrator who is there already stays as he is. */
enum cs_rc trust_store_add_service(struct trust_store *s, const uint8_t public_key[32],
                                   const char *role, const char *pool,
                                   struct cs_err *err) CS_MUST_CHECK;
enum cs_rc trust_store_add_administrator(struct trust_store *s, const uint8_t public_key[32],
                                         const char *name, const char *organization_id,
                                         struct cs_err *err) CS_MUST_CHECK;
/* Ends the other valid keys of that role and pool: they count until then. How many there were. */
size_t trust_store_end_services(struct trust_store *s, const char *role, const char *pool,
                                int64_t until_ms);
/* A service's or administrator's key counts no longer from 'at_ms' on. CS_NOT_FOUND; CS_EXISTS when
 * it was revoked from then or before. '*what' says whose it is ("gateway", "signer of pool x", an
 * administrator's name; in the arena). */
enum cs_rc trust_store_revoke(struct trust_store *s, const char *key_id, int64_t at_ms,
                              const char **what, struct cs_err *err) CS_MUST_CHECK;
/* Replaces the floor of a pool, or of a key (spki_sha256 not NULL). One that asked for two
 * administrators or more is lowered only with their signatures: trust_store_sign_floor, for each,
 * before it is saved. */
enum cs_rc trust_store_set_pool_floor(struct trust_store *s, const char *pool,
                                      const Cs__Trust__Floor *floor,
                                      struct cs_err *err) CS_MUST_CHECK;
enum cs_rc trust_store_set_key_floor(struct trust_store *s, const uint8_t spki_sha256[32],
                                     const char *organization_id, const char *label,
                                     const Cs__Trust__Floor *floor,
                                     struct cs_err *err) CS_MUST_CHECK;
/* Adds an administrator's signature to the floor that was just set, of a pool or of a key. */
enum cs_rc trust_store_sign_floor(struct trust_store *s, const char *pool,
                                  const uint8_t spki_sha256[32], const struct cs_signing_key *key,
                                  struct cs_err *err) CS_MUST_CHECK;
/* Replaces the assignment of a key, and moves the key's floor to the first owner if its
 * organization is no longer an owner. The organization ids must be in the store's arena; the rest
 * is copied. */
enum cs_rc trust_store_assign_key(struct trust_store *s, const Cs__Trust__KeyAssignment *entry,
                                  struct cs_err *err) CS_MUST_CHECK;
/* Replaces the list of organizations that may use the pool; n = 0 removes the restriction. The ids
 * must be in the store's arena. */
enum cs_rc trust_store_restrict_pool(struct trust_store *s, const char *pool,
                                     char **organization_ids, size_t n,
                                     struct cs_err *err) CS_MUST_CHECK;
