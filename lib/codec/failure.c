/* Converts errors to and from Failure messages; see failure.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "codec/failure.h"
#include "codec/field.h"

#include <string.h>

_Static_assert(sizeof(((struct cs_failure *)0)->details) == sizeof(((struct cs_err *)0)->details),
               "the details of an error fit");

void cs_failure_of(const struct cs_err *err, const char *fallback, struct cs_failure *out)
{
    const char *code = err->code[0] != '\0' ? err->code : fallback;
    const size_t n = strnlen(code, sizeof(out->code) - 1);
    *out = (struct cs_failure){0};
    cs__common__failure__init(&out->message);
    memcpy(out->code, code, n);
    memcpy(out->details, err->details, sizeof(out->details));
    out->message.code = out->code;
    out->message.message = cs_field_text(err->msg);
    out->message.details = out->lines;
    for (char *at = out->details; *at != '\0' && out->message.n_details < CS_FAILURE_DETAILS;) {
        char *end = at + strcspn(at, "\n");
        out->lines[out->message.n_details++] = at;
        if (*end == '\0')
            break;
        *end = '\0';
        at = end + 1;
    }
}

enum cs_rc cs_failure_err(const Cs__Common__Failure *f, enum cs_rc rc, struct cs_err *err)
{
    cs_err_code(err, rc, f->code, "%s", f->message);
    for (size_t i = 0; i < f->n_details && i < CS_FAILURE_DETAILS; i++) {
        if (strchr(f->details[i], '\n') == NULL)
            cs_err_note(err, "%.200s", f->details[i]);
    }
    return rc;
}
