/* The evidence chain: request -> manifest -> approvals -> authorization -> policy -> floor.
 * One verifier for keyd (before a key is used) and for the audit (long afterwards). design.md,
 * trust. SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/uuid.h"
#include "trust/opener.h"

struct Cs__Evidence__SigningOptions;
struct Cs__Common__Artifact;
struct Cs__Common__HashPayload;
struct Cs__Evidence__EvidenceBundle;
struct Cs__Evidence__Manifest;

struct Cs__Config__ConfigChanged;
struct Cs__Config__SigningPolicy;

/* Different administrators whose own keys signed a change (administrators.c). 'kind' is the name of
 * the body's message: "SigningPolicy", "Freeze". A signature counts when the registry knew the key
 * as valid for the change's organisation at the time in its header ('at_ms' for one that has no
 * header yet). An administrator counts once, however often and with however many keys. Names of who
 * counts ("ada, grace", cut) go to 'names' (NULL: not wanted). */
enum { CS_ADMINISTRATOR_NAMES = 200 };
unsigned cs_evidence_administrators(const struct cs_trust *trust, const char *kind,
                                    const struct Cs__Config__ConfigChanged *cc, int64_t at_ms,
                                    char names[CS_ADMINISTRATOR_NAMES]);
/* How many a floor asks for: what it says, and at least one above assurance "session", since no
 * service alone may say who approves there. */
unsigned cs_evidence_wanted(const struct cs_floor *floor);
/* How many more administrators have to sign a revision of a signing policy before it binds. */
unsigned cs_evidence_missing(const struct cs_trust *trust,
                             const struct Cs__Config__ConfigChanged *cc,
                             const struct Cs__Config__SigningPolicy *p, int64_t at_ms);
/* Whether a revision of a signing policy took effect behind the last day that it names: by its
 * header's time, or at_ms for one that has none yet. */
bool cs_evidence_late(const struct Cs__Config__ConfigChanged *cc,
                      const struct Cs__Config__SigningPolicy *p, int64_t at_ms);
/* Whether a revision of a signing policy binds: it took effect in time ("evidence.policy_late"),
 * and its key's floor got the signatures it asks for. CS_DENIED "evidence.administrator_signatures"
 * names policy, key, who signed and how many are needed. A key without a floor signs nothing
 * whatever a revision says, so there is nothing to ask for here; cs_evidence_verify refuses it. */
enum cs_rc cs_evidence_binds(const struct cs_trust *trust,
                             const struct Cs__Config__ConfigChanged *cc,
                             const struct Cs__Config__SigningPolicy *p, int64_t at_ms,
                             struct cs_err *err) CS_MUST_CHECK;

/* SHA-256 of the bundle without authorization and manifest: what an authorization rests on.
 * CS_NOMEM. */
enum cs_rc cs_evidence_grounds(const struct Cs__Evidence__EvidenceBundle *bundle,
                               struct cs_arena *a, uint8_t out[32],
                               struct cs_err *err) CS_MUST_CHECK;
/* The one id that the signing job of this request and round may have. */
void cs_evidence_job_id(const char *request_id, unsigned round, char out[CS_UUID_TEXT]);

/* What is asked to be covered. */
struct cs_evidence_question {
    struct cs_bytes bundle;   /* serialized cs.evidence.EvidenceBundle */
    struct cs_bytes manifest; /* the manifest's bytes; empty for hash requests */
    const char *pool;         /* of the keyd that asks; NULL: any (audit) */
    const char *request_id;   /* of the job; NULL: any */
    int64_t now_ms;           /* keyd: the clock; audit: the time of the event */
};

/* "The chain was verified." Opaque: only cs_evidence_verify makes one, and keyd's key function
 * takes nothing else. Owns copies of everything it answers. */
struct cs_authorized;

/* CS_OK only when every link holds. Refusals are CS_DENIED with a code that names the link:
 * "evidence.request", "evidence.manifest", "evidence.inspection", "evidence.policy",
 * "evidence.administrator_signatures", "evidence.certificate", "evidence.authorization",
 * "evidence.expired", "evidence.quorum", "evidence.self_approval", "evidence.duplicate_approver",
 * "evidence.not_an_approver", "evidence.denied", "evidence.proof", "evidence.floor",
 * "evidence.hash_not_allowed", "evidence.pool", "evidence.times", "evidence.grounds"; or the
 * envelope's own code. If q->pool is set and the authorization lies in the future of q->now_ms, the
 * result is CS_RETRY "evidence.clock": the caller's clock may be behind. */
enum cs_rc cs_evidence_verify(struct cs_opener *opener, const struct cs_trust *trust,
                              const struct cs_evidence_question *q, struct cs_authorized **out,
                              struct cs_err *err) CS_MUST_CHECK;
/* Verifies the evidence of 'a' again for a signer of its pool, under another trust registry and at
 * the time 'now_ms'. Returns the errors of cs_evidence_verify. */
enum cs_rc cs_evidence_verify_again(struct cs_opener *opener, const struct cs_trust *trust,
                                    const struct cs_authorized *a, int64_t now_ms,
                                    struct cs_err *err) CS_MUST_CHECK;
void cs_authorized_free(struct cs_authorized *a);
void cs_authorized_freep(struct cs_authorized **a);

/* The one item of a hash request. */
#define CS_HASH_ITEM "0"
/* One use of the key that is authorized. Borrowed from the cs_authorized. */
struct cs_authorized_item {
    const char *item_id;
    const char *path;               /* of what carries the signature */
    const char *directive;          /* a row of model/directive.h; "hash" for hash requests */
    const char *format;             /* of the file that is signed: pe-file, file; "hash" */
    struct cs_bytes file_sha256;    /* of that file as submitted */
    struct cs_bytes content_sha256; /* its C; empty in manifests of the first rules */
    const char *digest_algorithm;   /* sha256, ... */
    struct cs_bytes digest;         /* the approved format digest; empty: the file's own hash */
    const char *description;
    const char *description_url;
    bool append;
    const char *rsa_padding;
    const char *output_encoding;
    const char *output; /* name, in its container, of the file that is made; NULL: the signature
                           is in the file */
    size_t at;          /* in the manifest's items; and the signed file there: */
    size_t file;
    unsigned level; /* signed when everything below it is */
    size_t same_as; /* index of the item whose signature this one gets, too; its own: none */
};

/* All borrowed, valid until cs_authorized_free. */
const char *cs_authorized_request_id(const struct cs_authorized *a);
const char *cs_authorized_organization_id(const struct cs_authorized *a);
const char *cs_authorized_pool(const struct cs_authorized *a);
const char *cs_authorized_policy_id(const struct cs_authorized *a);
uint64_t cs_authorized_policy_revision(const struct cs_authorized *a);
const char *cs_authorized_project_id(const struct cs_authorized *a);
/* The API token that the request was submitted with; "" when the gateway named none. */
const char *cs_authorized_token_id(const struct cs_authorized *a);
/* How often an hour the key may be used (its floor says), and how many signatures an hour its
 * policy allows; 0: no limit. */
uint32_t cs_authorized_key_uses_per_hour(const struct cs_authorized *a);
uint32_t cs_authorized_policy_signatures_per_hour(const struct cs_authorized *a);
/* Returns whether the registry assigns the key to several organizations. */
bool cs_authorized_key_shared(const struct cs_authorized *a);
/* Returns the id of the certificate that the signing policy names. */
const char *cs_authorized_certificate_id(const struct cs_authorized *a);
struct cs_bytes cs_authorized_artifact_sha256(const struct cs_authorized *a);
uint64_t cs_authorized_artifact_size(const struct cs_authorized *a);
const char *cs_authorized_key_label(const struct cs_authorized *a);
struct cs_bytes cs_authorized_key_spki_sha256(const struct cs_authorized *a);
/* DER certificates, leaf first. */
size_t cs_authorized_chain(const struct cs_authorized *a, const struct cs_bytes **chain);
size_t cs_authorized_items(const struct cs_authorized *a, const struct cs_authorized_item **items);
/* How many levels there are. */
unsigned cs_authorized_levels(const struct cs_authorized *a);
/* Which items of a level, from index 'from' on, are announced and signed together. 250 would fit
 * into an event; this way those before them are timestamped meanwhile. */
enum { CS_SIGNED_TOGETHER = 64 };
size_t cs_authorized_together(const struct cs_authorized *a, unsigned level, size_t from,
                              size_t out[CS_SIGNED_TOGETHER]);
/* How a manifest's items belong together, by their index. */
struct cs_manifest_links {
    size_t *container; /* that holds it; of the artifact itself: 0 */
    size_t *file;      /* that is signed: itself, or what a detached signature is over */
};
/* In the arena; CS_INVALID "evidence.manifest" when an item names one that does not stand before
 * it. */
enum cs_rc cs_manifest_link(const struct Cs__Evidence__Manifest *m, struct cs_arena *a,
                            struct cs_manifest_links *out, struct cs_err *err) CS_MUST_CHECK;
const struct cs_manifest_links *cs_authorized_links(const struct cs_authorized *a);
/* NULL for a hash request. */
const struct Cs__Evidence__Manifest *cs_authorized_manifest(const struct cs_authorized *a);
/* NULL unless it is a hash request. */
const struct Cs__Common__HashPayload *cs_authorized_hash(const struct cs_authorized *a);
/* NULL for a hash request. */
const struct Cs__Common__Artifact *cs_authorized_artifact(const struct cs_authorized *a);
/* The only job that this authorization is for: another one would be a second signature. */
void cs_authorized_job_id(const struct cs_authorized *a, char out[CS_UUID_TEXT]);
/* SHA-256 of the authorization body. */
struct cs_bytes cs_authorized_body_sha256(const struct cs_authorized *a);
int64_t cs_authorized_signing_time_ms(const struct cs_authorized *a);
bool cs_authorized_timestamp_required(const struct cs_authorized *a);
/* How many approvals count, for reports. */
size_t cs_authorized_approvals(const struct cs_authorized *a);
