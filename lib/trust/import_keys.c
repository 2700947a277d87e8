/* Selects a pool's import keys from the trust registry; see import_keys.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "trust/import_keys.h"

#include "base/guard.h"
#include "codec/field.h"
#include "crypto/pfx_envelope.h"

#include "proto/trust.pb-c.h"

#include <string.h>

static bool has_ended(int64_t end_ms, int64_t now_ms)
{
    return end_ms != 0 && end_ms <= now_ms;
}

enum cs_rc cs_pool_import_keys(const Cs__Trust__Registry *registry, const char *pool,
                               int64_t now_ms, struct cs_buf *out, struct cs_err *err)
{
    for (size_t i = 0; i < registry->n_service_keys; i++) {
        const Cs__Trust__ServiceKey *k = registry->service_keys[i];
        if (CS_GUARD("pfx-recipient-pool") && strcmp(k->pool, pool) != 0)
            continue;
        if (CS_GUARD("pfx-recipient-revoked") && has_ended(k->revoked_at_ms, now_ms))
            continue;
        if (strcmp(k->role, "keyd") == 0 && !has_ended(k->not_after_ms, now_ms))
            CS_TRY(cs_pfx_add_recipient(cs_field_bytes(&k->public_key), out, err));
    }
    return CS_OK;
}
