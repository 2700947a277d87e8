/* Records the gateway's response instead of sending it; see fake_http.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "fake_http.h"

#include "adapter/http/http.h"
#include "fuzz/wrap.h"

#include <assert.h>
#include <jansson.h>

FUZZ_WRAP(http_header);
FUZZ_WRAP(http_method);
FUZZ_WRAP(http_path);
FUZZ_WRAP(http_reply);
FUZZ_WRAP(http_reply_header);

static unsigned last_status;

unsigned fake_http_take_status(void)
{
    const unsigned status = last_status;
    last_status = 0;
    return status;
}

void __wrap_http_reply(struct http_call *c, unsigned status, const char *type, struct cs_bytes body)
{
    (void)c, (void)type;
    json_auto_t *document = json_loadb((const char *)body.ptr, body.len, 0, NULL);
    assert(last_status == 0);
    assert(json_object_size(document) > 0);
    last_status = status;
}

void __wrap_http_reply_header(struct http_call *c, const char *name, const char *value)
{
    (void)c, (void)name, (void)value;
}

const char *__wrap_http_header(const struct http_call *c, const char *name)
{
    (void)c, (void)name;
    return NULL;
}

const char *__wrap_http_method(const struct http_call *c)
{
    (void)c;
    return "POST";
}

const char *__wrap_http_path(const struct http_call *c)
{
    (void)c;
    return "/";
}
