/* What the gateway's files share: connections, the configuration in memory, the waiters.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "adapter/fsblob/fsblob.h"
#include "adapter/http/http.h"
#include "adapter/kafka/kafka.h"
#include "adapter/mariadb/mariadb.h"
#include "adapter/redis/redis.h"
#include "admin/config_view.h"
#include "base/trace.h"
#include "codec/field.h"
#include "core/route.h"
#include "crypto/chain.h"
#include "http/state.h"
#include "publish/publish.h"
#include "requests/waiters.h"
#include "service/service.h"
#include "storage/dbpool.h"
#include "store/key_owners.h"
#include "topics/watch.h"
#include "trust/opener.h"

#include "proto/common.pb-c.h"

#include <pthread.h>
#include <semaphore.h>
#include <stdatomic.h>

struct config_writer;
struct rate_limit;
struct person_keys;
struct relay;
struct url_downloads;
struct revocations;
struct cs_periodic;
struct token_usage;
struct sealing_keys;
struct Cs__Accounts__Session;

struct gateway {
    struct cs_app *app;
    struct cs_topics_watch *topics;
    const struct cs_options *options;
    const char *public_url;
    struct cs_reloader *live;
    struct cs_blobs *blobs;
    struct dbpool *db;
    struct idempotency_writer *remember; /* of the daemon */
    struct cs_redis *redis;
    struct hash_batcher *waves;
    pthread_mutex_t chains_lock;
    struct cs_chain_memory chains;      /* certificates that were good */
    const struct cs_cache *cache;       /* NULL: there is none */
    const struct cs_sessions *sessions; /* NULL: there are none */
    struct sealing_keys *vault;         /* NULL: nobody signs in here */
    struct oidc_providers *providers;   /* who people may sign in with, too */
    struct issuers *issuers;            /* whose identity tokens builds may call with */
    sem_t hashing;                      /* passwords that are looked at, each with 64 MiB */
    struct rate_limit *limiter;         /* calls per token */
    struct rate_limit *refusals;        /* recorded refusals per link or token */
    pthread_mutex_t permitted_keys_lock;
    struct cs_key_cache permitted_keys;
    struct cs_kafka_producer *producer;
    struct cs_publisher *publisher;
    struct view *view;
    struct waiters *waiters;
    struct event_buffer *news;
    atomic_int streams; /* listeners to them */
    struct person_keys *keys;
    struct cs_periodic *sweeper;
    struct cs_periodic *wording;
    struct token_usage *uses; /* of API tokens */
    struct cs_periodic *noting;
    struct cs_periodic *succeeding;
    struct cs_periodic *clock_checker;
    atomic_llong database_clock_offset_ms; /* the database's time minus the monotonic time */
    atomic_llong database_clock_until_ms;  /* monotonic: when that offset stops being used */
    struct artifact_dry_run *samples;      /* of the daemon */
    struct url_downloads *retrievals;      /* of the daemon */
    struct config_writer *writer;
    struct relay *relay; /* of the daemon, as the next one; a command has neither */
    struct revocations *revocations;
    pthread_mutex_t returning; /* guards 'returned' */
    bool returned;             /* config_restore.h */
    struct http_server *http;
    struct access access;
    struct http_service service;
    pthread_t feed_thread;
    bool feeding;
    atomic_int partitions; /* that requests are spread over; 0: not known yet */
    atomic_bool stop;
    atomic_bool same_kafka; /* as the database knows */
    atomic_bool grown;      /* the database has the indexes of the lists (list_query.h) */
    atomic_bool cut;        /* it ends: uploads are not waited for any longer */
};

extern const struct cs_option *const gateway_options[];

enum cs_rc gateway_start(struct cs_app *app, void **state, struct cs_err *err) CS_MUST_CHECK;
void gateway_drain(void *state);
void gateway_stop(void *state);
int gateway_command(const struct cs_options *o, const char *const *words, size_t n);

/* wiring.c: what the daemon and bootstrap both open. */
enum cs_rc wiring_open(struct gateway *g, const struct cs_options *o,
                       struct cs_err *err) CS_MUST_CHECK;
void wiring_close(struct gateway *g);
/* The registry in force onto cs.config, if it is new; what is left in the outbox. First the
 * database gets what only cs.config has (config_restore.h). CS_DENIED "trust.older": cs.config has
 * a newer registry. */
enum cs_rc wiring_publish_registry(struct gateway *g, struct cs_err *err) CS_MUST_CHECK;
/* Before anything of the database goes to Kafka. CS_DENIED "kafka.replaced": it is another one than
 * the database knows, and the process ends. */
enum cs_rc wiring_same_kafka(struct gateway *g, struct cs_db *db, struct cs_err *err) CS_MUST_CHECK;
/* feed.c: cs.config from the beginning, cs.events from now on. */
void *feed_run(void *arg);

/* Who calls. Lives in the call's arena. */
struct principal {
    const struct Cs__Config__User *user;
    const struct Cs__Config__Token *token;       /* or */
    const struct Cs__Accounts__Session *session; /* one of them is NULL */
    const char *key;                             /* the id of that one: what calls are counted by */
    const struct trusted_build
        *build;               /* it sent an identity token: 'token' is made for this call */
    Cs__Common__Principal id; /* for events */
};

struct call;
struct user_name;

/* Who takes a body in pieces, whatever its size. Each may answer. */
struct body_sink {
    void (*body)(struct call *c, struct cs_bytes piece);
    void (*gone)(struct call *c); /* always last */
};

/* One call while it is answered. */
struct call {
    struct gateway *g;
    struct http_call *http;
    struct cs_arena *a;
    struct route route;
    struct principal who;
    const char *cookie; /* of the session */
    bool known;         /* 'who' is set */
    bool waits;         /* it asked to wait for news (waitSeconds) */
    bool measured;
    int64_t began_us;
    struct cs_span span;
    const struct body_sink *sink; /* NULL: 'body' gets all of it */
    void *upload;                 /* of the sink */
    struct cs_buf body;           /* of JSON routes */
    /* Opened for the handlers whose row in core/route_table.h says so. */
    struct json_t *json;     /* the body: an object */
    struct cs_db *db;        /* given back early before a long wait: call_release_db */
    struct user_name *names; /* user_names.c */
};

/* dispatch.c */
/* A connection for this call, if it has none. CS_RETRY when the database is away. */
enum cs_rc call_take_db(struct call *c, struct cs_err *err) CS_MUST_CHECK;
void call_release_db(struct call *c);
void dispatch_begin(void *ctx, struct http_call *http);
void dispatch_body(void *ctx, struct http_call *http, struct cs_bytes piece);
void dispatch_end(void *ctx, struct http_call *http);
void dispatch_gone(void *ctx, struct http_call *http);

/* What the body of a submission may have beside its artifact: the file that the build was
 * configured with (4 MB), and texts. */
enum { SUBMISSION_OVERHEAD = 5 << 20 };
