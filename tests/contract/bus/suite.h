/* Declares the contract tests that every implementation of port/bus.h must pass.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "port/bus.h"

/* The bus to test, with a new topic that has two partitions. */
struct bus_under_test {
    const struct cs_bus_producer *out;
    const char *topic;
    void *ctx;
    const struct cs_bus_consumer *(*open)(void *ctx, const struct cs_bus_position *from, size_t n);
    void (*close)(void *ctx, const struct cs_bus_consumer *c);
};

/* Runs all contract tests against 'b'. A violation fails the current cmocka test. */
void bus_suite(const struct bus_under_test *b);
/* Sends 'n' records to a partition and waits until all are acknowledged. Their values are the
 * numbers from 'from' upward, as text. */
void bus_send_some(const struct cs_bus_producer *out, const char *topic, int partition, int from,
                   int n);
