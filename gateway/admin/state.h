/* Defines the gateway's state for configuration changes.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include <pthread.h>
#include <stdbool.h>

/* The members of struct gateway that belong to admin/. */
struct gateway_admin {
    struct config_writer *writer;        /* writes revisions to MariaDB */
    struct relay *relay;                 /* publishes revisions to cs.config; NULL in a command */
    pthread_t feed_thread;               /* consumes Kafka (feed.c) */
    bool feed_started;                   /* feed_thread must be joined */
    pthread_mutex_t restore_lock;        /* guards 'restored' */
    bool restored;                       /* config_restore has succeeded */
    struct artifact_dry_run *dry_runs;   /* tries artifact configurations; NULL in a command */
    struct cs_periodic *rollover_thread; /* runs certificate_rollover_tick */
};
