/* Fuzzes the file from which an audit resumes: its header, tables, arrays and sorted runs. An audit
 * resumes only if the file's checksum, format, program, trust root and log all match.
 *
 * The format depends on the build, so the target writes a valid file, which must be accepted. The
 * input is a list of changes to it (see fuzz_change). The checksum is recomputed after the changes,
 * unless the input's length is odd.
 * SPDX-License-Identifier: Apache-2.0 */
#include "audit/audit_disk_sort.h"
#include "audit/audit_resume.h"
#include "audit/audit_verify.h"
#include "audit/checks/audit_order.h"
#include "audit/checks/audit_refused.h"
#include "base/file.h"
#include "base/mem.h"
#include "base/str.h"
#include "crypto/hash.h"
#include "fuzz/fuzz.h"
#include "fuzz/wrap.h"

#include <assert.h>
#include <sys/mman.h>
#include <unistd.h>

FUZZ_WRAP(cs_calloc);
FUZZ_WRAP(cs_fd_read_full);
__typeof__(cs_calloc) __real_cs_calloc;
__typeof__(cs_fd_read_full) __real_cs_fd_read_full;

enum { MAX_FILE = 1 << 14, MAX_ALLOCATION = 1 << 20, CLOSED_KIND = 1 };
/* The size of the file's first three fields: the format line and two digests. */
enum { IDENTITY = sizeof("countersign audit verified 1\n") + 2 * CS_SHA256_SIZE };

/* The checks whose state is saved and restored. */
struct checks {
    struct audit_order order;
    struct audit_refused refused;
    struct audit_disk_sort *marks;
};

static int fd = -1;
static char path[32];
static const struct audit_question question = {
    .log = "https://log.example", .trust_root = "/dev/null", .remember = path};
static uint8_t valid[MAX_FILE];
static size_t valid_len; /* without the checksum */
static bool committing;  /* the valid file is being copied to 'fd' */

/* Makes the executable and the trust root look empty. Hashing them would take most of the time. */
enum cs_rc __wrap_cs_fd_read_full(int from, void *p, size_t n, size_t *got, struct cs_err *err)
{
    if (committing)
        return __real_cs_fd_read_full(from, p, n, got, err);
    *got = 0;
    return CS_OK;
}

/* The reader relies on calloc to refuse an absurd array length, but a sanitizer would abort. */
void *__wrap_cs_calloc(size_t count, size_t size)
{
    const bool reading = valid_len > 0;
    return reading && size != 0 && count > MAX_ALLOCATION / size ? NULL
                                                                 : __real_cs_calloc(count, size);
}

static void checks_init(struct checks *c)
{
    assert(audit_order_init(&c->order, NULL, NULL) == CS_OK);
    assert(audit_refused_init(&c->refused, NULL, NULL) == CS_OK);
    c->marks = audit_disk_sort_new();
    assert(c->marks != NULL);
}

static void checks_transfer(struct checks *c, struct audit_resume_file *file)
{
    audit_order_state(&c->order, file);
    audit_refused_state(&c->refused, file);
    audit_disk_sort_state(c->marks, file, CLOSED_KIND);
}

static void checks_done(struct checks *c)
{
    audit_order_done(&c->order);
    audit_refused_done(&c->refused);
    audit_disk_sort_free(c->marks);
}

static void keep_mark(void *sorter, const struct audit_mark *m, bool last)
{
    if (last)
        audit_disk_sort_close(sorter, m);
    else
        audit_disk_sort_keep(sorter, m);
}

static void add_entries(struct checks *c)
{
    const struct audit_place place = {.topic = "cs.events"};
    const struct audit_mark mark = {.key = {1}};
    assert(audit_table_add(c->order.partitions, "a", 1, NULL) != NULL);
    assert(audit_table_add(c->order.boots, "bb", 2, NULL) != NULL);
    assert(audit_table_add(c->refused.quarantined, "ccc", 3, NULL) != NULL);
    assert(audit_disk_sort_add(c->marks, &mark, &place, NULL) == CS_OK);
    assert(audit_disk_sort_add(c->marks, &mark, &place, NULL) == CS_OK);
    audit_disk_sort_enable_resume(c->marks);
    assert(audit_disk_sort_each(c->marks, keep_mark, c->marks, NULL) == CS_OK);
}

static void write_valid_file(void)
{
    static const struct cs_tlog_edge edge = {.size = CS_TLOG_TILE + 2};
    CS_AUTO(audit_resume_file) file = NULL;
    struct checks c;
    fd = memfd_create("resume", MFD_CLOEXEC);
    assert(fd >= 0 && cs_strf(path, sizeof(path), NULL, "/proc/self/fd/%d", fd) == CS_OK);
    checks_init(&c);
    add_entries(&c);
    assert(audit_resume_create(&question, "log.example", &edge, &file, NULL) == CS_OK);
    checks_transfer(&c, file);
    committing = true;
    assert(audit_resume_file_commit(file, NULL) == CS_OK);
    committing = false;
    checks_done(&c);
    const ssize_t n = pread(fd, valid, sizeof(valid), 0);
    assert(n > IDENTITY + CS_SHA256_SIZE && n < MAX_FILE);
    valid_len = (size_t)n - CS_SHA256_SIZE;
}

static void store(const uint8_t *contents, size_t len, const uint8_t *checksum)
{
    assert(ftruncate(fd, 0) == 0 && pwrite(fd, contents, len, 0) == (ssize_t)len);
    assert(pwrite(fd, checksum, CS_SHA256_SIZE, (off_t)len) == CS_SHA256_SIZE);
}

static void check_accepted(const struct audit_resume *m, const struct checks *c,
                           struct cs_bytes contents)
{
    const struct audit_table *t = c->order.partitions;
    assert(contents.len > IDENTITY && memcmp(contents.ptr, valid, IDENTITY) == 0);
    assert(m->known && m->why[0] == '\0' && strcmp(m->where, question.log) == 0);
    assert(strnlen(m->origin, sizeof(m->origin)) < sizeof(m->origin));
    assert(audit_table_count(t) * audit_table_value_size(t) < contents.len);
}

/* Returns whether an audit could resume from the stored file. */
static bool resume(struct cs_bytes contents)
{
    CS_AUTO(audit_resume) m = NULL;
    struct checks c;
    assert(audit_resume_open(&question, &m, NULL) == CS_OK);
    if (m->state == NULL) {
        assert(m->why[0] != '\0');
        return false;
    }
    checks_init(&c);
    checks_transfer(&c, m->state);
    const bool accepted = !audit_resume_file_failed(m->state);
    if (accepted)
        check_accepted(m, &c, contents);
    checks_done(&c);
    return accepted;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    uint8_t checksum[CS_SHA256_SIZE];
    size_t len = 0;
    if (fd < 0)
        write_valid_file();
    uint8_t *contents = fuzz_change(cs_bytes(valid, valid_len), cs_bytes(data, size), &len);
    const bool changed = !cs_bytes_eq(cs_bytes(contents, len), cs_bytes(valid, valid_len));
    const bool stale = size % 2 == 1;
    cs_sha256(contents, len, checksum);
    store(contents, len, stale ? valid + valid_len : checksum);
    const bool accepted = resume(cs_bytes(contents, len));
    assert(changed ? !(accepted && stale) : accepted);
    free(contents);
    return 0;
}
