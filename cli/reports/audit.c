/* countersign audit ...: the log, verified and told.
 * SPDX-License-Identifier: Apache-2.0 */
#include "adapter/kafka/kafka.h"
#include "audit/audit_prove.h"
#include "audit/audit_replay.h"
#include "audit/audit_verify.h"
#include "audit_changes.h"
#include "audit_show.h"
#include "base/clock.h"
#include "base/file.h"
#include "base/str.h"
#include "cli.h"
#include "client/identity.h"
#include "ops/kafka.h"
#include "output.h"
#include "proof/proof.h"
#include "tables/admin.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static enum cs_rc read_wait(const struct cli_args *args, struct audit_question *q,
                            struct cs_err *err)
{
    char *end = NULL;
    const char *text = cli_value(args, "wait");
    const long seconds = text == NULL ? 0 : strtol(text, &end, 10);
    if (text != NULL && (*text == '\0' || *end != '\0' || seconds < 0 || seconds > 3600))
        return cs_err_set(err, CS_INVALID, "invalid --wait '%s': expected 0 to 3600 seconds", text);
    q->wait_ms = (int)seconds * 1000;
    return CS_OK;
}

static enum cs_rc read_witnesses(const struct cli_args *args, struct audit_question *q,
                                 struct cs_err *err)
{
    char *end = NULL;
    const char *text = cli_value(args, "witness-quorum");
    for (const char *w = NULL; (w = cli_nth(args, "witness", q->n_witnesses)) != NULL;) {
        if (q->n_witnesses == AUDIT_WITNESSES)
            return cs_err_set(err, CS_INVALID, "too many --witness options: the limit is %d",
                              AUDIT_WITNESSES);
        q->witnesses[q->n_witnesses++] = w;
    }
    const long n = text == NULL ? 0 : strtol(text, &end, 10);
    if (text != NULL && (*text == '\0' || *end != '\0' || n < 1 || n > (long)q->n_witnesses))
        return cs_err_set(
            err, CS_INVALID,
            "invalid --witness-quorum '%s': expected 1 to %zu, the number of --witness options",
            text, q->n_witnesses);
    q->witness_quorum = (size_t)n;
    return CS_OK;
}

static enum cs_rc log_question(const struct cli_args *args, struct audit_question *q,
                               struct cs_err *err)
{
    *q = (struct audit_question){.ca_file = cli_value(args, "ca-file"),
                                 .registry = cli_value(args, "registry"),
                                 .log_key = cli_value(args, "key"),
                                 .request = cli_value(args, "request"),
                                 .since = cli_value(args, "since")};
    CS_TRY(read_wait(args, q, err));
    CS_TRY(read_witnesses(args, q, err));
    CS_TRY(cli_need(args, "log", &q->log, err));
    return cli_need(args, "trust", &q->trust_root, err);
}

static enum cs_rc question(const struct cli_args *args, struct audit_question *q,
                           struct cs_err *err)
{
    const char *const *words = NULL;
    if (cli_words(args, &words) > 0)
        return cs_err_set(err, CS_INVALID, "unexpected argument '%s'", words[0]);
    return log_question(args, q, err);
}

/* Whatever is wrong before the log is asked is wrong with the call. */
static int usage(const struct cli_args *args, const struct cs_err *err)
{
    struct cs_err mine = {0};
    mine.rc = cli_usage_error(&mine, "%s", err->msg);
    return cli_fail(args, &mine);
}

static void cannot(struct audit_report *report, const struct cs_err *err)
{
    audit_finding(report, AUDIT_CANNOT, NULL, err->code[0] != '\0' ? err->code : "audit.cannot",
                  "%s", err->msg);
}

int audit_run_verify(const struct cli_args *args)
{
    struct audit_question q;
    struct cs_err err = {0};
    char remember[4096];
    if (question(args, &q, &err) != CS_OK ||
        cs_strf(remember, sizeof(remember), &err, "%s.verified", q.trust_root) != CS_OK)
        return usage(args, &err);
    q.remember = remember;
    q.full = cli_switch(args, "full");
    CS_AUTO(audit_report) report = audit_report_new(stdout, cli_switch(args, "json"));
    if (report == NULL)
        return AUDIT_CANNOT;
    if (audit_verify(&q, report, &err) != CS_OK)
        cannot(report, &err);
    return audit_report_end(report);
}

/* Kafka behind struct audit_bus; one consumer at a time. */
struct kafka_bus {
    struct cs_kafka_options options;
    struct cs_kafka_consumer *consumer;
};

static enum cs_rc open_kafka(void *ctx, const struct cs_bus_position *from, size_t n,
                             const struct cs_bus_consumer **out, struct cs_err *err)
{
    struct kafka_bus *k = ctx;
    CS_TRY(cs_kafka_consumer_assign(&k->options, from, n, &k->consumer, err));
    *out = cs_kafka_consumer_port(k->consumer);
    return CS_OK;
}

static void close_kafka(void *ctx, const struct cs_bus_consumer *c)
{
    struct kafka_bus *k = ctx;
    (void)c;
    cs_kafka_consumer_close(k->consumer);
    k->consumer = NULL;
}

int audit_run_replay(const struct cli_args *args)
{
    struct audit_question q;
    struct cs_err err = {0};
    struct kafka_bus k = {0};
    if (question(args, &q, &err) != CS_OK ||
        cli_kafka(args, "countersign-audit-replay", &k.options, &err) != CS_OK)
        return usage(args, &err);
    CS_AUTO(audit_report) report = audit_report_new(stdout, cli_switch(args, "json"));
    if (report == NULL)
        return AUDIT_CANNOT;
    const struct audit_bus bus = {.ctx = &k, .open = open_kafka, .close = close_kafka};
    if (audit_replay(&q, &bus, report, &err) != CS_OK)
        cannot(report, &err);
    return audit_report_end(report);
}

/* Findings of a command that prints something else go to stderr; its exit status is their class. */
static int finish(struct audit_report *report, const struct cs_err *err, enum cs_rc rc)
{
    if (rc != CS_OK)
        cannot(report, err);
    for (int c = AUDIT_INTEGRITY; c <= AUDIT_CANNOT; c++) {
        if (audit_findings(report, (enum audit_class)c) > 0)
            return c;
    }
    return AUDIT_PASS;
}

int audit_run_show(const struct cli_args *args)
{
    struct audit_question q;
    struct cs_err err = {0};
    if (log_question(args, &q, &err) != CS_OK ||
        (*cli_word(args) == '\0' &&
         cs_err_set(&err, CS_INVALID, "the argument is empty: expected an ID or a name") != CS_OK))
        return usage(args, &err);
    CS_AUTO(audit_report) report = audit_report_new(stderr, false);
    if (report == NULL)
        return AUDIT_CANNOT;
    const struct audit_telling t = {.json = cli_switch(args, "json"),
                                    .whole = cli_switch(args, "whole")};
    enum cs_rc rc = audit_show(&q, cli_word(args), &t, report, &err);
    /* A slug or an ID takes precedence over a file of the same name. */
    struct cs_identity file;
    if (rc == CS_NOT_FOUND && cli_identify(cli_word(args), &file, &(struct cs_err){0}) == CS_OK)
        rc = audit_show_file(&q, &file, &t, report, &err);
    return finish(report, &err, rc);
}

int audit_run_prove(const struct cli_args *args)
{
    struct audit_question q;
    struct cs_err err = {0};
    const char *const *words = NULL;
    const char *output = cli_value(args, "output");
    CS_AUTO_BUF text = CS_BUF_INIT(CS_PROOF_MAX);
    if (cli_words(args, &words) != 1 || output == NULL) {
        fputs("countersign: missing request ID or output file; usage: countersign audit prove "
              "REQUEST -o FILE\n",
              stderr);
        return CLI_USAGE;
    }
    if (log_question(args, &q, &err) != CS_OK)
        return usage(args, &err);
    CS_AUTO(audit_report) report = audit_report_new(stderr, false);
    if (report == NULL)
        return AUDIT_CANNOT;
    enum cs_rc rc = audit_prove(&q, words[0], &text, report, &err);
    if (rc == CS_OK && text.len > 0)
        rc = cs_file_write_atomic(output, text.ptr, text.len, 0644, &err);
    return finish(report, &err, rc);
}

int audit_run_check(const struct cli_args *args)
{
    struct audit_question q = {.log_key = cli_value(args, "key"),
                               .registry = cli_value(args, "registry")};
    struct cs_err err = {0};
    const char *const *words = NULL;
    CS_AUTO_BUF text = CS_BUF_INIT(CS_PROOF_MAX);
    if (cli_words(args, &words) != 1) {
        fputs("countersign: expected one proof file; usage: countersign audit check PROOF\n",
              stderr);
        return CLI_USAGE;
    }
    if (cli_need(args, "trust", &q.trust_root, &err) != CS_OK ||
        read_witnesses(args, &q, &err) != CS_OK)
        return usage(args, &err);
    CS_AUTO(audit_report) report = audit_report_new(stdout, cli_switch(args, "json"));
    if (report == NULL)
        return AUDIT_CANNOT;
    enum cs_rc rc = cs_file_read(words[0], &text, &err);
    if (rc == CS_OK)
        rc = audit_check(&q, cs_buf_view(&text), report, &err);
    if (rc != CS_OK)
        cannot(report, &err);
    return audit_report_end(report);
}

/* The flag's name before what is wrong with its value. */
static enum cs_rc wrong_value(const char *flag, struct cs_err *err)
{
    return cs_err_wrap(err, "--%s", flag);
}

/* An empty one is a shell variable that nobody set. */
static enum cs_rc read_name(const struct cli_args *args, const char *flag, const char **out,
                            struct cs_err *err)
{
    *out = cli_value(args, flag);
    return *out == NULL || **out != '\0'
               ? CS_OK
               : cs_err_set(err, CS_INVALID, "--%s is empty: expected a slug or an ID", flag);
}

/* --key has two meanings here: whoever looks for what a key signed has its fingerprint at hand. A
 * log's key has other characters, and a file of such a name is meant first. */
static bool is_fingerprint(const char *key)
{
    char digits[65];
    return access(key, F_OK) != 0 && audit_filter_digest(key, 40, 64, digits, NULL) == CS_OK;
}

/* Without the flag the log's key comes from the environment, as ever. */
static enum cs_rc take_fingerprint(const struct cli_args *args, struct audit_question *q,
                                   const char **out, struct cs_err *err)
{
    const char *log_key = getenv("COUNTERSIGN_LOG_KEY");
    const char *fingerprint = NULL;
    for (size_t i = 0; cli_nth(args, "key", i) != NULL; i++) {
        const char *key = cli_nth(args, "key", i);
        if (is_fingerprint(key))
            fingerprint = key;
        else if (*key != '\0' && strspn(key, "0123456789abcdefABCDEF: ") == strlen(key) &&
                 access(key, F_OK) != 0)
            return cs_err_set(err, CS_INVALID,
                              "invalid --key: expected a fingerprint of 40 or 64 hexadecimal "
                              "digits, or the audit log's verifier key (NAME+ID+KEY)");
        else
            log_key = key;
    }
    *out = cli_value(args, "fingerprint");
    if (fingerprint == NULL)
        return CS_OK;
    if (*out != NULL)
        return cs_err_set(
            err, CS_INVALID,
            "--key and --fingerprint both specify a fingerprint; use only one of them");
    *out = fingerprint;
    q->log_key = log_key != NULL && *log_key != '\0' ? log_key : NULL;
    return CS_OK;
}

static enum cs_rc read_filter(const struct cli_args *args, struct audit_question *q,
                              struct audit_filter *f, struct cs_err *err)
{
    const char *since = cli_value(args, "since");
    const char *until = cli_value(args, "until");
    const char *fingerprint = NULL;
    const char *serial = cli_value(args, "serial");
    const char *sha256 = cli_value(args, "sha256");
    *f = AUDIT_FILTER_ALL;
    CS_TRY(take_fingerprint(args, q, &fingerprint, err));
    CS_TRY(read_name(args, "certificate", &f->certificate, err));
    CS_TRY(read_name(args, "project", &f->project, err));
    CS_TRY(read_name(args, "policy", &f->policy, err));
    if (since != NULL && audit_filter_time(since, false, &f->since_ms, err) != CS_OK)
        return wrong_value("since", err);
    if (until != NULL && audit_filter_time(until, true, &f->until_ms, err) != CS_OK)
        return wrong_value("until", err);
    if (fingerprint != NULL &&
        audit_filter_digest(fingerprint, 40, 64, f->fingerprint, err) != CS_OK)
        return wrong_value("fingerprint", err);
    if (serial != NULL && audit_filter_serial(serial, f->serial, err) != CS_OK)
        return wrong_value("serial", err);
    if (sha256 != NULL && audit_filter_digest(sha256, 64, 64, f->sha256, err) != CS_OK)
        return wrong_value("sha256", err);
    return f->since_ms <= f->until_ms
               ? CS_OK
               : cs_err_set(err, CS_INVALID, "--until %s is before --since %s", until, since);
}

/* Changes have no certificate, and no file: whoever asks for both wants something else. */
static enum cs_rc only_times(const struct cli_args *args, const struct audit_filter *f,
                             struct cs_err *err)
{
    static const char *const others[] = {"certificate", "project", "policy",
                                         "fingerprint", "serial",  "sha256"};
    for (size_t i = 0; i < sizeof(others) / sizeof(others[0]); i++) {
        if (cli_value(args, others[i]) != NULL)
            return cs_err_set(
                err, CS_INVALID,
                "--changes cannot be combined with --%s; filter with --since and --until, or run "
                "'audit show NAME' for the changes of one project, policy or certificate",
                others[i]);
    }
    return f->fingerprint[0] == '\0'
               ? CS_OK
               : cs_err_set(err, CS_INVALID,
                            "--changes cannot be combined with a fingerprint; here --key must be "
                            "the audit log's verifier key");
}

int audit_run_list(const struct cli_args *args)
{
    struct audit_question q;
    struct audit_filter f;
    struct cs_err err = {0};
    const bool changes = cli_switch(args, "changes");
    const struct audit_telling t = {.csv = cli_switch(args, "csv") && !cli_switch(args, "json"),
                                    .json = cli_switch(args, "json"),
                                    .whole = cli_switch(args, "whole")};
    if (question(args, &q, &err) != CS_OK || read_filter(args, &q, &f, &err) != CS_OK ||
        (changes && only_times(args, &f, &err) != CS_OK))
        return usage(args, &err);
    q.since = NULL; /* a time here, not a checkpoint */
    CS_AUTO(audit_report) report = audit_report_new(stderr, false);
    if (report == NULL)
        return AUDIT_CANNOT;
    const enum cs_rc rc =
        changes ? audit_changes(&q, &f, &t, report, &err) : audit_list(&q, &f, &t, report, &err);
    return finish(report, &err, rc);
}
