/* countersign-topics [acl] apply|check: makes the topics of topics.yaml (the access rules of
 * acl.yaml), or compares a cluster with them.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/file.h"
#include "base/install_paths.h"
#include "connections/connections.h"
#include "print.h"
#include "service/operator_file.h"
#include "service/service.h"
#include "topics/acl.h"
#include "topics/make.h"
#include "topics/watch.h"

#include <stdio.h>
#include <string.h>
#include <time.h>

enum { SETTLE_LOOKS = 50 };

static const struct cs_option own[] = {
    {"acl.file", CS_OPTION_PATH, CS_DATA_DIRECTORY "kafka/acl.yaml", 0, 0, 0,
     "Path of acl.yaml, which lists who may read and write each topic. 'acl apply' requires a "
     "Kafka super user."},
    {"acl.principal_format", CS_OPTION_TEXT, "User:NAME", 0, 0, 0,
     "How the brokers name a client. NAME stands for its name in acl.yaml, such as gateway. "
     "Strimzi needs User:CN=NAME."},
    {"add_partitions", CS_OPTION_BOOLEAN, "false", 0, 0, 0,
     "Let 'apply' add partitions to other topics than the job topics. First let the daemons "
     "consume all records, then stop them all."},
    {"pools", CS_OPTION_TEXT, "topics.pools", 0, 0, CS_OPTION_FORMER,
     "Former name of topics.pools."},
    {"development", CS_OPTION_BOOLEAN, "topics.development", 0, 0, CS_OPTION_FORMER,
     "Former name of topics.development."},
    {NULL, CS_OPTION_TEXT, NULL, 0, 0, 0, NULL}};

static struct cs_option foreign[CS_OPERATOR_OPTIONS];
static const struct cs_option *const tables[] = {
    own, cs_options_topics, cs_options_kafka, cs_options_common, foreign, NULL};

static enum cs_rc make(const struct cs_kafka_options *o, const struct cs_kafka_topic *t,
                       struct cs_err *err)
{
    char said[500] = "";
    const enum cs_rc rc = cs_topics_make(o, t, said, sizeof(said), err);
    if (said[0] != '\0')
        printf("%s: %s\n", t->name, said);
    return rc;
}

/* Only a warning: topics that an earlier release created must still pass the check. */
static enum cs_rc check_topic(const struct cs_kafka_options *o, const struct cs_kafka_topic *t,
                              struct cs_err *err)
{
    struct cs_err warning = {0};
    CS_TRY(cs_kafka_topic_check(o, t, err));
    if (cs_kafka_topic_check_expiry(o, t, &warning) != CS_OK)
        fprintf(stderr, "warning: %s\n", warning.msg);
    return CS_OK;
}

static enum cs_rc all(const struct cs_options *options, bool apply, struct cs_err *err)
{
    const struct cs_kafka_options o = cs_connection_kafka(options, "countersign-topics");
    CS_AUTO(cs_arena) a = cs_arena_new(1 << 20);
    struct cs_topics list;
    size_t weak = 0;
    if (a == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    if (cs_option_text(options, "topics.file")[0] == '\0')
        return cs_err_set(err, CS_INVALID,
                          "missing required option topics.file (the path of topics.yaml)");
    CS_TRY(cs_topics_read(options, a, &list, err));
    const bool grow = apply && cs_option_number(options, "add_partitions") != 0;
    if (grow)
        CS_TRY(cs_kafka_drained(&o, "cs.", err));
    for (size_t i = 0; i < list.n; i++) {
        list.topics[i].may_grow |= grow;
        const enum cs_rc rc =
            apply ? make(&o, &list.topics[i], err) : check_topic(&o, &list.topics[i], err);
        const bool weaker = rc == CS_NOT_FOUND || strcmp(err->code, "kafka.weak_topic") == 0 ||
                            strcmp(err->code, "kafka.partitions") == 0;
        if (rc != CS_OK && !weaker)
            return rc;
        if (rc != CS_OK)
            fprintf(stderr, "%s\n", err->msg);
        weak += rc != CS_OK;
    }
    if (weak > 0)
        return cs_err_set(err, CS_INVALID,
                          "%zu of %zu topics have weaker settings than the file requires", weak,
                          list.n);
    printf("%zu topics match %s\n", list.n, cs_option_text(options, "topics.file"));
    return CS_OK;
}

/* --- access rules --------------------------------------------------------------------------- */

struct told {
    size_t n;
};

static void tell(void *ctx, const struct cs_kafka_acl *a, bool extra)
{
    struct told *t = ctx;
    fprintf(stderr, "%s: %s may %s %s '%s'%s\n",
            extra ? "in the cluster, not in the file" : "in the file, not in the cluster",
            a->principal, a->operation, a->resource, a->name,
            strcmp(a->pattern, "PREFIXED") == 0 ? " (prefix)" : "");
    t->n++;
}

static void count(void *ctx, const struct cs_kafka_acl *a, bool extra)
{
    (void)a;
    (void)extra;
    ++*(size_t *)ctx;
}

/* The brokers take rules over one after the other: a moment may pass until all show them. */
static enum cs_rc settle(const struct cs_kafka_options *o, const struct cs_acls *want,
                         struct cs_err *err)
{
    const struct timespec pause = {.tv_nsec = 200000000L};
    size_t n = 1;
    for (int i = 0; i < SETTLE_LOOKS && n > 0; i++) {
        CS_AUTO(cs_arena) a = cs_arena_new(8 << 20);
        n = 0;
        if (a == NULL)
            return cs_err_set(err, CS_NOMEM, "out of memory");
        CS_TRY(cs_acls_compare(o, want, a, count, &n, err));
        if (n > 0)
            nanosleep(&pause, NULL);
    }
    return CS_OK;
}

static enum cs_rc acl(const struct cs_options *options, bool apply, struct cs_err *err)
{
    const struct cs_kafka_options o = cs_connection_kafka(options, "countersign-topics");
    const char *file = cs_option_text(options, "acl.file");
    CS_AUTO(cs_arena) a = cs_arena_new(8 << 20);
    CS_AUTO_BUF text = CS_BUF_INIT(1 << 20);
    struct cs_acls want;
    struct told t = {0};
    size_t added = 0;
    size_t removed = 0;
    if (a == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    if (file[0] == '\0')
        return cs_err_set(err, CS_INVALID,
                          "missing required option acl.file (the path of acl.yaml)");
    CS_TRY(cs_file_read(file, &text, err));
    if (cs_acls_parse(cs_buf_view(&text), cs_option_text(options, "topics.pools"), a, &want, err) !=
        CS_OK)
        return cs_err_wrap(err, "%s", file);
    if (cs_acls_format_principals(&want, cs_option_text(options, "acl.principal_format"), a, err) !=
        CS_OK)
        return cs_err_wrap(err, "acl.principal_format");
    if (apply)
        CS_TRY(cs_acls_apply(&o, &want, a, &added, &removed, err));
    if (apply)
        CS_TRY(settle(&o, &want, err));
    CS_TRY(cs_acls_compare(&o, &want, a, tell, &t, err));
    if (t.n > 0)
        return cs_err_set(err, CS_INVALID, "%zu access rules differ from %s", t.n, file);
    if (apply)
        printf("%zu access rules added, %zu removed\n", added, removed);
    printf("%zu access rules match %s\n", want.n, file);
    return CS_OK;
}

static int command(const struct cs_options *options, const char *const *words, size_t n)
{
    struct cs_err err = {0};
    const bool rules = n == 2 && strcmp(words[0], "acl") == 0;
    const char *verb = rules ? words[1] : words[0];
    const bool apply = strcmp(verb, "apply") == 0;
    const bool print = strcmp(verb, "print") == 0;
    if (n != (rules ? 2 : 1) || (!apply && !print && strcmp(verb, "check") != 0)) {
        fprintf(stderr, "countersign-topics: expected the command 'apply', 'check', 'acl apply' or "
                        "'acl check', or else 'print' or 'acl print'\n");
        return 2;
    }
    if ((print ? print_commands(options, rules, &err)
               : (rules ? acl : all)(options, apply, &err)) == CS_OK)
        return 0;
    fprintf(stderr, "countersign-topics: %s\n", err.msg);
    return 1;
}

static enum cs_rc no_daemon(struct cs_app *app, void **state, struct cs_err *err)
{
    (void)app;
    (void)state;
    return cs_err_set(err, CS_INVALID,
                      "expected the command 'apply', 'check', 'acl apply' or 'acl check'");
}

int main(int argc, char **argv)
{
    cs_operator_file_foreign(tables, foreign);
    return cs_service_main(
        argc, argv,
        &(const struct cs_service){
            .name = "topics", .tables = tables, .start = no_daemon, .command = command});
}
