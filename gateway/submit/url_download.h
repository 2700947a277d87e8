/* Downloads artifacts into draft blobs and hashes them on the way, with limited concurrency.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "adapter/retrieve/retrieve.h"
#include "gateway.h"

/* Creates the downloader from the options retrieval.*. Returns CS_INVALID, naming the option, if
 * one is wrong. */
enum cs_rc url_downloads_open(const struct cs_options *o, struct url_downloads **out,
                              struct cs_err *err) CS_MUST_CHECK;
/* Aborts running downloads at shutdown. They fail with CS_RETRY "retrieval.stopped". */
void url_downloads_abort(struct url_downloads *r);
/* Frees the downloader. Accepts NULL. */
void url_downloads_close(struct url_downloads *r);
/* Returns the borrowed HTTP client, for small responses (cs_retrieve with cs_retrieve_to_buf).
 * The concurrency limit does not apply to these. */
struct cs_retriever *url_downloads_retriever(struct url_downloads *r);

/* The result of a download. */
struct downloaded_file {
    struct cs_blob_draft draft; /* the caller commits or aborts it; fd is -1 after a failure */
    uint8_t sha256[32];
    struct cs_retrieved answer; /* includes the size; also filled after a failure */
};

/* Downloads a file on the call's thread, which should not hold a database connection. The
 * organization's artifact size limit replaces what->max_bytes. Returns the errors of cs_retrieve
 * and the blob store, or CS_RETRY "retrieval.busy" if retrieval.concurrent downloads are
 * running. */
enum cs_rc url_download(struct call *c, const struct cs_retrieval *what,
                        struct downloaded_file *out, struct cs_err *err) CS_MUST_CHECK;
