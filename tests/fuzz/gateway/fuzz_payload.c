/* Fuzzes the JSON of hash requests. Only a hash of a known size and algorithm may be passed on.
 * It runs gateway/submit/hash.c with stubbed dependencies.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/file.h"
#include "fuzz/fuzz.h"
#include "http/answer.h"
#include "submit/handlers.h"
#include "submit/hash_payload.h"

#include <assert.h>
#include <sys/mman.h>
#include <unistd.h>

static unsigned answered;

bool submission_accept(struct call *c, struct submission *s, bool wait, struct submitted *out)
{
    (void)c;
    (void)wait;
    (void)out;
    const size_t n = s->hash->hash.len;
    assert((n == 32 || n == 48 || n == 64) && s->hash->algorithm >= 1 && s->hash->algorithm <= 3);
    answered++;
    return false;
}
const Cs__Events__RequestStateChanged *submission_result(struct call *c, struct submitted *s)
{
    (void)c;
    (void)s;
    return NULL;
}
void waiter_free(struct waiters *w, struct waiter *one)
{
    (void)w;
    (void)one;
}
void answer_json(struct call *c, unsigned status, json_t *document)
{
    (void)c;
    (void)status;
    json_decref(document);
    answered++;
}
void answer_set(json_t *j, const char *key, const char *value)
{
    json_object_set_new(j, key, json_string(value));
}
void http_reply_header(struct http_call *c, const char *name, const char *value)
{
    (void)c;
    assert(name != NULL && value != NULL);
}
void http_reply(struct http_call *c, unsigned status, const char *content_type,
                struct cs_bytes body)
{
    (void)c;
    (void)content_type;
    (void)body;
    assert(status == 200);
}
void answer_later(struct call *c, const char *why)
{
    (void)c;
    assert(why != NULL);
    answered++;
}
void answer_problem(struct call *c, unsigned status, const char *code, const char *field,
                    const char *fmt, ...)
{
    (void)c;
    (void)field;
    (void)fmt;
    assert(status >= 400 && code != NULL);
    answered++;
}
const char *http_query(const struct http_call *c, const char *name)
{
    (void)c;
    (void)name;
    return NULL;
}
json_t *answer_body(struct call *c)
{
    json_error_t e;
    json_t *j = json_loadb((const char *)c->body.ptr, c->body.len, JSON_REJECT_DUPLICATES, &e);
    if (json_is_object(j))
        return j;
    json_decref(j);
    answered++;
    return NULL;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct submission s = {0};
    CS_AUTO(cs_arena) a = cs_arena_new(4 << 20);
    CS_AUTO_BUF body = CS_BUF_INIT(1 << 20);
    CS_AUTO_FD fd = memfd_create("payload", MFD_CLOEXEC);
    if (a == NULL || fd < 0 || cs_buf_add(&body, data, size, NULL) != CS_OK)
        return 0;
    struct gateway g = {0};
    struct call c = {.g = &g, .a = a, .body = body};
    answered = 0;
    handle_sign_hash(&c);
    assert(answered == 1);
    assert(cs_fd_write_all(fd, data, size, NULL) == CS_OK);
    struct submitted accepted = {.request_id = ""};
    hash_payload_answer(&c, &s, fd, &accepted);
    assert(answered == 2);
    return 0;
}
