/* Checks and normalizes artifact configurations before they are added to an organization, whether
 * they are inline in organization.yaml or in a separate file.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/arena.h"
#include "base/buf.h"

/* Checks that 'xml' is well-formed, and that each ${name} in an attribute is file.name or is
 * declared in <parameters>. Nothing else is ever substituted. Returns CS_INVALID with
 * "artifact_configuration.xml" or "artifact_configuration.parameter" and the line number. */
enum cs_rc cs_artifact_check(struct cs_bytes xml, struct cs_err *err) CS_MUST_CHECK;

/* Normalizes XML that was embedded in another document. Such XML has that document's encoding,
 * whatever its declaration states, and may have white space before the declaration. Sets *out to
 * the XML without these conflicts. *out points into 'xml' or into the arena, and is unchanged
 * text if there was no conflict. */
enum cs_rc cs_artifact_inline(const char *xml, struct cs_arena *a, const char **out,
                              struct cs_err *err) CS_MUST_CHECK;
