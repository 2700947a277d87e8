/* Implements the rules for notification preferences; see preferences.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "preferences.h"

#include <string.h>

/* Returns true for the mails that ask for a decision, without which a request cannot proceed. */
static bool asks_for_decision(const struct planned_mail *w)
{
    return w->kind == MAIL_APPROVAL || w->kind == MAIL_REMINDER;
}

bool preferences_allow(const Cs__Store__Settings *settings, const struct planned_mail *w)
{
    if (settings == NULL || w->kind == MAIL_INVITED || w->kind == MAIL_RESET)
        return true;
    Cs__Store__Mails level = settings->mails;
    for (size_t i = 0; i < settings->n_policies; i++) {
        if (strcmp(settings->policies[i]->policy_id, w->policy_id) == 0)
            level = settings->policies[i]->mails;
    }
    if (level == CS__STORE__MAILS__MAILS_NEEDED)
        return asks_for_decision(w) || (w->own && w->bad);
    return level != CS__STORE__MAILS__MAILS_NONE || (asks_for_decision(w) && w->coded);
}

bool preferences_is_absent(const Cs__Store__Settings *settings, int64_t now_ms)
{
    return settings != NULL && settings->away_from_ms <= now_ms && now_ms < settings->away_until_ms;
}

bool preferences_has_substitute(const struct approver_settings *all, size_t n, size_t who,
                                size_t missing, int64_t now_ms)
{
    size_t here = 0;
    bool stands_in = false;
    if (!preferences_is_absent(all[who].settings, now_ms))
        return false;
    for (size_t i = 0; i < n; i++) {
        if (i == who || preferences_is_absent(all[i].settings, now_ms))
            continue;
        here++;
        stands_in = stands_in || strcmp(all[i].user_id, all[who].settings->substitute_id) == 0;
    }
    return stands_in && here >= missing;
}
