/* Collects the signed events that key ownership depends on, as input for ownership.h.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/uuid.h"
#include "crypto/hash.h"
#include "trust/opener.h"

struct Cs__Config__Certificate;

enum {
    CS_POOL_NAME = 101,
    CS_SCHEMA_BEFORE_OWNERSHIP = 6 /* the last schema of the versions without key ownership */
};

enum cs_key_record_kind {
    CS_RECORD_ORGANIZATION,  /* a revision of an organization */
    CS_RECORD_KEY_REQUESTED, /* a request for a new key */
    CS_RECORD_KEY_MADE,      /* keyd created a key, or found it and signed a CSR */
    CS_RECORD_CERTIFICATE    /* a revision of a certificate */
};

/* Holds no pointers, so that the audit can save it between runs. */
struct cs_key_record {
    enum cs_key_record_kind kind;
    bool before_ownership; /* written by a version without key ownership */
    bool created;          /* KEY_MADE: keyd states that it created the key */
    bool imported;         /* KEY_MADE: the key came from a PFX file */
    bool deleted;          /* CERTIFICATE: this revision deletes it */
    int64_t at_ms;
    uint64_t revision;
    char id[CS_UUID_TEXT]; /* of the organization, key request or certificate */
    char organization_id[CS_UUID_TEXT];
    char pool[CS_POOL_NAME];
    uint8_t spki_sha256[CS_SHA256_SIZE];
    uint8_t label_sha256[CS_SHA256_SIZE];
};

/* A list in any order. Zero-initialize it. */
struct cs_key_records {
    struct cs_key_record *list;
    size_t n;
    size_t capacity;
};

/* Frees the list and zeroes 'r'. */
void cs_key_records_done(struct cs_key_records *r);
#define CS_AUTO_KEY_RECORDS CS_CLEANUP(cs_key_records_done) struct cs_key_records

/* Appends a copy of the record. CS_NOMEM. */
enum cs_rc cs_key_records_add(struct cs_key_records *r, const struct cs_key_record *record,
                              struct cs_err *err) CS_MUST_CHECK;
/* Appends the records in a verified event, and ignores events that do not affect ownership. The
 * opener verifies the key records that a certificate revision carries. The arena is scratch space.
 * CS_NOMEM. */
enum cs_rc cs_key_records_add_event(struct cs_key_records *r, const struct cs_event *e,
                                    struct cs_opener *opener, struct cs_arena *a,
                                    struct cs_err *err) CS_MUST_CHECK;

/* Returns the record of a certificate that is registered at that time. */
struct cs_key_record cs_key_record_of_certificate(const struct Cs__Config__Certificate *c,
                                                  int64_t at_ms);
/* Returns whether the record is about the key with that SubjectPublicKeyInfo digest. */
bool cs_key_record_has_key(const struct cs_key_record *record, struct cs_bytes spki_sha256);
/* Returns whether that organization wrote the record under that key label. */
bool cs_key_record_has_label(const struct cs_key_record *record, const char *organization_id,
                             const char *label);
