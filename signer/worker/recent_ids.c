/* Implements the set of recent IDs as a ring buffer; see recent_ids.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "recent_ids.h"

#include "base/mem.h"
#include "base/uuid.h"
#include "model/ids.h"

#include <pthread.h>
#include <string.h>

struct recent {
    pthread_mutex_t lock;
    size_t room;
    size_t added;
    char (*ids)[CS_UUID_TEXT];
    unsigned marks[]; /* hashes of the IDs, which are faster to scan */
};

struct recent *recent_ids_new(size_t room)
{
    struct recent *r = cs_calloc(1, sizeof(*r) + room * sizeof(r->marks[0]));
    if (r == NULL || (r->ids = cs_calloc(room, sizeof(*r->ids))) == NULL) {
        cs_free(r);
        return NULL;
    }
    pthread_mutex_init(&r->lock, NULL);
    r->room = room;
    return r;
}

void recent_ids_free(struct recent *r)
{
    if (r == NULL)
        return;
    pthread_mutex_destroy(&r->lock);
    cs_free(r->ids);
    cs_free(r);
}

void recent_ids_add(struct recent *r, const char *id)
{
    if (!cs_uuid_valid(id))
        return;
    pthread_mutex_lock(&r->lock);
    const size_t at = r->added++ % r->room;
    r->marks[at] = cs_murmur2(id, strlen(id));
    memcpy(r->ids[at], id, CS_UUID_TEXT);
    pthread_mutex_unlock(&r->lock);
}

bool recent_ids_has(struct recent *r, const char *id)
{
    const unsigned mark = cs_murmur2(id, strlen(id));
    size_t i = 0;
    pthread_mutex_lock(&r->lock);
    const size_t n = r->added < r->room ? r->added : r->room;
    while (i < n && (r->marks[i] != mark || strcmp(r->ids[i], id) != 0))
        i++;
    pthread_mutex_unlock(&r->lock);
    return i < n;
}
