/* Reads topics.yaml; see file.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "topics/file.h"

#include "base/str.h"
#include "topics/nodes.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { MAX_TOPICS = 200 };

struct reader {
    struct cs_arena *arena;
    struct cs_topics *out;
    const char *pools;
    bool development;
    int replication;
    int min_insync;
};

static enum cs_rc number(const struct cs_yaml *map, const char *name, int *out, struct cs_err *err)
{
    int64_t v = 0;
    const struct cs_yaml *n = cs_yaml_member(map, name);
    if (!cs_yaml_integer(cs_yaml_text(n), &v) || v < 1 || v > 10000) {
        char what[100];
        snprintf(what, sizeof(what), "'%s' must be a number from 1 to 10000", name);
        return nodes_invalid(n == NULL ? map : n, what, err);
    }
    *out = (int)v;
    return CS_OK;
}

static enum cs_rc retention(const struct cs_yaml *map, int64_t *out, struct cs_err *err)
{
    static const struct {
        const char *unit;
        int64_t ms;
    } units[] = {{"s", 1000}, {"m", 60000}, {"h", 3600000}, {"d", 86400000}};
    char *end = NULL;
    const char *text = cs_yaml_text(cs_yaml_member(map, "retention"));
    *out = -1;
    if (strcmp(text, "forever") == 0)
        return CS_OK;
    const long v = strtol(text, &end, 10);
    for (size_t i = 0; i < sizeof(units) / sizeof(units[0]) && v > 0 && v < 100000; i++) {
        if (strcmp(end, units[i].unit) == 0)
            *out = v * units[i].ms;
    }
    return *out > 0 ? CS_OK
                    : nodes_invalid(map, "'retention' must be 'forever' or a duration such as '7d'",
                                    err);
}

static enum cs_rc add(struct reader *r, const struct cs_kafka_topic *t, struct cs_err *err)
{
    if (t->name == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    if (r->out->n == MAX_TOPICS)
        return cs_err_set(err, CS_LIMIT, "more than %d topics", MAX_TOPICS);
    r->out->topics[r->out->n++] = *t;
    return CS_OK;
}

struct expanding {
    struct reader *r;
    struct cs_kafka_topic *t;
};

static enum cs_rc add_named(void *ctx, const char *name, struct cs_err *err)
{
    const struct expanding *e = ctx;
    e->t->name = name;
    e->t->may_grow = name != NULL && cs_topic_holds_jobs(name);
    return add(e->r, e->t, err);
}

static enum cs_rc read_topic(struct reader *r, const struct cs_yaml *n, struct cs_err *err)
{
    struct cs_kafka_topic t = {.replication = r->replication, .min_insync = r->min_insync};
    if (n->kind != CS_YAML_MAP)
        return nodes_invalid(n, "each topic must be a mapping: {name, partitions, retention}", err);
    const char *name = cs_yaml_text(cs_yaml_member(n, "name"));
    if (*name == '\0')
        return nodes_invalid(n, "the topic has no 'name'", err);
    CS_TRY(number(n, "partitions", &t.partitions, err));
    CS_TRY(retention(n, &t.retention_ms, err));
    struct expanding e = {.r = r, .t = &t};
    return nodes_expand(name, r->pools, r->arena, add_named, &e, err);
}

static enum cs_rc read_document(struct reader *r, const struct cs_yaml *root, struct cs_err *err)
{
    if (root->kind != CS_YAML_MAP)
        return nodes_invalid(root, "the file must contain 'topics'", err);
    CS_TRY(number(root, "replication", &r->replication, err));
    CS_TRY(number(root, "min_insync", &r->min_insync, err));
    if (r->development)
        r->replication = r->min_insync = 1;
    const struct cs_yaml *list = cs_yaml_member(root, "topics");
    if (list == NULL || list->kind != CS_YAML_LIST)
        return nodes_invalid(list == NULL ? root : list, "'topics' must be a list", err);
    for (size_t i = 0; i < list->n; i++)
        CS_TRY(read_topic(r, list->items[i], err));
    return CS_OK;
}

enum cs_rc cs_topics_parse(struct cs_bytes text, const char *pools, bool development,
                           struct cs_arena *a, struct cs_topics *out, struct cs_err *err)
{
    const struct cs_yaml *root = NULL;
    struct cs_topics list = {.topics = cs_arena_alloc(a, MAX_TOPICS * sizeof(*list.topics))};
    struct reader r = {.arena = a, .out = &list, .pools = pools, .development = development};
    if (list.topics == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    CS_TRY(nodes_load(text, a, &root, err));
    CS_TRY(read_document(&r, root, err));
    *out = list;
    return CS_OK;
}

bool cs_topic_holds_jobs(const char *name)
{
    return cs_str_starts(name, "cs.jobs.") || cs_str_starts(name, "cs.inspections.");
}

void cs_topics_set_job_partitions(struct cs_topics *list, int partitions)
{
    for (size_t i = 0; i < list->n; i++) {
        if (cs_topic_holds_jobs(list->topics[i].name))
            list->topics[i].partitions = partitions;
    }
}
