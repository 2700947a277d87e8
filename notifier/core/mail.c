/* The words of each mail; see mail.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "mail.h"

#include "alert_text.h"
#include "change_text.h"
#include "document.h"
#include "freeze_text.h"
#include "sections.h"

#include "base/clock.h"
#include "base/str.h"
#include "proto/common.pb-c.h"

#include <string.h>

static const char *const names[] = {
    [MAIL_APPROVAL] = "approval",   [MAIL_REMINDER] = "reminder",
    [MAIL_DECIDED] = "decided",     [MAIL_SIGNED] = "signed",
    [MAIL_FAILED] = "failed",       [MAIL_EXPIRED] = "expired",
    [MAIL_CANCELED] = "canceled",   [MAIL_INVITED] = "invited",
    [MAIL_RESET] = "reset",         [MAIL_HELD] = "held",
    [MAIL_EXPIRING] = "expiring",   [MAIL_ROLES] = "roles",
    [MAIL_STUCK] = "stuck",         [MAIL_FROZEN] = "frozen",
    [MAIL_THAWED] = "thawed",       [MAIL_QUARANTINED] = "quarantined",
    [MAIL_SIGNINS] = "signins",     [MAIL_ALARM] = "alarm",
    [MAIL_KEY_OWNER] = "key-owner", [MAIL_CHANGES] = "changes",
    [MAIL_TOKENS] = "tokens",       [MAIL_DRAFT] = "draft"};

const char *mail_kind_name(enum mail_kind kind)
{
    return names[kind];
}

bool mail_kind_parse(const char *name, enum mail_kind *out)
{
    for (int i = 0; i < MAIL_KINDS; i++) {
        if (strcmp(names[i], name) == 0) {
            *out = (enum mail_kind)i;
            return true;
        }
    }
    return false;
}

void mail_content_done(struct mail_content *c)
{
    cs_buf_done(&c->text);
    cs_buf_done(&c->html);
}

/* What the words are made of: cleaned once, used everywhere. */
struct words {
    const struct mail_order *o;
    const struct mail_story *s;
    const char *file;
    const char *requester;
    const char *policy;
    const char *project;
    const char *actor;
};

static const char *either(const char *a, const char *b)
{
    return a != NULL && a[0] != '\0' ? a : b;
}

static void greet(struct document *d, const struct words *w)
{
    if (w->o->recipient != NULL && w->o->recipient[0] != '\0')
        document_addf(d, BLOCK_PARAGRAPH, "Hello %s,",
                      document_clean(d->arena, w->o->recipient, 100));
}

static const char *code_text(struct cs_arena *a, const char *code)
{
    return cs_arena_printf(a, "%.4s-%.4s", code, code + 4);
}

/* Formats the subject of a mail about a request: "Signed: a.zip (Hello / Release signing)". */
static void request_subject(struct document *d, const struct words *w, const char *event)
{
    d->subject = event == NULL ? NULL
                               : cs_arena_printf(d->arena, "%s: %s (%s / %s)", event, w->file,
                                                 w->project, w->policy);
}

/* The sentence starts with a user's name, so it is an item: a name must not start a line. */
static void name_submitter(struct document *d, const struct words *w)
{
    d->preheader =
        cs_arena_printf(d->arena, "%s requested a signature for %s.", w->requester, w->project);
    document_add(d, BLOCK_ITEM, d->preheader, "");
}

static void ask(struct document *d, const struct words *w)
{
    if (w->o->stands_in_for.slug != NULL)
        document_addf(d, BLOCK_NOTICE,
                      "You are the substitute for %s, who is out of office until %s.",
                      document_user(d->arena, &w->o->stands_in_for, ""),
                      section_moment(d->arena, w->o->away_until_ms));
    freeze_text_note(d, w->s->stop,
                     "You can still approve or deny the request. If it is approved, the artifact "
                     "is signed after the freeze is lifted.");
    document_add(d, BLOCK_SPACE, "", "");
    document_add(d, BLOCK_LINK, "Review request", w->o->link);
    document_add(d, BLOCK_CODES, code_text(d->arena, w->o->approve),
                 code_text(d->arena, w->o->deny));
    if (w->s->expires_at_ms != 0)
        document_addf(d, BLOCK_NOTICE, "This request expires on %s.",
                      section_moment(d->arena, w->s->expires_at_ms));
    document_add(
        d, BLOCK_SMALL,
        "Open the link, review the request, and enter one of the two codes. Opening the link does "
        "not approve or deny anything. The codes are personal, so do not forward this e-mail.",
        "");
}

static void approval(struct document *d, const struct words *w)
{
    d->tone = TONE_ASK;
    request_subject(d, w, "Approval required");
    d->title = cs_arena_printf(d->arena, "Approval required: %s", w->file);
    greet(d, w);
    name_submitter(d, w);
    document_addf(d, BLOCK_PARAGRAPH,
                  "The signing policy %s requires %u approval%s. You are one of its approvers.",
                  w->policy, w->s->quorum, w->s->quorum == 1 ? "" : "s");
    if (w->o->again)
        document_add(d, BLOCK_PARAGRAPH,
                     "This e-mail replaces any earlier e-mails about this request.", "");
    ask(d, w);
    section_warnings(d, w->s->file);
    section_artifact(d, w->s);
    section_contents(d, w->s->file, w->s->inside);
    section_certificate(d, &w->s->certificate);
    section_origin(d, w->s->origin, w->s->n_origin, w->s->origin_verified_by);
    section_votes(d, w->s->votes, w->s->n_votes);
}

static void reminder(struct document *d, const struct words *w)
{
    d->tone = TONE_ASK;
    request_subject(d, w, "Approval reminder");
    d->title = cs_arena_printf(d->arena, "Approval still required: %s", w->file);
    greet(d, w);
    name_submitter(d, w);
    document_add(d, BLOCK_PARAGRAPH,
                 "You have not approved or denied this request yet. The codes below are the same "
                 "as in the earlier e-mail.",
                 "");
    ask(d, w);
    section_artifact(d, w->s);
    section_certificate(d, &w->s->certificate);
    section_votes(d, w->s->votes, w->s->n_votes);
}

static bool denied(const struct mail_story *s)
{
    for (size_t i = 0; i < s->n_votes; i++) {
        if (s->votes[i].denied)
            return true;
    }
    return false;
}

/* How many more are needed; nobody votes twice. */
static unsigned missing(const struct mail_story *s)
{
    unsigned given = 0;
    for (size_t i = 0; i < s->n_votes; i++)
        given += s->votes[i].denied ? 0 : 1;
    return given < s->quorum ? s->quorum - given : 0;
}

static void approved_so_far(struct document *d, const struct words *w, unsigned more)
{
    d->tone = TONE_QUIET;
    request_subject(
        d, w, cs_arena_printf(d->arena, "%u of %u approvals", w->s->quorum - more, w->s->quorum));
    d->title = cs_arena_printf(d->arena, "The request to sign %s has %u of %u approvals", w->file,
                               w->s->quorum - more, w->s->quorum);
    d->preheader = "The artifact has not been signed yet.";
    greet(d, w);
    document_addf(d, BLOCK_PARAGRAPH,
                  "The request received an approval. It needs %u more approval%s before the "
                  "artifact is signed.",
                  more, more == 1 ? "" : "s");
}

static void decided_at_last(struct document *d, const struct words *w, bool no)
{
    const char *verb = no ? "denied" : "approved";
    d->tone = no ? TONE_BAD : TONE_GOOD;
    request_subject(d, w, no ? "Denied" : "Approved");
    d->title = cs_arena_printf(d->arena, "The request to sign %s was %s", w->file, verb);
    d->preheader = no ? "The artifact was not signed." : "No more approvals are required.";
    greet(d, w);
    document_add(d, BLOCK_PARAGRAPH,
                 no ? "An approver denied the request, so the artifact was not signed. The codes "
                      "in earlier e-mails are no longer valid."
                 : w->s->stop != NULL
                     ? "The request has all required approvals. The codes in earlier e-mails are "
                       "no longer valid."
                     : "The request has all required approvals, and the artifact will be signed "
                       "now. The codes in earlier e-mails are no longer valid.",
                 "");
    freeze_text_note(d, no ? NULL : w->s->stop,
                     "The artifact is signed automatically after the freeze is lifted.");
}

/* Where people who can sign in see the rest. */
static void look(struct document *d, const struct words *w, const char *words)
{
    if (w->o->link != NULL)
        document_add(d, BLOCK_LINK, words, w->o->link);
}

static void decided(struct document *d, const struct words *w)
{
    const bool no = denied(w->s);
    const unsigned more = missing(w->s);
    if (!no && more > 0)
        approved_so_far(d, w, more);
    else
        decided_at_last(d, w, no);
    look(d, w, "View request");
    section_votes(d, w->s->votes, w->s->n_votes);
    section_artifact(d, w->s);
}

static void signed_mail(struct document *d, const struct words *w)
{
    d->tone = TONE_GOOD;
    request_subject(d, w, "Signed");
    d->title = cs_arena_printf(d->arena, "The artifact %s was signed", w->file);
    d->preheader = cs_arena_printf(d->arena, "Submitted by %s.", w->requester);
    greet(d, w);
    document_addf(d, BLOCK_PARAGRAPH, "The signing request that %s submitted for %s is complete.",
                  w->requester, w->project);
    look(d, w, "Download signed artifact");
    section_artifact(d, w->s);
    section_certificate(d, &w->s->certificate);
    section_votes(d, w->s->votes, w->s->n_votes);
}

static void failed(struct document *d, const struct words *w)
{
    d->tone = TONE_BAD;
    request_subject(d, w, "Failed");
    d->title = cs_arena_printf(d->arena, "Signing %s failed", w->file);
    d->preheader = "The artifact was not signed.";
    greet(d, w);
    document_add(d, BLOCK_PARAGRAPH, "The signing request failed, and the artifact was not signed.",
                 "");
    if (w->s->failure != NULL)
        freeze_text_revoked(d, w->s->failure->code, w->policy);
    look(d, w, "View request");
    section_failure(d, w->s->failure);
    section_artifact(d, w->s);
}

static void expired(struct document *d, const struct words *w)
{
    d->tone = TONE_QUIET;
    request_subject(d, w, "Expired");
    d->title = cs_arena_printf(d->arena, "The request to sign %s has expired", w->file);
    d->preheader = "The artifact was not signed.";
    greet(d, w);
    document_add(
        d, BLOCK_PARAGRAPH,
        "The request reached its deadline before the artifact was signed. The codes in earlier "
        "e-mails are no longer valid. If you still need the signature, submit the artifact again.",
        "");
    freeze_text_note(d, w->s->stop, "New requests are rejected until the freeze is lifted.");
    look(d, w, "View request");
    section_failure(d, w->s->failure);
    section_votes(d, w->s->votes, w->s->n_votes);
    section_artifact(d, w->s);
}

static void canceled(struct document *d, const struct words *w)
{
    d->tone = TONE_QUIET;
    request_subject(d, w, "Canceled");
    d->title = cs_arena_printf(d->arena, "The request to sign %s was canceled", w->file);
    d->preheader = "The artifact was not signed.";
    greet(d, w);
    if (w->actor[0] != '\0')
        document_addf(d, BLOCK_PARAGRAPH,
                      "The request was canceled by %s. The artifact was not signed, and no "
                      "approval is needed.",
                      w->actor);
    else
        document_add(
            d, BLOCK_PARAGRAPH,
            "The request was canceled. The artifact was not signed, and no approval is needed.",
            "");
    look(d, w, "View request");
    section_failure(d, w->s->failure);
    section_artifact(d, w->s);
}

static void end_of_link(struct document *d, const struct words *w)
{
    document_add(d, BLOCK_SPACE, "", "");
    document_add(d, BLOCK_LINK, "Set password", w->o->link);
    document_addf(d, BLOCK_NOTICE, "The link can be used once and expires on %s.",
                  section_moment(d->arena, w->s->expires_at_ms));
}

/* Anyone can request this mail for any address, so it contains no text that they chose. */
static void registered(struct document *d, const struct words *w)
{
    d->tone = TONE_ASK;
    d->subject = "Confirm your e-mail address";
    d->title = "Confirm your e-mail address";
    d->preheader = "Finish creating your organization.";
    document_add(d, BLOCK_PARAGRAPH,
                 "We received a request to create a Countersign organization with this e-mail "
                 "address. Open the link to name the organization and set a password.",
                 "");
    document_add(d, BLOCK_SPACE, "", "");
    document_add(d, BLOCK_LINK, "Create organization", w->o->link);
    document_addf(d, BLOCK_NOTICE, "The link can be used once and expires on %s.",
                  section_moment(d->arena, w->s->expires_at_ms));
    document_add(d, BLOCK_SMALL, "If you didn't request this, you can ignore this e-mail.", "");
}

static void invited(struct document *d, const struct words *w)
{
    if (w->s->registration) {
        registered(d, w);
        return;
    }
    const char *where = either(document_clean(d->arena, w->s->organization, 100), "Countersign");
    d->tone = TONE_ASK;
    d->subject = cs_arena_printf(d->arena, "You are invited to %s", where);
    d->title = cs_arena_printf(d->arena, "Welcome to %s", where);
    d->preheader = "Set a password to activate your account.";
    greet(d, w);
    document_addf(d, BLOCK_ITEM, "%s invited you to join %s on Countersign.",
                  either(w->actor, "An administrator"), where);
    document_add(d, BLOCK_PARAGRAPH,
                 "Countersign is a code signing service. Set a password to sign in and see your "
                 "signing requests and approvals.",
                 "");
    end_of_link(d, w);
    document_add(d, BLOCK_SMALL, "If you weren't expecting this invitation, you can ignore it.",
                 "");
}

static void reset(struct document *d, const struct words *w)
{
    d->tone = TONE_ASK;
    d->subject = "Choose a new password";
    d->title = "Choose a new password";
    d->preheader = "A password reset was requested for your account.";
    greet(d, w);
    document_add(d, BLOCK_PARAGRAPH,
                 "We received a request to reset your Countersign password. Your two-factor "
                 "authentication settings will not change.",
                 "");
    end_of_link(d, w);
    document_add(d, BLOCK_SMALL,
                 "If you didn't request a password reset, you can ignore this e-mail. Your "
                 "password will not change.",
                 "");
}

static void expiring(struct document *d, const struct words *w)
{
    greet(d, w);
    notice_expiring(d, w->s, w->o->link);
}

static void roles(struct document *d, const struct words *w)
{
    greet(d, w);
    notice_roles(d, w->s);
}

static void stuck(struct document *d, const struct words *w)
{
    greet(d, w);
    notice_stuck(d, w->s, w->o->link);
}

static void frozen(struct document *d, const struct words *w)
{
    greet(d, w);
    freeze_text_frozen(d, w->s->stop, w->o->link);
}

static void thawed(struct document *d, const struct words *w)
{
    greet(d, w);
    freeze_text_thawed(d, w->s->stop, w->o->link);
}

static void held(struct document *d, const struct words *w)
{
    greet(d, w);
    freeze_text_held(d, w->s->stop, w->o->link);
}

static void quarantined(struct document *d, const struct words *w)
{
    greet(d, w);
    notice_quarantined_record(d, w->s);
}

static void signins(struct document *d, const struct words *w)
{
    greet(d, w);
    notice_signins(d, w->s);
}

static void alarm(struct document *d, const struct words *w)
{
    greet(d, w);
    notice_alarm_raised(d, w->s);
}

static void key_owner(struct document *d, const struct words *w)
{
    greet(d, w);
    notice_key_owner(d, w->s);
}

static void changes(struct document *d, const struct words *w)
{
    greet(d, w);
    change_text_changes(d, w->s, w->o->link);
}

static void tokens(struct document *d, const struct words *w)
{
    greet(d, w);
    change_text_tokens(d, w->s, w->o->link);
}

static void draft(struct document *d, const struct words *w)
{
    greet(d, w);
    change_text_draft(d, w->s, w->o->link);
}

typedef void composer(struct document *d, const struct words *w);
static composer *const composers[] = {
    [MAIL_APPROVAL] = approval,   [MAIL_REMINDER] = reminder,
    [MAIL_DECIDED] = decided,     [MAIL_SIGNED] = signed_mail,
    [MAIL_FAILED] = failed,       [MAIL_EXPIRED] = expired,
    [MAIL_CANCELED] = canceled,   [MAIL_INVITED] = invited,
    [MAIL_RESET] = reset,         [MAIL_HELD] = held,
    [MAIL_EXPIRING] = expiring,   [MAIL_ROLES] = roles,
    [MAIL_STUCK] = stuck,         [MAIL_FROZEN] = frozen,
    [MAIL_THAWED] = thawed,       [MAIL_QUARANTINED] = quarantined,
    [MAIL_SIGNINS] = signins,     [MAIL_ALARM] = alarm,
    [MAIL_KEY_OWNER] = key_owner, [MAIL_CHANGES] = changes,
    [MAIL_TOKENS] = tokens,       [MAIL_DRAFT] = draft};

static enum cs_rc check(const struct mail_order *o, const struct mail_story *s, struct cs_err *err)
{
    if ((o->kind == MAIL_INVITED || o->kind == MAIL_RESET) && o->link == NULL)
        return cs_err_set(err, CS_INVALID,
                          "cannot compose an invitation or password reset mail without a link");
    if (o->kind >= MAIL_EXPIRING && s->notice == NULL)
        return cs_err_set(err, CS_INVALID, "cannot compose an alert without its details");
    if ((o->kind == MAIL_FROZEN || o->kind == MAIL_THAWED || o->kind == MAIL_HELD) &&
        s->stop == NULL)
        return cs_err_set(err, CS_INVALID, "cannot compose a freeze mail without the freeze");
    if (o->kind != MAIL_APPROVAL && o->kind != MAIL_REMINDER)
        return CS_OK;
    if (o->link == NULL || o->approve == NULL || o->deny == NULL || strlen(o->approve) != 8 ||
        strlen(o->deny) != 8)
        return cs_err_set(err, CS_INVALID,
                          "cannot compose an approval mail without a link and two codes");
    return CS_OK;
}

enum cs_rc mail_compose(const struct mail_order *o, const struct mail_story *s, struct cs_arena *a,
                        struct mail_content *out, struct cs_err *err)
{
    CS_TRY(check(o, s, err));
    struct document *d = cs_arena_alloc(a, sizeof(*d));
    if (d == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    d->arena = a;
    d->request_id = document_clean(a, s->request_id, 64);
    const struct words w = {.o = o,
                            .s = s,
                            .file = document_clean(a, either(s->file_name, "a hash"), 120),
                            .requester = document_user(a, &s->requester, "an unknown user"),
                            .policy = document_clean(a, either(s->policy, "unknown policy"), 100),
                            .project =
                                document_clean(a, either(s->project, "unknown project"), 100),
                            .actor = document_user(a, &s->actor, "")};
    if (d->request_id == NULL || w.file == NULL || w.requester == NULL || w.policy == NULL ||
        w.project == NULL || w.actor == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    composers[o->kind](d, &w);
    if (d->subject != NULL)
        d->subject = cs_arena_printf(a, "[Countersign] %s", d->subject);
    if (d->subject == NULL || d->title == NULL || d->preheader == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    out->subject = d->subject;
    out->text = CS_BUF_INIT(MAIL_PART_MAX);
    out->html = CS_BUF_INIT(MAIL_PART_MAX);
    CS_TRY(document_text(d, &out->text, err));
    return document_html(d, &out->html, err);
}
