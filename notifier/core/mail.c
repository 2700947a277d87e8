/* The words of each mail; see mail.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "mail.h"

#include "alert_text.h"
#include "document.h"
#include "freeze_text.h"
#include "sections.h"

#include "base/clock.h"
#include "base/str.h"
#include "proto/common.pb-c.h"

#include <string.h>

static const char *const names[] = {
    [MAIL_APPROVAL] = "approval",  [MAIL_REMINDER] = "reminder",
    [MAIL_DECIDED] = "decided",    [MAIL_SIGNED] = "signed",
    [MAIL_FAILED] = "failed",      [MAIL_EXPIRED] = "expired",
    [MAIL_CANCELED] = "canceled",  [MAIL_INVITED] = "invited",
    [MAIL_RESET] = "reset",        [MAIL_HELD] = "held",
    [MAIL_EXPIRING] = "expiring",  [MAIL_ROLES] = "roles",
    [MAIL_STUCK] = "stuck",        [MAIL_FROZEN] = "frozen",
    [MAIL_THAWED] = "thawed",      [MAIL_QUARANTINED] = "quarantined",
    [MAIL_SIGNINS] = "signins",    [MAIL_ALARM] = "alarm",
    [MAIL_KEY_OWNER] = "key-owner"};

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

static void ask(struct document *d, const struct words *w)
{
    if (w->o->stands_in_for.slug != NULL)
        document_addf(d, BLOCK_NOTICE, "You stand in for %s, who is away until %s.",
                      document_user(d->arena, &w->o->stands_in_for, ""),
                      section_moment(d->arena, w->o->away_until_ms));
    freeze_text_note(d, w->s->stop,
                     "Your decision counts all the same, and the file is signed after the thaw.");
    document_add(d, BLOCK_SPACE, "", "");
    document_add(d, BLOCK_LINK, "Look at it and decide", w->o->link);
    document_add(d, BLOCK_CODES, code_text(d->arena, w->o->approve),
                 code_text(d->arena, w->o->deny));
    if (w->s->expires_at_ms != 0)
        document_addf(d, BLOCK_NOTICE, "You can decide until %s.",
                      section_moment(d->arena, w->s->expires_at_ms));
    document_add(
        d, BLOCK_SMALL,
        "Open the link, look at what would be signed, and enter the code you mean. Opening "
        "the link decides nothing. The codes are for you alone: do not forward this mail.",
        "");
}

static void approval(struct document *d, const struct words *w)
{
    d->tone = TONE_ASK;
    d->subject = cs_arena_printf(d->arena, "Please decide: sign %s?", w->file);
    d->title = cs_arena_printf(d->arena, "Should %s be signed?", w->file);
    d->preheader = cs_arena_printf(d->arena, "%s asks for a signature for %s under %s.",
                                   w->requester, w->project, w->policy);
    greet(d, w);
    document_addf(
        d, BLOCK_PARAGRAPH,
        "A signature for the project %s is asked for by %s. The policy %s needs %u approval%s; "
        "you are one of the approvers.",
        w->project, w->requester, w->policy, w->s->quorum, w->s->quorum == 1 ? "" : "s");
    if (w->o->again)
        document_add(d, BLOCK_PARAGRAPH,
                     "There were earlier mails about this request: please use this one.", "");
    ask(d, w);
    section_artifact(d, w->s);
    section_contents(d, w->s->file, w->s->inside);
    section_certificate(d, &w->s->certificate);
    section_origin(d, w->s->origin, w->s->n_origin, w->s->origin_verified_by);
    section_votes(d, w->s->votes, w->s->n_votes);
}

static void reminder(struct document *d, const struct words *w)
{
    d->tone = TONE_ASK;
    d->subject = cs_arena_printf(d->arena, "Reminder: sign %s?", w->file);
    d->title = cs_arena_printf(d->arena, "Still waiting for your decision: %s", w->file);
    d->preheader = cs_arena_printf(d->arena, "Asked for by %s.", w->requester);
    greet(d, w);
    document_addf(d, BLOCK_PARAGRAPH,
                  "You have not answered yet to what was asked by %s for the project %s under the "
                  "policy %s. The codes are the ones of the first mail.",
                  w->requester, w->project, w->policy);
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
    d->subject = cs_arena_printf(d->arena, "%u of %u approvals: %s", w->s->quorum - more,
                                 w->s->quorum, w->file);
    d->title = cs_arena_printf(d->arena, "The request to sign %s has %u of %u approvals", w->file,
                               w->s->quorum - more, w->s->quorum);
    d->preheader = "Nothing is signed yet.";
    greet(d, w);
    document_addf(
        d, BLOCK_PARAGRAPH,
        "An approver approved the request. It needs %u more approval%s before anything is "
        "signed.",
        more, more == 1 ? "" : "s");
}

static void decided_at_last(struct document *d, const struct words *w, bool no)
{
    const char *verb = no ? "denied" : "approved";
    d->tone = no ? TONE_BAD : TONE_GOOD;
    d->subject = cs_arena_printf(d->arena, "%s: %s", no ? "Denied" : "Approved", w->file);
    d->title = cs_arena_printf(d->arena, "The request to sign %s was %s", w->file, verb);
    d->preheader = no ? "Nothing was signed." : "No further decision is needed.";
    greet(d, w);
    document_add(d, BLOCK_PARAGRAPH,
                 no ? "An approver denied the request. It has ended and nothing was signed. Links "
                      "and codes of earlier mails no longer work."
                 : w->s->stop != NULL
                     ? "The request has all the approvals it needs. Links and codes of earlier "
                       "mails no longer work."
                     : "The request has all the approvals it needs and will be signed now. Links "
                       "and codes of earlier mails no longer work.",
                 "");
    freeze_text_note(d, no ? NULL : w->s->stop,
                     "The file is signed after the thaw, and nobody has to do anything for it.");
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
    look(d, w, "Look at the request");
    section_votes(d, w->s->votes, w->s->n_votes);
    section_artifact(d, w->s);
}

static void signed_mail(struct document *d, const struct words *w)
{
    d->tone = TONE_GOOD;
    d->subject = cs_arena_printf(d->arena, "Signed: %s", w->file);
    d->title = cs_arena_printf(d->arena, "The artifact %s was signed", w->file);
    d->preheader = cs_arena_printf(d->arena, "Asked for by %s.", w->requester);
    greet(d, w);
    document_addf(d, BLOCK_PARAGRAPH, "The request of %s for the project %s is complete.",
                  w->requester, w->project);
    look(d, w, "Download the signed file");
    section_artifact(d, w->s);
    section_certificate(d, &w->s->certificate);
    section_votes(d, w->s->votes, w->s->n_votes);
}

static void failed(struct document *d, const struct words *w)
{
    d->tone = TONE_BAD;
    d->subject = cs_arena_printf(d->arena, "Failed: %s", w->file);
    d->title = cs_arena_printf(d->arena, "Signing %s failed", w->file);
    d->preheader = "Nothing was signed.";
    greet(d, w);
    document_add(d, BLOCK_PARAGRAPH, "The request has ended and nothing was signed.", "");
    if (w->s->failure != NULL)
        freeze_text_revoked(d, w->s->failure->code, w->policy);
    look(d, w, "Look at the request");
    section_failure(d, w->s->failure);
    section_artifact(d, w->s);
}

static void expired(struct document *d, const struct words *w)
{
    d->tone = TONE_QUIET;
    d->subject = cs_arena_printf(d->arena, "Expired: %s", w->file);
    d->title = cs_arena_printf(d->arena, "The request to sign %s has expired", w->file);
    d->preheader = "Nothing was signed.";
    greet(d, w);
    document_add(d, BLOCK_PARAGRAPH,
                 "Its time ran out, so it has ended and nothing was signed. Links and codes of "
                 "earlier mails no longer work. If the signature is still needed, the request has "
                 "to be submitted again.",
                 "");
    freeze_text_note(d, w->s->stop, "Until the thaw nothing new is taken.");
    look(d, w, "Look at the request");
    section_failure(d, w->s->failure);
    section_votes(d, w->s->votes, w->s->n_votes);
    section_artifact(d, w->s);
}

static void canceled(struct document *d, const struct words *w)
{
    d->tone = TONE_QUIET;
    d->subject = cs_arena_printf(d->arena, "Canceled: %s", w->file);
    d->title = cs_arena_printf(d->arena, "The request to sign %s was canceled", w->file);
    d->preheader = "Nothing was signed.";
    greet(d, w);
    if (w->actor[0] != '\0')
        document_addf(
            d, BLOCK_PARAGRAPH,
            "It was canceled by %s. Nothing was signed, and nobody needs to decide any more.",
            w->actor);
    else
        document_add(d, BLOCK_PARAGRAPH, "Nothing was signed, and nobody needs to decide any more.",
                     "");
    look(d, w, "Look at the request");
    section_failure(d, w->s->failure);
    section_artifact(d, w->s);
}

static void end_of_link(struct document *d, const struct words *w)
{
    document_add(d, BLOCK_LINK, "Choose a password", w->o->link);
    document_addf(d, BLOCK_NOTICE, "The link works once, until %s.",
                  section_moment(d->arena, w->s->expires_at_ms));
}

static void invited(struct document *d, const struct words *w)
{
    const char *where = either(document_clean(d->arena, w->s->organization, 100), "Countersign");
    d->tone = TONE_ASK;
    d->subject = cs_arena_printf(d->arena, "You are invited to %s on Countersign", where);
    d->title = cs_arena_printf(d->arena, "Welcome to %s", where);
    d->preheader = "Choose a password, and you can sign in.";
    greet(d, w);
    document_addf(d, BLOCK_PARAGRAPH,
                  "%s invited you to sign in. You see then what waits for your decision, and what "
                  "became of your requests.",
                  either(w->actor, "An administrator"));
    end_of_link(d, w);
    document_add(d, BLOCK_SMALL,
                 "You did not expect this? Then leave it: without you nothing happens.", "");
}

static void reset(struct document *d, const struct words *w)
{
    d->tone = TONE_ASK;
    d->subject = "Choose a new password for Countersign";
    d->title = "Choose a new password";
    d->preheader = "Somebody asked for this with your address.";
    greet(d, w);
    document_add(d, BLOCK_PARAGRAPH,
                 "Somebody, probably you, said that your password is forgotten. Your authenticator "
                 "stays as it is.",
                 "");
    end_of_link(d, w);
    document_add(d, BLOCK_SMALL, "It was not you? Then leave this mail: your password stays.", "");
}

static void expiring(struct document *d, const struct words *w)
{
    greet(d, w);
    notice_expiring(d, w->s);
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

typedef void composer(struct document *d, const struct words *w);
static composer *const composers[] = {[MAIL_APPROVAL] = approval,  [MAIL_REMINDER] = reminder,
                                      [MAIL_DECIDED] = decided,    [MAIL_SIGNED] = signed_mail,
                                      [MAIL_FAILED] = failed,      [MAIL_EXPIRED] = expired,
                                      [MAIL_CANCELED] = canceled,  [MAIL_INVITED] = invited,
                                      [MAIL_RESET] = reset,        [MAIL_HELD] = held,
                                      [MAIL_EXPIRING] = expiring,  [MAIL_ROLES] = roles,
                                      [MAIL_STUCK] = stuck,        [MAIL_FROZEN] = frozen,
                                      [MAIL_THAWED] = thawed,      [MAIL_QUARANTINED] = quarantined,
                                      [MAIL_SIGNINS] = signins,    [MAIL_ALARM] = alarm,
                                      [MAIL_KEY_OWNER] = key_owner};

static enum cs_rc check(const struct mail_order *o, const struct mail_story *s, struct cs_err *err)
{
    if ((o->kind == MAIL_INVITED || o->kind == MAIL_RESET) && o->link == NULL)
        return cs_err_set(err, CS_INVALID, "an invitation needs a link");
    if (o->kind >= MAIL_EXPIRING && s->notice == NULL)
        return cs_err_set(err, CS_INVALID, "a notice of nothing");
    if ((o->kind == MAIL_FROZEN || o->kind == MAIL_THAWED || o->kind == MAIL_HELD) &&
        s->stop == NULL)
        return cs_err_set(err, CS_INVALID, "a mail about no freeze");
    if (o->kind != MAIL_APPROVAL && o->kind != MAIL_REMINDER)
        return CS_OK;
    if (o->link == NULL || o->approve == NULL || o->deny == NULL || strlen(o->approve) != 8 ||
        strlen(o->deny) != 8)
        return cs_err_set(err, CS_INVALID, "a mail that asks needs a link and two codes");
    return CS_OK;
}

enum cs_rc mail_compose(const struct mail_order *o, const struct mail_story *s, struct cs_arena *a,
                        struct mail_content *out, struct cs_err *err)
{
    CS_TRY(check(o, s, err));
    struct document *d = cs_arena_alloc(a, sizeof(*d));
    if (d == NULL)
        return cs_err_set(err, CS_NOMEM, "mail");
    d->arena = a;
    d->request_id = document_clean(a, s->request_id, 64);
    const struct words w = {.o = o,
                            .s = s,
                            .file = document_clean(a, either(s->file_name, "a hash"), 120),
                            .requester = document_user(a, &s->requester, "an unknown user"),
                            .policy = document_clean(a, either(s->policy, "of the project"), 100),
                            .project = document_clean(a, either(s->project, "(unknown)"), 100),
                            .actor = document_user(a, &s->actor, "")};
    if (d->request_id == NULL || w.file == NULL || w.requester == NULL || w.policy == NULL ||
        w.project == NULL || w.actor == NULL)
        return cs_err_set(err, CS_NOMEM, "mail");
    composers[o->kind](d, &w);
    if (d->subject == NULL || d->title == NULL || d->preheader == NULL)
        return cs_err_set(err, CS_NOMEM, "mail");
    out->subject = d->subject;
    out->text = CS_BUF_INIT(MAIL_PART_MAX);
    out->html = CS_BUF_INIT(MAIL_PART_MAX);
    CS_TRY(document_text(d, &out->text, err));
    return document_html(d, &out->html, err);
}
