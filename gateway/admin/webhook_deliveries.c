/* Lists a webhook's recent deliveries and queues redeliveries. The notifier creates and sends
 * the deliveries (notifier/webhook/queue.h).
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/clock.h"
#include "core/authorize.h"
#include "handlers.h"
#include "http/answer.h"
#include "http/json_fields.h"
#include "store/query.h"

#include <string.h>

enum { SHOWN = 100, DAY_MS = 86400000 };

static const char *state_of(const char *state)
{
    if (strcmp(state, "due") == 0)
        return "waiting";
    return strcmp(state, "sent") == 0 || strcmp(state, "done") == 0 ? "delivered" : "failed";
}

static json_t *describe(const struct cs_rows *rows, size_t i)
{
    const char *state = state_of(cs_cell_text(rows, i, 3));
    const int64_t answer = cs_cell_int(rows, i, 7);
    json_t *j = json_pack(
        "{s:s,s:s,s:s,s:s,s:I,s:o}", "deliveryId", cs_cell_text(rows, i, 0), "signingRequestId",
        cs_cell_text(rows, i, 1), "status", cs_cell_text(rows, i, 2), "state", state, "attempts",
        (json_int_t)cs_cell_int(rows, i, 4), "at", answer_time(cs_cell_int(rows, i, 5)));
    if (strcmp(state, "waiting") == 0)
        json_object_set_new(j, "nextAt", answer_time(cs_cell_int(rows, i, 6)));
    if (answer != 0)
        json_object_set_new(j, "answer", json_integer(answer));
    answer_set(j, "detail", cs_cell_text(rows, i, 8));
    return j;
}

/* Rows without a status are skipped. They were missing from a restored backup, and only their
 * delivery report was recovered. */
static void list_deliveries(struct call *c, const char *webhook_id)
{
    struct cs_rows rows;
    struct cs_err err = {0};
    const struct cs_value v[] = {CS_VT(webhook_id), CS_VI(SHOWN)};
    json_t *all = json_array();
    if (cs_db_query(c->db,
                    "SELECT delivery_id, request_id, status, state, attempts, at_ms, due_at_ms, "
                    "answer, detail FROM webhook_deliveries WHERE webhook_id=? AND status<>'' "
                    "ORDER BY at_ms DESC LIMIT ?",
                    v, 2, c->a, &rows, &err) != CS_OK) {
        json_decref(all);
        answer_error(c, &err);
        return;
    }
    for (size_t i = 0; i < rows.rows; i++)
        json_array_append_new(all, describe(&rows, i));
    answer_json(c, 200, json_pack("{s:o}", "deliveries", all));
}

/* A redelivery gets a new id, so that receivers that drop duplicates accept it. */
static enum cs_rc insert_redelivery(struct call *c, const char *webhook_id, const char *delivery_id,
                                    uint64_t *added, struct cs_err *err)
{
    char id[CS_UUID_TEXT];
    const int64_t now = cs_now_ms();
    cs_uuid_random(id);
    const struct cs_value v[] = {CS_VT(id),  CS_VI(now),         CS_VI(now + DAY_MS),
                                 CS_VI(now), CS_VT(delivery_id), CS_VT(webhook_id)};
    return cs_db_exec(c->db,
                      "INSERT INTO webhook_deliveries(delivery_id, webhook_id, organization_id, "
                      "request_id, status, state, due_at_ms, until_ms, at_ms) SELECT ?, "
                      "webhook_id, organization_id, request_id, status, 'due', ?, ?, ? FROM "
                      "webhook_deliveries WHERE delivery_id=? AND webhook_id=? AND state<>'due' "
                      "AND status<>''",
                      v, 6, added, err);
}

static void redeliver(struct call *c, const char *webhook_id)
{
    struct json_fields f = {.c = c};
    struct cs_rows rows;
    struct cs_err err = {0};
    uint64_t added = 0;
    const char *delivery_id = json_fields_id(&f, "deliveryId", true);
    if (!json_fields_finish(&f))
        return;
    const struct cs_value v[] = {CS_VT(delivery_id), CS_VT(webhook_id)};
    err.rc = insert_redelivery(c, webhook_id, delivery_id, &added, &err);
    if (err.rc == CS_OK && added == 0)
        err.rc = cs_db_query(c->db,
                             "SELECT 1 FROM webhook_deliveries WHERE delivery_id=? AND "
                             "webhook_id=? AND state='due'",
                             v, 2, c->a, &rows, &err);
    if (err.rc != CS_OK)
        answer_error(c, &err);
    else if (added > 0)
        answer_json(c, 202, json_object());
    else if (rows.rows > 0)
        answer_problem(c, 409, "webhooks.waiting", "deliveryId",
                       "this delivery is still pending; nextAt shows the time of the next attempt");
    else
        answer_forbidden(c);
}

/* Finds the webhook in the path, if the caller may manage it. Returns false after it answered the
 * call. */
static bool find_webhook(struct call *c, struct view_entity *out)
{
    const struct subject nothing = {0};
    if (!authorize(c->who.user, ACTION_CHANGE_ORGANIZATION, &nothing) ||
        view_get(c->g->view, CS__CONFIG__ENTITY_KIND__ENTITY_WEBHOOK, c->route.request, false, c->a,
                 out, NULL) != CS_OK ||
        strcmp(out->organization, c->route.organization) != 0) {
        answer_forbidden(c);
        return false;
    }
    return true;
}

void handle_delivery_list(struct call *c)
{
    struct view_entity e;
    if (find_webhook(c, &e))
        list_deliveries(c, e.id);
}

void handle_redelivery(struct call *c)
{
    struct view_entity e;
    if (find_webhook(c, &e))
        redeliver(c, e.id);
}

/* The delivery expires at once, so the notifier makes a single attempt. It belongs to no signing
 * request. A webhook has one pending test at a time. */
static enum cs_rc insert_test_delivery(struct call *c, const char *webhook_id, const char *id,
                                       struct cs_err *err)
{
    uint64_t added = 0;
    const int64_t now = cs_now_ms();
    const struct cs_value v[] = {CS_VT(id),        CS_VT(webhook_id), CS_VT(c->route.organization),
                                 CS_VI(now),       CS_VI(now),        CS_VI(now),
                                 CS_VT(webhook_id)};
    CS_TRY(cs_db_exec(c->db,
                      "INSERT INTO webhook_deliveries(delivery_id, webhook_id, organization_id, "
                      "request_id, status, state, due_at_ms, until_ms, at_ms) SELECT ?, ?, ?, "
                      "'00000000-0000-0000-0000-000000000000', 'Test', 'due', ?, ?, ? FROM DUAL "
                      "WHERE NOT EXISTS (SELECT 1 FROM webhook_deliveries WHERE state='due' AND "
                      "webhook_id=? AND status='Test')",
                      v, 7, &added, err));
    return added > 0 ? CS_OK
                     : cs_err_code(err, CS_CONFLICT, "webhooks.waiting",
                                   "a test delivery is still pending; wait for its result");
}

void handle_test_delivery(struct call *c)
{
    struct cs_err err = {0};
    struct json_fields f = {.c = c};
    struct view_entity e;
    char id[CS_UUID_TEXT];
    if (!find_webhook(c, &e) || !json_fields_finish(&f))
        return;
    cs_uuid_random(id);
    if (((const Cs__Config__Webhook *)e.message)->disabled)
        answer_problem(c, 409, "webhooks.disabled", NULL,
                       "this webhook is disabled; enable it before you send a test delivery");
    else if (insert_test_delivery(c, e.id, id, &err) != CS_OK)
        answer_error(c, &err);
    else
        answer_json(c, 202, json_pack("{s:s}", "deliveryId", id));
}

static enum cs_rc add_if_failing(struct call *c, const char *webhook_id, json_t *list,
                                 struct cs_err *err)
{
    struct cs_rows rows;
    CS_TRY(cs_query_rows(c->db,
                         CS_QUERY("SELECT state, at_ms, answer FROM webhook_deliveries WHERE "
                                  "webhook_id=? AND (attempts>0 OR state<>'due') ORDER BY at_ms "
                                  "DESC LIMIT 1",
                                  CS_VT(webhook_id)),
                         c->a, &rows, err));
    if (rows.rows == 0 || strcmp(state_of(cs_cell_text(&rows, 0, 0)), "delivered") == 0)
        return CS_OK;
    json_t *j = json_pack("{s:s,s:o}", "webhookId", webhook_id, "at",
                          answer_time(cs_cell_int(&rows, 0, 1)));
    if (cs_cell_int(&rows, 0, 2) != 0)
        json_object_set_new(j, "answer", json_integer(cs_cell_int(&rows, 0, 2)));
    json_array_append_new(list, j);
    return CS_OK;
}

void handle_failing_webhooks(struct call *c)
{
    const struct subject nothing = {0};
    struct cs_err err = {0};
    struct view_entity *all = NULL;
    size_t n = 0;
    if (!authorize(c->who.user, ACTION_READ_CONFIGURATION, &nothing)) {
        answer_forbidden(c);
        return;
    }
    json_t *list = json_array();
    err.rc = view_list(c->g->view, c->route.organization, CS__CONFIG__ENTITY_KIND__ENTITY_WEBHOOK,
                       c->a, &all, &n, &err);
    for (size_t i = 0; i < n && err.rc == CS_OK; i++) {
        if (!all[i].deleted)
            err.rc = add_if_failing(c, all[i].id, list, &err);
    }
    if (err.rc == CS_OK)
        answer_json(c, 200, json_pack("{s:O}", "webhooks", list));
    else
        answer_error(c, &err);
    json_decref(list);
}
