/* Measures the delay from a record's Kafka timestamp until a checkpoint covers its leaf.
 * SPDX-License-Identifier: Apache-2.0 */

/* Usage: bench-follow LOG LEAVES. The program watches the log directory until it has LEAVES
 * leaves, and prints one delay in milliseconds per leaf. */
#include "base/clock.h"
#include "base/file.h"
#include "base/str.h"
#include "codec/message.h"
#include "harness/harness.h"
#include "tlog/checkpoint.h"
#include "tlog/entry.h"

#include "proto/audit.pb-c.h"

#include <cmocka.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

enum { BUNDLE_MAX = CS_TLOG_TILE * (CS_TLOG_ENTRY_MAX + 2) };

static const char *directory;
static uint64_t wanted;

static uint64_t published(void)
{
    char path[300];
    struct cs_checkpoint c;
    CS_AUTO_BUF note = CS_BUF_INIT(CS_NOTE_MAX);
    if (cs_strf(path, sizeof(path), NULL, "%s/checkpoint", directory) != CS_OK ||
        cs_file_read(path, &note, NULL) != CS_OK ||
        cs_checkpoint_open(cs_buf_view(&note), NULL, &c, NULL) != CS_OK)
        return 0;
    return c.head.size;
}

static void print_bundle(uint64_t index, uint64_t size, uint64_t from, int64_t now_ms)
{
    char path[400];
    char tile[CS_TLOG_PATH];
    struct cs_err err = {0};
    struct cs_bytes entries[CS_TLOG_TILE];
    CS_AUTO_BUF bytes = CS_BUF_INIT(BUNDLE_MAX);
    CS_AUTO(cs_arena) a = cs_arena_new(1 << 20);
    struct cs_tlog_tile t = {
        .entries = true, .index = index, .width = cs_tlog_width(size, 0, index)};
    assert_ok(cs_tlog_path(&t, tile, &err), &err);
    assert_ok(cs_strf(path, sizeof(path), &err, "%s/%s", directory, tile), &err);
    /* The full tile has replaced the partial one. */
    if (cs_file_read(path, &bytes, NULL) != CS_OK) {
        t.width = CS_TLOG_TILE;
        assert_ok(cs_tlog_path(&t, tile, &err), &err);
        assert_ok(cs_strf(path, sizeof(path), &err, "%s/%s", directory, tile), &err);
        assert_ok(cs_file_read(path, &bytes, &err), &err);
    }
    assert_ok(cs_tlog_bundle_read(cs_buf_view(&bytes), t.width, entries, &err), &err);
    for (size_t i = 0; i < t.width; i++) {
        ProtobufCMessage *m = NULL;
        const uint64_t leaf = index * CS_TLOG_TILE + i;
        if (leaf < from || leaf >= size)
            continue;
        cs_arena_reset(a);
        assert_ok(cs_message_unpack(&cs__audit__log_entry__descriptor, entries[i], a, &m, &err),
                  &err);
        printf("%lld\n", (long long)(now_ms - ((const Cs__Audit__LogEntry *)m)->timestamp_ms));
    }
}

static void follow(void **state)
{
    const struct timespec step = {.tv_nsec = 5000000};
    const int64_t end = cs_monotonic_ms() + 300000;
    uint64_t known = 0;
    (void)state;
    while (known < wanted && cs_monotonic_ms() < end) {
        const uint64_t size = published();
        const int64_t now_ms = cs_now_ms();
        for (uint64_t b = known / CS_TLOG_TILE; size > known && b * CS_TLOG_TILE < size; b++)
            print_bundle(b, size, known, now_ms);
        known = size > known ? size : known;
        nanosleep(&step, NULL);
    }
    assert_true(known >= wanted);
}

int main(int argc, char **argv)
{
    const struct CMUnitTest following[] = {cmocka_unit_test(follow)};
    if (argc != 3)
        return 64;
    directory = argv[1];
    wanted = strtoull(argv[2], NULL, 10);
    return cmocka_run_group_tests(following, NULL, NULL);
}
