/* Attaches trust registries to a request for keyd; see keyd_registries.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "keyd_registries.h"

#include "codec/field.h"

/* So many registries of the largest size fill less than half of the frame that keyd accepts. */
enum { PER_REQUEST = 256 };

enum cs_rc keyd_registries_attach(struct cs_reloader *live, uint64_t *sent,
                                  Cs__Signer__KeydRequest *request, struct cs_arena *a,
                                  struct cs_err *err)
{
    while (live != NULL && request->n_registries < PER_REQUEST) {
        CS_AUTO(cs_trust) next = cs_reloader_successor(live, *sent);
        if (next == NULL)
            break;
        const struct cs_bytes envelope = cs_trust_registry_envelope(next);
        const void *copy = cs_arena_memdup(a, envelope.ptr, envelope.len);
        if (request->registries == NULL)
            request->registries = cs_arena_alloc(a, PER_REQUEST * sizeof(*request->registries));
        if (copy == NULL || request->registries == NULL)
            return cs_err_set(err, CS_NOMEM, "out of memory for a trust registry");
        request->registries[request->n_registries++] = cs_field_data(cs_bytes(copy, envelope.len));
        *sent = cs_trust_version(next);
    }
    return CS_OK;
}
