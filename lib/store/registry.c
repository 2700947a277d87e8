/* Queries the published trust registry; see registry.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "store/registry.h"

#include "base/arena.h"
#include "base/log.h"
#include "codec/envelope.h"
#include "codec/message.h"
#include "store/revisions.h"

#include "proto/trust.pb-c.h"

enum { ARENA = 64 << 10, BODY_ARENA = 4 << 20 };

void cs_registry_id(const char *environment, char out[CS_UUID_TEXT])
{
    cs_event_id_derive(environment, "registry", 0, out);
}

enum cs_rc cs_registry_published(struct cs_db *db, const char *environment, uint64_t *out,
                                 struct cs_err *err)
{
    CS_AUTO(cs_arena) a = cs_arena_new(ARENA);
    char id[CS_UUID_TEXT];
    struct cs_rows rows;
    if (a == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    cs_registry_id(environment, id);
    const struct cs_value v[] = {CS_VT(id)};
    CS_TRY(cs_db_query(db, "SELECT revision FROM config_revisions WHERE entity_id=? AND is_head", v,
                       1, a, &rows, err));
    *out = rows.rows == 0 ? 0 : (uint64_t)cs_cell_int(&rows, 0, 0);
    return CS_OK;
}

/* The published registry itself determines whether daemons with an older one may run, and
 * whether 'trust' may succeed it. */
static enum cs_rc check_against_published(struct cs_db *db, const struct cs_trust *trust,
                                          struct cs_arena *a, struct cs_err *err)
{
    CS_AUTO(cs_trust) published = NULL;
    char id[CS_UUID_TEXT];
    struct cs_revision stored;
    struct cs_raw_envelope e;
    ProtobufCMessage *m = NULL;
    cs_registry_id(cs_trust_environment(trust), id);
    CS_TRY(cs_revision_newest_body(db, id, a, &stored, err));
    if (!stored.found)
        return CS_OK;
    CS_TRY(cs_envelope_parse(stored.body, 0, a, &e, err));
    CS_TRY(cs_message_unpack(&cs__trust__registry__descriptor, e.payload, a, &m, err));
    const Cs__Trust__Registry *r = (const Cs__Trust__Registry *)m;
    CS_TRY(cs_trust_not_older(trust, r->whole_evidence_from_ms == 0 ? 0 : r->version, err));
    if (r->version >= cs_trust_version(trust) ||
        cs_trust_parse_other(trust, stored.body, &published, NULL) != CS_OK)
        return CS_OK; /* not an authentic predecessor, so it imposes nothing */
    return cs_trust_follows(published, trust, err);
}

enum cs_rc cs_registry_not_older(struct cs_db *db, const struct cs_trust *trust, struct cs_err *err)
{
    CS_AUTO(cs_arena) a = cs_arena_new(BODY_ARENA);
    return a == NULL ? cs_err_set(err, CS_NOMEM, "out of memory")
                     : check_against_published(db, trust, a, err);
}

enum cs_rc cs_registry_catch_up(struct cs_db *db, struct cs_reloader *live, struct cs_err *err)
{
    struct cs_err why = {0};
    CS_AUTO(cs_trust) before = cs_reloader_trust(live);
    const enum cs_rc rc = cs_registry_not_older(db, before, err);
    if (rc != CS_DENIED)
        return rc;
    if (cs_reloader_sync(live, &why) != CS_OK)
        cs_log_warn("trust.sync", CS_KS("code", why.code), CS_KERR(&why));
    CS_AUTO(cs_trust) after = cs_reloader_trust(live);
    cs_err_clear(err);
    return cs_registry_not_older(db, after, err);
}
