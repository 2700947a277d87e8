/* Defines the gateway's state for serving HTTP.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "core/log_redact.h"

/* The settings of the access log, from the options access_log and trusted_proxies. */
struct access {
    bool on;
    struct proxies proxies;
};
