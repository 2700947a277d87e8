/* Times the individual steps of a signature, for bench/run latency. Each command prints the
 * milliseconds of N runs.
 * SPDX-License-Identifier: Apache-2.0 */

/* "sign MODULE TOKEN PINFILE LABEL N" times C_SignInit and C_Sign on an open session.
 *
 * "kafka BOOTSTRAP TOPIC N" sends a record and reads it back, one at a time.
 *
 * "commit SOCKET N" times one small durable transaction. */
#include "adapter/kafka/kafka.h"
#include "adapter/mariadb/mariadb.h"
#include "base/file.h"

#include <dlfcn.h>
#include <p11-kit/pkcs11.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

static double now_ms(void)
{
    struct timespec t;
    clock_gettime(CLOCK_MONOTONIC, &t);
    return (double)t.tv_sec * 1000 + (double)t.tv_nsec / 1000000;
}

static void print_elapsed(double began)
{
    printf("%.4f\n", now_ms() - began);
}

struct token {
    CK_FUNCTION_LIST_PTR f;
    CK_SESSION_HANDLE session;
    CK_OBJECT_HANDLE key;
    CK_KEY_TYPE type;
};

static bool is_token(const struct token *t, CK_SLOT_ID slot, const char *label)
{
    CK_TOKEN_INFO info;
    return t->f->C_GetTokenInfo(slot, &info) == CKR_OK &&
           strncmp((const char *)info.label, label, strlen(label)) == 0;
}

static bool log_in(struct token *t, const char *label, struct cs_buf *pin)
{
    CK_SLOT_ID slots[16];
    CK_ULONG n = 16;
    if (t->f->C_GetSlotList(CK_TRUE, slots, &n) != CKR_OK)
        return false;
    for (CK_ULONG i = 0; i < n; i++) {
        if (is_token(t, slots[i], label))
            return t->f->C_OpenSession(slots[i], CKF_SERIAL_SESSION, NULL, NULL, &t->session) ==
                       CKR_OK &&
                   t->f->C_Login(t->session, CKU_USER, pin->ptr, pin->len) == CKR_OK;
    }
    return false;
}

static bool find_key(struct token *t, char *label)
{
    CK_OBJECT_CLASS private = CKO_PRIVATE_KEY;
    CK_ATTRIBUTE want[] = {{CKA_CLASS, &private, sizeof(private)},
                           {CKA_LABEL, label, strlen(label)}};
    CK_ATTRIBUTE type = {CKA_KEY_TYPE, &t->type, sizeof(t->type)};
    CK_ULONG n = 0;
    return t->f->C_FindObjectsInit(t->session, want, 2) == CKR_OK &&
           t->f->C_FindObjects(t->session, &t->key, 1, &n) == CKR_OK && n == 1 &&
           t->f->C_FindObjectsFinal(t->session) == CKR_OK &&
           t->f->C_GetAttributeValue(t->session, t->key, &type, 1) == CKR_OK;
}

static enum cs_rc sign(char **v, long n, struct cs_err *err)
{
    struct token t = {0};
    CS_AUTO_BUF pin = CS_BUF_INIT(256);
    union {
        void *symbol;
        CK_C_GetFunctionList get;
    } u = {.symbol = NULL};
    void *module = dlopen(v[0], RTLD_NOW | RTLD_LOCAL);
    if (module != NULL)
        u.symbol = dlsym(module, "C_GetFunctionList");
    CS_TRY(cs_file_read(v[2], &pin, err));
    while (pin.len > 0 && pin.ptr[pin.len - 1] == '\n')
        pin.len--;
    if (u.symbol == NULL || u.get(&t.f) != CKR_OK || t.f->C_Initialize(NULL) != CKR_OK ||
        !log_in(&t, v[1], &pin) || !find_key(&t, v[3]))
        return cs_err_set(err, CS_INVALID, "no key '%s' on token '%s'", v[3], v[1]);
    CK_BYTE in[51] = {0x30, 0x31, 0x30, 0x0d, 0x06, 0x09, 0x60, 0x86, 0x48, 0x01,
                      0x65, 0x03, 0x04, 0x02, 0x01, 0x05, 0x00, 0x04, 0x20};
    CK_MECHANISM rsa = {CKM_RSA_PKCS, NULL, 0};
    CK_MECHANISM ec = {CKM_ECDSA, NULL, 0};
    for (long i = 0; i < n; i++) {
        CK_BYTE out[1024];
        CK_ULONG out_len = sizeof(out);
        const double began = now_ms();
        const bool is_rsa = t.type == CKK_RSA;
        if (t.f->C_SignInit(t.session, is_rsa ? &rsa : &ec, t.key) != CKR_OK ||
            t.f->C_Sign(t.session, is_rsa ? in : in + 19, is_rsa ? sizeof(in) : 32, out,
                        &out_len) != CKR_OK)
            return cs_err_set(err, CS_INVALID, "C_Sign failed");
        print_elapsed(began);
    }
    return CS_OK;
}

/* Sends one record and waits until the consumer at the end of the topic receives it. */
static enum cs_rc round_trip(const struct cs_bus_producer *out, const struct cs_bus_consumer *in,
                             const char *topic, struct cs_err *err)
{
    struct cs_record got[4];
    size_t n = 0;
    const struct cs_record r = {.topic = topic,
                                .partition = 0,
                                .key = cs_bytes_str("k"),
                                .value = cs_bytes_str("about as much as nothing")};
    CS_TRY(out->send(out->self, &r, NULL, NULL, err));
    for (int i = 0; n == 0 && i < 10; i++)
        CS_TRY(in->poll(in->self, got, 4, 1000, &n, err));
    return n > 0 ? CS_OK : cs_err_set(err, CS_RETRY, "nothing came back");
}

static enum cs_rc kafka(char **v, long n, struct cs_err *err)
{
    const struct cs_kafka_options o = {.bootstrap = v[0], .client_id = "bench"};
    const struct cs_kafka_topic t = {
        .name = v[1], .partitions = 1, .replication = 1, .min_insync = 1, .retention_ms = 3600000};
    const struct cs_bus_position p = {.topic = v[1], .start = CS_BUS_END};
    CS_AUTO(cs_kafka_producer) producer = NULL;
    CS_AUTO(cs_kafka_consumer) consumer = NULL;
    struct cs_record got[4];
    bool created = false;
    size_t some = 0;
    CS_TRY(cs_kafka_topic_apply(&o, &t, &created, err));
    CS_TRY(cs_kafka_producer_open(&o, &producer, err));
    CS_TRY(cs_kafka_consumer_assign(&o, &p, 1, &consumer, err));
    const struct cs_bus_producer *out = cs_kafka_producer_port(producer);
    const struct cs_bus_consumer *in = cs_kafka_consumer_port(consumer);
    CS_TRY(in->poll(in->self, got, 4, 2000, &some, err)); /* moves the consumer to the end */
    for (long i = -5; i < n; i++) {                       /* five warm-up runs */
        const double began = now_ms();
        CS_TRY(round_trip(out, in, v[1], err));
        if (i >= 0)
            print_elapsed(began);
    }
    return CS_OK;
}

static enum cs_rc commit(char **v, long n, struct cs_err *err)
{
    const struct cs_db_options o = {
        .socket = v[0], .user = "root", .password = "", .host = "", .database = "mysql"};
    const struct cs_value row[] = {CS_VI(1), CS_VT("about as much as nothing")};
    CS_AUTO(cs_db) db = NULL;
    CS_TRY(cs_db_open(&o, &db, err));
    CS_TRY(cs_db_exec_once(db, "CREATE DATABASE IF NOT EXISTS bench", err));
    CS_TRY(cs_db_exec_once(
        db, "CREATE TABLE IF NOT EXISTS bench.commits(n INT, t TEXT) ENGINE=InnoDB", err));
    for (long i = 0; i < n; i++) {
        const double began = now_ms();
        CS_TRY(cs_db_begin(db, err));
        CS_TRY(cs_db_exec(db, "INSERT INTO bench.commits VALUES(?,?)", row, 2, NULL, err));
        CS_TRY(cs_db_commit(db, err));
        print_elapsed(began);
    }
    return cs_db_exec_once(db, "DROP DATABASE bench", err);
}

int main(int argc, char **argv)
{
    struct cs_err err = {0};
    enum cs_rc rc = CS_INVALID;
    const long n = argc > 2 ? strtol(argv[argc - 1], NULL, 10) : 0;
    cs_err_set(&err, rc, "usage: bench-parts sign|kafka|commit ... N");
    if (argc == 7 && strcmp(argv[1], "sign") == 0)
        rc = sign(argv + 2, n, &err);
    else if (argc == 5 && strcmp(argv[1], "kafka") == 0)
        rc = kafka(argv + 2, n, &err);
    else if (argc == 4 && strcmp(argv[1], "commit") == 0)
        rc = commit(argv + 2, n, &err);
    if (rc == CS_OK)
        return 0;
    fprintf(stderr, "bench-parts: %s\n", err.msg);
    return 1;
}
