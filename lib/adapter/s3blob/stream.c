/* Streams a range of an object. The S3 client pushes data and the reader pulls it, so a thread
 * downloads into a socket pair. The socket's buffer bounds the memory.
 * SPDX-License-Identifier: Apache-2.0 */
#include "internal.h"

#include "base/file.h"
#include "base/mem.h"
#include "base/str.h"

#include <errno.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

enum { BUFFER_BYTES = 1 << 20 };

struct stream {
    struct cs_blob_stream port;
    struct s3blob *store;
    char name[S3BLOB_KEY];
    uint64_t end;
    uint64_t read_offset;
    int reader; /* -1 before the first read */
    pthread_t thread;
    bool running;
    /* These belong to the thread while it runs. */
    int writer;
    uint64_t sent_offset;
    bool reader_closed;
    struct cs_err failure;
};

static enum cs_rc send_piece(void *ctx, struct cs_bytes piece, struct cs_err *err)
{
    struct stream *s = ctx;
    for (size_t done = 0; done < piece.len;) {
        const ssize_t n = send(s->writer, piece.ptr + done, piece.len - done, MSG_NOSIGNAL);
        if (n < 0 && errno != EINTR) {
            s->reader_closed = true;
            return cs_err_set(err, CS_INVALID, "the reader has closed the stream");
        }
        done += n < 0 ? 0 : (size_t)n;
    }
    s->sent_offset += piece.len;
    return CS_OK;
}

/* A slow reader can make the server close the connection any number of times. So the download
 * continues as long as each attempt makes progress. */
static void *download_thread(void *arg)
{
    struct stream *s = arg;
    struct cs_s3_download download = {.sink = send_piece, .ctx = s};
    struct cs_err why = {0};
    do {
        download.offset = s->sent_offset;
        download.length = s->end - s->sent_offset;
        why.rc = cs_s3_get(s->store->s3, s->name, &download, &why);
    } while (why.rc == CS_RETRY && s->sent_offset > download.offset && s->sent_offset < s->end);
    if (!s->reader_closed)
        s->failure.rc = s3blob_read_result(s->store, s->name, &why, &s->failure);
    cs_close_fd(&s->writer);
    return NULL;
}

static enum cs_rc start(struct stream *s, struct cs_err *err)
{
    const int buffer_bytes = BUFFER_BYTES;
    int ends[2];
    CS_TRY(s3blob_available(s->store, err));
    if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) != 0)
        return cs_file_failed("blob.store", "socketpair", err);
    setsockopt(ends[1], SOL_SOCKET, SO_SNDBUF, &buffer_bytes, sizeof(buffer_bytes));
    s->reader = ends[0];
    s->writer = ends[1];
    const int failed = pthread_create(&s->thread, NULL, download_thread, s);
    s->running = failed == 0;
    if (s->running)
        return CS_OK;
    cs_close_fd(&s->reader);
    cs_close_fd(&s->writer);
    return cs_err_code(err, CS_RETRY, "blob.store", "cannot start a thread: %s", strerror(failed));
}

static void stop(struct stream *s)
{
    if (!s->running)
        return;
    shutdown(s->reader, SHUT_RDWR);
    pthread_join(s->thread, NULL);
    s->running = false;
}

static enum cs_rc read_stream(struct cs_blob_stream *port, void *out, size_t max, size_t *got,
                              struct cs_err *err)
{
    struct stream *s = (struct stream *)port;
    ssize_t n = 0;
    if (s->read_offset == s->end) {
        *got = 0;
        return CS_OK;
    }
    if (s->reader < 0)
        CS_TRY(start(s, err));
    do
        n = read(s->reader, out, max);
    while (n < 0 && errno == EINTR);
    if (n > 0) {
        s->read_offset += (uint64_t)n;
        *got = (size_t)n;
        return CS_OK;
    }
    stop(s);
    if (s->failure.rc != CS_OK)
        return cs_err_code(err, s->failure.rc, s->failure.code, "%s", s->failure.msg);
    return cs_err_code(err, CS_RETRY, "blob.store", "the download of %s ended early", s->name);
}

static void close_stream(struct cs_blob_stream *port)
{
    struct stream *s = (struct stream *)port;
    stop(s);
    cs_close_fd(&s->reader);
    cs_free(s);
}

enum cs_rc s3blob_stream_open(struct cs_blobs *b, const char *name, uint64_t offset,
                              uint64_t length, struct cs_blob_stream **out, struct cs_err *err)
{
    struct stream initial = {.port = {.file = -1, .read = read_stream, .close = close_stream},
                             .store = s3blob_of(b),
                             .end = offset + length,
                             .read_offset = offset,
                             .reader = -1,
                             .writer = -1,
                             .sent_offset = offset};
    CS_TRY(cs_strf(initial.name, sizeof(initial.name), err, "%s", name));
    struct stream *s = cs_calloc(1, sizeof(*s));
    if (s == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    *s = initial;
    *out = &s->port;
    return CS_OK;
}
