/* Handles GET SignerPools, which lists the organization's pools with their keys for PFX imports.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/clock.h"
#include "base/hex.h"
#include "base/mem.h"
#include "core/authorize.h"
#include "crypto/pfx_envelope.h"
#include "handlers.h"
#include "http/answer.h"
#include "pools.h"
#include "trust/import_keys.h"
#include "trust/ownership.h"

/* Appends the pool to 'list' unless it is closed to the caller's organization. */
static enum cs_rc append_pool(struct call *c, const struct cs_trust *trust, struct cs_bytes pool,
                              json_t *list, struct cs_err *err)
{
    CS_AUTO_BUF keys = CS_BUF_INIT(CS_PFX_ENVELOPE_MAX);
    const char *name = cs_arena_printf(c->a, "%.*s", (int)pool.len, (const char *)pool.ptr);
    if (name == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    if (cs_pool_check(cs_trust_registry(trust), name, c->route.organization, NULL) != CS_OK)
        return CS_OK;
    CS_TRY(cs_pool_import_keys(cs_trust_registry(trust), name, cs_now_ms(), &keys, err));
    json_t *encoded = json_array();
    for (size_t at = 0; at < keys.len; at += CS_X25519_SIZE) {
        CS_AUTO_STR text = cs_base64_encode(keys.ptr + at, CS_X25519_SIZE);
        json_array_append_new(encoded, json_string(text));
    }
    json_array_append_new(list, json_pack("{s:s,s:o}", "name", name, "importKeys", encoded));
    return CS_OK;
}

void handle_pool_list(struct call *c)
{
    const struct subject nothing = {0};
    struct cs_err err = {0};
    if (!authorize(c->who.user, ACTION_CHANGE_CERTIFICATES, &nothing)) {
        answer_forbidden(c);
        return;
    }
    cs_reloader_poll_now(c->g->live); /* a key daemon's key may have been rotated just now */
    CS_AUTO(cs_trust) trust = cs_reloader_trust(c->g->live);
    const char *rest = cs_option_text(c->g->options, "topics.pools");
    json_t *list = json_array();
    for (struct cs_bytes pool = pool_next(&rest); err.rc == CS_OK && pool.len > 0;
         pool = pool_next(&rest))
        err.rc = append_pool(c, trust, pool, list, &err);
    if (err.rc == CS_OK) {
        answer_json(c, 200, json_pack("{s:o}", "signerPools", list));
        return;
    }
    json_decref(list);
    answer_error(c, &err);
}
