/* Prepares MariaDB and Kafka through countersign-migrate and countersign-topics.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "context.h"

/* What `setup servers` is to do. */
struct servers_request {
    const char *config; /* operator.yaml, either installed or still in its bundle */
    bool print;         /* print SQL and Kafka commands instead of connecting */
    bool skip_mariadb;
    bool skip_kafka;
};

/* Creates or updates the database, its tables, roles and accounts, then the ACLs, and then the
 * topics. A dry run connects to the servers and prints how they differ. */
enum cs_rc servers_prepare(struct setup *s, const struct servers_request *request,
                           struct cs_err *err) CS_MUST_CHECK;
