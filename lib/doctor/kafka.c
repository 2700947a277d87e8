/* Checks Kafka, and the trust registry that Kafka carries; see checks.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "doctor/checks.h"

#include "adapter/kafka/permissions.h"
#include "base/file.h"
#include "base/install_paths.h"
#include "base/str.h"
#include "connections/connections.h"
#include "topics/acl.h"
#include "topics/registry_feed.h"
#include "topics/watch.h"

#include <limits.h>
#include <stdio.h>
#include <string.h>

enum { ARENA = 4 << 20, MAX_FILE = 1 << 20, MIN_WAIT_MS = 10000, LIST_SIZE = 700 };

static const char client_id[] = "countersign-doctor";
static const char broker_remedy[] =
    "Check that the brokers run, and check kafka.bootstrap, the TLS files and the login.";
static const char topics_remedy[] =
    "Run 'countersign setup servers', or 'countersign-topics apply'.";
static const char acl_remedy[] =
    "Run 'countersign setup servers', or 'countersign-topics acl apply'.";
static const char trust_remedy[] =
    "Copy root.pub, registry.bin and this daemon's key from the trust directory.";

/* Returns the signer's pool, or "" for the other daemons. */
static const char *pool_of(const struct cs_doctor *d, const struct cs_options *o)
{
    return strcmp(cs_doctor_daemon(d), "signer") == 0 ? cs_option_text(o, "pool") : "";
}

/* Returns how long to wait for one response. A longer doctor.timeout helps on a slow machine only
 * if this grows with it. A check sends several requests, so each gets a part. */
static int wait_ms(const struct cs_options *o)
{
    const int part_ms = (int)(cs_option_number(o, "doctor.timeout") / 6);
    return part_ms > MIN_WAIT_MS ? part_ms : MIN_WAIT_MS;
}

static enum cs_rc ping(const struct cs_kafka_options *kafka, int timeout_ms, struct cs_err *err)
{
    CS_AUTO(cs_kafka_pulse) pulse = NULL;
    CS_TRY(cs_kafka_pulse_open(kafka, &pulse, err));
    return cs_kafka_pulse_ask(pulse, timeout_ms, err);
}

/* Without topics.file, a daemon accepts weaker topics than the default file describes. */
static void compare_topics(struct cs_doctor *d, const struct cs_options *o,
                           const struct cs_kafka_options *kafka)
{
    CS_AUTO(cs_arena) a = cs_arena_new(ARENA);
    struct cs_topics topics = {0};
    struct cs_err err = {.msg = "out of memory"};
    struct cs_err weak = {0};
    if (cs_option_text(o, "topics.file")[0] == '\0') {
        cs_doctor_report(d, "topics", CS_DOCTOR_SKIPPED, NULL, "topics.file is empty");
        return;
    }
    if (a == NULL || cs_topics_read(o, a, &topics, &err) != CS_OK) {
        cs_doctor_report(d, "topics",
                         cs_option_given(o, "topics.file") ? CS_DOCTOR_FAILED : CS_DOCTOR_SKIPPED,
                         "Correct topics.file, or install share/countersign.", "%s", err.msg);
        return;
    }
    for (size_t i = 0; i < topics.n; i++) {
        const enum cs_rc rc = cs_kafka_topic_check(kafka, &topics.topics[i], &err);
        if (rc == CS_INVALID && !cs_option_given(o, "topics.file")) {
            weak = err;
        } else if (rc != CS_OK) {
            cs_doctor_fail(d, "topics", &err, rc == CS_RETRY ? broker_remedy : topics_remedy);
            return;
        }
    }
    if (weak.rc != CS_OK)
        cs_doctor_report(d, "topics", CS_DOCTOR_WARNING, topics_remedy, "%s", weak.msg);
    else
        cs_doctor_ok(d, "topics", "all %zu topics exist with the required settings", topics.n);
}

static void check_brokers(struct cs_doctor *d, const struct cs_options *o)
{
    const struct cs_kafka_options kafka = cs_connection_kafka(o, client_id);
    struct cs_err err = {0};
    if (ping(&kafka, wait_ms(o), &err) != CS_OK) {
        cs_doctor_report(d, "kafka", CS_DOCTOR_FAILED, broker_remedy, "%s: %s", kafka.bootstrap,
                         err.msg);
        cs_doctor_report(d, "topics", CS_DOCTOR_SKIPPED, NULL, "Kafka is unavailable");
        return;
    }
    cs_doctor_ok(d, "kafka", "connected to %s%s", kafka.bootstrap, kafka.tls.on ? " with TLS" : "");
    compare_topics(d, o, &kafka);
}

const struct cs_doctor_check cs_check_kafka = {"kafka", broker_remedy, check_brokers};

static enum cs_rc read_acls(const char *pools, struct cs_arena *a, struct cs_acls *out,
                            struct cs_err *err)
{
    char path[PATH_MAX];
    CS_AUTO_BUF text = CS_BUF_INIT(MAX_FILE);
    CS_TRY(cs_install_data_path("kafka/acl.yaml", path, sizeof(path), err));
    CS_TRY(cs_file_read(path, &text, err));
    return cs_acls_parse(cs_buf_view(&text), pools, a, out, err);
}

static enum cs_rc probe_rule(const struct cs_kafka_options *kafka, const struct cs_kafka_acl *rule,
                             int timeout_ms, struct cs_err *err)
{
    if (strcmp(rule->resource, "GROUP") == 0)
        return cs_kafka_may_use_group(kafka, rule->name, "cs.config", timeout_ms, err);
    return strcmp(rule->operation, "READ") == 0
               ? cs_kafka_may_read(kafka, rule->name, timeout_ms, err)
               : cs_kafka_may_write(kafka, rule->name, timeout_ms, err);
}

/* Daemons may not list the ACLs, so each permission is tried. */
static void probe_rules(struct cs_doctor *d, const struct cs_kafka_options *kafka,
                        const struct cs_acls *acls, const char *principal, int timeout_ms)
{
    char denied[LIST_SIZE] = "";
    size_t probed = 0;
    for (size_t i = 0; i < acls->n; i++) {
        const struct cs_kafka_acl *rule = &acls->rules[i];
        struct cs_err err = {0};
        if (strcmp(rule->principal, principal) != 0 ||
            (strcmp(rule->operation, "READ") != 0 && strcmp(rule->operation, "WRITE") != 0))
            continue;
        const enum cs_rc rc = probe_rule(kafka, rule, timeout_ms, &err);
        if (rc != CS_OK && rc != CS_DENIED) {
            cs_doctor_report(d, "acls", CS_DOCTOR_FAILED, topics_remedy, "cannot test %s on %s",
                             rule->operation, err.msg);
            return;
        }
        const size_t used = strlen(denied);
        if (rc == CS_DENIED)
            snprintf(denied + used, sizeof(denied) - used, "%s%s on %s%s", used == 0 ? "" : ", ",
                     rule->operation, strcmp(rule->resource, "GROUP") == 0 ? "the group " : "",
                     rule->name);
        probed++;
    }
    if (denied[0] != '\0')
        cs_doctor_report(d, "acls", CS_DOCTOR_FAILED, acl_remedy, "Kafka denies %s", denied);
    else
        cs_doctor_ok(d, "acls", "Kafka allows all %zu operations that the daemon needs", probed);
}

static void check_acls(struct cs_doctor *d, const struct cs_options *o)
{
    const struct cs_kafka_options kafka = cs_connection_kafka(o, client_id);
    const char *pool = pool_of(d, o);
    CS_AUTO(cs_arena) a = cs_arena_new(ARENA);
    struct cs_acls acls = {0};
    struct cs_err err = {.msg = "out of memory"};
    char principal[200];
    snprintf(principal, sizeof(principal), "User:%s%s%s", cs_doctor_daemon(d),
             *pool == '\0' ? "" : "-", pool);
    if (a == NULL || read_acls(*pool == '\0' ? cs_option_text(o, "topics.pools") : pool, a, &acls,
                               &err) != CS_OK)
        cs_doctor_report(d, "acls", CS_DOCTOR_SKIPPED, "Install share/countersign.", "%s", err.msg);
    else if (ping(&kafka, wait_ms(o), &err) != CS_OK)
        cs_doctor_report(d, "acls", CS_DOCTOR_SKIPPED, NULL, "Kafka is unavailable");
    else
        probe_rules(d, &kafka, &acls, principal, wait_ms(o));
}

const struct cs_doctor_check cs_check_acls = {"acls", broker_remedy, check_acls};

/* An older registry.bin is no problem, because the daemon reads newer versions from Kafka. */
static void check_registry(struct cs_doctor *d, const struct cs_options *o)
{
    const struct cs_reloader_options files = {.root_path = cs_option_text(o, "trust.root"),
                                              .registry_path = cs_option_text(o, "trust.registry"),
                                              .key_path = cs_option_text(o, "service.key"),
                                              .role = cs_role_parse(cs_doctor_daemon(d)),
                                              .pool = pool_of(d, o)};
    CS_AUTO(cs_trust) local = NULL;
    CS_AUTO(cs_reloader) live = NULL;
    struct cs_err err = {0};
    if (cs_trust_load(files.root_path, files.registry_path, &local, &err) != CS_OK ||
        cs_registry_feed_open(o, &files, &live, &err) != CS_OK) {
        cs_doctor_fail(d, "registry", &err, trust_remedy);
        return;
    }
    struct cs_err unavailable = {0};
    const bool synced = cs_reloader_sync(live, &unavailable) == CS_OK;
    CS_AUTO(cs_trust) newest = cs_reloader_trust(live);
    const unsigned long long version = cs_trust_version(newest);
    if (cs_reloader_check_key(live, &err) != CS_OK)
        cs_doctor_fail(d, "registry", &err, trust_remedy);
    else if (!synced)
        cs_doctor_report(d, "registry", CS_DOCTOR_WARNING, broker_remedy,
                         "version %llu lists service.key; %s", version, unavailable.msg);
    else
        cs_doctor_ok(d, "registry",
                     "the newest version, %llu, lists service.key (the file has %llu)", version,
                     (unsigned long long)cs_trust_version(local));
}

const struct cs_doctor_check cs_check_registry = {"registry", broker_remedy, check_registry};
