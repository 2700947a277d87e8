/* Connects a stream of the artifact store to a response; see blob_reply.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "blob_reply.h"

#include "base/log.h"

static const char content_type[] = "application/octet-stream";

static size_t read_stream(void *ctx, char *out, size_t max)
{
    struct cs_err err = {0};
    size_t got = 0;
    if (cs_blob_stream_read(ctx, out, max, &got, &err) == CS_OK)
        return got;
    cs_log_warn("download.interrupted", CS_KERR(&err));
    return 0;
}

static void close_stream(void *ctx)
{
    cs_blob_stream_close(ctx);
}

void blob_reply(struct http_call *http, unsigned status, struct cs_blob_stream *stream,
                uint64_t offset, uint64_t length)
{
    const int fd = cs_blob_stream_file(stream);
    if (fd >= 0) {
        cs_blob_stream_close(stream);
        http_reply_file(http, status, content_type, fd, offset, length);
        return;
    }
    const struct http_reader reader = {.ctx = stream, .read = read_stream, .close = close_stream};
    http_reply_reader(http, status, content_type, reader, length);
}
