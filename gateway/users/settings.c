/* Reads users' settings; see settings.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "settings.h"

#include "base/clock.h"
#include "codec/message.h"
#include "http/answer.h"

#include <string.h>

static const char *const mails[] = {"all", "needed", "none"};
enum { MAILS = sizeof(mails) / sizeof(mails[0]) };

const Cs__Store__Settings *settings_read(struct call *c, const char *user_id)
{
    struct cs_rows rows;
    ProtobufCMessage *m = NULL;
    const struct cs_value v[] = {CS_VT(user_id)};
    if (cs_db_query(c->db, "SELECT value FROM settings WHERE user_id=?", v, 1, c->a, &rows, NULL) !=
            CS_OK ||
        rows.rows == 0 ||
        cs_message_unpack(&cs__store__settings__descriptor, cs_cell(&rows, 0, 0), c->a, &m, NULL) !=
            CS_OK)
        return NULL;
    return (const Cs__Store__Settings *)m;
}

int64_t settings_away_until(const Cs__Store__Settings *s)
{
    const int64_t now = cs_now_ms();
    return s != NULL && s->away_from_ms <= now && now < s->away_until_ms ? s->away_until_ms : 0;
}

json_t *settings_document(const Cs__Store__Settings *s)
{
    const Cs__Store__Settings nothing = CS__STORE__SETTINGS__INIT;
    json_t *policies = json_object();
    if (s == NULL)
        s = &nothing;
    for (size_t i = 0; i < s->n_policies; i++)
        json_object_set_new(policies, s->policies[i]->policy_id,
                            json_string(mails[(unsigned)s->policies[i]->mails % MAILS]));
    json_t *j =
        json_pack("{s:s,s:o}", "mails", mails[(unsigned)s->mails % MAILS], "policyMails", policies);
    answer_set(j, "timeZone", s->time_zone);
    if (s->away_until_ms > cs_now_ms()) {
        json_object_set_new(j, "awayFrom", answer_time(s->away_from_ms));
        json_object_set_new(j, "awayUntil", answer_time(s->away_until_ms));
        answer_set(j, "substituteId", s->substitute_id);
    }
    return j;
}

bool settings_parse_mails(const char *text, Cs__Store__Mails *out)
{
    for (unsigned i = 0; text != NULL && i < MAILS; i++) {
        if (strcmp(mails[i], text) == 0) {
            *out = (Cs__Store__Mails)i;
            return true;
        }
    }
    return false;
}
