/* Checks the dependencies that only the worker has; see doctor.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "doctor.h"

#include "adapter/tsa/tsa.h"
#include "base/clock.h"
#include "base/file.h"
#include "doctor/checks.h"
#include "doctor_keyd.h"
#include "keyd_socket.h"
#include "worker/worker.h"

enum { MAX_TOKEN = 1 << 16, MAX_SKEW_MS = 5000, TSA_PRECISION_MS = 1000 };

static const char tsa_remedy[] = "Check tsa.urls, tsa.ca_file and the proxy options.";

static void check_keyd(struct cs_doctor *d, const struct cs_options *o)
{
    const char *socket_path = cs_option_text(o, "keyd.socket");
    CS_AUTO_FD connection = -1;
    struct cs_err err = {0};
    if (*socket_path == '\0')
        doctor_check_key_daemon(d, o);
    else if (keyd_socket_connect(socket_path, cs_option_text(o, "pool"), &connection, &err) !=
             CS_OK)
        cs_doctor_fail(d, "keyd", &err,
                       "Start the pool's key daemon, and check keyd.socket and keyd.worker_user.");
    else
        cs_doctor_ok(d, "keyd", "the key daemon at %s accepts this user", socket_path);
}

/* A signer has no database, so the timestamp is its reference for the time. */
static void check_timestamp(struct cs_doctor *d, const struct cs_options *o)
{
    CS_AUTO(cs_tsa) tsa = NULL;
    CS_AUTO_BUF token = CS_BUF_INIT(MAX_TOKEN);
    struct cs_err err = {0};
    const char *authority = "";
    int64_t time_ms = 0;
    cs_tsa_global();
    const int64_t before_ms = cs_now_ms() - TSA_PRECISION_MS;
    if (worker_open_tsa(o, &tsa, &err) != CS_OK ||
        cs_tsa_stamp(tsa, cs_bytes_str("countersign doctor"), &token, &time_ms, &authority, &err) !=
            CS_OK) {
        cs_doctor_fail(d, "timestamp", &err, tsa_remedy);
        cs_doctor_report(d, "clock", CS_DOCTOR_SKIPPED, NULL, "there is no timestamp to compare");
        return;
    }
    const int64_t after_ms = cs_now_ms();
    const int64_t skew_ms = time_ms < before_ms  ? before_ms - time_ms
                            : time_ms > after_ms ? time_ms - after_ms
                                                 : 0;
    cs_doctor_ok(d, "timestamp", "%s returned a valid timestamp", authority);
    cs_doctor_report(d, "clock", skew_ms <= MAX_SKEW_MS ? CS_DOCTOR_OK : CS_DOCTOR_WARNING,
                     "Synchronize this host with NTP.",
                     "this host and the timestamp authority differ by about %.0f s",
                     (double)skew_ms / 1000);
}

static const struct cs_doctor_check keyd = {"token", doctor_token_remedy, check_keyd};
static const struct cs_doctor_check timestamp = {"timestamp", tsa_remedy, check_timestamp};

const struct cs_doctor_check *const signer_doctor[] = {&cs_check_files,
                                                       &cs_check_registry,
                                                       &cs_check_kafka,
                                                       &cs_check_acls,
                                                       &cs_check_store,
                                                       &doctor_check_sandbox,
                                                       &keyd,
                                                       &timestamp,
                                                       &cs_check_readiness,
                                                       NULL};
