/* Stores recent results and their keys in a ring buffer; see memo.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "memo.h"

#include "mem.h"

void *cs_memo_find(struct cs_memo *r, struct cs_bytes key)
{
    void *found = NULL;
    pthread_mutex_lock(&r->lock);
    for (size_t i = 0; i < CS_MEMO_ENTRIES && found == NULL; i++) {
        const struct cs_memo_entry *k = &r->known[i];
        if (k->value != NULL && cs_bytes_eq(cs_bytes(k->key, k->n), key) && r->hold(k->value))
            found = k->value;
    }
    pthread_mutex_unlock(&r->lock);
    return found;
}

void cs_memo_add(struct cs_memo *r, struct cs_bytes key, void *value)
{
    const struct cs_memo_entry one = {
        .value = value, .key = cs_memdup(key.ptr, key.len), .n = key.len};
    if (one.key == NULL || !r->hold(value)) {
        cs_free(one.key);
        return;
    }
    pthread_mutex_lock(&r->lock);
    const struct cs_memo_entry old = r->known[r->next];
    r->known[r->next] = one;
    r->next = (r->next + 1) % CS_MEMO_ENTRIES;
    pthread_mutex_unlock(&r->lock);
    if (old.value != NULL)
        r->drop(old.value);
    cs_free(old.key);
}
