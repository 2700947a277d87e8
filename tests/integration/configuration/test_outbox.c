/* Tests that changes reach cs.config in order, despite concurrent gateways and Kafka failures.
 * Usage: outbox_on_mariadb SOCKET SQL-DIRECTORY
 * SPDX-License-Identifier: Apache-2.0 */
#include "harness/harness.h"

#include "admin/outbox.h"

#include <cmocka.h>
#include <pthread.h>
#include <string.h>

enum { MOST = 16 };

static const char *socket_path;
static const char *sql_directory;

/* A fake Kafka for one gateway that records what it accepts. 'holds' delays acknowledgments, and
 * 'refuses' rejects the n-th record (0: none). */
struct kafka {
    struct cs_bus_producer port;
    pthread_mutex_t lock;
    pthread_cond_t news;
    char keys[MOST][40];
    size_t n;
    size_t refuses;
    bool holds;
};

static enum cs_rc send_record(void *self, const struct cs_record *r, cs_bus_done *done, void *ctx,
                              struct cs_err *err)
{
    struct kafka *k = self;
    (void)err;
    pthread_mutex_lock(&k->lock);
    assert_true(k->n < MOST && r->key.len < sizeof(k->keys[0]));
    memcpy(k->keys[k->n], r->key.ptr, r->key.len);
    k->keys[k->n++][r->key.len] = '\0';
    const bool refused = k->n == k->refuses;
    pthread_cond_broadcast(&k->news);
    while (k->holds)
        pthread_cond_wait(&k->news, &k->lock);
    pthread_mutex_unlock(&k->lock);
    done(ctx, refused ? CS_RETRY : CS_OK, 0, refused ? "timed out" : "");
    return CS_OK;
}

static enum cs_rc flush(void *self, int timeout_ms, struct cs_err *err)
{
    (void)self, (void)timeout_ms, (void)err;
    return CS_OK;
}

static void abandon(void *self)
{
    (void)self;
}

struct side {
    struct kafka kafka;
    struct cs_publisher *publisher;
    struct cs_db *db;
};

static void open_side(struct side *s)
{
    const struct cs_db_options o = {.socket = socket_path,
                                    .user = "countersign",
                                    .database = "countersign",
                                    .allow_weak = true};
    const struct cs_publisher_options p = {
        .bus = &s->kafka.port, .environment = "unit", .producer_id = "gateway", .instance_id = "1"};
    struct cs_err err = {0};
    int applied = 0;
    *s = (struct side){
        .kafka.port = {.self = &s->kafka, .send = send_record, .flush = flush, .abandon = abandon}};
    pthread_mutex_init(&s->kafka.lock, NULL);
    pthread_cond_init(&s->kafka.news, NULL);
    assert_ok(cs_db_open(&o, &s->db, &err), &err);
    assert_ok(cs_db_migrate(s->db, sql_directory, &applied, &err), &err);
    assert_ok(cs_publisher_open(&p, &s->publisher, &err), &err);
}

static void close_side(struct side *s)
{
    cs_publisher_close(s->publisher);
    cs_db_close(s->db);
    pthread_cond_destroy(&s->kafka.news);
    pthread_mutex_destroy(&s->kafka.lock);
}

static void add_rows(struct cs_db *db, size_t n)
{
    static const char *const keys[] = {"first", "second", "third", "fourth"};
    struct cs_err err = {0};
    for (size_t i = 0; i < n; i++) {
        const struct cs_value v[] = {CS_VT(keys[i])};
        assert_ok(cs_db_exec(db,
                             "INSERT INTO config_outbox(topic, record_key, envelope) "
                             "VALUES('cs.config',?,'x')",
                             v, 1, NULL, &err),
                  &err);
    }
}

static int64_t rows_left(struct cs_db *db)
{
    struct cs_err err = {0};
    int64_t n = 0;
    assert_ok(outbox_waiting(db, &n, &err), &err);
    return n;
}

static void assert_keys(const struct kafka *k, const char *const *keys, size_t n)
{
    assert_int_equal(k->n, n);
    for (size_t i = 0; i < n; i++)
        assert_string_equal(k->keys[i], keys[i]);
}

static void *send_all(void *arg)
{
    struct side *s = arg;
    struct cs_err err = {0};
    assert_ok(outbox_send(s->db, s->publisher, 0, &err), &err);
    return NULL;
}

/* While one gateway waits for the first acknowledgment, another must not send the second change,
 * which could overtake the first. */
static void only_one_gateway_sends_at_a_time(void **state)
{
    static const char *const all[] = {"first", "second", "third"};
    struct side a;
    struct side b;
    pthread_t thread;
    struct cs_err err = {0};
    (void)state;
    open_side(&a);
    open_side(&b);
    add_rows(a.db, 3);
    a.kafka.holds = true;
    assert_int_equal(pthread_create(&thread, NULL, send_all, &a), 0);
    pthread_mutex_lock(&a.kafka.lock);
    while (a.kafka.n == 0)
        pthread_cond_wait(&a.kafka.news, &a.kafka.lock);
    pthread_mutex_unlock(&a.kafka.lock);
    assert_int_equal(outbox_send(b.db, b.publisher, 0, &err), CS_CONFLICT);
    assert_int_equal(b.kafka.n, 0);
    assert_int_equal(rows_left(b.db), 3);
    pthread_mutex_lock(&a.kafka.lock);
    a.kafka.holds = false;
    pthread_cond_broadcast(&a.kafka.news);
    pthread_mutex_unlock(&a.kafka.lock);
    pthread_join(thread, NULL);
    assert_keys(&a.kafka, all, 3);
    assert_int_equal(rows_left(b.db), 0);
    add_rows(b.db, 1); /* now the other gateway gets the lock */
    assert_ok(outbox_send(b.db, b.publisher, 0, &err), &err);
    assert_keys(&b.kafka, all, 1);
    close_side(&a);
    close_side(&b);
}

static void keeps_unacknowledged_rows(void **state)
{
    static const char *const all[] = {"first", "second", "second", "third"};
    struct side a;
    struct cs_err err = {0};
    (void)state;
    open_side(&a);
    add_rows(a.db, 3);
    a.kafka.refuses = 2;
    assert_int_equal(outbox_send(a.db, a.publisher, 0, &err), CS_RETRY);
    assert_int_equal(a.kafka.n, 2);
    assert_int_equal(rows_left(a.db), 2);
    assert_ok(outbox_send(a.db, a.publisher, 0, &err), &err);
    assert_keys(&a.kafka, all, 4);
    assert_int_equal(rows_left(a.db), 0);
    close_side(&a);
}

int main(int argc, char **argv)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(only_one_gateway_sends_at_a_time),
                                       cmocka_unit_test(keeps_unacknowledged_rows)};
    if (argc != 3)
        return 64;
    socket_path = argv[1];
    sql_directory = argv[2];
    return cmocka_run_group_tests(tests, NULL, NULL);
}
