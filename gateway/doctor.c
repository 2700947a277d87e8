/* Checks the dependencies that only the gateway has; see doctor.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "doctor.h"

#include "adapter/logsource/logsource.h"
#include "auth/sealing_keys.h"
#include "connections/connections.h"
#include "doctor/checks.h"
#include "pages_check.h"
#include "service/privileges.h"

enum { REDIS_TIMEOUT_MS = 5000, MAX_CHECKPOINT = 1 << 16 };

static const char redis_remedy[] = "Check that Redis runs, and check the redis options.";
static const char log_remedy[] = "Check that the auditor runs, and check log.url and log.listen.";

static void check_local(struct cs_doctor *d, const struct cs_options *o)
{
    const char *pages = cs_option_text(o, "web.directory");
    const char *key_file = cs_option_text(o, "accounts.key");
    struct sealing_keys *keys = NULL;
    struct cs_err err = {0};
    if (pages_check(o, &err) != CS_OK)
        cs_doctor_fail(d, "pages", &err, "Install the web application.");
    else if (*pages == '\0')
        cs_doctor_report(d, "pages", CS_DOCTOR_SKIPPED, NULL, "web.directory is empty");
    else
        cs_doctor_ok(d, "pages", "the web application is in %s", pages);
    if (*key_file == '\0')
        cs_doctor_report(d, "accounts", CS_DOCTOR_WARNING, "Set accounts.key.",
                         "users cannot sign in without accounts.key");
    else if (sealing_keys_open(key_file, &keys, &err) != CS_OK)
        cs_doctor_fail(d, "accounts", &err,
                       "Restore the file; a new key cannot open the accounts.");
    else
        cs_doctor_ok(d, "accounts", "accounts.key is valid");
    sealing_keys_free(keys);
    if (cs_privileges_check(&err) != CS_OK)
        cs_doctor_report(d, "sandbox", CS_DOCTOR_WARNING,
                         "Until then, the gateway cannot inspect sample files.", "%s", err.msg);
}

static void check_redis(struct cs_doctor *d, const struct cs_options *o)
{
    struct cs_redis_options options;
    struct cs_err err = {0};
    CS_AUTO_BUF value = CS_BUF_INIT(CS_CACHE_VALUE);
    if (cs_connection_redis(o, "cs:", &options, &err) != CS_OK) {
        cs_doctor_fail(d, "redis", &err, redis_remedy);
        return;
    }
    const char *address = options.socket[0] != '\0' ? options.socket : options.host;
    if (*address == '\0') {
        cs_doctor_report(d, "redis", CS_DOCTOR_SKIPPED, NULL, "Redis is not configured");
        return;
    }
    options.timeout_ms = REDIS_TIMEOUT_MS;
    CS_AUTO(cs_redis) redis = cs_redis_new(&options);
    const struct cs_cache *cache = redis == NULL ? NULL : cs_redis_port(redis);
    const enum cs_rc rc = cache == NULL ? cs_err_set(&err, CS_NOMEM, "out of memory")
                                        : cache->get(cache->self, "doctor", &value, &err);
    if (rc == CS_OK || rc == CS_NOT_FOUND)
        cs_doctor_ok(d, "redis", "connected to %s", address);
    else
        cs_doctor_fail(d, "redis", &err, redis_remedy);
}

/* Signing works without the auditor; only receipts and proofs need it. */
static void check_audit_log(struct cs_doctor *d, const struct cs_options *o)
{
    const char *url = cs_option_text(o, "log.url");
    const char *ca_file = cs_option_text(o, "log.ca_file");
    CS_AUTO(cs_log_source) source = NULL;
    CS_AUTO_BUF checkpoint = CS_BUF_INIT(MAX_CHECKPOINT);
    struct cs_err err = {0};
    if (*url == '\0')
        cs_doctor_report(d, "audit_log", CS_DOCTOR_SKIPPED, NULL, "log.url is not set");
    else if (cs_log_source_open(url, *ca_file == '\0' ? NULL : ca_file, &source, &err) != CS_OK ||
             cs_log_source_fetch(source, "checkpoint", &checkpoint, &err) != CS_OK)
        cs_doctor_report(d, "audit_log", CS_DOCTOR_WARNING, log_remedy,
                         "receipts are unavailable: %s", err.msg);
    else
        cs_doctor_ok(d, "audit_log", "%s serves a checkpoint", url);
}

static const struct cs_doctor_check local = {"pages", "Check web.directory.", check_local};
static const struct cs_doctor_check redis_server = {"redis", redis_remedy, check_redis};
static const struct cs_doctor_check audit_log = {"audit_log", log_remedy, check_audit_log};

const struct cs_doctor_check *const gateway_doctor[] = {
    &cs_check_files,    &cs_check_registry,   &cs_check_kafka,     &cs_check_acls,
    &cs_check_database, &redis_server,        &cs_check_store,     &local,
    &audit_log,         &cs_check_public_url, &cs_check_readiness, NULL};
