/* This tool prints the records in a broker's topics as JSON lines, for the invariant checker. It
 * uses only librdkafka.
 *
 *   topics_dump BOOTSTRAP [-X NAME=VALUE]... [TOPIC | -TOPIC]...
 *
 * Without a TOPIC, it reads all topics whose names begin with "cs.", except those given as -TOPIC.
 * It reads each partition from its first offset to the end offset that it had at startup.
 * SPDX-License-Identifier: Apache-2.0 */
#include <librdkafka/rdkafka.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { TIMEOUT_MS = 15000, SILENCE_MS = 60000, ERROR_ROOM = 512 };

struct dump {
    rd_kafka_t *kafka;
    rd_kafka_topic_partition_list_t *parts; /* offset: the first one; opaque: its goal */
    struct goal {
        int64_t end;
        bool reached;
    } * goals;
    int open; /* partitions whose end was not reached yet */
};

static void die(const char *what, const char *why)
{
    fprintf(stderr, "topics_dump: %s: %s\n", what, why);
    exit(1);
}

static void usage(void)
{
    fputs("usage: topics_dump BOOTSTRAP [-X NAME=VALUE]... [TOPIC | -TOPIC]...\n", stderr);
    exit(64);
}

static void set(rd_kafka_conf_t *conf, const char *name, const char *value)
{
    char error[ERROR_ROOM];
    if (rd_kafka_conf_set(conf, name, value, error, sizeof(error)) != RD_KAFKA_CONF_OK)
        die(name, error);
}

static void set_pair(rd_kafka_conf_t *conf, const char *pair)
{
    char name[128];
    const char *value = strchr(pair, '=');
    if (value == NULL || (size_t)(value - pair) >= sizeof(name))
        usage();
    memcpy(name, pair, (size_t)(value - pair));
    name[value - pair] = '\0';
    set(conf, name, value + 1);
}

static void set_words(rd_kafka_conf_t *conf, int argc, char **argv)
{
    set(conf, "bootstrap.servers", argv[1]);
    set(conf, "group.id", "oracle"); /* never joined: partitions are assigned by hand */
    set(conf, "enable.auto.commit", "false");
    set(conf, "auto.offset.reset", "error");
    set(conf, "enable.partition.eof", "true");
    set(conf, "queued.max.messages.kbytes", "16384");
    for (int i = 2; i < argc; i++) {
        if (strcmp(argv[i], "-X") == 0 && i + 1 < argc)
            set_pair(conf, argv[++i]);
    }
}

static bool wanted(const char *topic, int argc, char **argv)
{
    bool named = false;
    for (int i = 2; i < argc; i++) {
        if (strcmp(argv[i], "-X") == 0) {
            i++;
        } else if (argv[i][0] == '-') {
            if (strcmp(argv[i] + 1, topic) == 0)
                return false;
        } else if (strcmp(argv[i], topic) == 0) {
            return true;
        } else {
            named = true;
        }
    }
    return !named && strncmp(topic, "cs.", 3) == 0;
}

/* A partition without a leader makes the whole dump fail: half an answer is none. */
static void list_partitions(struct dump *d, int argc, char **argv)
{
    const struct rd_kafka_metadata *m = NULL;
    const rd_kafka_resp_err_t e = rd_kafka_metadata(d->kafka, 1, NULL, &m, TIMEOUT_MS);
    if (e != RD_KAFKA_RESP_ERR_NO_ERROR)
        die(argv[1], rd_kafka_err2str(e));
    d->parts = rd_kafka_topic_partition_list_new(64);
    for (int t = 0; t < m->topic_cnt; t++) {
        const struct rd_kafka_metadata_topic *topic = &m->topics[t];
        if (!wanted(topic->topic, argc, argv))
            continue;
        if (topic->err != RD_KAFKA_RESP_ERR_NO_ERROR)
            die(topic->topic, rd_kafka_err2str(topic->err));
        for (int p = 0; p < topic->partition_cnt; p++)
            rd_kafka_topic_partition_list_add(d->parts, topic->topic, topic->partitions[p].id);
    }
    rd_kafka_metadata_destroy(m);
    rd_kafka_topic_partition_list_sort(d->parts, NULL, NULL);
}

static void find_ends(struct dump *d)
{
    d->goals = calloc((size_t)d->parts->cnt + 1, sizeof(*d->goals));
    if (d->goals == NULL)
        die("memory", "none");
    for (int i = 0; i < d->parts->cnt; i++) {
        rd_kafka_topic_partition_t *p = &d->parts->elems[i];
        const rd_kafka_resp_err_t e = rd_kafka_query_watermark_offsets(
            d->kafka, p->topic, p->partition, &p->offset, &d->goals[i].end, TIMEOUT_MS);
        if (e != RD_KAFKA_RESP_ERR_NO_ERROR)
            die(p->topic, rd_kafka_err2str(e));
        p->opaque = &d->goals[i];
        d->goals[i].reached = p->offset >= d->goals[i].end;
        d->open += !d->goals[i].reached;
    }
}

static void put_base64(const char *name, const void *bytes, size_t n)
{
    static const char digits[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
    const uint8_t *b = bytes;
    if (bytes == NULL) {
        printf(",\"%s\":null", name);
        return;
    }
    printf(",\"%s\":\"", name);
    for (size_t i = 0; i < n; i += 3) {
        const uint32_t v = (uint32_t)b[i] << 16 | (i + 1 < n ? (uint32_t)b[i + 1] << 8 : 0) |
                           (i + 2 < n ? b[i + 2] : 0);
        putchar_unlocked(digits[v >> 18]);
        putchar_unlocked(digits[v >> 12 & 63]);
        putchar_unlocked(i + 1 < n ? digits[v >> 6 & 63] : '=');
        putchar_unlocked(i + 2 < n ? digits[v & 63] : '=');
    }
    putchar('"');
}

static void put(const rd_kafka_message_t *m)
{
    rd_kafka_timestamp_type_t type = RD_KAFKA_TIMESTAMP_NOT_AVAILABLE;
    const int64_t ms = rd_kafka_message_timestamp(m, &type);
    printf("{\"topic\":\"%s\",\"partition\":%d,\"offset\":%lld,\"timestamp_ms\":%lld",
           rd_kafka_topic_name(m->rkt), (int)m->partition, (long long)m->offset, (long long)ms);
    put_base64("key", m->key, m->key_len);
    put_base64("value", m->payload, m->len);
    puts("}");
}

/* Nothing of the data: the group that is never joined may be somebody else's, and a broker that
 * went away is asked again until it is silent for too long. */
static bool harmless(rd_kafka_resp_err_t e)
{
    return e == RD_KAFKA_RESP_ERR_GROUP_AUTHORIZATION_FAILED || e == RD_KAFKA_RESP_ERR__TRANSPORT ||
           e == RD_KAFKA_RESP_ERR__ALL_BROKERS_DOWN;
}

static void take(struct dump *d, const rd_kafka_message_t *m)
{
    if (harmless(m->err))
        return;
    if (m->err != RD_KAFKA_RESP_ERR_NO_ERROR && m->err != RD_KAFKA_RESP_ERR__PARTITION_EOF)
        die(m->rkt != NULL ? rd_kafka_topic_name(m->rkt) : "Kafka", rd_kafka_message_errstr(m));
    if (m->rkt == NULL)
        return;
    const rd_kafka_topic_partition_t *p =
        rd_kafka_topic_partition_list_find(d->parts, rd_kafka_topic_name(m->rkt), m->partition);
    struct goal *goal = p == NULL ? NULL : p->opaque;
    if (goal == NULL || goal->reached)
        return;
    const bool eof = m->err == RD_KAFKA_RESP_ERR__PARTITION_EOF;
    if (!eof && m->offset < goal->end)
        put(m);
    if (m->offset + (eof ? 0 : 1) >= goal->end) {
        goal->reached = true;
        d->open--;
    }
}

int main(int argc, char **argv)
{
    struct dump d = {.kafka = NULL};
    char error[ERROR_ROOM];
    if (argc < 2 || argv[1][0] == '-')
        usage();
    rd_kafka_conf_t *conf = rd_kafka_conf_new();
    set_words(conf, argc, argv);
    d.kafka = rd_kafka_new(RD_KAFKA_CONSUMER, conf, error, sizeof(error));
    if (d.kafka == NULL)
        die("Kafka", error);
    rd_kafka_poll_set_consumer(d.kafka);
    list_partitions(&d, argc, argv);
    find_ends(&d);
    if (rd_kafka_assign(d.kafka, d.parts) != RD_KAFKA_RESP_ERR_NO_ERROR)
        die("Kafka", "the partitions cannot be assigned");
    while (d.open > 0) {
        rd_kafka_message_t *m = rd_kafka_consumer_poll(d.kafka, SILENCE_MS);
        if (m == NULL)
            die("Kafka", "nothing came for a minute, and there must be more");
        take(&d, m);
        rd_kafka_message_destroy(m);
    }
    rd_kafka_topic_partition_list_destroy(d.parts);
    rd_kafka_consumer_close(d.kafka);
    rd_kafka_destroy(d.kafka);
    free(d.goals);
    if (fflush(stdout) != 0 || ferror(stdout))
        die("the output", "cannot be written");
    return 0;
}
