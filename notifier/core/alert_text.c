/* Implements the rules and the text of administrator alerts; see alert_text.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "alert_text.h"

#include "document.h"
#include "model/roles.h"
#include "sections.h"

#include <string.h>

enum { DAY_MS = 86400000, LISTED = 30 };

unsigned notice_expiry_days(int64_t not_after_ms, int64_t revoked_ms, int64_t now_ms)
{
    static const unsigned days[] = {1, 7, 14, 30, 60};
    const int64_t left = revoked_ms != 0 ? 0 : not_after_ms - now_ms;
    for (size_t i = 0; left > 0 && i < sizeof(days) / sizeof(days[0]); i++) {
        if (left <= (int64_t)days[i] * DAY_MS)
            return days[i];
    }
    return 0;
}

bool notice_needs_intervention(const char *waiting_code)
{
    return waiting_code[0] != '\0' && strcmp(waiting_code, "keys.rate_limited") != 0;
}

static bool is_active_person(const Cs__Config__User *u)
{
    return u != NULL && !u->is_ci && !u->disabled && !u->forgotten;
}

static bool has_role(const Cs__Config__User *u, const char *role)
{
    for (size_t i = 0; is_active_person(u) && i < u->n_roles; i++) {
        if (strcmp(u->roles[i], role) == 0)
            return true;
    }
    return false;
}

bool notice_is_recipient(const Cs__Config__User *u, enum mail_kind kind)
{
    if (has_role(u, CS_GLOBAL_ADMINISTRATOR))
        return true;
    if (kind == MAIL_SIGNINS)
        return has_role(u, CS_USER_ADMINISTRATOR);
    return (kind == MAIL_EXPIRING || kind == MAIL_STUCK || kind == MAIL_FROZEN ||
            kind == MAIL_THAWED || kind == MAIL_KEY_OWNER) &&
           has_role(u, CS_CERTIFICATE_ADMINISTRATOR);
}

struct notice_roles notice_roles_changed(const Cs__Config__User *before,
                                         const Cs__Config__User *after)
{
    static const char *const all[] = {CS_GLOBAL_ADMINISTRATOR, CS_CERTIFICATE_ADMINISTRATOR,
                                      CS_USER_ADMINISTRATOR, CS_PROJECT_ADMINISTRATOR};
    struct notice_roles r = {.n_given = 0};
    for (size_t i = 0; i < sizeof(all) / sizeof(all[0]); i++) {
        const bool had = has_role(before, all[i]);
        const bool now = has_role(after, all[i]);
        if (now && !had)
            r.given[r.n_given++] = all[i];
        if (had && !now)
            r.taken[r.n_taken++] = all[i];
    }
    return r;
}

/* --- Mail text ------------------------------------------------------------------------------- */

static const char *clean(struct document *d, const char *text, const char *none)
{
    return document_clean(d->arena, text == NULL || text[0] == '\0' ? none : text, 100);
}

static void add_list(struct document *d, const char *label, const char *const *all, size_t n)
{
    for (size_t i = 0; i < n && i < LISTED; i++)
        document_fact(d, label, all[i]);
    if (n > LISTED)
        document_add(d, BLOCK_FACT, label,
                     cs_arena_printf(d->arena, "and %zu more", n - (size_t)LISTED));
}

void notice_expiring(struct document *d, const struct mail_story *s)
{
    const char *name = clean(d, s->certificate.name, "(without a name)");
    const char *until = section_moment(d->arena, s->certificate.not_after_ms);
    const int64_t left = (s->certificate.not_after_ms - s->notice->now_ms) / DAY_MS;
    const char *when = left < 1   ? "in less than a day"
                       : left < 2 ? "tomorrow"
                                  : cs_arena_printf(d->arena, "in %d days", (int)left);
    d->tone = left < 8 ? TONE_BAD : TONE_ASK;
    d->subject = cs_arena_printf(d->arena, "Certificate %s ends %s", name, when);
    d->title = cs_arena_printf(d->arena, "The certificate %s ends %s", name, when);
    d->preheader = cs_arena_printf(d->arena, "%zu signing polic%s it.", s->notice->n_list,
                                   s->notice->n_list == 1 ? "y uses" : "ies use");
    document_addf(d, BLOCK_PARAGRAPH,
                  "It is valid until %s. After that nothing is signed with it. What was signed and "
                  "timestamped before stays valid.",
                  until);
    document_add(
        d, BLOCK_PARAGRAPH,
        "Have its authority issue a new one, and name that in the signing policies below "
        "or in the certificate's chain (docs/how-to/admin/certificates.md). Then these mails end.",
        "");
    document_add(d, BLOCK_HEADING, "Signing policies that use it", "");
    add_list(d, "Policy", s->notice->list, s->notice->n_list);
    section_certificate(d, &s->certificate);
}

void notice_roles(struct document *d, const struct mail_story *s)
{
    const struct mail_user user = {.name = s->notice->person, .slug = s->notice->person_slug};
    const char *who = document_user(d->arena, &user, "an unknown user");
    const char *by = document_user(d->arena, &s->actor, "");
    /* A user's name never starts a line, because it could be chosen to look like our own text. */
    const char *what = s->notice->n_gone == 0   ? "Now an administrator"
                       : s->notice->n_list == 0 ? "No longer an administrator"
                                                : "Other administrator's roles";
    d->tone = TONE_QUIET;
    d->subject = cs_arena_printf(d->arena, "%s: %s", what, who);
    d->title = d->subject;
    d->preheader = "If you did not expect this, ask who did it.";
    document_addf(d, BLOCK_PARAGRAPH, "The roles of %s were changed%s%s.", who,
                  by != NULL && by[0] != '\0' ? " by " : "", by == NULL ? "" : by);
    document_add(d, BLOCK_HEADING, "What changed", "");
    document_fact(d, "Organisation", s->organization);
    add_list(d, "Is now", s->notice->list, s->notice->n_list);
    add_list(d, "Is no longer", s->notice->gone, s->notice->n_gone);
    if (s->notice->since_ms != 0)
        document_add(d, BLOCK_FACT, "Since", section_moment(d->arena, s->notice->since_ms));
    document_add(d, BLOCK_SMALL,
                 "You did not expect this? Ask who did it, and freeze what may be at risk.", "");
}

void notice_stuck(struct document *d, const struct mail_story *s, const char *link)
{
    const struct mail_notice *n = s->notice;
    const char *policy = clean(d, s->policy, "(unknown)");
    d->tone = TONE_BAD;
    d->subject = cs_arena_printf(d->arena, "Signing waits for somebody: %s", policy);
    d->title = cs_arena_printf(d->arena, "Requests under %s cannot be signed", policy);
    d->preheader = document_clean(d->arena, n->message, 150);
    document_addf(d, BLOCK_PARAGRAPH,
                  "%zu request%s when the cause is mended. Nobody has to submit anything again, "
                  "unless a request's time runs out meanwhile.",
                  n->waiting,
                  n->waiting == 1 ? " waits, and goes on by itself"
                                  : "s wait, and go on by themselves");
    document_add(d, BLOCK_QUOTE, document_clean(d->arena, n->message, 500), "");
    document_add(d, BLOCK_SPACE, "", "");
    if (link != NULL)
        document_add(d, BLOCK_LINK, "Look at the first one", link);
    document_add(d, BLOCK_HEADING, "What is missing", "");
    document_fact(d, "Code", n->code);
    document_add(d, BLOCK_FACT, "The first one waits since", section_moment(d->arena, n->since_ms));
    document_fact(d, "Project", s->project);
    document_fact(d, "Certificate", s->certificate.name);
    document_add(d, BLOCK_SMALL,
                 "docs/how-to/admin/certificates.md says what each code wants. You are not told "
                 "again while this "
                 "lasts.",
                 "");
}

void notice_quarantined_record(struct document *d, const struct mail_story *s)
{
    const struct mail_notice *n = s->notice;
    d->tone = TONE_BAD;
    d->subject = cs_arena_printf(d->arena, "A record was put aside: %s", clean(d, n->code, "?"));
    d->title = "A record was put aside";
    d->preheader = "Nobody could take it; everything else goes on.";
    document_add(d, BLOCK_PARAGRAPH,
                 "One of Countersign's services found a record in Kafka that it may not believe or "
                 "cannot read. It was put into quarantine, and the next one was read. An operator "
                 "should look at why it came there: `countersign quarantine list`.",
                 "");
    document_add(d, BLOCK_HEADING, "The record", "");
    document_fact(d, "Code", n->code);
    document_fact(d, "Where", n->message);
    document_fact(d, "Put aside by", n->person);
    document_add(d, BLOCK_FACT, "When", section_moment(d->arena, n->since_ms));
    document_add(d, BLOCK_SMALL, "You hear of each code once a day.", "");
}

void notice_signins(struct document *d, const struct mail_story *s)
{
    const struct mail_notice *n = s->notice;
    const bool known = n->person != NULL && n->person[0] != '\0';
    const struct mail_user user = {.name = n->person, .slug = n->person_slug};
    const char *who = document_user(d->arena, &user, "many accounts, or none that exists");
    d->tone = TONE_BAD;
    d->subject = known ? cs_arena_printf(d->arena, "Too many failed sign-ins: %s", who)
                       : "Too many failed sign-ins";
    d->title = d->subject;
    d->preheader =
        "Nobody got in by these tries; more of them are refused for a quarter of an hour.";
    if (known)
        document_addf(
            d, BLOCK_PARAGRAPH,
            "Somebody tried too often to sign in as %s. Ask whether it was them. If it was "
            "not, somebody guesses: have them choose a new password that they use nowhere "
            "else, and set up an authenticator in their profile.",
            who);
    else
        document_add(d, BLOCK_PARAGRAPH,
                     "Somebody tried too often to sign in, with addresses that nobody has here or "
                     "with those of many people. If you do not know where it comes from, have your "
                     "network refuse it, and ask people to set up an authenticator.",
                     "");
    document_add(d, BLOCK_HEADING, "The tries", "");
    document_fact(d, "Account", who);
    document_add(d, BLOCK_FACT, "Failed", cs_arena_printf(d->arena, "%zu", n->tries));
    document_fact(d, "The last one from", n->message);
    document_add(d, BLOCK_FACT, "When", section_moment(d->arena, n->since_ms));
    document_add(d, BLOCK_SMALL,
                 "You hear of each account once a day, and of ten at most. The gateway's log has "
                 "every try.",
                 "");
}

void notice_alarm_raised(struct document *d, const struct mail_story *s)
{
    const struct mail_notice *n = s->notice;
    const char *code = clean(d, n->code, "?");
    d->tone = TONE_BAD;
    d->subject = cs_arena_printf(d->arena, "Alarm of the audit log: %s", code);
    d->title = "The audit log raised an alarm";
    d->preheader = document_clean(d->arena, n->message, 150);
    document_add(d, BLOCK_PARAGRAPH,
                 "The auditor found something that should not happen. From now on every audit of "
                 "this log says that it is incomplete, and names this:",
                 "");
    document_add(d, BLOCK_QUOTE, document_clean(d->arena, n->message, 500), "");
    document_add(d, BLOCK_SPACE, "", "");
    document_addf(d, BLOCK_PARAGRAPH,
                  "docs/how-to/operate/audit.md says what to do: look for %s under \"When it does "
                  "not pass\".",
                  code);
    document_add(d, BLOCK_HEADING, "The alarm", "");
    document_fact(d, "Code", n->code);
    document_add(d, BLOCK_FACT, "When", section_moment(d->arena, n->since_ms));
    document_add(d, BLOCK_SMALL, "You hear of each code once a day.", "");
}

void notice_key_owner(struct document *d, const struct mail_story *s)
{
    const char *name = clean(d, s->certificate.name, "(without a name)");
    d->tone = TONE_BAD;
    d->subject = cs_arena_printf(d->arena, "Key ownership: certificate %s needs attention", name);
    d->title = d->subject;
    d->preheader = document_clean(d->arena, s->notice->message, 150);
    document_addf(d, BLOCK_PARAGRAPH,
                  "A signing key belongs to one organization and one signer pool, unless an "
                  "operator shares it. Countersign found this problem with the certificate %s:",
                  name);
    document_add(d, BLOCK_QUOTE, document_clean(d->arena, s->notice->message, 500), "");
    document_add(d, BLOCK_SPACE, "", "");
    document_add(d, BLOCK_HEADING, "Details", "");
    document_fact(d, "Organization", s->organization);
    document_fact(d, "Certificate", s->certificate.name);
    add_list(d, "Signing policy", s->notice->list, s->notice->n_list);
    document_add(d, BLOCK_SMALL, "This alert repeats every week until the problem is resolved.",
                 "");
}
