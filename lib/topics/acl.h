/* Reads the Kafka access rules of deploy/kafka/acl.yaml, which state who may read and write each
 * topic. Compares them with a cluster's rules, or applies them.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "adapter/kafka/acl.h"
#include "base/arena.h"

/* A list of access rules. */
struct cs_acls {
    struct cs_kafka_acl *rules; /* in the arena */
    size_t n;
};

/* Parses the contents of acl.yaml into rules allocated in 'a'. A name that contains POOL is
 * expanded for each pool in the comma-separated list 'pools'. Returns CS_INVALID with the line
 * of an error. */
enum cs_rc cs_acls_parse(struct cs_bytes text, const char *pools, struct cs_arena *a,
                         struct cs_acls *out, struct cs_err *err) CS_MUST_CHECK;

/* Rewrites each principal User:NAME of 'acls' according to 'format', in which NAME stands for that
 * name: "User:CN=NAME" turns User:gateway into User:CN=gateway. Returns CS_INVALID if the format
 * does not start with "User:" or lacks NAME. */
enum cs_rc cs_acls_format_principals(struct cs_acls *acls, const char *format, struct cs_arena *a,
                                     struct cs_err *err) CS_MUST_CHECK;

/* Receives one differing rule. If 'extra' is true, the cluster has the rule and the file does
 * not. Otherwise the cluster lacks it. */
typedef void cs_acls_differ(void *ctx, const struct cs_kafka_acl *a, bool extra);

/* Compares the cluster's rules with 'want', and calls 'differ' for each difference. It considers
 * only rules for "cs." topics, rules of the file's principals, and wildcard rules that cover all
 * "cs." topics. */
enum cs_rc cs_acls_compare(const struct cs_kafka_options *o, const struct cs_acls *want,
                           struct cs_arena *a, cs_acls_differ *differ, void *ctx,
                           struct cs_err *err) CS_MUST_CHECK;
/* Makes the cluster's rules match 'want', and returns the counts in *added and *removed. Adds
 * before it removes, so that no client temporarily loses access that it should have. Returns
 * CS_INVALID ("kafka.wide_acl") if an unknown principal has a wildcard rule that covers the
 * "cs." topics. That rule is left for the operator to remove. */
enum cs_rc cs_acls_apply(const struct cs_kafka_options *o, const struct cs_acls *want,
                         struct cs_arena *a, size_t *added, size_t *removed,
                         struct cs_err *err) CS_MUST_CHECK;
