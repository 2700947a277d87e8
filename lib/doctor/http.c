/* Checks the daemon's own /readyz and the public URL; see checks.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "doctor/checks.h"

#include "adapter/curl/client.h"
#include "base/clock.h"
#include "base/listen_address.h"
#include "base/str.h"

#include <poll.h>
#include <stdio.h>
#include <string.h>

enum { TIMEOUT_MS = 10000, STARTUP_MS = 5000, RETRY_MS = 250, MAX_RESPONSE = 4 << 20 };

/* A listener on all addresses is reached through the loopback address. */
static void readiness_url(const char *listen, unsigned port, char *out, size_t size)
{
    if (cs_str_starts(listen, "0.0.0.0:"))
        snprintf(out, size, "http://127.0.0.1:%u/readyz", port);
    else if (cs_str_starts(listen, "[::]:"))
        snprintf(out, size, "http://[::1]:%u/readyz", port);
    else
        snprintf(out, size, "http://%.80s/readyz", listen);
}

static void report_readiness(struct cs_doctor *d, long status, const char *body)
{
    static const char remedy[] = "See the daemon's service log, and Health checks in the manual.";
    bool reported = false;
    for (const char *line = body; *line != '\0';) {
        const size_t length = strcspn(line, "\n");
        if (cs_str_starts(line, "NOT ")) {
            cs_doctor_report(d, "readiness", status == 200 ? CS_DOCTOR_WARNING : CS_DOCTOR_FAILED,
                             remedy, "the running daemon reports %.*s", (int)length - 4, line + 4);
            reported = true;
        }
        line += length + (line[length] != '\0');
    }
    if (!reported && status == 200)
        cs_doctor_ok(d, "readiness", "the daemon is running and ready");
    else if (!reported)
        cs_doctor_report(d, "readiness", CS_DOCTOR_FAILED, remedy,
                         "/readyz responded with status %ld", status);
}

static void check_readiness(struct cs_doctor *d, const struct cs_options *o)
{
    const char *listen = cs_option_text(o, "health.listen");
    struct cs_listen_address address;
    struct cs_curl_result result;
    struct cs_err err = {0};
    char url[128];
    CS_AUTO_BUF body = CS_BUF_INIT(MAX_RESPONSE);
    if (cs_listen_address_parse("health.listen", listen, &address, &err) != CS_OK) {
        cs_doctor_fail(d, "readiness", &err, "Correct health.listen.");
        return;
    }
    if (address.port == 0)
        return;
    readiness_url(listen, address.port, url, sizeof(url));
    const struct cs_curl_request request = {
        .url = url, .settings = {.no_proxy = true, .timeout_ms = TIMEOUT_MS}, .response = &body};
    /* A daemon that has just started gets a moment to connect. */
    const int64_t until = cs_monotonic_ms() + STARTUP_MS;
    bool responded = false;
    while ((responded = cs_curl_send_once(&request, &result)) && result.status != 200 &&
           cs_monotonic_ms() < until)
        poll(NULL, 0, RETRY_MS);
    const char *text = cs_buf_cstr(&body);
    if (responded && text != NULL)
        report_readiness(d, result.status, text);
    else if (result.failure == CS_CURL_CONNECT_FAILED)
        cs_doctor_report(d, "readiness", CS_DOCTOR_WARNING,
                         "Start the daemon if it should run on this host.",
                         "the daemon is not running: %s accepts no connection", listen);
    else
        cs_doctor_report(d, "readiness", CS_DOCTOR_FAILED, "Restart the daemon.", "%s: %s", url,
                         result.detail);
}

const struct cs_doctor_check cs_check_readiness = {"readiness", "Restart the daemon.",
                                                   check_readiness};

static const char url_remedy[] =
    "Check that a gateway runs, and that DNS and the load balancer lead to it.";

/* The daemons never connect to this URL, and servers often cannot reach their own public address.
 * So only a wrong response is a failure. */
static void check_public_url(struct cs_doctor *d, const struct cs_options *o)
{
    const char *base = cs_option_text(o, "public_url");
    struct cs_curl_result result;
    char url[600];
    CS_AUTO_BUF body = CS_BUF_INIT(MAX_RESPONSE);
    if (!cs_str_starts(base, "https://") && !cs_str_starts(base, "http://")) {
        cs_doctor_report(d, "public_url", CS_DOCTOR_FAILED,
                         "Set public_url to the address of the gateway, such as "
                         "https://sign.example.com.",
                         "public_url '%s' is not an HTTP or HTTPS URL", base);
        return;
    }
    const size_t length = strlen(base) - (base[strlen(base) - 1] == '/');
    snprintf(url, sizeof(url), "%.*s/api/openapi.yaml", (int)length, base);
    const struct cs_curl_request request = {
        .url = url,
        .settings = {.no_proxy = cs_url_local(base), .timeout_ms = TIMEOUT_MS, .abandon_dns = true},
        .response = &body};
    const bool responded = cs_curl_send_once(&request, &result);
    const char *text = cs_buf_cstr(&body);
    if (!responded)
        cs_doctor_report(d, "public_url", CS_DOCTOR_WARNING,
                         result.tls_failed
                             ? "Check the certificate's name and chain. With a private CA, install "
                               "that CA on every client."
                             : url_remedy,
                         "this host cannot connect to %s: %s", base, result.detail);
    else if (result.status == 200 && text != NULL && strstr(text, "Countersign") != NULL)
        cs_doctor_ok(d, "public_url", "a gateway responds at %s", base);
    else if (result.status >= 300 && result.status <= 403)
        cs_doctor_report(d, "public_url", CS_DOCTOR_WARNING,
                         "Check that a proxy lets API clients through.",
                         "%s responded with status %ld", url, result.status);
    else
        cs_doctor_report(d, "public_url", CS_DOCTOR_FAILED, url_remedy,
                         "the server at %s is not a working gateway (status %ld)", base,
                         result.status);
}

const struct cs_doctor_check cs_check_public_url = {"public_url", url_remedy, check_public_url};
