/* This tool tries one connection once, with the adapter that the daemons use, and prints "ok" or
 * the error. For the gateway's side it runs a server with the gateway's own adapter. Usage:
 * link_probe LINK ARGUMENTS; see the table below. SPDX-License-Identifier: Apache-2.0 */
#include "adapter/http/http.h"
#include "adapter/kafka/kafka.h"
#include "adapter/logsource/logsource.h"
#include "adapter/mariadb/mariadb.h"
#include "adapter/redis/redis.h"
#include "adapter/smtp/smtp.h"
#include "adapter/tsa/tsa.h"

#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { KAFKA_MS = 8000, OTHERS_MS = 5000 };

/* CA CRL CERTIFICATE KEY */
static struct cs_tls tls_of(char **a)
{
    return (struct cs_tls){
        .on = true, .ca_file = a[0], .crl_file = a[1], .certificate = a[2], .key = a[3]};
}

static enum cs_rc kafka(char **a, struct cs_err *err)
{
    CS_AUTO(cs_kafka_producer) p = NULL;
    const struct cs_kafka_options o = {
        .bootstrap = a[0], .client_id = "probe", .tls = tls_of(a + 1)};
    CS_TRY(cs_kafka_producer_open(&o, &p, err));
    return cs_kafka_producer_ping(p, KAFKA_MS, err);
}

static enum cs_rc mariadb(char **a, struct cs_err *err)
{
    CS_AUTO(cs_db) db = NULL;
    const struct cs_db_options o = {
        .host = a[0], .port = (int)strtol(a[1], NULL, 10), .user = a[2], .tls = tls_of(a + 3)};
    return cs_db_open(&o, &db, err);
}

static enum cs_rc redis(char **a, struct cs_err *err)
{
    CS_AUTO_BUF value = CS_BUF_INIT(100);
    const struct cs_redis_options o = {.socket = a[0], .timeout_ms = OTHERS_MS, .prefix = "probe:"};
    CS_AUTO(cs_redis) r = cs_redis_new(&o);
    const struct cs_cache *c = cs_redis_port(r);
    const enum cs_rc rc = c->get(c->self, "nothing", &value, err);
    return rc == CS_NOT_FOUND ? CS_OK : rc;
}

static enum cs_rc smtp(char **a, struct cs_err *err)
{
    CS_AUTO(cs_smtp) s = NULL;
    const struct cs_smtp_options o = {.url = a[0],
                                      .user = "",
                                      .password = "",
                                      .tls = tls_of(a + 1),
                                      .require_tls = true,
                                      .timeout_ms = OTHERS_MS};
    const struct cs_mail mail = {.from = {.name = "", .address = "countersign@example.com"},
                                 .to = {.name = "", .address = "alice@example.com"},
                                 .subject = "probe",
                                 .message_id = "1@example.com",
                                 .thread_id = "1@example.com",
                                 .delivery_id = "1",
                                 .date_ms = 1769862896000,
                                 .text = cs_bytes_str("probe\n"),
                                 .html = cs_bytes_str("<p>probe</p>\n")};
    CS_TRY(cs_smtp_open(&o, &s, err));
    const struct cs_mail_port *port = cs_smtp_port(s);
    return port->send(port->self, &mail, err);
}

static enum cs_rc tsa(char **a, struct cs_err *err)
{
    CS_AUTO(cs_tsa) t = NULL;
    CS_AUTO_BUF token = CS_BUF_INIT(65536);
    int64_t when = 0;
    const char *who = NULL;
    const struct cs_tsa_options o = {
        .urls = a[0], .ca_file = a[1], .timeout_ms = OTHERS_MS, .tls = tls_of(a + 2)};
    cs_tsa_global();
    CS_TRY(cs_tsa_open(&o, &t, err));
    return cs_tsa_stamp(t, cs_bytes_str("probe"), &token, &when, &who, err);
}

static enum cs_rc audit_log(char **a, struct cs_err *err)
{
    CS_AUTO(cs_log_source) s = NULL;
    CS_AUTO_BUF out = CS_BUF_INIT(65536);
    CS_TRY(cs_log_source_open(a[0], a[1], &s, err));
    const enum cs_rc rc = cs_log_source_fetch(s, "checkpoint", &out, err);
    return rc == CS_NOT_FOUND ? CS_OK : rc;
}

static void answer(void *ctx, struct http_call *c)
{
    (void)ctx;
    http_reply(c, 200, "text/plain", cs_bytes_str("ok\n"));
}

static void body(void *ctx, struct http_call *c, struct cs_bytes piece)
{
    (void)ctx;
    (void)c;
    (void)piece;
}

static void gone(void *ctx, struct http_call *c)
{
    (void)ctx;
    (void)c;
}

/* CERTIFICATE KEY CLIENTS-CA CRL: says its port, then serves until SIGTERM. */
static enum cs_rc serve(char **a, struct cs_err *err)
{
    const struct http_service service = {
        .begin = answer, .body = body, .end = answer, .gone = gone};
    struct http_server *s = NULL;
    sigset_t set;
    int sig = 0;
    const struct http_options o = {.listen = "127.0.0.1:0",
                                   .connections = 100,
                                   .idle_timeout_s = 10,
                                   .tls = {.certificate = a[0],
                                           .key = a[1],
                                           .client_ca_file = a[2],
                                           .crl_file = a[3],
                                           .client_required = true}};
    sigemptyset(&set);
    sigaddset(&set, SIGTERM);
    sigprocmask(SIG_BLOCK, &set, NULL);
    CS_TRY(http_server_start(&o, &service, &s, err));
    printf("%u\n", http_server_port(s));
    fflush(stdout);
    sigwait(&set, &sig);
    http_server_stop(s);
    return CS_OK;
}

static const struct {
    const char *name;
    int arguments;
    enum cs_rc (*run)(char **a, struct cs_err *err);
} links[] = {{"kafka", 5, kafka}, {"mariadb", 7, mariadb}, {"redis", 1, redis}, {"smtp", 5, smtp},
             {"tsa", 6, tsa},     {"log", 2, audit_log},   {"serve", 4, serve}};

int main(int argc, char **argv)
{
    struct cs_err err = {0};
    signal(SIGPIPE, SIG_IGN);
    for (size_t i = 0; i < sizeof(links) / sizeof(links[0]) && argc > 1; i++) {
        if (strcmp(links[i].name, argv[1]) != 0 || argc - 2 != links[i].arguments)
            continue;
        if (links[i].run(argv + 2, &err) == CS_OK) {
            puts("ok");
            return 0;
        }
        printf("refused %s: %s\n", err.code, err.msg);
        return 1;
    }
    fputs("link_probe: which link?\n", stderr);
    return 2;
}
