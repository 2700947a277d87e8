/* Collects the configuration changes of one call. change_apply.h checks and applies them.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "config_writer.h"
#include "gateway.h"

#include <jansson.h>

enum { CHANGES_MAX = 2000, CHANGES_WEBHOOKS = 256 };

/* One line for the service log. */
struct change_note {
    struct change_note *next;
    const char *change; /* "new", "changed" or "warning" */
    const char *what;
    uint64_t revision;
    const char *detail;
};

/* The revisions of one call, with the personal data and webhook secrets that are stored beside
 * them. */
struct changes {
    Cs__Config__ConfigChanged *list[CHANGES_MAX];
    size_t n;
    struct config_person people[CHANGES_MAX];
    size_t n_people;
    struct config_webhook webhooks[CHANGES_WEBHOOKS];
    size_t n_webhooks;
    struct change_note *notes; /* logged once the changes are saved */
    json_t *errors;            /* lists of error messages, by entity name */
    bool may_wait;             /* changes that lack signatures become a draft (draft_store.h) */
    bool dry_run;              /* run every check, but save nothing */
};

/* Returns an empty set in the call's arena, or answers the call and returns NULL. The caller
 * releases 'errors' with json_decref. */
struct changes *changes_new(struct call *c);
/* Appends a copy of 'note' to ch->notes. It is dropped if the call's arena is full. */
void changes_add_note(struct call *c, struct changes *ch, const struct change_note *note);
/* Writes ch->notes to the service log. */
void changes_log_notes(const struct call *c, const struct changes *ch);
/* Appends the message 'why' to ch->errors, under the name 'what'. */
void changes_add_error(struct changes *ch, const char *what, const char *why);
