/* Runs the thread that publishes pending configuration changes from MariaDB to cs.config every
 * second. A change is applied once Kafka has acknowledged it. Thread-safe.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/err.h"

#include <stdbool.h>
#include <stdint.h>

struct gateway;
struct relay;

/* Creates the relay and starts its thread. If *out was set, the caller stops it even after a
 * failure. */
enum cs_rc relay_start(struct gateway *g, struct relay **out, struct cs_err *err) CS_MUST_CHECK;
/* Stops the thread and frees the relay. Accepts NULL. */
void relay_stop(struct relay *r);

/* Wakes the relay and waits up to 'timeout_ms'. Returns true if all changes committed before
 * this call are on cs.config. Otherwise they are published once Kafka and MariaDB are available. */
bool relay_flush(struct relay *r, int timeout_ms);
/* Returns the number of pending changes from all gateways, as of the last check. */
int64_t relay_waiting(struct relay *r);
