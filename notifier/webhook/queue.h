/* Stores the queue of webhook deliveries in MariaDB. Any notifier may send a delivery, and
 * failures are retried with backoff for 24 hours. The states are the same as for mails
 * (deliveries.h).
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "adapter/mariadb/mariadb.h"
#include "base/uuid.h"

struct Cs__Notices__DeliveryReported;

/* The value of DeliveryReported.kind for a webhook. */
#define HOOK_KIND "webhook"

/* One queued call of a webhook. */
struct hook_delivery {
    char id[CS_UUID_TEXT];
    char webhook_id[CS_UUID_TEXT];
    char organization_id[CS_UUID_TEXT];
    char request_id[CS_UUID_TEXT];
    char status[11];
    unsigned attempts;
    int64_t until_ms; /* the delivery is abandoned after this time */
    int64_t claimed_until_ms;
};

/* The result of one attempt. */
struct hook_result {
    int64_t at_ms;
    unsigned answer; /* HTTP status, or 0 if there was no response */
    const char *detail;
};

/* The most rows that hook_due_webhooks(), hook_claim() and hooks_unreported() return. */
enum { HOOK_DUE_WEBHOOKS = 64, HOOK_CLAIMS = 8, HOOK_REPORTS = 50 };

/* Queues a delivery unless it exists already. Also ignores it if the request ended more than a
 * week ago, because its row may have existed and been deleted. Returns CS_INVALID or CS_DENIED
 * if the schema or the grants are outdated. */
enum cs_rc hook_add(struct cs_db *db, const struct hook_delivery *d, int64_t ended_ms,
                    struct cs_err *err) CS_MUST_CHECK;

/* Lists the ids of the *n webhooks that have a due delivery, longest waiting first. Sets
 * *next_ms to the time when the next other webhook is due, or to 0 if there is none. */
enum cs_rc hook_due_webhooks(struct cs_db *db, struct cs_arena *a,
                             const char *out[HOOK_DUE_WEBHOOKS], size_t *n, int64_t *next_ms,
                             struct cs_err *err) CS_MUST_CHECK;
/* The deliveries claimed by one call of hook_claim(). */
struct hook_claims {
    size_t n;
    struct hook_delivery list[HOOK_CLAIMS];
};
/* Claims up to 'most' due deliveries of a webhook. No other notifier sends them for one minute. */
enum cs_rc hook_claim(struct cs_db *db, const char *webhook_id, size_t most, struct cs_arena *a,
                      struct hook_claims *out, struct cs_err *err) CS_MUST_CHECK;
/* Records the final result: the receiver accepted the delivery ('sent'), or it was abandoned. */
enum cs_rc hook_finish(struct cs_db *db, const struct hook_delivery *d, bool sent,
                       const struct hook_result *r, struct cs_err *err) CS_MUST_CHECK;
/* Records a failed attempt, releases the claim and schedules a retry at 'due_at_ms'. */
enum cs_rc hook_retry(struct cs_db *db, const struct hook_delivery *d, int64_t due_at_ms,
                      const struct hook_result *r, struct cs_err *err) CS_MUST_CHECK;
/* Releases the claim without counting an attempt, so that any notifier can send the delivery. */
enum cs_rc hook_release(struct cs_db *db, const struct hook_delivery *d,
                        struct cs_err *err) CS_MUST_CHECK;
/* Sets *n to the number of unfinished deliveries. */
enum cs_rc hooks_waiting(struct cs_db *db, struct cs_arena *a, int64_t *n,
                         struct cs_err *err) CS_MUST_CHECK;

/* The result of a finished delivery that has not been reported on cs.notices yet. */
struct hook_report {
    struct hook_delivery d;
    bool sent;
    unsigned answer;
    const char *detail; /* in the arena */
};
/* Reads up to HOOK_REPORTS finished deliveries that have not been reported, and sets *n. */
enum cs_rc hooks_unreported(struct cs_db *db, struct cs_arena *a,
                            struct hook_report out[HOOK_REPORTS], size_t *n,
                            struct cs_err *err) CS_MUST_CHECK;
/* Records that Kafka has acknowledged the delivery's report. */
enum cs_rc hook_mark_reported(struct cs_db *db, const struct hook_report *r,
                              struct cs_err *err) CS_MUST_CHECK;
/* Applies a report read from cs.notices, so that a restored database does not send the delivery
 * again. Sets *news to true if the database lacked the delivery or had it as unsent. */
enum cs_rc hook_reported(struct cs_db *db, const struct Cs__Notices__DeliveryReported *m,
                         int64_t at_ms, bool *news, struct cs_err *err) CS_MUST_CHECK;
/* Deletes up to 500 reported deliveries that are more than nine days old. */
enum cs_rc hooks_purge(struct cs_db *db, struct cs_err *err) CS_MUST_CHECK;
