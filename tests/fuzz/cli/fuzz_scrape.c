/* Fuzzes the parser for metrics pages. Everything computed from two pages must stay within bounds.
 * Run it with tests/fuzz/run. SPDX-License-Identifier: Apache-2.0 */
#include "fuzz/fuzz.h"
#include "ops/scrape.h"

#include <assert.h>
#include <math.h>
#include <string.h>

static void read_page(struct scrape *s, const uint8_t *data, size_t size)
{
    scrape_init(s);
    s->up[0] = true;
    if (scrape_page(s, 0, cs_bytes(data, size), NULL) != CS_OK)
        assert(s->n >= 100000);
    for (size_t i = 0; i < s->n; i++) {
        assert(strlen(s->samples[i].name) > 0 && isfinite(s->samples[i].value));
        assert(strchr(s->samples[i].labels, '\n') == NULL);
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct scrape before;
    struct scrape now;
    char label[16];
    read_page(&before, data, size / 2);
    read_page(&now, data, size);
    now.at_ms = before.at_ms + 1000;
    for (size_t i = 0; i < now.n && i < 50; i++) {
        const char *name = now.samples[i].name;
        (void)scrape_rate(&before, &now, name, NULL);
        (void)scrape_max(&now, name, now.samples[i].labels);
        scrape_label(&now.samples[i], "le", label, sizeof(label));
        assert(strlen(label) < sizeof(label));
    }
    (void)scrape_quantile(&before, &now, "t_seconds", NULL, 0.99);
    scrape_done(&before);
    scrape_done(&now);
    return 0;
}
