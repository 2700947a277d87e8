/* Compares the subjects of two certificates; see subject_change.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "config/subject_change.h"

#include "codec/field.h"
#include "crypto/certificate.h"

#include <string.h>

static bool describe(const Cs__Config__Certificate *m, struct cs_certificate_facts *out)
{
    return m->n_chain > 0 &&
           cs_certificate_describe(cs_field_bytes(&m->chain[0]), out, NULL) == CS_OK;
}

const char *cs_subject_change_warning(const Cs__Config__Certificate *current,
                                      const Cs__Config__Certificate *next, struct cs_arena *a)
{
    struct cs_certificate_facts before;
    struct cs_certificate_facts after;
    if (!describe(current, &before) || !describe(next, &after) ||
        strcmp(before.subject, after.subject) == 0)
        return NULL;
    return cs_arena_printf(a,
                           "auto-updaters and MSIX packages may refuse updates signed with the new "
                           "certificate, because the subject changes from '%s' to '%s'",
                           before.subject, after.subject);
}
