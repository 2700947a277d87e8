/* The checks of the command 'doctor' that several daemons share; see service/doctor.h. Each comment
 * names the results that the check reports.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "service/doctor.h"

/* configuration: common.yaml has no unknown option. files: the key, password and certificate files
 * that the options name are readable, and secrets are private. certificates: no TLS certificate or
 * revocation list has expired, or is about to. */
extern const struct cs_doctor_check cs_check_files;
/* readiness: if the daemon runs on this host, its /readyz reports no problem. */
extern const struct cs_doctor_check cs_check_readiness;
/* public_url: a gateway responds at that URL. */
extern const struct cs_doctor_check cs_check_public_url;
/* registry: the trust registry is valid, lists service.key for this daemon, and is the newest one
 * that was published. */
extern const struct cs_doctor_check cs_check_registry;
/* kafka: the brokers respond. topics: they match topics.yaml. */
extern const struct cs_doctor_check cs_check_kafka;
/* acls: the daemon has the permissions that acl.yaml gives its role. */
extern const struct cs_doctor_check cs_check_acls;
/* mariadb: the server accepts the daemon's login. schema: all migrations are applied. grants: the
 * account has the privileges of grants.sql. clock: both hosts agree on the time. cluster: the
 * database belongs to this Kafka cluster. */
extern const struct cs_doctor_check cs_check_database;
/* store: the artifact store belongs to this installation, and the daemon can use it. */
extern const struct cs_doctor_check cs_check_store;
