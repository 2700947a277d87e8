/* Defines the state and the functions that the notifier's threads share.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "adapter/kafka/kafka.h"
#include "adapter/mariadb/mariadb.h"
#include "adapter/smtp/smtp.h"
#include "adapter/webhook/webhook.h"
#include "base/periodic.h"
#include "core/mail.h"
#include "core/secrets.h"
#include "port/blobs.h"
#include "publish/publish.h"
#include "service/service.h"
#include "topics/watch.h"
#include "trust/opener.h"

#include <pthread.h>
#include <stdatomic.h>

enum { NOTIFIER_PARTITIONS = 256 }; /* of cs.events and cs.notices */

/* See applied_offsets.h. */
struct progress {
    pthread_mutex_t lock; /* guards 'known' */
    bool known;
    int64_t wanted[NOTIFIER_PARTITIONS]; /* of cs.events: what schedulers have to have applied */
    bool off;                            /* the database has no room for it: its grants are older */
    /* Of the thread that reads cs.events: */
    struct cs_db *db;
    int64_t applied[NOTIFIER_PARTITIONS]; /* next offset; 0: nothing new */
    int64_t told_ms;                      /* monotonic */
    /* Of the thread that reports: */
    int64_t reported[NOTIFIER_PARTITIONS];
    int64_t marked_ms; /* monotonic */
};

struct notifier {
    struct cs_app *app;
    struct cs_topics_watch *topics;
    struct cs_schema_watch *schema;
    const struct cs_options *options;
    const char *public_url;
    struct cs_reloader *live;
    uint8_t secret[SECRETS_KEY];
    struct cs_blobs *blobs;
    struct cs_kafka_producer *producer;
    struct cs_kafka_consumer *consumer;
    struct cs_publisher *publisher;
    char host[256];       /* of the public URL: our name for the relay */
    char ids[256];        /* the same as the right side of Message-IDs */
    pthread_t threads[2]; /* the event reader and the webhook sender, which wait for sockets */
    size_t n_threads;
    atomic_bool stop;
    struct sender *sender;
    struct cs_periodic *mails; /* runs 'sender'; wake it after adding a mail */
    struct reporter *reporter;
    struct cs_periodic *reports; /* runs 'reporter'; wake it after finishing a delivery */
    struct alert_poller *poller;
    struct cs_periodic *alerts; /* runs 'poller' */
    struct progress progress;
    struct hook_list *hooks;      /* of the reader */
    struct cs_webhooks *webhooks; /* of their thread; the reader wakes it */
};

/* A database connection of the thread that asks. */
enum cs_rc notifier_open_db(const struct notifier *n, struct cs_db **out,
                            struct cs_err *err) CS_MUST_CHECK;
/* Each thread's first step: waits until the database tells which registry was published. False when
 * ours is older (the process ends with "trust.older"), or when the notifier stops first. */
bool notifier_registry(struct notifier *n);
/* Returns whether an operation that failed with this class of error should be retried. */
bool notifier_is_transient(enum cs_rc rc);
/* Between two tries. */
void notifier_pause(int64_t ms);
/* Readiness names the part that keeps mails from leaving: mariadb, disk, files, or mails when it is
 * none of those. CS_OK: all are well, and 'why' may be NULL. */
void notifier_judge(const struct notifier *n, enum cs_rc rc, const struct cs_err *why);
