/* Formats topics and access rules as shell commands; see print.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "print.h"

#include "base/file.h"
#include "topics/acl.h"
#include "topics/watch.h"

#include <stdio.h>
#include <string.h>

#define CONNECTION "--bootstrap-server \"$BROKERS\" --command-config \"$ADMIN_CONFIG\""

static void print_option(const char *name, const char *value)
{
    printf(" --%s '", name);
    for (; *value != '\0'; value++) {
        if (*value == '\'')
            fputs("'\\''", stdout);
        else
            putchar(*value);
    }
    putchar('\'');
}

static void print_topics(const struct cs_topics *topics)
{
    puts("# Creates Countersign's Kafka topics. Set BROKERS, and ADMIN_CONFIG to a client "
         "properties file.");
    for (size_t i = 0; i < topics->n; i++) {
        const struct cs_kafka_topic *t = &topics->topics[i];
        fputs("kafka-topics.sh " CONNECTION " --create --if-not-exists", stdout);
        print_option("topic", t->name);
        printf(" --partitions %d --replication-factor %d --config min.insync.replicas=%d --config "
               "cleanup.policy=delete --config retention.bytes=-1 --config retention.ms=%lld",
               t->partitions, t->replication, t->min_insync, (long long)t->retention_ms);
        if (kafka_segment_ms(t) > 0)
            printf(" --config segment.ms=%lld", (long long)kafka_segment_ms(t));
        putchar('\n');
    }
}

static bool share_command(const struct cs_kafka_acl *a, const struct cs_kafka_acl *b)
{
    return strcmp(a->principal, b->principal) == 0 && strcmp(a->operation, b->operation) == 0 &&
           strcmp(a->resource, b->resource) == 0 && strcmp(a->pattern, b->pattern) == 0;
}

/* kafka-acls.sh ignores case, but writes DESCRIBE_CONFIGS as DescribeConfigs. */
static void print_operation(const char *operation)
{
    fputs(" --operation ", stdout);
    for (; *operation != '\0'; operation++) {
        if (*operation != '_')
            putchar(*operation);
    }
}

static void print_acls(const struct cs_acls *acls)
{
    fputs("# Adds Countersign's Kafka ACLs. Set BROKERS, and ADMIN_CONFIG to a super user's client "
          "properties file.",
          stdout);
    for (size_t i = 0; i < acls->n; i++) {
        const struct cs_kafka_acl *rule = &acls->rules[i];
        if (i == 0 || !share_command(rule - 1, rule)) {
            fputs("\nkafka-acls.sh " CONNECTION " --add", stdout);
            print_option("allow-principal", rule->principal);
            print_operation(rule->operation);
            printf(" --resource-pattern-type %s", rule->pattern);
        }
        if (strcmp(rule->resource, "BROKER") == 0)
            fputs(" --cluster", stdout);
        else
            print_option(strcmp(rule->resource, "TOPIC") == 0 ? "topic" : "group", rule->name);
    }
    putchar('\n');
}

enum cs_rc print_commands(const struct cs_options *options, bool acls, struct cs_err *err)
{
    CS_AUTO(cs_arena) a = cs_arena_new(8 << 20);
    CS_AUTO_BUF text = CS_BUF_INIT(1 << 20);
    struct cs_topics topics;
    struct cs_acls rules;
    if (a == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    if (!acls) {
        CS_TRY(cs_topics_read(options, a, &topics, err));
        print_topics(&topics);
        return CS_OK;
    }
    CS_TRY(cs_file_read(cs_option_text(options, "acl.file"), &text, err));
    CS_TRY(
        cs_acls_parse(cs_buf_view(&text), cs_option_text(options, "topics.pools"), a, &rules, err));
    CS_TRY(
        cs_acls_format_principals(&rules, cs_option_text(options, "acl.principal_format"), a, err));
    print_acls(&rules);
    return CS_OK;
}
