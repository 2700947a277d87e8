/* Files that the gateway fetches itself: into a draft blob while they are hashed, a few at a time.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "adapter/retrieve/retrieve.h"
#include "gateway.h"

/* From the options retrieval.*. CS_INVALID names the one that is wrong. */
enum cs_rc retrievals_open(const struct cs_options *o, struct retrievals **out,
                           struct cs_err *err) CS_MUST_CHECK;
/* The gateway ends: what is under way fails with CS_RETRY "retrieval.stopped". */
void retrievals_end(struct retrievals *r);
void retrievals_close(struct retrievals *r);
/* For small answers (cs_retrieve with cs_retrieve_to_buf), which are not counted. Borrowed. */
struct cs_retriever *retrievals_retriever(struct retrievals *r);

struct retrieved_file {
    struct cs_blob_draft draft; /* the caller's to commit or abort; fd is -1 after a failure */
    uint8_t sha256[32];
    struct cs_retrieved answer; /* with the size; filled after a failure, too */
};

/* In the call's thread, which should hold no connection to the database meanwhile. The file may be
 * as large as the organisation's artifacts, whatever what->max_bytes says. Fails as cs_retrieve
 * does, as the store does, or with CS_RETRY "retrieval.busy" when retrieval.concurrent are under
 * way. */
enum cs_rc retrieval_fetch(struct call *c, const struct cs_retrieval *what,
                           struct retrieved_file *out, struct cs_err *err) CS_MUST_CHECK;
