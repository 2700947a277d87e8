/* The key holder: what it knows, and the steps from a request to a signature. No Kafka client and
 * no format code: evidence in, two signed events and a signature out. One thread.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/uuid.h"
#include "crypto/chain.h"
#include "crypto/sign.h"
#include "evidence/evidence.h"
#include "keyd_lease.h"
#include "keyd_limit.h"
#include "model/signers.h"
#include "port/keys.h"
#include "sandbox/fork_server.h"

#include "proto/signer_internal.pb-c.h"

enum { KEYD_PENDING = 64, KEYD_TOGETHER = 32, KEYD_PARTITIONS = 64, KEYD_MAKINGS = 8 };

/* Paths and names, borrowed. */
struct keyd_options {
    const char *trust_root;
    const char *trust_registry;
    const char *key_file; /* the service key of role keyd */
    const char *pool;
    const char *instance;
    const char *environment_file; /* may be NULL */
    const char *pin_file;
    const char *resume_file; /* touched by an operator after the PIN was corrected */
    const char *digest_path; /* countersign-digest */
    const char *limits_file; /* uses of limited keys and policies */
    const char *room;        /* folder for copies of what is looked at */
};

/* What a key signs for items of one authorization, together; keyd_use.c. */
struct keyd_use;

/* One job's part of an announcement. */
struct keyd_part {
    struct keyd_use *use; /* owned */
    char job_id[CS_UUID_TEXT];
    char item_id[32];    /* the first of its items */
    uint64_t use_number; /* of the first */
    uint8_t evidence_sha256[32];
    struct cs_bytes carried;   /* of the evidence, borrowed until it is announced; may be empty */
    uint8_t shared_sha256[32]; /* of the rest */
};

/* Uses that were announced, until they are made or given up: some items of one artifact, or several
 * hash requests. */
struct keyd_pending {
    struct keyd_part *parts; /* owned; the first one names them all */
    size_t n;                /* 0: the slot is free */
    int partition;
    uint64_t registry_version;     /* under which the evidence was last verified */
    struct cs_arena *signed_arena; /* owned; NULL: nothing is signed yet */
    ProtobufCBinaryData *signatures;
    size_t n_signed;
    int64_t released_at_ms; /* when keyd found the lease still valid after the last signature */
};

/* A key that a gateway asked for: its certificate request is announced, and not signed yet. */
struct keyd_making {
    char key_id[CS_UUID_TEXT]; /* "": the slot is free */
    char job_id[CS_UUID_TEXT];
    uint8_t asked_sha256[32]; /* of the request that was announced */
    uint8_t spki_sha256[32];
    int partition;
    uint64_t use_number; /* of the first */
    uint32_t uses;
    char *imported_certificates; /* owned; PEM from the PFX file, or NULL */
};

/* What a signature would be over. */
struct keyd_digest {
    uint8_t digest[CS_FORMAT_DIGEST_MAX];
    size_t len;
    uint8_t file_sha256[32];
    uint8_t content_sha256[32]; /* C; zeros under the first rules */
};
/* What was found out about one artifact last: it is not read anew for each group of its items. */
struct keyd_seen {
    struct cs_arena *arena; /* NULL: nothing yet */
    uint8_t body_sha256[32];
    unsigned level;
    bool more; /* items than are announced at once: it will be asked for again */
    const struct keyd_digest *digests; /* by index in the authorization's items */
};

struct keyd {
    struct keyd_options o;
    const struct cs_keys *keys;
    struct cs_reloader *live;
    struct cs_opener *opener;
    struct cs_trust *trust;             /* in force for the request in hand, and */
    struct cs_signing_key *service_key; /* what its events are signed with */
    char producer_id[80];
    char boot_id[CS_UUID_TEXT];
    uint64_t sequence[KEYD_PARTITIONS]; /* last number given, by partition of cs.results */
    struct keyd_use_count {
        uint8_t spki_sha256[32];
        uint64_t uses;
    } * uses; /* one for each key that this process has used */
    size_t n_uses;
    struct keyd_pending pending[KEYD_PENDING];
    struct keyd_making makings[KEYD_MAKINGS];
    struct cs_chain_memory chains; /* certificates that were good */
    struct keyd_seen seen;
    struct cs_fork_server digests;
    struct keyd_lease lease;
    struct keyd_limits limits;
    bool pin_refused;
    int64_t pin_refused_at_ms;
    int pin_lock;          /* the locked PIN file during a login, otherwise -1 */
    int64_t resumed_at_ms; /* the time of the resume file when keyd last read it */
    bool refresh_due;      /* an operator has resumed, and the module has not been refreshed yet */
    bool draining;         /* the service is stopping, so keyd begins no further operation */
};

/* Opens the trust files. keyd saves each registry from its worker beside the limits file, and
 * starts with that copy if it is newer than the configured file (keyd_registry.c). */
enum cs_rc keyd_registry_open(const struct keyd_options *o, struct cs_reloader **out,
                              struct cs_err *err) CS_MUST_CHECK;
/* Verifies and loads the registries that came with a request. Returns CS_RETRY
 * ("keyd.unlisted_key") as long as no registry lists keyd's own key. */
enum cs_rc keyd_registry_receive(struct keyd *k, const Cs__Signer__KeydRequest *q,
                                 struct cs_err *err) CS_MUST_CHECK;

enum cs_rc keyd_init(struct keyd *k, const struct keyd_options *o, const struct cs_keys *keys,
                     struct cs_err *err) CS_MUST_CHECK;
void keyd_done(struct keyd *k);
/* Returns whether an operation has its write-ahead record and is not finished yet. */
bool keyd_has_pending(const struct keyd *k);

/* Answers one request; the descriptors (-1: none) are the artifact as submitted and as it is now.
 * Never fails: what went wrong is in the answer, whose bytes live in the arena. */
void keyd_answer(struct keyd *k, const Cs__Signer__KeydRequest *q, const int fds[2],
                 struct cs_arena *a, Cs__Signer__KeydAnswer *answer);

/* The first of n numbers for uses of that key, 1, 2, 3... per key and boot. */
enum cs_rc keyd_next_uses(struct keyd *k, const struct cs_key *key, size_t n, uint64_t *out,
                          struct cs_err *err) CS_MUST_CHECK;
/* What an event of keyd's is about. Borrowed. */
struct keyd_about {
    const char *aggregate_id;
    const char *job_id;
    int partition; /* of cs.results */
    uint64_t use_number;
    int64_t at_ms; /* the event's time; 0: now */
};
/* keyd_events.c: SigningStarted and SignatureMade for what is pending. */
enum cs_rc keyd_tell_started(struct keyd *k, const struct keyd_pending *p, struct cs_arena *a,
                             Cs__Signer__KeydAnswer *answer, struct cs_err *err) CS_MUST_CHECK;
enum cs_rc keyd_tell_made(struct keyd *k, const struct keyd_pending *p, struct cs_arena *a,
                          Cs__Signer__KeydAnswer *answer, struct cs_err *err) CS_MUST_CHECK;
/* How many uses that are, and the i-th of them. */
struct keyd_place {
    const struct keyd_part *part;
    size_t item; /* of the part's use */
};
size_t keyd_pending_count(const struct keyd_pending *p);
struct keyd_place keyd_pending_at(const struct keyd_pending *p, size_t i);

/* Fills the header (m's first field) and seals: the number taken here must reach Kafka, or this
 * boot ends. */
enum cs_rc keyd_seal(struct keyd *k, const struct keyd_about *about, ProtobufCMessage *m,
                     struct cs_arena *a, ProtobufCBinaryData *out,
                     struct cs_err *err) CS_MUST_CHECK;

/* keyd_keygen.c: has the key that q->key_request asks for in the token, and announces its
 * certificate request; keyd_certify signs that. CS_DENIED "keyd.request", "keyd.pool", "keyd.old",
 * "envelope...", "trust..."; CS_EXISTS "keys.exists", CS_NOT_FOUND "keys.missing", CS_INVALID
 * "keys.protected", "csr.subject"; what the token says. */
enum cs_rc keyd_make(struct keyd *k, const Cs__Signer__KeydRequest *q, struct cs_arena *a,
                     Cs__Signer__KeydAnswer *answer, struct cs_err *err) CS_MUST_CHECK;
/* CS_RETRY "keyd.not_started" when it was not announced by this boot. */
enum cs_rc keyd_certify(struct keyd *k, const Cs__Signer__KeydRequest *q, struct cs_arena *a,
                        Cs__Signer__KeydAnswer *answer, struct cs_err *err) CS_MUST_CHECK;

/* keyd_snapshot.c: a file of keyd's own, and a copy of another one. */
struct keyd_copy {
    int fd; /* owned; -1: none */
    uint64_t size;
    uint8_t sha256[32];
};
enum cs_rc keyd_file(const struct keyd *k, int *out, struct cs_err *err) CS_MUST_CHECK;
enum cs_rc keyd_copy(const struct keyd *k, int from, struct keyd_copy *out,
                     struct cs_err *err) CS_MUST_CHECK;
void keyd_copy_done(struct keyd_copy *c);

/* What an artifact is looked at with. */
struct keyd_files {
    const int *fds;                  /* as keyd_answer has them */
    const ProtobufCBinaryData *made; /* envelopes of what was signed before */
    size_t n_made;
};
void keyd_seen_forget(struct keyd_seen *s);
/* keyd_digest.c: the second opinion. The artifact is the approved one with what was signed below
 * 'level', and nothing else that is new; *out says what the items of that level are to be signed
 * over, until the next call. CS_DENIED "keyd.digest" when it is another one, "keyd.made", or the
 * code of what is wrong with a signature. */
enum cs_rc keyd_check_artifact(struct keyd *k, const struct cs_authorized *authorized,
                               unsigned level, const struct keyd_files *files,
                               const struct keyd_digest **out, struct cs_err *err) CS_MUST_CHECK;

/* keyd_pin.c: no second try of a refused PIN. Called once at the start; before each use (CS_DENIED
 * "keys.pin_incorrect"); with each failure; and when an operator says that the PIN was corrected.
 */
void keyd_pin_begin(struct keyd *k);
enum cs_rc keyd_pin_check(struct keyd *k, struct cs_err *err) CS_MUST_CHECK;
void keyd_pin_note(struct keyd *k, const struct cs_err *err);
void keyd_pin_resume(struct keyd *k);
/* Returns whether this keyd or another one with the same PIN file has had the PIN rejected. */
bool keyd_pin_rejected(const struct keyd *k);
/* These are the login hooks of the PKCS #11 adapter, with a struct keyd as 'keyd'. They let one
 * keyd at a time log in, and prevent the login if the HSM token has rejected another keyd's. */
enum cs_rc keyd_pin_before_login(void *keyd, struct cs_err *err) CS_MUST_CHECK;
void keyd_pin_after_login(void *keyd, const struct cs_err *why);

/* keyd.c: makes the HSM's module read its keys again, and returns whether it did. It does not while
 * keyd holds unreleased signatures, while the PIN is rejected, or soon after the last refresh. */
bool keyd_refresh_keys(const struct keyd *k);

/* keyd_use.c: the only way to a key. Uses are made of an authorization, which only the verifier
 * makes, and of nothing else: what will be signed is not seen or changed from outside. 'item_id' is
 * the first of those that are signed together (cs_authorized_together). Takes *authorized, also
 * when it fails; on CS_OK *out is the caller's. CS_DENIED "keyd.item", "keyd.digest",
 * "keyd.other_key"; CS_INVALID, also "certificate..." (crypto/chain.h) when what it would sign
 * could not verify; what the token says. */
enum cs_rc keyd_use_new(struct keyd *k, struct cs_authorized **authorized, const char *item_id,
                        const struct keyd_files *files, struct keyd_use **out,
                        struct cs_err *err) CS_MUST_CHECK;
/* Checks the operation's evidence and the owner of its key against keyd's current trust registry.
 * Returns the errors of cs_evidence_verify and cs_key_check. */
enum cs_rc keyd_use_check_again(const struct keyd *k, const struct keyd_use *u,
                                struct cs_err *err) CS_MUST_CHECK;
void keyd_use_free(struct keyd_use *u);
void keyd_use_freep(struct keyd_use **u);
/* Borrowed from the use (the key: from the token). */
const struct cs_authorized *keyd_use_authorized(const struct keyd_use *u);
const struct cs_key *keyd_use_key(const struct keyd_use *u);
size_t keyd_use_count(const struct keyd_use *u);
/* One of them, for the announcement. */
struct keyd_one {
    const struct cs_authorized_item *item;
    const struct keyd_digest *over; /* zeros for a hash request */
    struct cs_bytes signed_digest;  /* what the key gets */
};
struct keyd_one keyd_use_at(const struct keyd_use *u, size_t i);
/* Whether the token has a key of that label with that public half; uses nothing. CS_DENIED
 * "keyd.other_key"; what the token says. */
enum cs_rc keyd_look(struct keyd *k, const Cs__Signer__KeydRequest *q,
                     struct cs_err *err) CS_MUST_CHECK;
/* Uses the key once; nothing else in keyd does (lint key). Appends the i-th signature in the
 * encoding that the use asks for. CS_DENIED "keyd.other_key"; what the token says. */
enum cs_rc keyd_sign(struct keyd *k, const struct keyd_use *u, size_t i, struct cs_buf *out,
                     struct cs_err *err) CS_MUST_CHECK;
