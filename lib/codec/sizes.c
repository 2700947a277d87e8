/* Computes the size of data in events; see sizes.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "codec/sizes.h"

enum { TAGS = 4 };

size_t cs_pairs_size(Cs__Common__KeyValue *const *list, size_t n)
{
    size_t bytes = 0;
    for (size_t i = 0; i < n; i++)
        bytes += protobuf_c_message_get_packed_size(&list[i]->base) + TAGS;
    return bytes;
}
