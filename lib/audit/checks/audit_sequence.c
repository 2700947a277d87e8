/* Finds gaps in the sequence numbers and causes of a request's events.
 * SPDX-License-Identifier: Apache-2.0 */
#include "audit_sequence.h"

#include "base/guard.h"
#include "base/str.h"

#include "proto/common.pb-c.h"
#include "proto/events.pb-c.h"

#include <string.h>

struct caused {
    char type[64];
};

enum cs_rc audit_sequence_init(struct audit_sequence *n, struct cs_err *err)
{
    *n = (struct audit_sequence){.ids = audit_table_new(1),
                                 .causes = audit_table_new(sizeof(struct caused)),
                                 .numbers = audit_table_new(1)};
    return n->ids != NULL && n->causes != NULL && n->numbers != NULL
               ? CS_OK
               : cs_err_set(err, CS_NOMEM, "out of memory");
}

void audit_sequence_done(struct audit_sequence *n)
{
    audit_table_free(n->ids);
    audit_table_free(n->causes);
    audit_table_free(n->numbers);
}

/* Only these events require a cause. A timer or a free signer slot can trigger the others. */
static bool has_cause(const struct cs_event *e)
{
    static const char *const types[] = {
        "cs.events.DecisionRecorded",   "cs.events.InvitationIssued",
        "cs.notices.InvitationCreated", "cs.results.InspectionCompleted",
        "cs.results.InspectionFailed",  "cs.results.SigningCompleted",
        "cs.results.SigningFailed",     "cs.results.KeyFailed",
        "cs.results.JobDeferred"};
    for (size_t i = 0; i < sizeof(types) / sizeof(types[0]); i++) {
        if (strcmp(e->type->name, types[i]) == 0)
            return true;
    }
    return strcmp(e->type->name, "cs.events.RequestStateChanged") == 0 &&
           ((const Cs__Events__RequestStateChanged *)e->message)->state ==
               CS__EVENTS__STATE__STATE_COMPLETED;
}

enum cs_rc audit_sequence_add(struct audit_sequence *n, const struct cs_event *e,
                              struct cs_err *err)
{
    const Cs__Common__Header *h = e->header;
    const uint64_t number = e->role == CS_ROLE_SCHEDULER ? h->aggregate_sequence : 0;
    bool full = audit_table_add(n->ids, h->event_id, strlen(h->event_id), NULL) == NULL;
    if (number > 0)
        full = full || audit_table_add(n->numbers, &number, sizeof(number), NULL) == NULL;
    n->last = number > n->last ? number : n->last;
    if (h->cause_event_id[0] != '\0' && has_cause(e)) {
        struct caused *c =
            audit_table_add(n->causes, h->cause_event_id, strlen(h->cause_event_id), NULL);
        full = full || c == NULL;
        if (c != NULL)
            CS_TRY(cs_strf(c->type, sizeof(c->type), err, "%.63s", e->type->name));
    }
    n->begun = n->begun || strcmp(e->type->name, "cs.commands.RequestSubmitted") == 0 ||
               strcmp(e->type->name, "cs.commands.KeyRequested") == 0;
    n->ended = n->ended || strcmp(e->type->name, "cs.results.KeyMade") == 0 ||
               strcmp(e->type->name, "cs.results.KeyFailed") == 0;
    if (strcmp(e->type->name, "cs.events.RequestStateChanged") == 0)
        n->ended = n->ended || ((const Cs__Events__RequestStateChanged *)e->message)->state >=
                                   CS__EVENTS__STATE__STATE_COMPLETED;
    return full ? cs_err_set(err, CS_NOMEM, "out of memory") : CS_OK;
}

uint64_t audit_sequence_missing(const struct audit_sequence *n)
{
    /* Numbers start at 1, so there is no gap if their count equals the highest one. */
    if (!CS_GUARD("audit-story-numbers") || audit_table_count(n->numbers) == n->last)
        return 0;
    uint64_t number = 1;
    while (audit_table_get(n->numbers, &number, sizeof(number)) != NULL)
        number++;
    return number;
}

struct cause_search {
    const struct audit_sequence *n;
    const char *type;
};

static void check_cause(void *ctx, const void *key, size_t len, void *value)
{
    struct cause_search *a = ctx;
    if (audit_table_get(a->n->ids, key, len) == NULL)
        a->type = ((const struct caused *)value)->type;
}

const char *audit_sequence_uncaused(const struct audit_sequence *n)
{
    struct cause_search a = {.n = n};
    if (CS_GUARD("audit-story-causes"))
        audit_table_each(n->causes, check_cause, &a);
    return a.type;
}
