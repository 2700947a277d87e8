/* Maps each kind of configuration entity to its protobuf message, and extracts an entity's slug.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "proto/config.pb-c.h"

/* Returns the descriptor of the body of 'kind' (a cs.config.EntityKind), or NULL if it is
 * unknown. */
const ProtobufCMessageDescriptor *cs_entity_body(int kind);
/* Returns the slug in a parsed body. For a token this is its name, and for a freeze its target.
 * The result points into 'body'. */
const char *cs_entity_slug(const ProtobufCMessage *body);
