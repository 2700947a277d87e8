/* Tests that the fake bus meets the same contract as Kafka, and that it can simulate an outage.
 * SPDX-License-Identifier: Apache-2.0 */
#include "contract/bus/suite.h"
#include "fake/bus_fake.h"
#include "harness/harness.h"

#include <cmocka.h>

static const struct cs_bus_consumer *open_fake(void *ctx, const struct cs_bus_position *from,
                                               size_t n)
{
    return bus_fake_open(ctx, from, n);
}

static void close_fake(void *ctx, const struct cs_bus_consumer *c)
{
    (void)ctx;
    bus_fake_close(c);
}

static void fake_meets_contract(void **state)
{
    static struct bus_fake f;
    const struct cs_record r = {.topic = "contract", .value = cs_bytes_str("x")};
    (void)state;
    bus_fake_init(&f);
    bus_fake_topic(&f, "contract", 2);
    const struct bus_under_test b = {
        .out = &f.port, .topic = "contract", .ctx = &f, .open = open_fake, .close = close_fake};
    bus_suite(&b);
    f.away = true;
    assert_rc(CS_RETRY, f.port.send(&f, &r, NULL, NULL, NULL));
    bus_fake_done(&f);
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(fake_meets_contract)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
