/* Searches the published events of a replayed batch; see published.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "published.h"

#include "codec/message.h"

#include "proto/events.pb-c.h"

#include <string.h>

const Cs__Events__RequestStateChanged *restore_published(const struct batch *b,
                                                         const char *request_id)
{
    const Cs__Events__RequestStateChanged *newest = NULL;
    for (const struct recorded *e = b->recorded; e != NULL; e = e->next) {
        const Cs__Events__RequestStateChanged *m =
            (const Cs__Events__RequestStateChanged *)e->event.message;
        if (strcmp(e->event.type->name, "cs.events.RequestStateChanged") == 0 &&
            strcmp(m->request_id, request_id) == 0)
            newest = m;
    }
    return newest;
}

unsigned restore_job_partition(const struct batch *b, const char *request_id)
{
    for (const struct recorded *e = b->recorded; e != NULL; e = e->next) {
        const Cs__Events__RequestAuthorized *m =
            (const Cs__Events__RequestAuthorized *)e->event.message;
        if (strcmp(e->event.type->name, "cs.events.RequestAuthorized") == 0 &&
            strcmp(m->request_id, request_id) == 0)
            return m->dispatched ? 1 + m->job_partition : 0;
    }
    return 0;
}

static struct cs_bytes body_of(const struct cs_event *e)
{
    if (strcmp(e->type->name, "cs.events.InvitationsRequested") == 0)
        return cs_field_bytes(
            &((const Cs__Events__InvitationsRequested *)e->message)->authorization_body);
    if (strcmp(e->type->name, "cs.events.RequestAuthorized") == 0)
        return cs_field_bytes(
            &((const Cs__Events__RequestAuthorized *)e->message)->authorization_body);
    return (struct cs_bytes){0};
}

uint64_t restore_policy_revision(struct batch *b, const char *policy_id)
{
    for (const struct recorded *e = b->recorded; e != NULL; e = e->next) {
        const struct cs_bytes body = body_of(&e->event);
        ProtobufCMessage *m = NULL;
        if (body.len == 0 || cs_message_unpack(&cs__evidence__authorization_body__descriptor, body,
                                               b->a, &m, NULL) != CS_OK)
            continue;
        const Cs__Evidence__AuthorizationBody *a = (const Cs__Evidence__AuthorizationBody *)m;
        if (strcmp(a->policy_id, policy_id) == 0)
            return a->policy_revision;
    }
    return 0;
}
