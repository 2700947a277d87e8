/* Parses administrators' signatures from JSON; see admin_signatures.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "admin_signatures.h"

#include "base/hex.h"
#include "codec/json_members.h"

#include <string.h>

enum { MAX_SIGNATURES = 8, MAX_SIGNATURE = 128 };

static bool decode(struct call *c, const char *text, ProtobufCBinaryData *out)
{
    CS_AUTO_BUF b = CS_BUF_INIT(MAX_SIGNATURE);
    if (text == NULL || cs_base64_decode(text, strlen(text), &b, NULL) != CS_OK)
        return false;
    out->data = cs_arena_memdup(c->a, b.ptr, b.len);
    out->len = b.len;
    return out->data != NULL;
}

void admin_signatures_read(struct call *c, json_t *from, Cs__Config__ConfigChanged *m)
{
    size_t i = 0;
    json_t *s = NULL;
    m->signatures = cs_arena_alloc(c->a, MAX_SIGNATURES * sizeof(*m->signatures));
    json_array_foreach(json_object_get(from, "signatures"), i, s)
    {
        Cs__Config__AdministratorSignature *sig = cs_arena_alloc(c->a, sizeof(*sig));
        const char *key_id = cs_json_string(s, "keyId");
        if (m->signatures == NULL || sig == NULL || key_id == NULL ||
            m->n_signatures == MAX_SIGNATURES)
            return;
        cs__config__administrator_signature__init(sig);
        sig->key_id = cs_arena_strdup(c->a, key_id);
        if (sig->key_id != NULL && decode(c, cs_json_string(s, "sig"), &sig->sig))
            m->signatures[m->n_signatures++] = sig;
    }
}
