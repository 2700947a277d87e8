/* Whole lives of requests with real keys and signatures, as the daemons would have written them:
 * what audit tests tamper with. SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/arena.h"
#include "codec/types.h"
#include "crypto/sign.h"
#include "port/bus.h"

#include "proto/common.pb-c.h"
#include "proto/leases.pb-c.h"

#define STORY_ORGANIZATION "11111111-1111-8111-8111-111111111111"
#define STORY_PROJECT "22222222-2222-8222-8222-222222222222"
#define STORY_POLICY "33333333-3333-8333-8333-333333333333"
#define STORY_CERTIFICATE "44444444-4444-8444-8444-444444444444"
#define STORY_TOKEN "44444444-4444-8444-8444-444444444444" /* that everything is submitted with */

struct Cs__Evidence__Manifest;
struct Cs__Results__ItemUse;

enum { STORY_RECORDS = 8192, STORY_BLOBS = 1024, STORY_COUNTERS = 256 };

struct story_blob {
    char name[80]; /* bundles/HEX */
    struct cs_bytes bytes;
};

/* How many went to a place: offsets of a partition, numbers of a boot. */
struct story_counter {
    char key[200];
    int64_t n;
};

enum story_role {
    STORY_GATEWAY,
    STORY_SCHEDULER,
    STORY_SIGNER,
    STORY_KEYD,
    STORY_NOTIFIER,
    STORY_AUDITOR
};

struct story {
    struct cs_arena *a;
    int64_t now_ms;
    struct cs_signing_key *root;
    struct cs_signing_key *keys[6];       /* by enum story_role */
    struct cs_signing_key *administrator; /* Ada's own */
    char boots[6][40];
    char root_text[256];
    struct cs_bytes registry; /* envelope */
    uint64_t registry_version;
    struct story_former { /* keys that were rotated */
        struct cs_signing_key *key;
        enum story_role role;
        int64_t ended_ms;
        bool revoked;
    } former[12];
    size_t n_former;
    struct cs_record records[STORY_RECORDS];
    size_t n;
    struct story_blob blobs[STORY_BLOBS];
    size_t n_blobs;
    struct story_counter counters[STORY_COUNTERS];
    size_t n_counters;
    /* The configuration. */
    struct cs_bytes artifact_sha256; /* of what is submitted, and its size; NULL: a made-up one */
    uint64_t artifact_size;
    struct cs_bytes image_digest; /* that is inspected and approved; NULL: a made-up one */
    struct cs_bytes certificate_der;
    struct cs_bytes issuer_der; /* behind it in the chain; empty: none */
    uint8_t certificate_sha256[32];
    uint8_t spki_sha256[32];
    struct cs_bytes policy_body;
    struct cs_bytes policy_envelope;
    struct cs_bytes certificate_envelope;
    uint64_t policy_revision;
    bool misplaced;               /* the next revision was signed over another one, */
    bool late;                    /* or was to take effect long ago */
    bool hashes;                  /* the next policy allows them */
    uint32_t signatures_per_hour; /* of the next revision of the policy, */
    const char *timestamps;       /* and its timestamp policy; NULL: every signature gets one */
    uint32_t uses_per_hour;       /* of the keys' floor in the next registry, */
    uint32_t floor_quorum;        /* too, */
    const uint32_t *guarded; /* and how many administrators another pool asks for; NULL: floors are
                                not guarded */
    const char *owner;       /* organisation whose key it is, as that registry says; NULL: it
                              * does not */
    const char *assigned[2]; /* the key's owners in the next registry; NULL: no assignment */
    const char *key_requester; /* for story_certify_key; NULL: STORY_ORGANIZATION */
    uint32_t schema_version;   /* of the next events; 0: the first */
    uint64_t uses;
    uint64_t freezes; /* their newest revision */
    /* Signs an event; NULL: each one alone. The envelope lives in 'a'. */
    struct cs_bytes (*seal)(const struct cs_signing_key *key, const char *type,
                            struct cs_bytes payload);
};

/* What is different in a request's life. */
struct story_request {
    const char *id;             /* UUID */
    unsigned approvals;         /* decisions that are made and put into the evidence */
    bool leave_out_votes;       /* made, but not in the evidence */
    bool late_votes;            /* made after their invitations had ended */
    bool forget_announcement;   /* SigningStarted is never sent */
    bool forget_use;            /* neither SigningStarted nor SignatureMade */
    bool forget_authorization;  /* RequestAuthorized is never sent */
    bool other_item;            /* SigningStarted names an item that the manifest lacks */
    bool use_twice;             /* the token is used a second time for the same number */
    bool second_final;          /* DENIED after COMPLETED */
    bool hash;                  /* a bare hash is signed: nothing is inspected */
    bool other_evidence;        /* its list announces other evidence than it carries */
    bool other_cargo;           /* its SigningCompleted carries the list's announcement again */
    uint64_t skip_uses;         /* numbers of uses that are skipped before this one */
    enum story_role authorizer; /* who signs the authorization; default scheduler */
    int64_t hsm_ms;             /* time between SigningStarted and SignatureMade */
    int64_t lease_left_ms;      /* of the lease at SignatureMade, in schema 7; 0: schema 1 */
    /* Called between SigningStarted and the time of the HSM; may be NULL. */
    void (*while_signing)(struct story *s);
    /* An archive (inspected.h); what it says of the artifact and of the request is filled in. NULL:
     * one program, under the first rules. */
    struct Cs__Evidence__Manifest *manifest;
    /* Changes what is announced of an archive's item, before what is signed follows from it; NULL:
     * it is as approved. */
    void (*lie)(struct Cs__Results__ItemUse *u);
};

/* Keys, trust root, a registry (published), a certificate and a policy of that quorum. */
struct story *story_new(unsigned quorum);
void story_free(struct story *s);
void story_freep(struct story **s);

/* Another revision of the policy, later. */
void story_new_policy(struct story *s, unsigned quorum);
/* Another certificate for it, and the policy again with that one. */
void story_use_certificate(struct story *s, struct cs_bytes der, struct cs_bytes spki,
                           unsigned quorum);
/* Publishes the registry once more. */
void story_publish_registry(struct story *s);
/* The next version of it, published. */
void story_new_registry(struct story *s);
/* Publishes a registry that assigns the key to these organizations. 'second' may be NULL. */
void story_assign_key(struct story *s, const char *first, const char *second);
/* A new key for that role, within its boot; the former one ends, or is revoked, now. Published. */
void story_rotate(struct story *s, enum story_role role, bool revoke);
/* The same with a registry that is followed by another one before a gateway publishes it. */
void story_rotate_unpublished(struct story *s, enum story_role role, bool revoke);
/* Appends a registry to cs.config as `countersign trust publish` does. */
void story_publish_bare_registry(struct story *s, struct cs_bytes envelope);
/* Publishes a registry that somebody else signed. */
void story_publish_false_registry(struct story *s);
/* Appends a serialized cs.audit.Quarantined to cs.quarantine. The bytes are borrowed. */
void story_quarantine(struct story *s, struct cs_bytes entry);
/* From submission to COMPLETED, 20 records or so. */
void story_sign(struct story *s, const struct story_request *r);
/* Several archives, or a list of hashes, at once: each of keyd's events tells of uses for all of
 * them. Their ids begin with the same digit: they share a partition. */
void story_sign_together(struct story *s, const struct story_request *r, size_t n);
/* The same key signs its certificate request ('uses' 1) and a certificate for itself (2). */
void story_certify_key(struct story *s, const char *id, uint32_t uses);
/* Freezes a key, policy, project, organization or token, or thaws it. */
void story_freeze(struct story *s, const char *kind, const char *target, bool thaw);
/* Time goes by. */
void story_wait(struct story *s, int64_t ms);
/* A record nobody signed; quarantined: and the reader's note of it. */
void story_garbage(struct story *s, bool quarantined);

/* The auditor's alarm about the token's counter, as it puts it on cs.quarantine. */
void story_alarm(struct story *s);

/* The i-th record is lost with Kafka: padding stands there, as countersign-recover puts it. */
void story_lose(struct story *s, size_t i);
/* It is declared lost under that role's key. */
void story_declare_lost(struct story *s, size_t i, enum story_role role);

/* A bundle (bundles/HEX) is declared lost under that role's key. */
void story_declare_missing(struct story *s, const char *name, enum story_role role);

/* Any other record, its header filled and signed by that role; the envelope. 'm' points to 'h'. */
struct cs_bytes story_emit(struct story *s, enum story_role role, const char *topic,
                           ProtobufCMessage *m, Cs__Common__Header *h, const char *key);

/* The same for an event that another one carries: it has its number, and is no record. */
struct cs_bytes story_cargo(struct story *s, enum story_role role, const char *topic,
                            ProtobufCMessage *m, Cs__Common__Header *h, const char *key);

/* A lease by that role's key, issued at 'now_ms' for two seconds unless it says so itself; not a
 * record. */
struct cs_bytes story_lease(struct story *s, enum story_role role, Cs__Leases__Lease *m,
                            int64_t now_ms);

/* The i-th record comes a second time. */
void story_repeat(struct story *s, size_t i);
/* Takes the i-th record out, keeping everybody's offsets. */
void story_drop(struct story *s, size_t i);
/* The same, closing up the offsets: as if Kafka had never had it. */
void story_remove(struct story *s, size_t i);
/* The first record of that type at or after 'from'; fails the test when there is none. */
size_t story_find(const struct story *s, const char *type, size_t from);
/* Writes root.pub into the directory, and the log (tiles, bundles, checkpoint) into directory/log.
 * 'batch' records a commit; 0: all in one. Appends to a log that is there already. */
void story_write(const struct story *s, const char *directory, size_t batch);
