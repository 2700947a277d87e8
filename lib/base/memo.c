/* Stores recent results and their keys in a ring buffer; see memo.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "memo.h"

#include "mem.h"

void *cs_recent_find(struct cs_recent *r, struct cs_bytes key)
{
    void *found = NULL;
    pthread_mutex_lock(&r->lock);
    for (size_t i = 0; i < CS_RECENT && found == NULL; i++) {
        const struct cs_recent_one *k = &r->known[i];
        if (k->value != NULL && cs_bytes_eq(cs_bytes(k->key, k->n), key) && r->hold(k->value))
            found = k->value;
    }
    pthread_mutex_unlock(&r->lock);
    return found;
}

void cs_recent_add(struct cs_recent *r, struct cs_bytes key, void *value)
{
    const struct cs_recent_one one = {
        .value = value, .key = cs_memdup(key.ptr, key.len), .n = key.len};
    if (one.key == NULL || !r->hold(value)) {
        cs_free(one.key);
        return;
    }
    pthread_mutex_lock(&r->lock);
    const struct cs_recent_one old = r->known[r->next];
    r->known[r->next] = one;
    r->next = (r->next + 1) % CS_RECENT;
    pthread_mutex_unlock(&r->lock);
    if (old.value != NULL)
        r->drop(old.value);
    cs_free(old.key);
}
