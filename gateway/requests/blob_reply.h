/* Sends a file from the artifact store as the body of a response.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "adapter/http/http.h"
#include "port/blobs.h"

/* Responds with 'status' and the stream's range, which has 'length' bytes from 'offset'. Takes
 * ownership of the stream. If the store fails during the transfer, the connection is closed, and
 * the client can resume with a Range header. */
void blob_reply(struct http_call *http, unsigned status, struct cs_blob_stream *stream,
                uint64_t offset, uint64_t length);
