/* Validates and expires PFX uploads; see pfx_import.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "pfx_import.h"

#include "base/clock.h"
#include "base/guard.h"
#include "base/hex.h"
#include "crypto/pfx_envelope.h"
#include "model/key_import.h"

#include <string.h>

enum { SWEEP_EVERY_MS = 60000 };

struct cs_bytes pfx_import_parse(struct json_fields *f)
{
    CS_AUTO_BUF raw = CS_BUF_INIT(CS_PFX_ENVELOPE_MAX + 4);
    const char *text = json_fields_text(f, "encryptedPfx", CS_PFX_ENVELOPE_MAX / 3 * 4, false);
    if (text == NULL)
        return cs_bytes(NULL, 0);
    const bool valid =
        cs_base64_decode(text, strlen(text), &raw, NULL) == CS_OK &&
        (!CS_GUARD("gateway-pfx-encrypted") || cs_pfx_is_envelope(cs_buf_view(&raw)));
    const void *copy = valid ? cs_arena_memdup(f->c->a, raw.ptr, raw.len) : NULL;
    if (copy == NULL)
        json_fields_error(f, "encryptedPfx",
                          "must be a PFX file that is encrypted to the pool's import keys, in "
                          "base64; use the web application or 'countersign certificates import'");
    return cs_bytes(copy, copy == NULL ? 0 : raw.len);
}

int64_t pfx_import_sweep_tick(void *gateway)
{
    const struct gateway *g = gateway;
    if (CS_GUARD("gateway-pfx-expiry"))
        cs_pfx_uploads_sweep(g->blobs, cs_now_ms() - CS_PFX_IMPORT_MS);
    return SWEEP_EVERY_MS;
}
