/* GET of an address that somebody else chose, within limits and only where webhooks could go
 * (adapter/webhook/reach.h). RFC 9110. SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/buf.h"
#include "base/tls.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct cs_retriever;

struct cs_retriever_options {
    const char *networks; /* that may be reached although they are not public */
    bool allow_plain;     /* development: http, and then to this machine alone */
    struct cs_tls tls;    /* ca_file: authorities beside the system's */
    int64_t timeout_ms;   /* for all of one retrieval, its redirects included */
};

/* CS_INVALID for networks or files that cannot be read; it names them "retrieval.*". */
enum cs_rc cs_retriever_open(const struct cs_retriever_options *o, struct cs_retriever **out,
                             struct cs_err *err) CS_MUST_CHECK;
/* Any thread: what is under way ends within a moment, and nothing begins any more. */
void cs_retriever_stop(struct cs_retriever *r);
/* Nothing may be under way. */
void cs_retriever_close(struct cs_retriever *r);
void cs_retriever_freep(struct cs_retriever **r);

enum {
    CS_RETRIEVE_REDIRECTS = 5,
    CS_RETRIEVE_HEADERS = 32,
    CS_RETRIEVE_TEXT = 2048,
    CS_RETRIEVE_HOST = 272
};

struct cs_retrieve_header {
    const char *name;
    const char *value;
};

/* Takes the next piece. What it fails with, the retrieval does. */
typedef enum cs_rc cs_retrieve_sink(void *ctx, struct cs_bytes piece, struct cs_err *err);
/* The sink for small answers: 'ctx' is a struct cs_buf. */
enum cs_rc cs_retrieve_to_buf(void *ctx, struct cs_bytes piece, struct cs_err *err) CS_MUST_CHECK;

/* What to get. Borrowed for the call. */
struct cs_retrieval {
    const char *url;
    /* They go to the origin (scheme, host, port) of 'url' alone, and not again once a redirect has
     * left it. */
    const struct cs_retrieve_header *headers;
    size_t n_headers;
    uint64_t max_bytes;
    int64_t timeout_ms; /* where it is less than the retriever's; 0: that one */
};

/* What came last; filled whatever is returned. */
struct cs_retrieved {
    unsigned status;             /* 0: none came */
    uint64_t size;               /* bytes that the sink took */
    int64_t retry_after_ms;      /* as the server wishes; 0: it said nothing */
    char host[CS_RETRIEVE_HOST]; /* "name:port" of who was asked */
    char text[CS_RETRIEVE_TEXT]; /* the beginning of an answer that is not 2xx: foreign bytes */
    char disposition[2 * CS_RETRIEVE_TEXT]; /* the beginning of its Content-Disposition, or "" */
};

/* Whether address and headers are such as cs_retrieve takes, without looking up or asking
 * anybody: CS_INVALID "retrieval.url" or "retrieval.header". */
enum cs_rc cs_retrieve_check(const struct cs_retriever *r, const struct cs_retrieval *what,
                             struct cs_err *err) CS_MUST_CHECK;

/* Gives the body of a 2xx answer to the sink, and returns when it is whole. Any thread, several at
 * once. No proxy is asked; each address that is connected to is judged. Messages name the host and
 * nothing else of an address, no header's value and nothing of an answer: all may be secrets.
 *   CS_INVALID  retrieval.url, retrieval.header; retrieval.address (not public, not listed);
 *               retrieval.redirect (too many, or not to https); retrieval.host (no such name);
 *               tls.refused; retrieval.status (out->status is no 2xx, and none of those below)
 *   CS_LIMIT    retrieval.too_large
 *   CS_RETRY    retrieval.status (408, 429, 5xx), retrieval.unreachable, retrieval.timeout,
 *               retrieval.stopped */
enum cs_rc cs_retrieve(struct cs_retriever *r, const struct cs_retrieval *what,
                       cs_retrieve_sink *sink, void *ctx, struct cs_retrieved *out,
                       struct cs_err *err) CS_MUST_CHECK;
