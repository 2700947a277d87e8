/* Lists the actions in the activity of users, certificates and requests, with their flood limits.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include <stdbool.h>

/* The groups that the API filters by. The database stores these numbers. */
enum cs_activity_type {
    CS_ACTIVITY_CHANGES,
    CS_ACTIVITY_SIGN_INS,
    CS_ACTIVITY_ACCOUNTS,
    CS_ACTIVITY_KEYS,
    CS_ACTIVITY_REQUESTS,
    CS_ACTIVITY_DECISIONS,
    CS_ACTIVITY_DOWNLOADS,
    CS_ACTIVITY_TYPES
};

/* The actions of the table 'activity'. Events and rows store their names, not these numbers. */
enum cs_action {
    CS_ACTION_SIGN_IN,
    CS_ACTION_SIGN_IN_FAILED,
    CS_ACTION_SIGN_IN_BLOCKED,
    CS_ACTION_SIGN_OUT,
    CS_ACTION_PASSWORD_SET,
    CS_ACTION_PASSWORD_CHANGED,
    CS_ACTION_SECOND_FACTOR_ADDED,
    CS_ACTION_SECOND_FACTOR_REMOVED,
    CS_ACTION_PASSKEY_ADDED,
    CS_ACTION_PASSKEY_REMOVED,
    CS_ACTION_IDENTITY_LINKED,
    CS_ACTION_INVITATION_REVOKED,
    CS_ACTION_DOWNLOAD,
    /* The scheduler's events record the remaining actions. */
    CS_ACTION_INVITATION_SENT,
    CS_ACTION_PASSWORD_RESET_REQUESTED,
    CS_ACTION_APPROVED,
    CS_ACTION_DENIED,
    CS_ACTION_DECISION_REJECTED,
    CS_ACTION_CANCELED,
    CS_ACTIONS
};

/* Flood limits apply to windows of this length, which start at multiples of it. */
enum { CS_ACTIVITY_WINDOW_MS = 10 * 60 * 1000 };

/* Whose actions share one quota. */
enum cs_quota_scope { CS_QUOTA_SUBJECT, CS_QUOTA_ACTOR, CS_QUOTA_ORGANIZATION };

/* Describes one action. A series is the equal actions of one window: the same subject, actor and
 * detail. */
struct cs_action_info {
    const char *name; /* such as "sign-in.failed" */
    const char *text; /* for audit reports, such as "failed sign-in" */
    enum cs_activity_type type;
    enum cs_quota_scope scope;
    unsigned series_limit; /* single entries per series */
    unsigned quota_limit;  /* single entries per scope and window */
};

/* Returns the static description of an action. */
const struct cs_action_info *cs_action_info(enum cs_action action);
/* Returns the description of the action with this name, or NULL if there is none. */
const struct cs_action_info *cs_action_find(const char *name);
/* Returns the type's name in the API, such as "sign-ins". */
const char *cs_activity_type_name(enum cs_activity_type type);
/* Parses a comma-separated list of type names into a mask with the bits 1 << type. NULL and ""
 * select all types. Returns false for an unknown name. */
bool cs_activity_types_parse(const char *text, unsigned *mask);

/* Where one more occurrence of an action is recorded. */
enum cs_activity_entry {
    CS_ENTRY_SINGLE,         /* in an entry of its own */
    CS_ENTRY_SERIES_SUMMARY, /* in the count of its series */
    CS_ENTRY_QUOTA_SUMMARY   /* in the count of its whole scope, without a subject */
};
/* Chooses the entry, given how many single entries the series and the quota already have. */
enum cs_activity_entry cs_activity_choose_entry(const struct cs_action_info *action,
                                                unsigned in_series, unsigned in_quota);
