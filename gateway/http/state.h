/* Defines the gateway's state for serving HTTP.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "adapter/http/http.h"
#include "core/log_redact.h"

/* The settings of the access log, from the options access_log and trusted_proxies. */
struct access {
    bool on;
    struct proxies proxies;
};

/* The members of struct gateway that belong to http/. */
struct gateway_http {
    struct http_server *server;    /* NULL until the gateway listens */
    struct http_service service;   /* the callbacks that the server calls */
    struct access access;          /* the settings of the access log */
    struct rate_limit *call_limit; /* limits the calls per token */
};
