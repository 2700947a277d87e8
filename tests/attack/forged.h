/* This module builds evidence chains with real keys, as a forger would. It builds valid chains, and
 * can replace any part with a changed copy that an authorized key signs again.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/arena.h"
#include "base/uuid.h"
#include "crypto/sign.h"
#include "trust/trust.h"

#include "proto/evidence.pb-c.h"

#define FORGED_ENVIRONMENT "attack"
#define FORGED_POOL "default"

/* Signing keys, each with the floor that its label says. */
enum forged_floor { FLOOR_NONE, FLOOR_SESSION, FLOOR_MAIL, FLOOR_TWO, N_FLOORS };
/* What is submitted. */
enum forged_kind { KIND_FILE, KIND_HASH };

enum forged_part {
    PART_REQUEST,
    PART_POLICY, /* ConfigChanged */
    PART_POLICY_BODY,
    PART_CERTIFICATE,
    PART_CERTIFICATE_BODY,
    PART_INSPECTION,
    PART_MANIFEST,
    PART_BODY,
    PART_INVITATION,
    PART_DECISION,
    PART_AUTHORIZATION,
    N_PARTS
};

enum forged_role {
    ROLE_GATEWAY,
    ROLE_SCHEDULER,
    ROLE_SIGNER,
    ROLE_KEYD,
    ROLE_NOTIFIER,
    ROLE_AUDITOR,
    N_ROLES
};

#define FORGED_ADMINISTRATORS 3

/* The installation: its keys, the registry, and the artifact. */
struct forged_world {
    struct cs_arena *a;
    struct cs_signing_key *root;
    struct cs_signing_key *keys[N_ROLES];
    struct cs_signing_key *revoked[N_ROLES]; /* in the registry, and taken away an hour ago */
    struct cs_signing_key *expired[N_ROLES]; /* in the registry until a year ago */
    struct cs_signing_key *administrators[FORGED_ADMINISTRATORS]; /* the last is ada's second */
    struct cs_signing_key *stranger;                              /* in no registry */
    struct {
        struct cs_bytes der;
        struct cs_bytes issuer; /* the certificate that vouches for it */
        struct cs_bytes spki;
    } certificates[N_FLOORS];
    struct cs_bytes artifact_sha256;
    struct cs_bytes image_digest;
    uint64_t artifact_size;
    char root_text[256];
    struct cs_bytes registry;
};

/* What makes one chain different from the next. */
struct forged_plan {
    enum forged_floor floor; /* whose key is used */
    enum forged_kind kind;
    unsigned quorum;         /* of the policy */
    unsigned approvals;      /* that are made */
    unsigned administrators; /* who signed the policy */
    bool by_session;         /* approvals by log-in instead of by mail */
    bool same_administrator; /* one signed the policy with both keys */
    bool same_person;        /* both approvers have one address */
    bool same_approver;      /* both approvals are of one user */
    bool responsible;        /* the first approver answers for the CI user */
    bool submitter;          /* the first approver submitted it */
    bool denied;             /* the first decision is a denial */
    bool removed;            /* the first approver is not in the policy */
    bool late;               /* decided after the invitation ended */
    bool policy_no_hashes;
    const char *environment; /* NULL: the installation's */
    const char *organization;
    int64_t age_ms; /* all of it happened so long ago */
};

/* One chain. Parts as bytes; envelopes as they stand in the bundle. */
struct forged {
    const struct forged_world *w;
    struct forged_plan plan;
    char request_id[CS_UUID_TEXT];
    char job_id[CS_UUID_TEXT];
    struct cs_bytes parts[N_PARTS][2]; /* payloads; [1]: of the second invitation and decision */
    Cs__Evidence__EvidenceBundle *bundle;
    struct cs_bytes manifest;
};

/* Keys and registry; certificates[].spki must be there. */
void forged_world_init(struct forged_world *w);
void forged_world_done(struct forged_world *w);

/* A whole chain in the world's arena. */
struct forged *forged_new(const struct forged_world *w, const struct forged_plan *plan);
/* A shallow copy whose bundle may be changed. */
struct forged *forged_copy(const struct forged *f, struct cs_arena *a);

const struct ProtobufCMessageDescriptor *forged_descriptor(enum forged_part part);
/* The role that may sign it. */
enum forged_role forged_signer(enum forged_part part);
/* Puts other bytes in a part's place, signed by the key (NULL: of the right role); what carries it
 * (ConfigChanged, InspectionCompleted, RequestAuthorized) is signed again, nothing else is. */
void forged_put(struct forged *f, enum forged_part part, size_t which, struct cs_bytes bytes,
                const struct cs_signing_key *key, struct cs_arena *a);
/* The envelope of a part in the bundle; NULL when this chain has none. */
ProtobufCBinaryData *forged_place(struct forged *f, enum forged_part part, size_t which);
/* The scheduler's key helps: the authorization names these envelopes as its grounds. */
void forged_help(struct forged *f, struct cs_arena *a);
