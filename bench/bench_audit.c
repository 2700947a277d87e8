/* Generates audit logs for the audit benchmark and for trying out the audit commands.
 * SPDX-License-Identifier: Apache-2.0 */

/* Usage: bench-audit DIRECTORY EVENTS [MORE [TOGETHER [HOST:PORT]]]. The program appends the
 * events of complete requests until the log has EVENTS leaves. It runs TOGETHER requests at a
 * time (default 1) and signs their events in batches, as a busy installation does; 1 signs each
 * event alone, which is the most expensive case. It saves the checkpoint at that point as
 * DIRECTORY/before, and appends MORE events (default 0). It also builds the auditor's index, and
 * serves the log at HOST:PORT until it is stopped. */
#include "index/index.h"
#include "log/store.h"
#include "serve.h"
#include "story.h"

#include "base/clock.h"
#include "base/file.h"
#include "base/mem.h"
#include "base/str.h"
#include "base/uuid.h"
#include "codec/envelope.h"
#include "harness/harness.h"
#include "tlog/checkpoint.h"
#include "tlog/record.h"

#include <cmocka.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <ucontext.h>
#include <unistd.h>

enum { SCRATCH = 64 << 20, COMMIT_EVERY = 4096, TOGETHER = 64, STACK = 256 << 10, EXAMPLES = 5 };

/* A coroutine that generates one request's events. It yields whenever an event must be signed. */
struct coroutine {
    ucontext_t context;
    void *stack;
    char id[CS_UUID_TEXT];
    const struct cs_signing_key *key; /* NULL once the request has finished */
    struct cs_payload payload;
    struct cs_bytes sealed;
};

struct request_batch {
    struct story *s;
    ucontext_t conductor;
    struct coroutine voices[TOGETHER];
    size_t n;
    size_t now;
};

static struct request_batch batch;
static const char *directory;
static uint64_t wanted;
static uint64_t more;
static const char *listen_at;                 /* NULL if the log is not served */
static char examples[EXAMPLES][CS_UUID_TEXT]; /* request ids from across the log */

/* The story calls this for each event. It yields until the event is signed with those of the
 * other requests. */
static struct cs_bytes wait_for_others(const struct cs_signing_key *key, const char *type,
                                       struct cs_bytes payload)
{
    struct coroutine *v = &batch.voices[batch.now];
    v->key = key;
    v->payload = (struct cs_payload){.type = type, .bytes = payload};
    swapcontext(&v->context, &batch.conductor);
    return v->sealed;
}

static void generate_request(void)
{
    struct coroutine *v = &batch.voices[batch.now];
    story_sign(batch.s, &(struct story_request){.id = v->id, .approvals = 1});
    v->key = NULL;
}

/* Signs the pending events as one batch. All coroutines have reached the same event. */
static void seal_together(void)
{
    struct cs_payload payloads[TOGETHER];
    struct cs_bytes sealed[TOGETHER];
    struct cs_err err = {0};
    for (size_t i = 0; i < batch.n; i++)
        payloads[i] = batch.voices[i].payload;
    assert_ok(cs_envelope_seal(batch.voices[0].key, payloads, batch.n, batch.s->a, sealed, &err),
              &err);
    for (size_t i = 0; i < batch.n; i++)
        batch.voices[i].sealed = sealed[i];
}

/* This is a separate function because getcontext() may return twice, which could clobber the
 * caller's loop counter. */
static void start_coroutine(struct coroutine *v)
{
    cs_uuid_random(v->id);
    assert_int_equal(getcontext(&v->context), 0);
    v->context.uc_stack.ss_sp = v->stack;
    v->context.uc_stack.ss_size = STACK;
    v->context.uc_link = &batch.conductor;
    makecontext(&v->context, generate_request, 0);
}

static void run_batch(void)
{
    for (size_t i = 0; i < batch.n; i++)
        start_coroutine(&batch.voices[i]);
    batch.s->seal = wait_for_others;
    do {
        for (batch.now = 0; batch.now < batch.n; batch.now++)
            swapcontext(&batch.conductor, &batch.voices[batch.now].context);
        if (batch.voices[0].key != NULL)
            seal_together();
    } while (batch.voices[0].key != NULL);
    batch.s->seal = NULL;
}

/* Appends a batch of records as the auditor does, and returns the elapsed milliseconds. */
static int64_t append(struct store *store, struct story *s, size_t *uncommitted)
{
    struct cs_err err = {0};
    const int64_t began = cs_monotonic_ms();
    for (size_t i = 0; i < s->n_blobs; i++)
        assert_ok(store_put(store, s->blobs[i].name, s->blobs[i].bytes, &err), &err);
    for (size_t i = 0; i < s->n; i++) {
        struct cs_bytes entry;
        assert_ok(cs_log_entry_encode(&s->records[i], s->a, &entry, &err), &err);
        assert_ok(store_add(store, entry, &err), &err);
    }
    *uncommitted += s->n;
    if (*uncommitted >= COMMIT_EVERY) {
        assert_ok(store_commit(store, &err), &err);
        *uncommitted = 0;
    }
    s->n = 0;
    s->n_blobs = 0;
    return cs_monotonic_ms() - began;
}

/* Grows the log to 'size' leaves. Returns the milliseconds spent on appending alone. */
static int64_t grow(struct store *store, uint64_t size)
{
    struct story *s = batch.s;
    struct cs_err err = {0};
    size_t uncommitted = 0;
    int64_t spent_ms = 0;
    struct cs_arena *kept = s->a;
    append(store, s, &uncommitted);
    s->a = cs_arena_new(SCRATCH);
    while (store_size(store) < size) {
        const uint64_t at = store_size(store) * EXAMPLES / size;
        run_batch();
        memcpy(examples[at], batch.voices[0].id, CS_UUID_TEXT);
        spent_ms += append(store, s, &uncommitted);
        cs_arena_reset(s->a);
    }
    assert_ok(store_commit(store, &err), &err);
    cs_arena_free(s->a);
    s->a = kept;
    return spent_ms;
}

static const char *path_of(const char *name, char path[300])
{
    struct cs_err err = {0};
    assert_ok(cs_strf(path, 300, &err, "%s/%s", directory, name), &err);
    return path;
}

static void save(const char *name, struct cs_bytes bytes)
{
    char path[300];
    struct cs_err err = {0};
    assert_ok(cs_file_write_atomic(path_of(name, path), bytes.ptr, bytes.len, 0644, &err), &err);
}

static void keep_checkpoint(void)
{
    char path[300];
    struct cs_err err = {0};
    CS_AUTO_BUF note = CS_BUF_INIT(CS_NOTE_MAX);
    assert_ok(cs_file_read(path_of("log/checkpoint", path), &note, &err), &err);
    save("before", cs_buf_view(&note));
}

/* Builds the index as the auditor does at its first start, and prints the time and the size. */
static struct index *make_index(struct store *store, const char *log)
{
    char root[300];
    char registry[300];
    char places[300];
    struct cs_err err = {0};
    struct stat st;
    struct index *x = NULL;
    const struct index_options o = {.directory = log,
                                    .root = path_of("root.pub", root),
                                    .registry = path_of("registry.bin", registry)};
    const int64_t began = cs_monotonic_ms();
    assert_ok(index_open(&o, store, &x, &err), &err);
    assert_int_equal(stat(path_of("log/places", places), &st), 0);
    printf("\"index_s\": %.3f, \"places_bytes\": %lld", (double)(cs_monotonic_ms() - began) / 1000,
           (long long)st.st_size);
    return x;
}

static void serve_log(struct store *store, const struct index *x, const char *log)
{
    struct cs_err err = {0};
    struct serve *serve = NULL;
    const struct serve_options o = {.listen = listen_at,
                                    .directory = log,
                                    .store = store,
                                    .finals = index_finals(x),
                                    .places = index_places(x)};
    assert_ok(serve_start(&o, &serve, &err), &err);
    pause();
    serve_stop(serve);
}

static void generate(void **state)
{
    char log[300];
    struct cs_err err = {0};
    struct store *store = NULL;
    (void)state;
    batch.s = story_new(1);
    for (size_t i = 0; i < batch.n; i++)
        batch.voices[i].stack = cs_calloc(1, STACK);
    save("root.pub", cs_bytes_str(batch.s->root_text));
    save("registry.bin", batch.s->registry);
    assert_ok(store_open(path_of("log", log), "countersign/audit-test",
                         batch.s->keys[STORY_AUDITOR], &store, &err),
              &err);
    const int64_t append_ms = grow(store, wanted);
    const uint64_t before = store_size(store);
    keep_checkpoint();
    if (more > 0)
        grow(store, before + more);
    printf("{\"leaves\": %llu, \"new\": %llu, \"append_s\": %.3f, ", (unsigned long long)before,
           (unsigned long long)(store_size(store) - before), (double)append_ms / 1000);
    struct index *x = make_index(store, log);
    for (size_t i = 0; i < EXAMPLES; i++)
        printf("%s\"%s\"", i == 0 ? ", \"examples\": [" : ", ", examples[i]);
    puts("]}");
    fflush(stdout);
    if (listen_at != NULL)
        serve_log(store, x, log);
    index_close(x);
    store_close(store);
    for (size_t i = 0; i < batch.n; i++)
        cs_free(batch.voices[i].stack);
    story_free(batch.s);
}

int main(int argc, char **argv)
{
    const struct CMUnitTest making[] = {cmocka_unit_test(generate)};
    if (argc < 3 || argc > 6)
        return 64;
    directory = argv[1];
    wanted = strtoull(argv[2], NULL, 10);
    more = argc > 3 ? strtoull(argv[3], NULL, 10) : 0;
    batch.n = argc > 4 ? strtoul(argv[4], NULL, 10) : 1;
    listen_at = argc > 5 ? argv[5] : NULL;
    if (wanted == 0 || batch.n < 1 || batch.n > TOGETHER)
        return 64;
    return cmocka_run_group_tests(making, NULL, NULL);
}
