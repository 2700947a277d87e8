/* SigningRequests/SubmitWithArtifactRetrievalLink: the file is fetched before the answer. Its
 * address and headers are secrets, and live in the call's arena alone.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "requests.h"
#include "retrieval.h"

#define LINKED_PART "ArtifactRetrievalLink."

struct linked {
    const char *url;
    struct cs_retrieve_header headers[CS_RETRIEVE_HEADERS];
    unsigned long numbers[CS_RETRIEVE_HEADERS]; /* that the form gave them */
    size_t n_headers;
};

/* Takes a part of the form; 'name' is what follows LINKED_PART, and may be cut. Both texts have to
 * last as long as the call. CS_INVALID says what is wrong with it, without its name. */
enum cs_rc linked_take(struct linked *l, char *name, const char *value,
                       struct cs_err *err) CS_MUST_CHECK;

/* submission_accept for one that has the name and digest of its file, and an empty draft. Nothing
 * is fetched for what would be refused, nor for a repeat. */
bool linked_accept(struct call *c, struct linked *l, struct submission *s, struct submitted *out);
