/* Revisions on their way into force: permission, signatures, one person behind one mailbox,
 * MariaDB, Kafka. SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "config_writer.h"
#include "gateway.h"

#include <jansson.h>

enum { CHANGES_MOST = 2000, CHANGES_WEBHOOKS = 256 };

struct changes {
    Cs__Config__ConfigChanged *list[CHANGES_MOST];
    size_t n;
    struct config_person people[CHANGES_MOST];
    size_t n_people;
    struct config_webhook webhooks[CHANGES_WEBHOOKS];
    size_t n_webhooks;
    json_t *errors; /* each bad entity, by name */
    bool may_wait;  /* what administrators still have to sign is kept for them (drafts.h) */
};

/* In the call's arena; NULL after it answered. The caller decrefs 'errors'. */
struct changes *changes_new(struct call *c);
void changes_bad(struct changes *ch, const char *what, const char *why);
/* configuration.c: changes as command lines and drafts have them: at most CHANGES_MOST of each
 * kind. What is wrong goes to 'errors'. */
void configuration_read(struct call *c, const json_t *body, struct changes *ch);
/* How many more administrators have to sign before all of them bind. */
unsigned changes_unsigned(struct call *c, const struct changes *ch);
/* The last day on which one of them may take effect has passed. */
bool changes_late(struct call *c, const struct changes *ch);
/* All or none. Answers the call and returns false when they were not taken. *sent: they are in
 * force; else they will be, once Kafka answers. */
bool changes_make(struct call *c, struct changes *ch, bool *sent);
/* The last step of changes_make, for changes that need no permission and no signatures. Needs
 * c->db, and releases it. */
bool changes_commit(struct call *c, struct changes *ch, bool *sent);
