/* Reads signing operations from both the single form and the list form of an event; see uses.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "codec/uses.h"

#include "codec/envelope.h"
#include "codec/field.h"

#include "proto/results.pb-c.h"
#include <string.h>

static bool read_started(const Cs__Results__SigningStarted *m, const struct cs_uses *at,
                         struct cs_use *out)
{
    out->boot = m->keyd_boot_id;
    if (m->n_jobs == 0) {
        out->request_id = m->request_id;
        out->job_id = m->job_id;
        out->item_id = m->item_id;
        out->key_spki_sha256 = cs_field_bytes(&m->key_spki_sha256);
        out->number = m->use_number;
        out->authorization_sha256 = cs_field_bytes(&m->authorization_sha256);
        out->blob_sha256 = out->evidence_sha256 = cs_field_bytes(&m->evidence_sha256);
        out->to_be_signed_sha256 = cs_field_bytes(&m->to_be_signed_sha256);
        return at->job == 0 && at->item == 0;
    }
    if (at->job >= m->n_jobs)
        return false;
    const Cs__Results__JobUses *j = m->jobs[at->job];
    out->request_id = j->request_id;
    out->job_id = j->job_id;
    out->key_spki_sha256 = cs_field_bytes(&j->key_spki_sha256);
    out->number = j->first_use_number + at->item;
    out->authorization_sha256 = cs_field_bytes(&j->authorization_sha256);
    out->evidence_sha256 = cs_field_bytes(&j->evidence_sha256);
    out->evidence = cs_field_bytes(&j->evidence);
    out->blob_sha256 =
        cs_field_bytes(j->evidence.len > 0 ? &j->shared_evidence_sha256 : &j->evidence_sha256);
    if (at->item >= j->n_items)
        return false;
    const Cs__Results__ItemUse *i = j->items[at->item];
    out->item_id = i->item_id;
    out->to_be_signed_sha256 = cs_field_bytes(&i->to_be_signed_sha256);
    out->content_sha256 = cs_field_bytes(&i->content_sha256);
    out->file_sha256 = cs_field_bytes(&i->file_sha256);
    out->digest = cs_field_bytes(&i->digest);
    return true;
}

static bool read_signature_made(const Cs__Results__SignatureMade *m, const struct cs_uses *at,
                                struct cs_use *out)
{
    out->boot = m->keyd_boot_id;
    if (m->n_jobs == 0) {
        out->request_id = m->request_id;
        out->job_id = m->job_id;
        out->item_id = m->item_id;
        out->key_spki_sha256 = cs_field_bytes(&m->key_spki_sha256);
        out->number = m->use_number;
        out->signature_sha256 = cs_field_bytes(&m->signature_sha256);
        return at->job == 0 && at->item == 0;
    }
    if (at->job >= m->n_jobs)
        return false;
    const Cs__Results__JobSignatures *j = m->jobs[at->job];
    out->request_id = j->request_id;
    out->job_id = j->job_id;
    out->key_spki_sha256 = cs_field_bytes(&j->key_spki_sha256);
    out->number = j->first_use_number + at->item;
    if (at->item >= j->n_items)
        return false;
    out->item_id = j->items[at->item]->item_id;
    out->signature_sha256 = cs_field_bytes(&j->items[at->item]->signature_sha256);
    return true;
}

/* Key generation signs a certificate signing request, and optionally a certificate. */
static const char *const keygen_items[] = {"request", "certificate"};

static bool next_keygen_item(struct cs_uses *at, uint32_t uses, struct cs_use *out)
{
    if (at->job > 0 || at->item >= uses ||
        at->item >= sizeof(keygen_items) / sizeof(keygen_items[0]))
        return false;
    out->item_id = keygen_items[at->item];
    out->number += at->item++;
    return true;
}

static bool key_making(const Cs__Results__KeyMaking *m, struct cs_uses *at, struct cs_use *out)
{
    *out = (struct cs_use){.request_id = m->key_id,
                           .job_id = m->job_id,
                           .boot = m->keyd_boot_id,
                           .key_spki_sha256 = cs_field_bytes(&m->key_spki_sha256),
                           .number = m->first_use_number};
    return next_keygen_item(at, m->uses, out);
}

static bool key_made(const Cs__Results__KeyMade *m, struct cs_uses *at, struct cs_use *out)
{
    *out = (struct cs_use){.request_id = m->key_id,
                           .job_id = m->job_id,
                           .boot = m->keyd_boot_id,
                           .key_spki_sha256 = cs_field_bytes(&m->key_spki_sha256),
                           .number = m->first_use_number};
    return next_keygen_item(at, m->uses, out);
}

bool cs_uses_is_write_ahead(const struct ProtobufCMessage *m)
{
    return m->descriptor == &cs__results__signing_started__descriptor ||
           m->descriptor == &cs__results__key_making__descriptor;
}

bool cs_uses_next(const struct ProtobufCMessage *m, struct cs_uses *at, struct cs_use *out)
{
    if (m->descriptor == &cs__results__key_making__descriptor)
        return key_making((const Cs__Results__KeyMaking *)m, at, out);
    if (m->descriptor == &cs__results__key_made__descriptor)
        return key_made((const Cs__Results__KeyMade *)m, at, out);
    const bool is_started = m->descriptor == &cs__results__signing_started__descriptor;
    if (!is_started && m->descriptor != &cs__results__signature_made__descriptor)
        return false;
    const size_t n = is_started ? ((const Cs__Results__SigningStarted *)m)->n_jobs
                                : ((const Cs__Results__SignatureMade *)m)->n_jobs;
    /* Skip jobs that have no items. */
    for (; at->job <= n; at->job++, at->item = 0) {
        *out = (struct cs_use){.job = at->job, .item_id = ""};
        if (is_started ? read_started((const Cs__Results__SigningStarted *)m, at, out)
                       : read_signature_made((const Cs__Results__SignatureMade *)m, at, out)) {
            at->item++;
            return true;
        }
    }
    return false;
}

size_t cs_uses_count(const struct ProtobufCMessage *m)
{
    struct cs_use use;
    size_t n = 0;
    for (struct cs_uses at = {0}; cs_uses_next(m, &at, &use);)
        n++;
    return n;
}

size_t cs_uses_of(const struct ProtobufCMessage *m, const char *request_id, struct cs_use *first)
{
    struct cs_use use;
    size_t n = 0;
    for (struct cs_uses at = {0}; cs_uses_next(m, &at, &use);) {
        if (strcmp(use.request_id, request_id) == 0 && n++ == 0)
            *first = use;
    }
    return n;
}

const struct ProtobufCMessage *cs_uses_in(struct cs_bytes envelope, struct cs_arena *a)
{
    struct cs_payload p = cs_envelope_peek(envelope, a);
    const ProtobufCMessage *m = cs_payload_as(&p, &cs__results__signing_started__descriptor, a);
    const Cs__Results__SigningCompleted *carrier =
        cs_payload_as(&p, &cs__results__signing_completed__descriptor, a);
    if (carrier != NULL)
        p = cs_envelope_peek(cs_field_bytes(&carrier->made), a);
    return m != NULL ? m : cs_payload_as(&p, &cs__results__signature_made__descriptor, a);
}

bool cs_uses_name(struct cs_bytes envelope, const char *request_id, struct cs_arena *a)
{
    struct cs_use use;
    if (envelope.len == 0 ||
        memmem(envelope.ptr, envelope.len, request_id, strlen(request_id)) == NULL)
        return false;
    const ProtobufCMessage *m = cs_uses_in(envelope, a);
    return m != NULL && cs_uses_of(m, request_id, &use) > 0;
}
