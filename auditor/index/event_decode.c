/* Decodes the events that the auditor interprets; see event_decode.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "event_decode.h"

#include "base/file.h"
#include "base/log.h"
#include "base/mem.h"
#include "codec/envelope.h"
#include "codec/field.h"
#include "codec/message.h"
#include "trust/registry_record.h"

#include "proto/results.pb-c.h"

#include <string.h>

enum { ARENA = 8 << 20 };

struct event_decoder {
    struct cs_buf root;
    struct cs_trust *trust;
    struct cs_opener *opener;
    struct cs_arena *arena;
    uint64_t published;
};

static enum cs_rc use_registry(struct event_decoder *e, struct cs_bytes envelope, bool published,
                               struct cs_err *err)
{
    CS_AUTO(cs_trust) trust = NULL;
    CS_TRY(cs_trust_parse(cs_buf_view(&e->root), envelope, &trust, err));
    if (published && cs_trust_least(trust) > e->published)
        e->published = cs_trust_least(trust);
    if (e->trust != NULL && cs_trust_version(trust) <= cs_trust_version(e->trust))
        return CS_OK;
    struct cs_opener *opener = cs_opener_new(trust);
    if (opener == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    cs_opener_free(e->opener);
    cs_trust_free(e->trust);
    e->opener = opener;
    e->trust = CS_STEAL(trust);
    return CS_OK;
}

static enum cs_rc load_trust(struct event_decoder *e, const char *root_path,
                             const char *registry_path, struct cs_err *err)
{
    CS_AUTO_BUF registry = CS_BUF_INIT(CS_ENVELOPE_MAX);
    if (e->arena == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    CS_TRY(cs_file_read(root_path, &e->root, err));
    CS_TRY(cs_file_read(registry_path, &registry, err));
    return use_registry(e, cs_buf_view(&registry), false, err);
}

enum cs_rc event_decoder_open(const char *root_path, const char *registry_path,
                              struct event_decoder **out, struct cs_err *err)
{
    struct event_decoder *e = cs_calloc(1, sizeof(*e));
    if (e == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    e->root = CS_BUF_INIT(4096);
    e->arena = cs_arena_new(ARENA);
    const enum cs_rc rc = load_trust(e, root_path, registry_path, err);
    if (rc != CS_OK)
        event_decoder_close(e);
    else
        *out = e;
    return rc;
}

enum cs_rc event_decoder_use(struct event_decoder *e, const struct cs_trust *trust,
                             struct cs_err *err)
{
    return use_registry(e, cs_trust_registry_envelope(trust), false, err);
}

void event_decoder_close(struct event_decoder *e)
{
    if (e == NULL)
        return;
    cs_opener_free(e->opener);
    cs_trust_free(e->trust);
    cs_arena_free(e->arena);
    cs_buf_done(&e->root);
    cs_free(e);
}

uint64_t event_decoder_registry(const struct event_decoder *e)
{
    return e->published;
}

/* Only a gateway's record sets the lowest version with which an auditor may start. A bare registry
 * may be one that the daemons reject. */
static void learn_registry(struct event_decoder *e, struct cs_bytes value)
{
    struct cs_bytes envelope;
    struct cs_err err = {0};
    const enum cs_registry_record kind = cs_registry_record_read(value, e->arena, &envelope);
    if (kind != CS_REGISTRY_RECORD_NONE &&
        use_registry(e, envelope, kind == CS_REGISTRY_RECORD_GATEWAY, &err) != CS_OK)
        cs_log_warn("registry.refused", CS_KERR(&err));
}

bool event_decoder_decode(struct event_decoder *e, const struct cs_record *r, struct cs_event *out)
{
    struct cs_bytes envelope = r->value;
    const bool results = strcmp(r->topic, "cs.results") == 0;
    const bool states = strcmp(r->topic, "cs.events") == 0;
    const bool config = strcmp(r->topic, "cs.config") == 0;
    if (!results && !states && !config)
        return false;
    cs_arena_reset(e->arena);
    struct cs_payload raw = cs_envelope_peek(envelope, e->arena);
    const Cs__Results__SigningCompleted *carrier =
        cs_payload_as(&raw, &cs__results__signing_completed__descriptor, e->arena);
    if (carrier != NULL) {
        envelope = cs_field_bytes(&carrier->made);
        raw = cs_envelope_peek(envelope, e->arena);
        if (strcmp(raw.type, "cs.results.SignatureMade") != 0)
            return false;
    }
    if (config)
        learn_registry(e, r->value);
    const bool wanted = (states && strcmp(raw.type, "cs.events.RequestStateChanged") == 0) ||
                        (results && (strcmp(raw.type, "cs.results.SigningStarted") == 0 ||
                                     strcmp(raw.type, "cs.results.SignatureMade") == 0 ||
                                     strcmp(raw.type, "cs.results.KeyMaking") == 0 ||
                                     strcmp(raw.type, "cs.results.KeyMade") == 0));
    return wanted &&
           cs_open(e->opener, envelope, r->topic, r->partition, e->arena, out, NULL) == CS_OK;
}
