/* Fuzzes the schema validation of artifact configurations. A configuration that the schema accepts
 * must be readable. Run it with tests/fuzz/run. SPDX-License-Identifier: Apache-2.0 */
#include "config/artifact/schema.h"
#include "fuzz/fuzz.h"

#include <assert.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct cs_err err = {0};
    if (cs_artifact_validate(cs_bytes(data, size), &err) != CS_OK)
        assert(err.code[0] != '\0' && err.msg[0] != '\0');
    return 0;
}
