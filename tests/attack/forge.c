/* This tool lets attack tests sign with a stolen key, write to any topic and read all topics.
 * SPDX-License-Identifier: Apache-2.0
 *
 *   forge id KEYFILE                      prints the key's id
 *   forge public KEYFILE                  prints the public key in hexadecimal
 *   forge seal KEYFILE TYPE               payload on stdin, envelope on stdout; FORGE_PASSPHRASE
 *   forge revision KEYFILE KIND           body on stdin, an administrator's signature on stdout
 *   forge send SERVERS TOPIC KEY N        value on stdin, "PARTITION OFFSET" on stdout; N is a
 *                                         partition, or -1 to choose it by the key
 *   forge partition SERVERS TOPIC KEY     prints the partition of a record with that key
 *   forge dump SERVERS [TOPIC...]         prints one "TOPIC PARTITION OFFSET KEY-HEX VALUE-HEX"
 *                                         line per record, up to the current end offsets
 *   forge proof INVITATION TOKEN CODE     prints the gateway's proof for a code in hexadecimal */
#include "adapter/kafka/kafka.h"
#include "base/hex.h"
#include "base/mem.h"
#include "codec/envelope.h"
#include "codec/message.h"
#include "model/ids.h"

#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { MAX_INPUT = 16 << 20, MAX_POSITIONS = 512, RECORDS = 500, POLL_MS = 200, FLUSH_MS = 15000 };

static enum cs_rc read_input(struct cs_buf *b, struct cs_err *err)
{
    uint8_t chunk[65536];
    for (size_t n; (n = fread(chunk, 1, sizeof(chunk), stdin)) > 0;)
        CS_TRY(cs_buf_add(b, chunk, n, err));
    return CS_OK;
}

static enum cs_rc run_id(char **a, int n, struct cs_err *err)
{
    CS_AUTO(cs_signing_key) key = NULL;
    (void)n;
    CS_TRY(cs_signing_key_load(a[0], NULL, &key, err));
    puts(cs_signing_key_id(key));
    return CS_OK;
}

static enum cs_rc run_public(char **a, int n, struct cs_err *err)
{
    CS_AUTO(cs_signing_key) key = NULL;
    char hex[2 * CS_ED25519_PUBLIC + 1];
    (void)n;
    CS_TRY(cs_signing_key_load(a[0], NULL, &key, err));
    cs_hex_encode(cs_signing_key_public(key), CS_ED25519_PUBLIC, hex);
    puts(hex);
    return CS_OK;
}

static enum cs_rc run_seal(char **a, int n, struct cs_err *err)
{
    CS_AUTO(cs_signing_key) key = NULL;
    CS_AUTO(cs_arena) arena = cs_arena_new(MAX_INPUT);
    CS_AUTO_BUF in = CS_BUF_INIT(MAX_INPUT);
    struct cs_bytes out;
    (void)n;
    CS_TRY(cs_signing_key_load(a[0], getenv("FORGE_PASSPHRASE"), &key, err));
    CS_TRY(read_input(&in, err));
    const struct cs_payload p = {.type = a[1], .bytes = cs_buf_view(&in)};
    CS_TRY(cs_envelope_seal(key, &p, 1, arena, &out, err));
    fwrite(out.ptr, 1, out.len, stdout);
    return CS_OK;
}

static enum cs_rc run_revision(char **a, int n, struct cs_err *err)
{
    CS_AUTO(cs_signing_key) key = NULL;
    CS_AUTO_BUF in = CS_BUF_INIT(MAX_INPUT);
    uint8_t sig[CS_ED25519_SIGNATURE];
    (void)n;
    CS_TRY(cs_signing_key_load(a[0], NULL, &key, err));
    CS_TRY(read_input(&in, err));
    cs_revision_sign(key, a[1], cs_buf_view(&in), sig);
    fwrite(sig, 1, sizeof(sig), stdout);
    return CS_OK;
}

static enum cs_rc run_proof(char **a, int n, struct cs_err *err)
{
    char code[9];
    uint8_t proof[32];
    char hex[65];
    (void)n;
    CS_TRY(cs_code_canonical(a[2], code, err));
    CS_TRY(cs_decision_proof(a[0], a[1], code, proof, err));
    cs_hex_encode(proof, sizeof(proof), hex);
    puts(hex);
    return CS_OK;
}

struct sent {
    enum cs_rc rc;
    int64_t offset;
    atomic_bool done;
};

static void done(void *ctx, enum cs_rc rc, int64_t offset, const char *detail)
{
    struct sent *s = ctx;
    (void)detail;
    s->rc = rc;
    s->offset = offset;
    atomic_store(&s->done, true);
}

static enum cs_rc run_send(char **a, int n, struct cs_err *err)
{
    CS_AUTO(cs_kafka_producer) producer = NULL;
    CS_AUTO_BUF in = CS_BUF_INIT(MAX_INPUT);
    const struct cs_kafka_options o = {.bootstrap = a[0], .client_id = "attacker"};
    struct sent sent = {.rc = CS_RETRY};
    struct cs_record r = {.topic = a[1], .partition = atoi(a[3]), .key = cs_bytes_str(a[2])};
    int partitions = 0;
    (void)n;
    CS_TRY(read_input(&in, err));
    CS_TRY(cs_kafka_producer_open(&o, &producer, err));
    const struct cs_bus_producer *port = cs_kafka_producer_port(producer);
    CS_TRY(port->partitions(port->self, r.topic, &partitions, err));
    if (r.partition < 0)
        r.partition = cs_partition_of(a[2], partitions);
    r.value = cs_buf_view(&in);
    CS_TRY(port->send(port->self, &r, done, &sent, err));
    CS_TRY(port->flush(port->self, FLUSH_MS, err));
    if (!atomic_load(&sent.done) || sent.rc != CS_OK)
        return cs_err_set(err, CS_RETRY, "Kafka did not take it");
    printf("%d %lld\n", r.partition, (long long)sent.offset);
    return CS_OK;
}

static enum cs_rc run_partition(char **a, int n, struct cs_err *err)
{
    CS_AUTO(cs_kafka_producer) producer = NULL;
    const struct cs_kafka_options o = {.bootstrap = a[0], .client_id = "attacker"};
    int partitions = 0;
    (void)n;
    CS_TRY(cs_kafka_producer_open(&o, &producer, err));
    const struct cs_bus_producer *port = cs_kafka_producer_port(producer);
    CS_TRY(port->partitions(port->self, a[1], &partitions, err));
    printf("%d\n", cs_partition_of(a[2], partitions));
    return CS_OK;
}

/* --- dump ---------------------------------------------------------------------------------------
 */

struct dump {
    char names[MAX_POSITIONS][128];
    struct cs_bus_position positions[MAX_POSITIONS];
    int64_t ends[MAX_POSITIONS];
    size_t n;
    char **wanted;
    int n_wanted;
};

static void add_topic(void *ctx, const char *topic, int partitions)
{
    struct dump *d = ctx;
    bool wanted = d->n_wanted == 0;
    for (int i = 0; i < d->n_wanted; i++)
        wanted = wanted || strcmp(d->wanted[i], topic) == 0;
    for (int p = 0; wanted && p < partitions && d->n < MAX_POSITIONS; p++) {
        snprintf(d->names[d->n], sizeof(d->names[0]), "%.127s", topic);
        d->positions[d->n] = (struct cs_bus_position){
            .topic = d->names[d->n], .partition = p, .start = CS_BUS_BEGINNING};
        d->n++;
    }
}

static void put_hex(struct cs_bytes b)
{
    for (size_t i = 0; i < b.len; i++)
        printf("%02x", b.ptr[i]);
}

static void put_record(struct dump *d, const struct cs_record *r)
{
    printf("%s\t%d\t%lld\t", r->topic, r->partition, (long long)r->offset);
    put_hex(r->key);
    putchar('\t');
    put_hex(r->value);
    putchar('\n');
    for (size_t i = 0; i < d->n; i++) {
        if (d->positions[i].partition == r->partition && strcmp(d->names[i], r->topic) == 0 &&
            r->offset + 1 >= d->ends[i])
            d->ends[i] = 0;
    }
}

static bool complete(const struct dump *d)
{
    for (size_t i = 0; i < d->n; i++) {
        if (d->ends[i] > 0)
            return false;
    }
    return true;
}

static enum cs_rc read_all(struct dump *d, const struct cs_bus_consumer *port, struct cs_err *err)
{
    static struct cs_record records[RECORDS];
    size_t n = 0;
    for (size_t i = 0; i < d->n; i++) {
        int64_t low = 0;
        CS_TRY(port->watermarks(port->self, d->names[i], d->positions[i].partition, &low,
                                &d->ends[i], err));
        if (low >= d->ends[i])
            d->ends[i] = 0;
    }
    while (!complete(d)) {
        CS_TRY(port->poll(port->self, records, RECORDS, POLL_MS, &n, err));
        for (size_t i = 0; i < n; i++)
            put_record(d, &records[i]);
    }
    return CS_OK;
}

static enum cs_rc run_dump(char **a, int n, struct cs_err *err)
{
    static struct dump d;
    CS_AUTO(cs_kafka_consumer) consumer = NULL;
    const struct cs_kafka_options o = {.bootstrap = a[0], .client_id = "attacker"};
    d.wanted = a + 1;
    d.n_wanted = n - 1;
    CS_TRY(cs_kafka_topics(&o, "cs.", add_topic, &d, err));
    CS_TRY(cs_kafka_consumer_assign(&o, d.positions, d.n, &consumer, err));
    return read_all(&d, cs_kafka_consumer_port(consumer), err);
}

static const struct {
    const char *name;
    int least; /* arguments */
    enum cs_rc (*run)(char **a, int n, struct cs_err *err);
} verbs[] = {{"id", 1, run_id},       {"public", 1, run_public},
             {"seal", 2, run_seal},   {"revision", 2, run_revision},
             {"proof", 3, run_proof}, {"send", 4, run_send},
             {"dump", 1, run_dump},   {"partition", 3, run_partition}};

int main(int argc, char **argv)
{
    struct cs_err err = {0};
    for (size_t i = 0; i < sizeof(verbs) / sizeof(verbs[0]); i++) {
        if (argc < 2 || strcmp(argv[1], verbs[i].name) != 0 || argc - 2 < verbs[i].least)
            continue;
        if (verbs[i].run(argv + 2, argc - 2, &err) == CS_OK)
            return 0;
        fprintf(stderr, "forge %s: %s\n", argv[1], err.msg);
        return 1;
    }
    fprintf(stderr, "forge: see the head of forge.c\n");
    return 64;
}
