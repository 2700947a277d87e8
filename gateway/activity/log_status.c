/* Handles GET AuditLog, which reports the newest checkpoint of the audit log.
 * SPDX-License-Identifier: Apache-2.0 */
#include "adapter/logsource/tiles.h"
#include "base/log.h"
#include "codec/message.h"
#include "core/authorize.h"
#include "handlers.h"
#include "http/answer.h"
#include "proof/proof.h"

#include "proto/audit.pb-c.h"

/* The entry's time is believable only with its inclusion proof, because the log is not trusted. */
static enum cs_rc read_newest_time(struct call *c, struct cs_log_source *log,
                                   const struct cs_tlog_head *head, int64_t *out,
                                   struct cs_err *err)
{
    const struct cs_tlog_tiles tiles = cs_log_source_tiles(log);
    struct cs_proof_leaf leaf = {.index = head->size - 1};
    ProtobufCMessage *m = NULL;
    CS_AUTO_BUF entry = CS_BUF_INIT(CS_TLOG_ENTRY_MAX);
    CS_TRY(cs_log_source_entry(log, leaf.index, head->size, &entry, err));
    leaf.entry = cs_buf_view(&entry);
    CS_TRY(cs_tlog_prove_inclusion(&tiles, leaf.index, head->size, &leaf.proof, err));
    CS_TRY(cs_proof_leaf_check(&leaf, head, err));
    CS_TRY(cs_message_unpack(&cs__audit__log_entry__descriptor, leaf.entry, c->a, &m, err));
    *out = ((const Cs__Audit__LogEntry *)m)->timestamp_ms;
    return CS_OK;
}

/* Adds the facts of the checkpoint to 'response', but only if every check passes. */
static enum cs_rc add_checkpoint(struct call *c, const char *url, json_t *response,
                                 struct cs_err *err)
{
    const char *ca_file = cs_option_text(c->g->options, "log.ca_file");
    struct cs_checkpoint point;
    int64_t newest_ms = 0;
    CS_AUTO(cs_log_source) log = NULL;
    CS_AUTO(cs_trust) trust = cs_reloader_trust(c->g->live);
    CS_AUTO_BUF note = CS_BUF_INIT(CS_NOTE_MAX);
    CS_TRY(cs_log_source_open(url, *ca_file == '\0' ? NULL : ca_file, &log, err));
    CS_TRY(cs_log_source_fetch(log, "checkpoint", &note, err));
    CS_TRY(cs_proof_checkpoint(cs_buf_view(&note), trust, &point, NULL, err));
    if (point.head.size > 0) {
        CS_TRY(read_newest_time(c, log, &point.head, &newest_ms, err));
        json_object_set_new(response, "newestEntryAt", answer_time(newest_ms));
    }
    json_object_set_new(response, "entries", json_integer((json_int_t)point.head.size));
    json_object_set_new(response, "checkpoint", json_stringn((const char *)note.ptr, note.len));
    return CS_OK;
}

/* The cause goes only to the service log, because it names internal addresses. */
static const char *check_log(struct call *c, json_t *response)
{
    struct cs_err err = {0};
    const char *url = cs_option_text(c->g->options, "log.url");
    if (*url == '\0')
        return "NotConfigured";
    const enum cs_rc rc = add_checkpoint(c, url, response, &err);
    if (rc == CS_OK)
        return "Verified";
    cs_log_warn("audit_log.status", CS_KERR(&err));
    return rc == CS_DENIED || rc == CS_INVALID ? "Invalid" : "Unavailable";
}

void handle_audit_log_status(struct call *c)
{
    const struct subject nothing = {0};
    if (!authorize(c->who.user, ACTION_READ_CONFIGURATION, &nothing)) {
        answer_problem(c, 403, "not_allowed", NULL,
                       "viewing the audit log's status requires an administrator role or the "
                       "Global reader role");
        return;
    }
    call_release_db(c);
    json_t *response = json_object();
    answer_set(response, "status", check_log(c, response));
    answer_json(c, 200, response);
}
