/* Implements SigningRequests/SubmitWithArtifactRetrievalLink, which downloads the artifact
 * before it answers. The URL and headers are secrets, and exist only in the call's arena.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "requests/requests.h"
#include "url_download.h"

#define SUBMIT_URL_PART "ArtifactRetrievalLink."

/* The URL and HTTP headers from the form. */
struct submit_url {
    const char *url;
    struct cs_retrieve_header headers[CS_RETRIEVE_HEADERS];
    unsigned long numbers[CS_RETRIEVE_HEADERS]; /* each header's index in the form */
    size_t n_headers;
};

/* Adds one form field to 'l'. 'name' is the text after SUBMIT_URL_PART, and may be truncated in
 * place. Both strings must last as long as the call. Returns CS_INVALID with a message that
 * omits the field's name. */
enum cs_rc submit_url_add_field(struct submit_url *l, char *name, const char *value,
                                struct cs_err *err) CS_MUST_CHECK;

/* Like submission_accept, but downloads the artifact. 's' has the file name, the digest and an
 * empty draft. Nothing is downloaded for a duplicate or for a submission that would be rejected. */
bool submit_url_accept(struct call *c, struct submit_url *l, struct submission *s,
                       struct submitted *out);
