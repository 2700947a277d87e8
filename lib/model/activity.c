/* Defines the table of actions; see activity.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "model/activity.h"

#include <stddef.h>
#include <string.h>

/* docs/how-to/admin/activity.md states the bounds that follow from these limits. */
#define USUAL CS_QUOTA_SUBJECT, 10, 50

static const struct cs_action_info actions[CS_ACTIONS] = {
    [CS_ACTION_SIGN_IN] = {"sign-in.succeeded", "signed in", CS_ACTIVITY_SIGN_INS, USUAL},
    [CS_ACTION_SIGN_IN_FAILED] = {"sign-in.failed", "failed sign-in", CS_ACTIVITY_SIGN_INS,
                                  CS_QUOTA_ORGANIZATION, 3, 60},
    [CS_ACTION_SIGN_IN_BLOCKED] = {"sign-in.blocked", "sign-in blocked after too many failures",
                                   CS_ACTIVITY_SIGN_INS, USUAL},
    [CS_ACTION_SIGN_OUT] = {"session.revoked", "session ended", CS_ACTIVITY_SIGN_INS, USUAL},
    [CS_ACTION_PASSWORD_SET] = {"password.set", "password set", CS_ACTIVITY_ACCOUNTS, USUAL},
    [CS_ACTION_PASSWORD_CHANGED] = {"password.changed", "password changed", CS_ACTIVITY_ACCOUNTS,
                                    USUAL},
    [CS_ACTION_SECOND_FACTOR_ADDED] = {"second-factor.added", "authenticator app added",
                                       CS_ACTIVITY_ACCOUNTS, USUAL},
    [CS_ACTION_SECOND_FACTOR_REMOVED] = {"second-factor.removed", "authenticator app removed",
                                         CS_ACTIVITY_ACCOUNTS, USUAL},
    [CS_ACTION_PASSKEY_ADDED] = {"passkey.added", "passkey added", CS_ACTIVITY_ACCOUNTS, USUAL},
    [CS_ACTION_PASSKEY_REMOVED] = {"passkey.removed", "passkey removed", CS_ACTIVITY_ACCOUNTS,
                                   USUAL},
    [CS_ACTION_IDENTITY_LINKED] = {"identity.linked", "identity provider linked",
                                   CS_ACTIVITY_ACCOUNTS, USUAL},
    [CS_ACTION_INVITATION_REVOKED] = {"invitation.revoked", "invitation revoked",
                                      CS_ACTIVITY_ACCOUNTS, USUAL},
    [CS_ACTION_DOWNLOAD] = {"artifact.downloaded", "downloaded a file", CS_ACTIVITY_DOWNLOADS,
                            CS_QUOTA_ACTOR, 1, 300},
    [CS_ACTION_INVITATION_SENT] = {"invitation.sent", "invited", CS_ACTIVITY_ACCOUNTS, USUAL},
    [CS_ACTION_PASSWORD_RESET_REQUESTED] = {"password.reset-requested", "password reset requested",
                                            CS_ACTIVITY_ACCOUNTS, USUAL},
    [CS_ACTION_APPROVED] = {"request.approved", "approved", CS_ACTIVITY_DECISIONS, USUAL},
    [CS_ACTION_DENIED] = {"request.denied", "denied", CS_ACTIVITY_DECISIONS, USUAL},
    [CS_ACTION_DECISION_REJECTED] = {"decision.rejected", "decision rejected",
                                     CS_ACTIVITY_DECISIONS, USUAL},
    [CS_ACTION_CANCELED] = {"request.canceled", "canceled", CS_ACTIVITY_REQUESTS, USUAL}};

static const char *const type_names[CS_ACTIVITY_TYPES] = {
    [CS_ACTIVITY_CHANGES] = "changes",    [CS_ACTIVITY_SIGN_INS] = "sign-ins",
    [CS_ACTIVITY_ACCOUNTS] = "accounts",  [CS_ACTIVITY_KEYS] = "keys",
    [CS_ACTIVITY_REQUESTS] = "requests",  [CS_ACTIVITY_DECISIONS] = "decisions",
    [CS_ACTIVITY_DOWNLOADS] = "downloads"};

const struct cs_action_info *cs_action_info(enum cs_action action)
{
    return &actions[action];
}

const struct cs_action_info *cs_action_find(const char *name)
{
    for (size_t i = 0; i < CS_ACTIONS; i++) {
        if (strcmp(actions[i].name, name) == 0)
            return &actions[i];
    }
    return NULL;
}

const char *cs_activity_type_name(enum cs_activity_type type)
{
    return type_names[type];
}

bool cs_activity_types_parse(const char *text, unsigned *mask)
{
    unsigned found = 0;
    for (const char *p = text == NULL ? "" : text; *p != '\0';) {
        const size_t n = strcspn(p, ",");
        unsigned type = 0;
        while (type < CS_ACTIVITY_TYPES &&
               (strlen(type_names[type]) != n || strncmp(type_names[type], p, n) != 0))
            type++;
        if (type == CS_ACTIVITY_TYPES)
            return false;
        found |= 1U << type;
        p += n + (p[n] == ',');
    }
    *mask = found == 0 ? (1U << CS_ACTIVITY_TYPES) - 1 : found;
    return true;
}

enum cs_activity_entry cs_activity_choose_entry(const struct cs_action_info *action,
                                                unsigned in_series, unsigned in_quota)
{
    if (in_series >= action->series_limit)
        return CS_ENTRY_SERIES_SUMMARY;
    return in_quota >= action->quota_limit ? CS_ENTRY_QUOTA_SUMMARY : CS_ENTRY_SINGLE;
}
