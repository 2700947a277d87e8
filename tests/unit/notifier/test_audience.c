/* Tests the recipients of mails about decisions and finished requests. Approvers learn that they
 * need not act any more, and no user is listed twice.
 * SPDX-License-Identifier: Apache-2.0 */
#include "harness/harness.h"

#include "audience.h"
#include "codec/field.h"

#include <cmocka.h>
#include <stdio.h>
#include <string.h>

enum { PEOPLE = 4 };

/* Four approvers are invited, but Dan's invitation was never created. Alice has decided. */
struct example {
    Cs__Store__Invitation invitations[PEOPLE];
    Cs__Store__Invitation *invited[PEOPLE];
    Cs__Store__Vote vote;
    Cs__Store__Vote *votes[1];
    Cs__Store__RequestRecord r;
};

static void fill(struct example *e)
{
    static const char *const names[PEOPLE] = {"alice", "bob", "carol", "dan"};
    cs__store__request_record__init(&e->r);
    for (size_t i = 0; i < PEOPLE; i++) {
        e->invited[i] = &e->invitations[i];
        cs__store__invitation__init(e->invited[i]);
        e->invited[i]->approver_id = cs_field_text(names[i]);
        if (i < 3)
            e->invited[i]->envelope = cs_field_data(cs_bytes_str("made"));
    }
    e->r.n_invitations = PEOPLE;
    e->r.invitations = e->invited;
    cs__store__vote__init(&e->vote);
    e->vote.approver_id = cs_field_text("alice");
    e->votes[0] = &e->vote;
    e->r.n_votes = 1;
    e->r.votes = e->votes;
}

static void assert_recipients(const struct audience *who, const char *want)
{
    char is[200] = "";
    for (size_t i = 0; i < who->n; i++)
        snprintf(is + strlen(is), sizeof(is) - strlen(is), "%s%s", i > 0 ? " " : "", who->ids[i]);
    assert_string_equal(is, want);
}

static void selects_recipients_for_a_decision(void **state)
{
    (void)state;
    static const struct {
        const char *by;
        Cs__Events__State state;
        const char *requester;
        const char *told;
    } rows[] = {{"alice", CS__EVENTS__STATE__STATE_AWAITING_APPROVAL, "rita", "rita"},
                {"bob", CS__EVENTS__STATE__STATE_AWAITING_APPROVAL, "rita", "rita alice"},
                {"alice", CS__EVENTS__STATE__STATE_QUEUED, "rita", "rita bob carol"},
                {"alice", CS__EVENTS__STATE__STATE_DENIED, "rita", "rita bob carol"},
                {"alice", CS__EVENTS__STATE__STATE_DENIED, "carol", "carol bob"},
                {"alice", CS__EVENTS__STATE__STATE_DENIED, "", "bob carol"}};
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        struct example e;
        struct audience who;
        struct cs_err err = {0};
        CS_AUTO(cs_arena) a = cs_arena_new(4096);
        Cs__Events__DecisionRecorded m = CS__EVENTS__DECISION_RECORDED__INIT;
        fill(&e);
        m.approver_id = cs_field_text(rows[i].by);
        m.state = rows[i].state;
        assert_ok(audience_decided(&m, &e.r, rows[i].requester, a, &who, &err), &err);
        assert_recipients(&who, rows[i].told);
    }
}

static void notifies_pending_approvers_when_request_ends(void **state)
{
    (void)state;
    static const struct {
        Cs__Events__State before;
        const char *told;
    } rows[] = {{CS__EVENTS__STATE__STATE_AWAITING_APPROVAL, "rita alice bob carol"},
                {CS__EVENTS__STATE__STATE_QUEUED, "rita alice"}};
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        struct example e;
        struct audience who;
        struct cs_err err = {0};
        CS_AUTO(cs_arena) a = cs_arena_new(4096);
        Cs__Events__RequestStateChanged m = CS__EVENTS__REQUEST_STATE_CHANGED__INIT;
        fill(&e);
        m.previous = rows[i].before;
        m.state = CS__EVENTS__STATE__STATE_EXPIRED;
        assert_ok(audience_ended(&m, &e.r, "rita", a, &who, &err), &err);
        assert_recipients(&who, rows[i].told);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(selects_recipients_for_a_decision),
        cmocka_unit_test(notifies_pending_approvers_when_request_ends),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
