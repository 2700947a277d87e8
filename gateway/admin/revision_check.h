/* Validates the body of a configuration revision before it is stored, whether the gateway or a
 * client built it.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "config_view.h"
#include "gateway.h"

/* Returns NULL if the body is valid, and otherwise the reason. 'e' must have kind, id, revision
 * and message set. The text is static, in *err or in the call's arena. */
const char *revision_check(struct call *c, const struct view_entity *e, struct cs_err *err);
