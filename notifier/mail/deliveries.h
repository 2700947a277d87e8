/* The table of mails: sent by any notifier, with backoff, and once unless that notifier dies
 * between the relay's answer and delivery_over. A row is due, then sent or refused, then done or
 * failed: what became of it was told. SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "notifier_context.h"

struct delivery {
    const char *id;
    const char *request_id;
    const char *organization_id;
    const char *recipient_id;
    enum mail_kind kind;
    struct cs_bytes payload; /* the event's envelope */
    unsigned attempts;
    int64_t due_at_ms;
    int64_t claimed_until_ms;
    bool timeless; /* no event of that moment asks for it: 'payload' may be of any age */
};

/* Ignores one that is there already, and one that an event of long ago asks for: it may have been
 * there, and was forgotten. */
enum cs_rc delivery_add(struct cs_db *db, const struct delivery *d,
                        struct cs_err *err) CS_MUST_CHECK;
/* One that is due, invitations first: somebody waits for those. Claimed for this sender for 45 s.
 * 'lapsed': also one whose sender did not come back in time. CS_NOT_FOUND. In the arena. */
enum cs_rc delivery_claim(struct cs_db *db, bool lapsed, struct cs_arena *a, struct delivery *out,
                          struct cs_err *err) CS_MUST_CHECK;
/* The last step before it is sent: 45 s more. CS_CONFLICT when somebody else has it. */
enum cs_rc delivery_hold(struct cs_db *db, struct delivery *d, struct cs_err *err) CS_MUST_CHECK;
/* How many are due or will be, and when the first one is (0 without any). */
enum cs_rc deliveries_waiting(struct cs_db *db, struct cs_arena *a, int64_t *n, int64_t *due_at_ms,
                              struct cs_err *err) CS_MUST_CHECK;
/* It left, or never will: it is not claimed again. */
enum cs_rc delivery_over(struct cs_db *db, const struct delivery *d, bool sent, const char *detail,
                         struct cs_err *err) CS_MUST_CHECK;
enum cs_rc delivery_again(struct cs_db *db, const struct delivery *d, int64_t due_at_ms,
                          const char *detail, struct cs_err *err) CS_MUST_CHECK;

/* What became of a mail, as nobody was told yet. */
struct outcome {
    struct delivery d; /* without payload */
    bool sent;
    const char *detail;
};
enum { OUTCOMES = 50 };
/* The first ones; *n is 0 when everything was told. In the arena. */
enum cs_rc deliveries_untold(struct cs_db *db, struct cs_arena *a, struct outcome out[OUTCOMES],
                             size_t *n, struct cs_err *err) CS_MUST_CHECK;
/* What Kafka has of a mail that this database may not know, or holds for unsent: it does not leave
 * again. *news: it was so. */
struct Cs__Notices__DeliveryReported;
enum cs_rc delivery_reported(struct cs_db *db, const struct Cs__Notices__DeliveryReported *m,
                             int64_t at_ms, bool *news, struct cs_err *err) CS_MUST_CHECK;
/* Some of those that were told long ago go. *n: how many; DELIVERIES_FORGOTTEN: there may be more.
 */
enum { DELIVERIES_FORGOTTEN = 100 };
enum cs_rc deliveries_forget(struct cs_db *db, uint64_t *n, struct cs_err *err) CS_MUST_CHECK;
enum cs_rc delivery_told(struct cs_db *db, const struct outcome *o,
                         struct cs_err *err) CS_MUST_CHECK;
