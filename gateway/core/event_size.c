/* Measures a submission against the event size limits; see event_size.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "event_size.h"

#include "codec/sizes.h"

#include <string.h>

enum {
    SUBMISSION_MAX = CS_ENVELOPE_MAX - 2048, /* the limit of lib/publish */
    PUBLISHED = 240,                         /* the minimum that a publisher adds */
    TAGS = 4                                 /* protobuf tag and length per string */
};

static size_t file_name_size(const Cs__Common__Artifact *a)
{
    return a == NULL ? 0 : strlen(a->file_name) + TAGS;
}

struct field_size {
    const char *field;
    size_t bytes;
};

static bool submission_fits(const Cs__Commands__RequestSubmitted *m, struct event_size_excess *out)
{
    const struct field_size parts[] = {
        {"Parameters", cs_pairs_size(m->parameters, m->n_parameters)},
        {"Origin", cs_pairs_size(m->origin, m->n_origin)},
        {"Description", m->description == NULL ? 0 : m->description->ciphertext.len + TAGS},
        {"Artifact",
         file_name_size(m->artifact) + (m->hash == NULL ? 0 : m->hash->document.len + TAGS)},
        {"Origin.BuildData.BuildSettingsFile", file_name_size(m->build_settings)}};
    const size_t all = protobuf_c_message_get_packed_size(&m->base) + PUBLISHED;
    const struct field_size *largest = parts;
    size_t texts = 0;
    for (size_t i = 0; i < sizeof(parts) / sizeof(parts[0]); i++) {
        texts += parts[i].bytes;
        if (parts[i].bytes > largest->bytes)
            largest = &parts[i];
    }
    if (all <= SUBMISSION_MAX)
        return true;
    *out = (struct event_size_excess){.code = "fields.too_long",
                                      .field = largest->field,
                                      .size = texts,
                                      .limit = SUBMISSION_MAX - (all - texts)};
    return false;
}

static bool inspection_job_fits(const Cs__Commands__RequestSubmitted *m, size_t configuration,
                                struct event_size_excess *out)
{
    const size_t bytes = cs_pairs_size(m->parameters, m->n_parameters);
    const size_t room = CS_INSPECTION_ROOM;
    if (bytes + configuration <= room)
        return true;
    *out = (struct event_size_excess){.code = "request.too_large",
                                      .field = "Parameters",
                                      .size = bytes,
                                      .limit = configuration < room ? room - configuration : 0};
    return false;
}

bool event_size_fits(const Cs__Commands__RequestSubmitted *m, size_t configuration,
                     struct event_size_excess *out)
{
    return submission_fits(m, out) &&
           (m->hash != NULL || inspection_job_fits(m, configuration, out));
}
