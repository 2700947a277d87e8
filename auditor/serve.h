/* The log over HTTP, read-only: checkpoint, tiles, bundles of evidence (C2SP tlog-tiles).
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "index/final_states.h"
#include "index/key_index.h"
#include "log/store.h"

#include "adapter/http/certificates.h"

struct serve;

/* Texts are borrowed while serve_start() runs; store and finals until serve_stop(). */
struct serve_options {
    const char *listen;                /* "host:port"; port 0 serves nothing */
    const char *directory;             /* of the log */
    const struct store *store;         /* only what its published checkpoint covers is served */
    const struct final_states *finals; /* answers finals/REQUEST; NULL: none */
    const struct key_index *places;    /* answers places/KEY; NULL: none */
    struct http_tls_options tls;       /* without files: plain HTTP */
};

/* CS_INVALID, CS_RETRY (the port is taken). */
enum cs_rc serve_start(const struct serve_options *o, struct serve **out,
                       struct cs_err *err) CS_MUST_CHECK;
void serve_stop(struct serve *s);
