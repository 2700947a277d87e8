/* This tool runs a log that requests cosignatures from witnesses, without Kafka.
 *
 *   witnessed_log DIRECTORY WITNESSES
 *
 * It prints its verifier key, then reads one command per line. "add N" appends and publishes
 * entries, and "fork N" does so with different entries. "wait N" waits until the published
 * checkpoint has N cosignatures, or reports the problem. SPDX-License-Identifier: Apache-2.0 */
#include "auditor/log/store.h"
#include "auditor/witness.h"
#include "base/clock.h"
#include "base/mem.h"
#include "base/str.h"
#include "tlog/checkpoint.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

enum { DEADLINE_MS = 20000 };
#define ORIGIN "countersign.example/witnessed"

static void need(enum cs_rc rc, const struct cs_err *err)
{
    if (rc == CS_OK)
        return;
    fprintf(stderr, "witnessed_log: %s\n", err->msg);
    exit(2);
}

static void add(struct store *s, long n, const char *what)
{
    struct cs_err err = {0};
    for (long i = 0; i < n; i++) {
        char text[40];
        const int len =
            snprintf(text, sizeof(text), "%s %llu", what,
                     (unsigned long long)(store_state(s)->size + (unsigned long long)i));
        need(store_add(s, cs_bytes(text, (size_t)len), &err), &err);
    }
    need(store_commit(s, &err), &err);
    printf("size %llu\n", (unsigned long long)store_published(s));
}

/* As the auditor's thread does it. */
static void wait_for(struct store *s, struct witnesses *w, size_t wanted)
{
    const struct timespec step = {.tv_nsec = 20000000};
    CS_AUTO_BUF note = CS_BUF_INIT(CS_NOTE_MAX);
    size_t n = 0;
    for (const int64_t end = cs_monotonic_ms() + DEADLINE_MS; cs_monotonic_ms() < end;) {
        char why[256];
        struct cs_err err = {0};
        struct cs_checkpoint c;
        witnesses_offer(w, store_checkpoint(s));
        if (witnesses_collect(w, &note, &n)) {
            need(store_cosigned(s, cs_buf_view(&note), &err), &err);
            need(cs_checkpoint_open(cs_buf_view(&note), NULL, &c, &err), &err);
            if (n >= wanted && c.head.size == store_published(s)) {
                printf("cosigned %llu by %zu\n", (unsigned long long)c.head.size, n);
                return;
            }
        }
        if (!witnesses_agree(w, why, sizeof(why))) {
            printf("contradicted %s\n", why);
            return;
        }
        nanosleep(&step, NULL);
    }
    printf("too late, %zu cosignatures\n", n);
}

int main(int argc, char **argv)
{
    static const uint8_t seed[32] = {11};
    char line[80];
    struct cs_err err = {0};
    struct cs_note_key k;
    CS_AUTO(store) store = NULL;
    CS_AUTO(cs_signing_key) key = cs_signing_key_from_seed(seed);
    CS_AUTO_BUF vkey = CS_BUF_INIT(512);
    struct witnesses *w = NULL;
    if (argc != 3)
        return 64;
    setvbuf(stdout, NULL, _IOLBF, 0);
    need(store_open(argv[1], ORIGIN, key, &store, &err), &err);
    need(cs_note_key_make(ORIGIN, cs_signing_key_public(key), &k, &err), &err);
    need(cs_note_key_format(&k, &vkey, &err), &err);
    puts(cs_buf_cstr(&vkey));
    const struct witnesses_options o = {
        .list = argv[2], .ca_file = "", .directory = argv[1], .interval_ms = 50};
    need(witnesses_start(&o, &w, &err), &err);
    while (fgets(line, sizeof(line), stdin) != NULL) {
        if (strncmp(line, "add ", 4) == 0)
            add(store, strtol(line + 4, NULL, 10), "entry");
        else if (strncmp(line, "fork ", 5) == 0)
            add(store, strtol(line + 5, NULL, 10), "another entry");
        else if (strncmp(line, "wait ", 5) == 0)
            wait_for(store, w, (size_t)strtol(line + 5, NULL, 10));
    }
    witnesses_stop(w);
    return 0;
}
