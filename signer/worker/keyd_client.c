/* Speaks with keyd; see keyd_client.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "keyd_client.h"

#include "base/clock.h"
#include "base/failpoint.h"
#include "base/file.h"
#include "base/guard.h"
#include "base/log.h"
#include "base/mem.h"
#include "codec/field.h"
#include "codec/message.h"
#include "crypto/hash.h"
#include "keyd_launch.h"
#include "keyd_registries.h"
#include "keyd_socket.h"
#include "model/ids.h"
#include "sandbox/sandbox.h"

#include "proto/signer_internal.pb-c.h"

#include <poll.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

enum {
    MAX_ANSWER = 1 << 20,
    ARENA = 96 << 20,
    ACK_MS = 15000,
    KEYD_LINKS = 16,
    SEEN_KEYS = 64,
    FILE_LOAD = 64, /* in hashes: nobody knows how long a file takes */
    HASHES_MS = 5000,
    LEASE_WAIT_MS = 15000, /* how long keyd may hold signatures without a usable lease */
    LEASE_RETRY_US = 100000,
    MAKING_MS = 180000, /* a small token looks for primes for a while */
    READ_MIB_PER_SECOND = 4
};

enum { KEYD_ANNOUNCE, KEYD_SIGN, KEYD_ENDS };

struct cs_metric keyd_client_metrics[] = {
    [KEYD_ANNOUNCE] =
        {"cs_signer_announce_seconds",
         CS_SECONDS,
         {NULL},
         "Time from requesting a signing operation until Kafka acknowledges its write-ahead "
         "record. It includes verifying the evidence and hashing the artifact.",
         NULL},
    [KEYD_SIGN] = {"cs_signer_token_seconds",
                   CS_SECONDS,
                   {"result"},
                   "Time for the key daemon's C_Sign call and the verification of its result.",
                   NULL},
    [KEYD_ENDS] = {"cs_signer_key_daemon_ends_total",
                   CS_COUNTER,
                   {NULL},
                   "Restarts of key daemons that exited or were terminated.",
                   NULL},
    {NULL, CS_GAUGE, {NULL}, NULL, NULL}};

/* One keyd. */
struct link {
    pthread_mutex_t turn; /* held by who waits next: nobody who comes back overtakes it */
    pthread_mutex_t lock; /* guards what is below; one question at a time */
    struct cs_child child;
    int sock;
    uint64_t boot;      /* counts this keyd's starts: what belongs to an ended one is over */
    bool proven;        /* this keyd has had its token: the PIN is right */
    uint64_t registry;  /* the newest registry version that this keyd was sent */
    uint64_t announced; /* announcements that were sent, of all boots */
    /* Guarded by the client's lock: */
    uint64_t settled; /* the first so many of them arrived, or their boot is over */
    unsigned load;    /* of what is in hand */
};

/* One use of a key, on its thread's stack. */
struct use {
    struct use *next; /* in hand */
    struct keyd_client *c;
    struct link *l;
    const struct keyd_job *job; /* the first one names them all */
    size_t n_jobs;
    struct cs_arena *a;
    int partition;
    uint64_t boot;  /* of the keyd that announced it */
    uint64_t place; /* of its announcement among the link's */
    const Cs__Signer__KeydAnswer *started;
    keyd_keeper *keep; /* one of these two */
    keyd_carrier *carry;
    void *ctx;
    int64_t longer_ms; /* that the token may take */
    int64_t token_us;  /* that it took */
};

struct keyd_client {
    struct keyd_client_options o;
    pthread_mutex_t lock; /* guards in_hand, seen, and what each link has in hand */
    struct use *in_hand;
    pthread_cond_t settled;      /* an announcement */
    uint8_t seen[SEEN_KEYS][32]; /* label and public half of keys that the token has */
    size_t n_seen;
    int64_t hashes_until_ms; /* monotonic: so long the last link is left to hash requests */
    atomic_llong pace_us;    /* of one signature, lately */
    pthread_mutex_t pin;     /* one keyd at a time tries the PIN; taken before a link's lock */
    struct link links[KEYD_LINKS];
    size_t n_links;
};

static void take_turn(struct link *l)
{
    pthread_mutex_lock(&l->turn);
    pthread_mutex_lock(&l->lock);
    pthread_mutex_unlock(&l->turn);
}

static void end_keyd(struct link *l)
{
    if (l->sock >= 0) {
        close(l->sock);
        cs_metric_add(&keyd_client_metrics[KEYD_ENDS], CS_NO_LABEL, 1);
    }
    l->sock = -1;
    l->boot++;
    l->proven = false;
    l->registry = 0;
    cs_child_kill(&l->child);
}

/* The service sends nothing between two requests, so any event means that it has closed the
 * connection. Noticing that here saves the first job after a restart from a retry. */
static enum cs_rc connect_keyd(const struct keyd_client *c, struct link *l, struct cs_err *err)
{
    struct pollfd closed = {.fd = l->sock, .events = POLLIN};
    if (l->sock >= 0 && poll(&closed, 1, 0) > 0)
        end_keyd(l);
    return l->sock >= 0 ? CS_OK : keyd_socket_connect(c->o.socket, c->o.pool, &l->sock, err);
}

static enum cs_rc begin_keyd(const struct keyd_client *c, struct link *l, struct cs_err *err)
{
    const struct keyd_command command = {.path = c->o.path,
                                         .argv = c->o.argv,
                                         .environment = c->o.environment,
                                         .init_args = c->o.init_args};
    int pair[2];
    if (c->o.socket != NULL)
        return connect_keyd(c, l, err);
    if (l->sock >= 0)
        return CS_OK;
    if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, pair) != 0)
        return cs_err_set(err, CS_RETRY, "cannot create a socket pair for the key daemon");
    const enum cs_rc rc = keyd_launch_spawn(&command, pair[1], &l->child, err);
    close(pair[1]);
    if (rc != CS_OK)
        close(pair[0]);
    else
        l->sock = pair[0];
    return rc;
}

enum cs_rc keyd_client_open(const struct keyd_client_options *o, struct keyd_client **out,
                            struct cs_err *err)
{
    struct keyd_client *c = cs_calloc(1, sizeof(*c));
    enum cs_rc rc = CS_OK;
    if (c == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    c->o = *o;
    c->n_links = o->processes == 0 ? 1 : o->processes < KEYD_LINKS ? o->processes : KEYD_LINKS;
    pthread_mutex_init(&c->lock, NULL);
    pthread_mutex_init(&c->pin, NULL);
    pthread_cond_init(&c->settled, NULL);
    for (size_t i = 0; i < c->n_links; i++) {
        c->links[i].sock = -1;
        pthread_mutex_init(&c->links[i].turn, NULL);
        pthread_mutex_init(&c->links[i].lock, NULL);
    }
    /* The service may start later than the worker, so each connection waits for its first use. */
    for (size_t i = 0; rc == CS_OK && o->socket == NULL && i < c->n_links; i++)
        rc = begin_keyd(c, &c->links[i], err);
    if (rc != CS_OK) {
        keyd_client_close(c);
        return rc;
    }
    *out = c;
    return CS_OK;
}

void keyd_client_close(struct keyd_client *c)
{
    if (c == NULL)
        return;
    for (size_t i = 0; i < c->n_links; i++) {
        end_keyd(&c->links[i]);
        pthread_mutex_destroy(&c->links[i].turn);
        pthread_mutex_destroy(&c->links[i].lock);
    }
    pthread_mutex_destroy(&c->lock);
    pthread_mutex_destroy(&c->pin);
    pthread_cond_destroy(&c->settled);
    cs_free(c);
}

void keyd_client_freep(struct keyd_client **c)
{
    keyd_client_close(*c);
    *c = NULL;
}

size_t keyd_client_count(const struct keyd_client *c)
{
    return c->n_links;
}

/* Whether they have a job in common. */
static bool overlap(const struct use *a, const struct use *b)
{
    for (size_t i = 0; i < a->n_jobs; i++) {
        for (size_t k = 0; k < b->n_jobs; k++) {
            if (strcmp(a->job[i].job_id, b->job[k].job_id) == 0 &&
                strcmp(a->job[i].item_id, b->job[k].item_id) == 0)
                return true;
        }
    }
    return false;
}

static bool is_of_hashes(const struct use *u)
{
    return u->job->artifact < 0;
}

static unsigned load_of(const struct use *u)
{
    return is_of_hashes(u) ? (unsigned)u->n_jobs : FILE_LOAD;
}

/* The one with the least in hand: a long file holds up nobody else where there are several. While
 * hash requests come, files leave one of them alone. */
static struct link *choose_link(struct keyd_client *c, const struct use *u)
{
    const int64_t now = cs_monotonic_ms();
    const bool hashes = is_of_hashes(u);
    const size_t n = c->n_links - (!hashes && now < c->hashes_until_ms ? 1 : 0);
    struct link *least = &c->links[hashes ? n - 1 : 0];
    for (size_t i = 0; i < n; i++) {
        if (c->links[i].load < least->load)
            least = &c->links[i];
    }
    if (hashes)
        c->hashes_until_ms = now + HASHES_MS;
    return least;
}

/* A job that came twice at once would be two uses. */
static enum cs_rc take_in_hand(struct keyd_client *c, struct use *u, struct cs_err *err)
{
    enum cs_rc rc = CS_OK;
    pthread_mutex_lock(&c->lock);
    for (const struct use *o = c->in_hand; rc == CS_OK && o != NULL; o = o->next) {
        if (CS_GUARD("keyd-client-in-hand") && overlap(o, u))
            rc = cs_err_code(err, CS_RETRY, "keyd.in_hand", "this job is already in progress");
    }
    if (rc == CS_OK) {
        u->l = choose_link(c, u);
        u->l->load += load_of(u);
        u->next = c->in_hand;
        c->in_hand = u;
    }
    pthread_mutex_unlock(&c->lock);
    return rc;
}

static void put_down(struct keyd_client *c, struct use *u)
{
    pthread_mutex_lock(&c->lock);
    struct use **at = &c->in_hand;
    while (*at != u)
        at = &(*at)->next;
    *at = u->next;
    u->l->load -= load_of(u);
    pthread_mutex_unlock(&c->lock);
}

/* --- questions ----------------------------------------------------------------------------------
 */

/* The token's time, and that of reading the artifact. A keyd that is still silent then is ended:
 * its next start is a new boot, and a use that was announced but never finished stays within what
 * the audit expects (completed <= C_Sign <= started). */
static int64_t allowance_ms(const struct keyd_client *c, const int *fds)
{
    struct stat st;
    int64_t size = 0;
    for (size_t i = 0; fds != NULL && i < CS_FRAME_FDS; i++)
        size += fds[i] > 0 && fstat(fds[i], &st) == 0 ? (int64_t)st.st_size : 0;
    return c->o.timeout_ms + size / ((READ_MIB_PER_SECOND << 20) / 1000);
}

static enum cs_rc converse(const struct use *u, struct cs_bytes question, const int *fds,
                           struct cs_buf *answer, struct cs_err *err)
{
    const struct keyd_client *c = u->c;
    struct link *l = u->l;
    const int64_t deadline = cs_monotonic_ms() + allowance_ms(c, fds) + u->longer_ms;
    enum cs_rc rc = cs_frame_send_by(l->sock, question, fds, deadline, err);
    if (rc == CS_OK)
        rc = cs_frame_receive_by(l->sock, deadline, answer, err);
    if (rc == CS_OK)
        return CS_OK;
    const bool hangs = strcmp(err->code, "frame.deadline") == 0;
    cs_log_error(hangs ? "keyd.hangs" : "keyd.gone", CS_KERR(err));
    end_keyd(l);
    if (hangs)
        return cs_err_code(err, CS_RETRY, "keys.timeout",
                           "the HSM did not respond within %lld s (keyd.timeout); the signer is "
                           "restarting the key daemon",
                           (long long)c->o.timeout_ms / 1000);
    return cs_err_code(err, CS_RETRY, "keyd.gone",
                       "the key daemon exited; the signer is restarting it");
}

/* Under the link's lock. */
static enum cs_rc ask(const struct use *u, const Cs__Signer__KeydRequest *q, const int *fds,
                      const Cs__Signer__KeydAnswer **out, struct cs_err *err)
{
    CS_AUTO_BUF bytes = CS_BUF_INIT(MAX_ANSWER);
    struct ProtobufCMessage *m = NULL;
    struct cs_bytes question;
    Cs__Signer__KeydRequest request = *q;
    uint64_t registry = u->l->registry;
    CS_TRY(keyd_registries_attach(u->c->o.live, &registry, &request, u->a, err));
    CS_TRY(cs_message_pack(&request.base, u->a, &question, err));
    CS_TRY(converse(u, question, fds, &bytes, err));
    u->l->registry = registry;
    const void *copy = cs_arena_memdup(u->a, bytes.ptr, bytes.len);
    CS_TRY(cs_message_unpack(&cs__signer__keyd_answer__descriptor, cs_bytes(copy, bytes.len), u->a,
                             &m, err));
    *out = (const Cs__Signer__KeydAnswer *)m;
    const Cs__Common__Failure *f = (*out)->failure;
    if ((*out)->rc == CS_OK)
        return CS_OK;
    return cs_err_code(err, (enum cs_rc)(*out)->rc, f == NULL ? "keyd.failed" : f->code, "%.400s",
                       f == NULL ? "no reason given" : f->message);
}

/* --- a use --------------------------------------------------------------------------------------
 */

/* Under the link's lock, with the answer that numbered it: what keyd says leaves in the order of
 * its numbers. */
static enum cs_rc say(const struct use *u, const char *type, const ProtobufCBinaryData *sealed,
                      struct cs_publishing **out, struct cs_err *err)
{
    const struct cs_publication e = {.topic = "cs.results",
                                     .key = u->job->request_id,
                                     .sealed_type = type,
                                     .sealed = cs_bytes(sealed->data, sealed->len),
                                     .sealed_partition = u->partition};
    const enum cs_rc rc = cs_publish_begin(u->c->o.publisher, &e, out, err);
    if (rc != CS_OK)
        end_keyd(u->l); /* the number is taken */
    return rc;
}

/* The event reaches Kafka, or keyd's boot ends here. A failed one is not sent again: those behind
 * it would be overtaken. */
static enum cs_rc arrives(const struct use *u, struct cs_publishing *under_way, struct cs_err *err)
{
    struct cs_err why = {0};
    if (cs_publish_end(under_way, ACK_MS, &why) == CS_OK)
        return CS_OK;
    cs_log_warn("keyd.unpublished", CS_KS("request", u->job->request_id), CS_KERR(&why));
    take_turn(u->l);
    if (u->l->boot == u->boot)
        end_keyd(u->l);
    pthread_mutex_unlock(&u->l->lock);
    return cs_err_code(err, CS_RETRY, "kafka.unreachable",
                       "Kafka did not acknowledge the write-ahead record of the signing operation");
}

/* The same for an announcement, and for all before it: they may go to other partitions, and a key
 * is used only when Kafka has every lower number of its boot. One that is lost has ended the boot.
 */
static enum cs_rc arrives_in_turn(const struct use *u, struct cs_publishing *under_way,
                                  struct cs_err *err)
{
    const enum cs_rc rc = arrives(u, under_way, err);
    pthread_mutex_lock(&u->c->lock);
    while (CS_GUARD("keyd-client-in-turn") && u->l->settled != u->place)
        pthread_cond_wait(&u->c->settled, &u->c->lock);
    u->l->settled++;
    pthread_cond_broadcast(&u->c->settled);
    pthread_mutex_unlock(&u->c->lock);
    return rc;
}

static Cs__Signer__KeydRequest question(const struct use *u, Cs__Signer__KeydRequest__Kind kind)
{
    Cs__Signer__KeydRequest q = CS__SIGNER__KEYD_REQUEST__INIT;
    const struct keyd_client_options *o = &u->c->o;
    q.kind = kind;
    q.request_id = cs_field_text(u->job->request_id);
    q.job_id = cs_field_text(u->job->job_id);
    q.item_id = cs_field_text(u->job->item_id);
    q.partition = u->partition;
    q.lease = cs_field_data(o->lease(o->lease_ctx, u->a));
    return q;
}

/* Locks the link. What a wrong PIN leaves behind keeps every other keyd from trying it too: so the
 * first answer of one is waited for before another may ask. Whether it is the first one. */
static bool lock_for_first(const struct use *u)
{
    take_turn(u->l);
    if (u->l->proven)
        return false;
    pthread_mutex_unlock(&u->l->lock); /* the order of the two locks */
    pthread_mutex_lock(&u->c->pin);
    take_turn(u->l);
    return true;
}

/* Asked after the lease was taken: what was canceled before that is not signed any more. */
static enum cs_rc still_wanted(const struct use *u, struct cs_err *err)
{
    const struct keyd_client_options *o = &u->c->o;
    for (size_t i = 0; o->canceled != NULL && i < u->n_jobs; i++) {
        if (o->canceled(o->lease_ctx, u->job[i].job_id))
            return cs_err_code(err, CS_DENIED, "job.canceled", "the request was canceled");
    }
    return CS_OK;
}

/* The artifact, and what it rests on. */
static enum cs_rc add_evidence(const struct use *u, Cs__Signer__KeydRequest *q, struct cs_err *err)
{
    const struct keyd_job *job = u->job;
    q->bundle = cs_field_data(job->bundle);
    q->carried = (uint32_t)job->carried;
    q->manifest = cs_field_data(job->manifest);
    q->made = cs_arena_alloc(u->a, (job->n_made + 1) * sizeof(*q->made));
    if (q->made == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    for (size_t i = 0; i < job->n_made; i++)
        q->made[q->n_made++] = cs_field_data(job->made[i]);
    return CS_OK;
}

/* Each with evidence of its own. */
static enum cs_rc add_several(const struct use *u, Cs__Signer__KeydRequest *q, struct cs_err *err)
{
    Cs__Signer__KeydRequest *all = cs_arena_alloc(u->a, u->n_jobs * sizeof(*all));
    q->several = cs_arena_alloc(u->a, u->n_jobs * sizeof(*q->several));
    if (all == NULL || q->several == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    for (size_t i = 0; i < u->n_jobs; i++) {
        cs__signer__keyd_request__init(&all[i]);
        all[i].bundle = cs_field_data(u->job[i].bundle);
        all[i].carried = (uint32_t)u->job[i].carried;
        all[i].request_id = cs_field_text(u->job[i].request_id);
        all[i].job_id = cs_field_text(u->job[i].job_id);
        all[i].item_id = cs_field_text(u->job[i].item_id);
        q->several[q->n_several++] = &all[i];
    }
    return CS_OK;
}

static enum cs_rc announce(struct use *u, struct cs_err *err)
{
    const Cs__Signer__KeydAnswer *started = NULL;
    const int fds[CS_FRAME_FDS] = {u->job->artifact, u->job->current > 0 ? u->job->current : -1};
    struct cs_publishing *under_way = NULL;
    const bool first = lock_for_first(u);
    Cs__Signer__KeydRequest q = question(u, CS__SIGNER__KEYD_REQUEST__KIND__SIGN);
    enum cs_rc rc = u->n_jobs > 1 ? add_several(u, &q, err) : add_evidence(u, &q, err);
    if (rc == CS_OK)
        rc = still_wanted(u, err);
    if (rc == CS_OK)
        rc = begin_keyd(u->c, u->l, err);
    if (rc == CS_OK)
        rc = ask(u, &q, fds, &started, err);
    u->l->proven = u->l->proven || rc == CS_OK;
    u->boot = u->l->boot;
    u->started = started;
    CS_FAILPOINT("signer.started.before_publish");
    if (rc == CS_OK && CS_GUARD("signing-started-wait"))
        rc = say(u, "cs.results.SigningStarted", &started->started, &under_way, err);
    if (under_way != NULL)
        u->place = u->l->announced++;
    pthread_mutex_unlock(&u->l->lock);
    if (first)
        pthread_mutex_unlock(&u->c->pin);
    if (under_way != NULL)
        rc = arrives_in_turn(u, under_way, err);
    if (rc == CS_OK)
        CS_FAILPOINT("signer.started.acknowledged");
    return rc;
}

static enum cs_rc sign(struct use *u, const Cs__Signer__KeydRequest *q,
                       const Cs__Signer__KeydAnswer **made, struct cs_err *err)
{
    const int64_t began = cs_monotonic_us();
    const enum cs_rc rc = ask(u, q, NULL, made, err);
    u->token_us += cs_monotonic_us() - began;
    cs_metric_since(&keyd_client_metrics[KEYD_SIGN], CS_LABEL(rc == CS_OK ? "ok" : "failed"),
                    began);
    return rc;
}

static const struct cs_bytes *list_of(const ProtobufCBinaryData *from, size_t n, struct cs_arena *a)
{
    struct cs_bytes *list = cs_arena_alloc(a, (n + 1) * sizeof(*list));
    for (size_t i = 0; list != NULL && i < n; i++)
        list[i] = cs_field_bytes(&from[i]);
    return list;
}

static enum cs_rc made_of(const struct use *u, const Cs__Signer__KeydAnswer *answer,
                          struct keyd_made *out, struct cs_err *err)
{
    *out = (struct keyd_made){.signatures = list_of(answer->signatures, answer->n_signatures, u->a),
                              .digests = list_of(u->started->digests, u->started->n_digests, u->a),
                              .n = answer->n_signatures,
                              .envelope = cs_field_bytes(&answer->made)};
    if (out->signatures == NULL || out->digests == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    if (out->n == 0 || out->n != u->started->n_digests)
        return cs_err_set(err, CS_FATAL,
                          "the key daemon's signatures do not match its write-ahead record");
    return CS_OK;
}

/* Under the link's lock, like all that keyd says: by itself, or in the event that carries it. */
static enum cs_rc say_made(const struct use *u, const Cs__Signer__KeydAnswer *answer,
                           struct cs_publishing **out, struct cs_err *err)
{
    struct keyd_made made;
    if (u->carry == NULL)
        return say(u, "cs.results.SignatureMade", &answer->made, out, err);
    enum cs_rc rc = made_of(u, answer, &made, err);
    if (rc == CS_OK)
        rc = u->carry(u->ctx, &made, out, err);
    if (rc != CS_OK)
        end_keyd(u->l); /* the number is taken */
    return rc;
}

/* Makes keyd discard the operation and its unreleased signatures. Under the link's lock. */
static void abandon(const struct use *u)
{
    Cs__Signer__KeydRequest q = CS__SIGNER__KEYD_REQUEST__INIT;
    const Cs__Signer__KeydAnswer *answer = NULL;
    struct cs_err err = {0};
    q.kind = CS__SIGNER__KEYD_REQUEST__KIND__ABANDON;
    q.job_id = cs_field_text(u->job->job_id);
    q.item_id = cs_field_text(u->job->item_id);
    if (u->l->boot == u->boot)
        cs_ignore(ask(u, &q, NULL, &answer, &err), "a keyd that has exited holds nothing");
}

/* The wait for the announcement may have been longer than a lease: the newest one comes with it. */
static enum cs_rc make_some(struct use *u, const Cs__Signer__KeydAnswer **made,
                            struct cs_publishing **under_way, struct cs_err *err)
{
    enum cs_rc rc = CS_OK;
    take_turn(u->l);
    const Cs__Signer__KeydRequest q = question(u, CS__SIGNER__KEYD_REQUEST__KIND__CONTINUE);
    if (u->l->boot != u->boot)
        rc = cs_err_code(err, CS_RETRY, "keyd.gone",
                         "the key daemon exited; the signer is restarting it");
    else if (CS_GUARD("keyd-client-cancel-midway"))
        rc = still_wanted(u, err);
    if (rc == CS_OK)
        rc = sign(u, &q, made, err);
    else
        abandon(u);
    if (rc == CS_OK && !(*made)->more)
        rc = say_made(u, *made, under_way, err);
    pthread_mutex_unlock(&u->l->lock);
    return rc;
}

/* When keyd holds signatures and the next lease is late, waiting saves using the key again. */
static enum cs_rc make_some_or_wait(struct use *u, const Cs__Signer__KeydAnswer **made,
                                    struct cs_publishing **under_way, struct cs_err *err)
{
    const int64_t give_up_ms = cs_monotonic_ms() + LEASE_WAIT_MS;
    for (;;) {
        *made = NULL;
        const enum cs_rc rc = make_some(u, made, under_way, err);
        if (rc == CS_OK || *made == NULL || !(*made)->more)
            return rc;
        if (cs_monotonic_ms() >= give_up_ms) {
            take_turn(u->l);
            abandon(u);
            pthread_mutex_unlock(&u->l->lock);
            return rc;
        }
        usleep(LEASE_RETRY_US);
    }
}

/* Many signatures take several turns: others have theirs between them. */
static enum cs_rc make(struct use *u, const Cs__Signer__KeydAnswer **made,
                       struct cs_publishing **under_way, struct cs_err *err)
{
    do {
        CS_TRY(make_some_or_wait(u, made, under_way, err));
    } while ((*made)->more);
    if ((*made)->n_signatures > 0)
        atomic_store(&u->c->pace_us, u->token_us / (int64_t)(*made)->n_signatures);
    return CS_OK;
}

int64_t keyd_client_pace_us(struct keyd_client *c)
{
    return atomic_load(&c->pace_us);
}

static enum cs_rc keep_made(const struct use *u, const Cs__Signer__KeydAnswer *answer,
                            struct cs_err *err)
{
    struct keyd_made made;
    CS_TRY(made_of(u, answer, &made, err));
    CS_FAILPOINT("signer.signature.before_kept");
    const enum cs_rc rc = u->keep(u->ctx, &made, err);
    CS_FAILPOINT("signer.signature.kept");
    return rc;
}

/* What keyd said of the signature travels while the signature is made durable. */
static enum cs_rc use_key(struct use *u, struct cs_err *err)
{
    const Cs__Signer__KeydAnswer *made = NULL;
    struct cs_publishing *under_way = NULL;
    int partitions = 0;
    CS_TRY(u->c->o.bus->partitions(u->c->o.bus->self, "cs.results", &partitions, err));
    u->partition = cs_partition_of(u->job->request_id, partitions);
    const int64_t began = cs_monotonic_us();
    CS_TRY(announce(u, err));
    cs_metric_since(&keyd_client_metrics[KEYD_ANNOUNCE], CS_NO_LABEL, began);
    CS_TRY(make(u, &made, &under_way, err));
    const enum cs_rc kept = u->keep != NULL ? keep_made(u, made, err) : CS_OK;
    const enum cs_rc said = arrives(u, under_way, kept == CS_OK ? err : NULL);
    CS_FAILPOINT("signer.made.acknowledged");
    return kept != CS_OK ? kept : said;
}

static enum cs_rc use_in_hand(struct use u, struct cs_err *err)
{
    CS_AUTO(cs_arena) a = cs_arena_new(ARENA);
    if (a == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    u.a = a;
    CS_TRY(take_in_hand(u.c, &u, err));
    const enum cs_rc rc = use_key(&u, err);
    put_down(u.c, &u);
    return rc;
}

enum cs_rc keyd_client_sign_several(struct keyd_client *c, const struct keyd_job *jobs, size_t n,
                                    keyd_carrier *carry, void *ctx, struct cs_err *err)
{
    return use_in_hand((struct use){.c = c, .job = jobs, .n_jobs = n, .carry = carry, .ctx = ctx},
                       err);
}

enum cs_rc keyd_client_sign(struct keyd_client *c, const struct keyd_job *job, keyd_keeper *keep,
                            void *ctx, struct cs_err *err)
{
    return use_in_hand((struct use){.c = c, .job = job, .n_jobs = 1, .keep = keep, .ctx = ctx},
                       err);
}

enum cs_rc keyd_client_check(struct keyd_client *c, const struct keyd_job *job, struct cs_err *err)
{
    CS_AUTO(cs_arena) a = cs_arena_new(ARENA);
    const Cs__Signer__KeydAnswer *answer = NULL;
    const int fds[CS_FRAME_FDS] = {job->artifact, job->current};
    if (a == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    struct use u = {.c = c, .job = job, .n_jobs = 1, .a = a};
    CS_TRY(take_in_hand(c, &u, err));
    Cs__Signer__KeydRequest q = question(&u, CS__SIGNER__KEYD_REQUEST__KIND__CHECK);
    enum cs_rc rc = add_evidence(&u, &q, err);
    take_turn(u.l);
    if (rc == CS_OK)
        rc = begin_keyd(c, u.l, err);
    if (rc == CS_OK)
        rc = ask(&u, &q, fds, &answer, err);
    pthread_mutex_unlock(&u.l->lock);
    put_down(c, &u);
    return rc;
}

/* Sends a request that has no arguments. */
static enum cs_rc command(struct keyd_client *c, struct link *l, Cs__Signer__KeydRequest__Kind kind,
                          struct cs_err *err)
{
    CS_AUTO(cs_arena) a = cs_arena_new(ARENA);
    Cs__Signer__KeydRequest q = CS__SIGNER__KEYD_REQUEST__INIT;
    const struct use u = {.c = c, .l = l, .a = a};
    const Cs__Signer__KeydAnswer *answer = NULL;
    if (a == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    q.kind = kind;
    take_turn(l);
    enum cs_rc rc = begin_keyd(c, l, err);
    if (rc == CS_OK)
        rc = ask(&u, &q, NULL, &answer, err);
    if (kind == CS__SIGNER__KEYD_REQUEST__KIND__RESUME)
        l->proven = false; /* it logs in again */
    pthread_mutex_unlock(&l->lock);
    return rc;
}

/* No keyd may try the PIN until all have resumed: a later one would erase the record of the new
 * rejection. */
enum cs_rc keyd_client_resume(struct keyd_client *c, struct cs_err *err)
{
    enum cs_rc rc = CS_OK;
    pthread_mutex_lock(&c->pin);
    for (size_t i = 0; rc == CS_OK && i < c->n_links; i++)
        rc = command(c, &c->links[i], CS__SIGNER__KEYD_REQUEST__KIND__RESUME, err);
    pthread_mutex_unlock(&c->pin);
    return rc;
}

enum cs_rc keyd_client_start_module(struct keyd_client *c, struct cs_err *err)
{
    for (size_t i = 0; i < c->n_links; i++)
        CS_TRY(command(c, &c->links[i], CS__SIGNER__KEYD_REQUEST__KIND__START, err));
    return CS_OK;
}

/* --- keys that are there ------------------------------------------------------------------------
 */

static bool was_seen(struct keyd_client *c, const uint8_t key[32])
{
    bool seen = false;
    pthread_mutex_lock(&c->lock);
    for (size_t i = 0; !seen && i < c->n_seen; i++)
        seen = memcmp(c->seen[i], key, 32) == 0;
    pthread_mutex_unlock(&c->lock);
    return seen;
}

static void note_seen(struct keyd_client *c, const uint8_t key[32])
{
    pthread_mutex_lock(&c->lock);
    if (c->n_seen < SEEN_KEYS)
        memcpy(c->seen[c->n_seen++], key, 32);
    pthread_mutex_unlock(&c->lock);
}

static void note_gone(struct keyd_client *c, const uint8_t key[32])
{
    size_t kept = 0;
    pthread_mutex_lock(&c->lock);
    for (size_t i = 0; i < c->n_seen; i++) {
        if (memcmp(c->seen[i], key, 32) != 0)
            memmove(c->seen[kept++], c->seen[i], 32);
    }
    c->n_seen = kept;
    pthread_mutex_unlock(&c->lock);
}

static enum cs_rc look(struct keyd_client *c, const struct keyd_question *about, struct cs_arena *a,
                       struct cs_err *err)
{
    Cs__Signer__KeydRequest q = CS__SIGNER__KEYD_REQUEST__INIT;
    const struct use u = {.c = c, .l = &c->links[0], .a = a};
    const Cs__Signer__KeydAnswer *answer = NULL;
    q.kind = CS__SIGNER__KEYD_REQUEST__KIND__LOOK;
    q.request_id = cs_field_text(about->request_id);
    q.job_id = cs_field_text(about->job_id);
    if (about->organization_id != NULL)
        q.organization_id = cs_field_text(about->organization_id);
    q.key_label = cs_field_text(about->label);
    q.key_spki_sha256 = cs_field_data(about->spki_sha256);
    const bool first = lock_for_first(&u);
    enum cs_rc rc = begin_keyd(c, u.l, err);
    if (rc == CS_OK)
        rc = ask(&u, &q, NULL, &answer, err);
    u.l->proven = u.l->proven || rc == CS_OK;
    pthread_mutex_unlock(&u.l->lock);
    if (first)
        pthread_mutex_unlock(&c->pin);
    return rc;
}

enum cs_rc keyd_client_look(struct keyd_client *c, const struct keyd_question *about,
                            struct cs_err *err)
{
    const struct cs_bytes parts[] = {cs_bytes_str(about->label), about->spki_sha256};
    uint8_t key[CS_SHA256_SIZE];
    cs_sha256_parts(parts, 2, key);
    if (about->anew)
        note_gone(c, key);
    if (was_seen(c, key))
        return CS_OK;
    CS_AUTO(cs_arena) a = cs_arena_new(ARENA);
    if (a == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    CS_TRY(look(c, about, a, err));
    note_seen(c, key);
    return CS_OK;
}

/* --- keys that are asked for --------------------------------------------------------------------
 */

/* One of the two steps, and keyd's word for it in Kafka. */
static enum cs_rc make_step(struct use *u, const struct keyd_wanted *w,
                            Cs__Signer__KeydRequest__Kind kind, struct cs_err *err)
{
    const bool making = kind == CS__SIGNER__KEYD_REQUEST__KIND__MAKE;
    const Cs__Signer__KeydAnswer *answer = NULL;
    struct cs_publishing *under_way = NULL;
    Cs__Signer__KeydRequest q = CS__SIGNER__KEYD_REQUEST__INIT;
    q.kind = kind;
    q.request_id = cs_field_text(w->key_id);
    q.job_id = cs_field_text(w->job_id);
    q.partition = u->partition;
    q.key_request = cs_field_data(w->request);
    if (making)
        q.encrypted_pfx = cs_field_data(w->encrypted_pfx);
    const bool first = lock_for_first(u);
    enum cs_rc rc = CS_OK;
    if (!making && u->l->boot != u->boot)
        rc = cs_err_code(err, CS_RETRY, "keyd.gone",
                         "the key daemon exited; the signer is restarting it");
    if (rc == CS_OK)
        rc = begin_keyd(u->c, u->l, err);
    u->boot = u->l->boot;
    if (rc == CS_OK)
        rc = ask(u, &q, NULL, &answer, err);
    u->l->proven = u->l->proven || rc == CS_OK;
    CS_FAILPOINT("signer.started.before_publish");
    if (rc == CS_OK)
        rc = say(u, making ? "cs.results.KeyMaking" : "cs.results.KeyMade",
                 making ? &answer->started : &answer->made, &under_way, err);
    if (rc == CS_OK)
        u->place = u->l->announced++;
    pthread_mutex_unlock(&u->l->lock);
    if (first)
        pthread_mutex_unlock(&u->c->pin);
    return rc == CS_OK ? arrives_in_turn(u, under_way, err) : rc;
}

static enum cs_rc make_key(struct use *u, const struct keyd_wanted *w, struct cs_err *err)
{
    const struct cs_bus_producer *bus = u->c->o.bus;
    int partitions = 0;
    CS_TRY(bus->partitions(bus->self, "cs.results", &partitions, err));
    u->partition = cs_partition_of(w->key_id, partitions);
    CS_TRY(make_step(u, w, CS__SIGNER__KEYD_REQUEST__KIND__MAKE, err));
    CS_FAILPOINT("signer.started.acknowledged");
    CS_TRY(make_step(u, w, CS__SIGNER__KEYD_REQUEST__KIND__CERTIFY, err));
    CS_FAILPOINT("signer.made.acknowledged");
    return CS_OK;
}

enum cs_rc keyd_client_make(struct keyd_client *c, const struct keyd_wanted *w, struct cs_err *err)
{
    CS_AUTO(cs_arena) a = cs_arena_new(ARENA);
    const struct keyd_job job = {.request_id = w->key_id, .job_id = w->job_id, .item_id = "key"};
    if (a == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    struct use u = {.c = c, .job = &job, .n_jobs = 1, .a = a, .longer_ms = MAKING_MS};
    CS_TRY(take_in_hand(c, &u, err));
    const enum cs_rc rc = make_key(&u, w, err);
    put_down(c, &u);
    return rc;
}
