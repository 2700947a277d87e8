/* Fuzzes the reader of certificate files. Every result must be a chain that can be validated, and
 * every rejection must give a reason. Run it with tests/fuzz/run.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/str.h"
#include "crypto/certificate.h"
#include "crypto/chain.h"
#include "fuzz/fuzz.h"

#include <assert.h>

enum { ARENA = 4 << 20 };
static const int64_t at_ms = 1767225600000; /* 2026-01-01 */

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static struct cs_arena *a;
    struct cs_chain chain;
    struct cs_certificate_facts facts;
    struct cs_err err = {0};
    if (a == NULL)
        a = cs_arena_new(ARENA);
    enum cs_rc rc = cs_chain_read(cs_bytes(data, size), a, &chain, &err);
    if (rc == CS_OK) {
        assert(chain.n >= 1 && chain.n <= CS_CHAIN_MAX);
        assert(cs_certificate_describe(chain.list[0], &facts, &err) != CS_NOMEM);
        rc = cs_chain_check(chain.list, chain.n, at_ms, NULL, &err);
    }
    assert(rc == CS_OK || cs_str_starts(err.code, "certificate."));
    assert(rc == CS_OK || err.msg[0] != '\0');
    cs_arena_reset(a);
    return 0;
}
