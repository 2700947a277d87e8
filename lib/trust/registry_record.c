/* Finds trust registries in the records of cs.config; see registry_record.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "trust/registry_record.h"

#include "codec/envelope.h"
#include "codec/field.h"

#include "proto/config.pb-c.h"

#include <string.h>

enum cs_registry_record cs_registry_record_read(struct cs_bytes value, struct cs_arena *a,
                                                struct cs_bytes *envelope)
{
    const struct cs_payload payload = cs_envelope_peek(value, a);
    if (strcmp(payload.type, CS_REGISTRY_TYPE) == 0) {
        *envelope = value;
        return CS_REGISTRY_RECORD_BARE;
    }
    const Cs__Config__RegistryPublished *event =
        cs_payload_as(&payload, &cs__config__registry_published__descriptor, a);
    if (event == NULL)
        return CS_REGISTRY_RECORD_NONE;
    *envelope = cs_field_bytes(&event->registry_envelope);
    return CS_REGISTRY_RECORD_GATEWAY;
}

bool cs_registry_record_is_bare(const char *topic, struct cs_bytes value, struct cs_arena *a)
{
    return strcmp(topic, "cs.config") == 0 &&
           strcmp(cs_envelope_peek(value, a).type, CS_REGISTRY_TYPE) == 0;
}
