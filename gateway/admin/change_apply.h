/* Applies configuration changes. It checks permissions, administrators' signatures and that
 * approvers are distinct people, then writes the revisions to MariaDB and waits for Kafka.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "config_writer.h"
#include "gateway.h"

#include <jansson.h>

enum { CHANGES_MAX = 2000, CHANGES_WEBHOOKS = 256 };

/* The revisions of one call, with the personal data and webhook secrets that are stored beside
 * them. */
struct changes {
    Cs__Config__ConfigChanged *list[CHANGES_MAX];
    size_t n;
    struct config_person people[CHANGES_MAX];
    size_t n_people;
    struct config_webhook webhooks[CHANGES_WEBHOOKS];
    size_t n_webhooks;
    json_t *errors; /* lists of error messages, by entity name */
    bool may_wait;  /* changes that lack signatures become a draft (drafts.h) */
};

/* Returns an empty set in the call's arena, or answers the call and returns NULL. The caller
 * releases 'errors' with json_decref. */
struct changes *changes_new(struct call *c);
/* Appends the message 'why' to ch->errors, under the name 'what'. */
void changes_add_error(struct changes *ch, const char *what, const char *why);
/* Parses changes in the JSON format of the CLI and of drafts into 'ch', at most CHANGES_MAX of
 * each kind. Problems are added to ch->errors. Defined in configuration.c. */
void configuration_read(struct call *c, const json_t *body, struct changes *ch);
/* Returns how many more administrators must sign before all the changes can take effect. */
unsigned changes_missing_signatures(struct call *c, const struct changes *ch);
/* Returns whether the deadline for one of the changes to take effect has passed. */
bool changes_expired(struct call *c, const struct changes *ch);
/* Checks and applies all changes, or none. Returns false after it answered the call with an
 * error or with a new draft. On success, *sent is true if the changes are in force; otherwise
 * they take effect once Kafka acknowledges them. */
bool changes_apply(struct call *c, struct changes *ch, bool *sent);
/* Performs the last step of changes_apply, for changes that need no permission and no
 * signatures. Needs c->db, and releases it. */
bool changes_commit(struct call *c, struct changes *ch, bool *sent);
