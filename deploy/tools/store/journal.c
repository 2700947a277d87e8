/* Keeps the journal of a move; see journal.h. The file is a header followed by fingerprints of a
 * fixed size, so that ten million blobs need less than a gigabyte of memory.
 * SPDX-License-Identifier: Apache-2.0 */
#include "journal.h"

#include "base/file.h"
#include "base/mem.h"
#include "crypto/hash.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { FINGERPRINT = 16 };
static const char header[FINGERPRINT + 1] = "move journal 1\n\n";

struct journal {
    int fd;                 /* -1: nothing is recorded */
    struct cs_buf recorded; /* the file's fingerprints, sorted */
    struct cs_buf verified; /* sorted digests of the names that are unchanged in the target */
};

/* 'role' separates the fingerprints of the source from those of the target. */
static void fingerprint(const char *role, const char *name, const struct cs_blob_info *info,
                        uint8_t out[CS_SHA256_SIZE])
{
    char head[64];
    /* Listings and single requests report the time with different precision. */
    snprintf(head, sizeof(head), "%s %" PRIu64 " %" PRId64 " ", role, info->size,
             info->modified_ms / 1000);
    const struct cs_bytes parts[] = {cs_bytes_str(head), cs_bytes_str(name)};
    cs_sha256_parts(parts, 2, out);
}

static int compare(const void *a, const void *b)
{
    return memcmp(a, b, FINGERPRINT);
}

static void sort(struct cs_buf *set)
{
    if (set->len > 0)
        qsort(set->ptr, set->len / FINGERPRINT, FINGERPRINT, compare);
}

static bool contains(const struct cs_buf *set, const uint8_t *wanted)
{
    return set->len > 0 &&
           bsearch(wanted, set->ptr, set->len / FINGERPRINT, FINGERPRINT, compare) != NULL;
}

static enum cs_rc read_file(struct journal *j, const char *path, bool writable, struct cs_err *err)
{
    struct cs_buf *records = &j->recorded;
    const enum cs_rc rc = cs_file_read(path, records, err);
    if (rc != CS_OK && rc != CS_NOT_FOUND)
        return rc;
    if (records->len > 0 && (records->len < FINGERPRINT || compare(records->ptr, header) != 0))
        return cs_err_set(err, CS_INVALID,
                          "%s is not a journal of countersign-store; name a new file", path);
    records->len -= records->len % FINGERPRINT; /* a crash may have cut the last record */
    sort(records);
    if (!writable)
        return CS_OK;
    j->fd = open(path, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600);
    if (j->fd < 0 || ftruncate(j->fd, (off_t)records->len) != 0)
        return cs_err_set(err, CS_INVALID, "cannot write the journal %s: %s", path,
                          strerror(errno));
    return records->len > 0 ? CS_OK : cs_fd_write_all(j->fd, header, FINGERPRINT, err);
}

enum cs_rc journal_open(const char *path, bool writable, struct journal **out, struct cs_err *err)
{
    CS_AUTO(journal) j = cs_calloc(1, sizeof(*j));
    if (j == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    *j = (struct journal){
        .fd = -1, .recorded = CS_BUF_INIT(SIZE_MAX / 4), .verified = CS_BUF_INIT(SIZE_MAX / 4)};
    if (path[0] != '\0')
        CS_TRY(read_file(j, path, writable, err));
    *out = CS_STEAL(j);
    return CS_OK;
}

void journal_freep(struct journal **journal)
{
    if (*journal == NULL)
        return;
    cs_close_fd(&(*journal)->fd);
    cs_buf_done(&(*journal)->recorded);
    cs_buf_done(&(*journal)->verified);
    cs_free(CS_STEAL(*journal));
}

struct comparison {
    struct journal *journal;
    bool (*is_selected)(const char *name);
    uint64_t n_blobs;
};

static enum cs_rc compare_blob(void *ctx, const char *name, const struct cs_blob_info *info,
                               struct cs_err *err)
{
    struct comparison *c = ctx;
    uint8_t print[CS_SHA256_SIZE];
    c->n_blobs += c->is_selected(name) ? 1 : 0;
    fingerprint("target", name, info, print);
    if (!contains(&c->journal->recorded, print))
        return CS_OK;
    cs_sha256(name, strlen(name), print);
    return cs_buf_add(&c->journal->verified, print, FINGERPRINT, err);
}

enum cs_rc journal_compare(struct journal *journal, struct cs_blobs *target,
                           bool (*is_selected)(const char *name), uint64_t *n_blobs,
                           struct cs_err *err)
{
    struct comparison c = {.journal = journal, .is_selected = is_selected};
    CS_TRY(cs_blobs_list(target, "", compare_blob, &c, err));
    sort(&journal->verified);
    *n_blobs = c.n_blobs;
    return CS_OK;
}

bool journal_has(const struct journal *journal, const char *name,
                 const struct cs_blob_info *in_source)
{
    uint8_t source[CS_SHA256_SIZE];
    uint8_t digest[CS_SHA256_SIZE];
    fingerprint("source", name, in_source, source);
    cs_sha256(name, strlen(name), digest);
    return contains(&journal->recorded, source) && contains(&journal->verified, digest);
}

enum cs_rc journal_add(const struct journal *journal, const char *name,
                       const struct cs_blob_info *in_source, const struct cs_blob_info *in_target,
                       struct cs_err *err)
{
    uint8_t record[FINGERPRINT + CS_SHA256_SIZE];
    fingerprint("source", name, in_source, record);
    fingerprint("target", name, in_target, record + FINGERPRINT);
    return journal->fd < 0 ? CS_OK
                           : cs_fd_write_all(journal->fd, record, (size_t)2 * FINGERPRINT, err);
}
