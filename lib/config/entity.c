/* Maps entity kinds to their bodies; see entity.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "config/entity.h"

#include <stddef.h>

const ProtobufCMessageDescriptor *cs_entity_body(int kind)
{
    static const ProtobufCMessageDescriptor *const all[] = {
        NULL,
        &cs__config__organization__descriptor,
        &cs__config__user__descriptor,
        &cs__config__token__descriptor,
        &cs__config__certificate__descriptor,
        &cs__config__project__descriptor,
        &cs__config__artifact_configuration__descriptor,
        &cs__config__signing_policy__descriptor,
        &cs__config__freeze__descriptor,
        &cs__config__group__descriptor,
        &cs__config__webhook__descriptor};
    const size_t i = (size_t)kind;
    return i < sizeof(all) / sizeof(all[0]) ? all[i] : NULL;
}

const char *cs_entity_slug(const ProtobufCMessage *body)
{
    static const char *const names[] = {"slug", "name", "target"};
    for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
        const uint8_t *base = (const uint8_t *)body;
        const ProtobufCFieldDescriptor *f =
            protobuf_c_message_descriptor_get_field_by_name(body->descriptor, names[i]);
        if (f != NULL)
            return *(const char *const *)(const void *)(base + f->offset);
    }
    return "";
}
