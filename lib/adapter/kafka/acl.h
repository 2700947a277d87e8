/* Lists, adds and removes a Kafka cluster's access control rules (ACLs). Rules are strings in
 * Kafka's own terms, so that callers can compare and print them.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "adapter/kafka/kafka.h"

/* One access control rule. */
struct cs_kafka_acl {
    const char *resource;   /* "TOPIC", "GROUP", "BROKER" (the cluster) */
    const char *name;       /* "cs.commands"; the cluster is "kafka-cluster" */
    const char *pattern;    /* "LITERAL", "PREFIXED" */
    const char *principal;  /* "User:gateway" */
    const char *host;       /* "*" */
    const char *operation;  /* "READ", "WRITE", "DESCRIBE_CONFIGS" ... */
    const char *permission; /* "ALLOW", "DENY" */
};

/* Calls 'each' for every rule in the cluster. The rule's strings are valid only during that
 * call. Returns CS_DENIED if the client may not describe the cluster. Returns CS_UNSUPPORTED if
 * the brokers have no authorizer, in which case every client may do everything. */
enum cs_rc cs_kafka_acl_list(const struct cs_kafka_options *o,
                             void (*each)(void *ctx, const struct cs_kafka_acl *a), void *ctx,
                             struct cs_err *err) CS_MUST_CHECK;
/* Adds 'n' rules. After an error, some of them may have been added; it is safe to repeat the
 * call. Errors are as for cs_kafka_acl_list, plus CS_INVALID for a malformed rule. */
enum cs_rc cs_kafka_acl_add(const struct cs_kafka_options *o, const struct cs_kafka_acl *acls,
                            size_t n, struct cs_err *err) CS_MUST_CHECK;

/* Removes 'n' rules. Errors and repeated calls are handled as in cs_kafka_acl_add. */
enum cs_rc cs_kafka_acl_remove(const struct cs_kafka_options *o, const struct cs_kafka_acl *acls,
                               size_t n, struct cs_err *err) CS_MUST_CHECK;
