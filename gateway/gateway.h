/* What the gateway's files share: connections, the configuration in memory, the waiters.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "activity/state.h"
#include "adapter/http/http.h"
#include "adapter/kafka/kafka.h"
#include "adapter/mariadb/mariadb.h"
#include "adapter/redis/redis.h"
#include "admin/config_view.h"
#include "admin/state.h"
#include "approval/state.h"
#include "auth/state.h"
#include "base/trace.h"
#include "codec/field.h"
#include "core/route.h"
#include "crypto/chain.h"
#include "http/state.h"
#include "instance/state.h"
#include "keys/state.h"
#include "port/blobs.h"
#include "publish/publish.h"
#include "requests/state.h"
#include "requests/waiters.h"
#include "service/service.h"
#include "storage/dbpool.h"
#include "storage/state.h"
#include "store/key_owners.h"
#include "submit/state.h"
#include "topics/watch.h"
#include "trust/opener.h"
#include "users/state.h"
#include "verify/state.h"

#include "proto/common.pb-c.h"

#include <pthread.h>
#include <semaphore.h>
#include <stdatomic.h>

struct Cs__Accounts__Session;

/* The state of one gateway process. A command such as 'bootstrap' has only the members that
 * wiring_open sets. */
struct gateway {
    /* Several folders use these. */
    struct cs_app *app;
    const struct cs_options *options;
    const char *public_url;
    struct cs_reloader *live; /* the trust registry and the gateway's own key */
    struct view *view;        /* the configuration in memory */
    struct dbpool *db;
    struct cs_blobs *blobs; /* the artifact store */
    struct cs_redis *redis;
    const struct cs_cache *cache; /* NULL without Redis */
    struct cs_topics_watch *topics;
    struct cs_schema_watch *schema;
    struct cs_periodic *pages_checker;
    struct cs_kafka_producer *producer;
    struct cs_publisher *publisher;
    atomic_bool same_kafka; /* wiring_same_kafka has succeeded */
    atomic_bool stop;       /* tells the threads to exit */

    /* clock_check.c maintains these. */
    struct cs_periodic *clock_checker;
    atomic_llong database_clock_offset_ms; /* the database's time minus the monotonic time */
    atomic_llong database_clock_until_ms;  /* monotonic: when that offset stops being used */

    /* Each of these is defined in the state.h of its folder. */
    struct gateway_activity activity;
    struct gateway_admin admin;
    struct gateway_approval approval;
    struct gateway_auth auth;
    struct gateway_http http;
    struct gateway_instance instance;
    struct gateway_keys keys;
    struct gateway_requests requests;
    struct gateway_storage storage;
    struct gateway_submit submit;
    struct gateway_users users;
    struct gateway_verify verify;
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
