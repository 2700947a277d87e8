/* Connects the builder of lib/config to the gateway. The builder turns an entity's definition
 * into revisions, and this module collects them in a struct changes.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "changes.h"
#include "config/build.h"

/* The state of one build. It points into itself, so it must not be moved. */
struct entity_build {
    struct cs_build b;
    struct cs_build_port port;
    struct call *c;
    struct changes *changes;
    const char *secret; /* the secret of a newly created API token */
};

/* Initializes *out with all current entities of the call's organization. New revisions are added
 * to 'ch', which may be NULL if the caller only reads definitions. Returns CS_NOMEM without
 * memory. */
enum cs_rc entity_build_begin(struct call *c, struct changes *ch, struct entity_build *out,
                              struct cs_err *err) CS_MUST_CHECK;
