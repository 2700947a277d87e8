/* Implements the rules and the text of administrator alerts; see alert_text.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "alert_text.h"

#include "document.h"
#include "model/roles.h"
#include "sections.h"

#include <ctype.h>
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
    if (kind == MAIL_SIGNINS || kind == MAIL_TOKENS)
        return has_role(u, CS_USER_ADMINISTRATOR);
    return (kind == MAIL_EXPIRING || kind == MAIL_STUCK || kind == MAIL_FROZEN ||
            kind == MAIL_THAWED || kind == MAIL_KEY_OWNER || kind == MAIL_CHANGES ||
            kind == MAIL_DRAFT) &&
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

void notice_expiring(struct document *d, const struct mail_story *s, const char *link)
{
    const char *name = clean(d, s->certificate.name, "(unnamed)");
    const char *until = section_moment(d->arena, s->certificate.not_after_ms);
    const int64_t left = (s->certificate.not_after_ms - s->notice->now_ms) / DAY_MS;
    const char *when = left < 1   ? "in less than a day"
                       : left < 2 ? "tomorrow"
                                  : cs_arena_printf(d->arena, "in %d days", (int)left);
    d->tone = left < 8 ? TONE_BAD : TONE_ASK;
    d->subject = cs_arena_printf(d->arena, "Certificate %s expires %s", name, when);
    d->title = cs_arena_printf(d->arena, "Certificate %s expires %s", name, when);
    d->preheader = cs_arena_printf(d->arena, "%zu signing polic%s it.", s->notice->n_list,
                                   s->notice->n_list == 1 ? "y uses" : "ies use");
    document_addf(d, BLOCK_PARAGRAPH,
                  "The certificate expires on %s. After that, Countersign cannot sign with it. "
                  "Existing signatures that have a timestamp stay valid.",
                  until);
    const char *manual =
        " See \"Renewing a certificate\" in the manual (docs/how-to/admin/certificates.md).";
    document_addf(
        d, BLOCK_PARAGRAPH,
        "Get a new certificate from your CA. Then replace this certificate's chain, or select the "
        "new certificate in the signing policies below. These reminders stop when you have done "
        "so.%s",
        link == NULL ? manual : "");
    if (link != NULL)
        document_add(d, BLOCK_LINK, "View certificate", link);
    document_add(d, BLOCK_HEADING, "Affected policies", "");
    add_list(d, "Signing policy", s->notice->list, s->notice->n_list);
    section_certificate(d, &s->certificate);
}

/* Returns a role's name as the pages show it: "user-administrator" becomes "User administrator". */
static const char *role_name(struct document *d, const char *role)
{
    const char *cleaned = clean(d, role, "unknown");
    char *name = cleaned == NULL ? NULL : cs_arena_strdup(d->arena, cleaned);
    if (name == NULL) {
        d->overflow = true;
        return "";
    }
    name[0] = (char)toupper((unsigned char)name[0]);
    for (char *dash = strchr(name, '-'); dash != NULL; dash = strchr(dash, '-'))
        *dash = ' ';
    return name;
}

static const char *describe_role_change(struct document *d, const struct mail_notice *n,
                                        const char *who)
{
    const bool granted = n->n_gone == 0;
    const char *verb = granted ? "was granted" : "no longer has";
    const size_t count = n->n_list + n->n_gone;
    if (!granted && n->n_list > 0)
        return cs_arena_printf(d->arena, "%s has different administrator roles", who);
    if (count != 1)
        return cs_arena_printf(d->arena, "%s %s %zu administrator roles", who, verb, count);
    return cs_arena_printf(d->arena, "%s %s the %s role", who, verb,
                           role_name(d, granted ? n->list[0] : n->gone[0]));
}

void notice_roles(struct document *d, const struct mail_story *s)
{
    const struct mail_notice *n = s->notice;
    const struct mail_user user = {.name = n->person, .slug = n->person_slug};
    const char *who = document_user(d->arena, &user, "An unknown user");
    const char *by = document_user(d->arena, &s->actor, "");
    d->tone = TONE_QUIET;
    d->subject = describe_role_change(d, n, who);
    /* A user's name never starts a line, because it could be chosen to imitate our own text. */
    d->title = "Administrator roles changed";
    d->preheader = "Check that this change was intended.";
    document_addf(d, BLOCK_ITEM, "%s.", d->subject == NULL ? "" : d->subject);
    document_add(d, BLOCK_HEADING, "Details", "");
    document_fact(d, "Organization", s->organization);
    for (size_t i = 0; i < n->n_list; i++)
        document_add(d, BLOCK_FACT, "Role granted", role_name(d, n->list[i]));
    for (size_t i = 0; i < n->n_gone; i++)
        document_add(d, BLOCK_FACT, "Role removed", role_name(d, n->gone[i]));
    if (by == NULL || by[0] != '\0')
        document_add(d, BLOCK_FACT, "Changed by", by);
    if (n->since_ms != 0)
        document_add(d, BLOCK_FACT, "Time", section_moment(d->arena, n->since_ms));
    document_add(d, BLOCK_SMALL,
                 "If you weren't expecting this change, contact the user who made it, and freeze "
                 "any keys or signing policies that may be at risk.",
                 "");
}

void notice_stuck(struct document *d, const struct mail_story *s, const char *link)
{
    const struct mail_notice *n = s->notice;
    const char *policy =
        cs_arena_printf(d->arena, "%s / %s", clean(d, s->project, "unknown project"),
                        clean(d, s->policy, "unknown policy"));
    d->tone = TONE_BAD;
    d->subject = cs_arena_printf(d->arena, "Signing blocked: %s", policy);
    d->title = cs_arena_printf(d->arena, "Signing is blocked: %s", policy);
    d->preheader = document_clean(d->arena, n->message, 150);
    document_addf(d, BLOCK_PARAGRAPH,
                  "%zu signing request%s blocked by the problem below. Blocked requests continue "
                  "automatically after you fix it, unless they expire first.",
                  n->waiting, n->waiting == 1 ? " is" : "s are");
    document_add(d, BLOCK_QUOTE, document_clean(d->arena, n->message, 500), "");
    document_add(d, BLOCK_SPACE, "", "");
    if (link != NULL)
        document_add(d, BLOCK_LINK, "View request", link);
    document_add(d, BLOCK_HEADING, "Details", "");
    document_fact(d, "Error code", n->code);
    document_add(d, BLOCK_FACT, "Blocked since", section_moment(d->arena, n->since_ms));
    document_fact(d, "Project", s->project);
    document_fact(d, "Certificate", s->certificate.name);
    document_add(d, BLOCK_SMALL,
                 "The manual explains each error code (docs/how-to/operate/troubleshooting.md). "
                 "You get only one e-mail while this problem lasts.",
                 "");
}

void notice_quarantined_record(struct document *d, const struct mail_story *s)
{
    const struct mail_notice *n = s->notice;
    d->tone = TONE_BAD;
    d->subject = cs_arena_printf(d->arena, "Record quarantined: %s", clean(d, n->code, "?"));
    d->title = "A Kafka record was quarantined";
    d->preheader = "Other records are still being processed.";
    document_add(d, BLOCK_PARAGRAPH,
                 "A Countersign service could not read or verify a Kafka record. It quarantined "
                 "the record and continued with the next one. An operator should find the cause, "
                 "starting with the command `countersign quarantine list`.",
                 "");
    document_add(d, BLOCK_HEADING, "Details", "");
    document_fact(d, "Error code", n->code);
    document_fact(d, "Location", n->message);
    document_fact(d, "Quarantined by", n->person);
    document_add(d, BLOCK_FACT, "Time", section_moment(d->arena, n->since_ms));
    document_add(d, BLOCK_SMALL, "You get at most one e-mail per day for each error code.", "");
}

void notice_signins(struct document *d, const struct mail_story *s)
{
    const struct mail_notice *n = s->notice;
    const bool known = n->person != NULL && n->person[0] != '\0';
    const struct mail_user user = {.name = n->person, .slug = n->person_slug};
    const char *who = document_user(d->arena, &user, "multiple or unknown accounts");
    d->tone = TONE_BAD;
    d->subject = known ? cs_arena_printf(d->arena, "Too many failed sign-ins: %s", who)
                       : "Too many failed sign-ins";
    d->title = d->subject;
    d->preheader = "Further attempts are blocked for 15 minutes.";
    if (known)
        document_addf(
            d, BLOCK_PARAGRAPH,
            "There were too many failed attempts to sign in as %s. Ask the user whether they made "
            "these attempts. If not, an attacker may be guessing the password. The user should "
            "then choose a new, unique password and turn on two-factor authentication.",
            who);
    else
        document_add(
            d, BLOCK_PARAGRAPH,
            "There were too many failed attempts to sign in with unknown e-mail addresses or with "
            "the addresses of many users. If you do not recognize the IP address below, block it "
            "in your network, and ask users to turn on two-factor authentication.",
            "");
    document_add(d, BLOCK_HEADING, "Details", "");
    document_fact(d, "Account", who);
    document_add(d, BLOCK_FACT, "Failed attempts", cs_arena_printf(d->arena, "%zu", n->tries));
    document_fact(d, "Last IP address", n->message);
    document_add(d, BLOCK_FACT, "Time", section_moment(d->arena, n->since_ms));
    document_add(d, BLOCK_SMALL,
                 "You get at most one e-mail per account and day, for up to ten accounts. The "
                 "gateway's service log lists every attempt.",
                 "");
}

void notice_alarm_raised(struct document *d, const struct mail_story *s)
{
    const struct mail_notice *n = s->notice;
    const char *code = clean(d, n->code, "?");
    d->tone = TONE_BAD;
    d->subject = cs_arena_printf(d->arena, "Audit log alarm: %s", code);
    d->title = "The auditor raised an alarm";
    d->preheader = document_clean(d->arena, n->message, 150);
    document_add(d, BLOCK_PARAGRAPH,
                 "The auditor detected the problem below. From now on, every verification of this "
                 "audit log reports the problem and that the log is incomplete.",
                 "");
    document_add(d, BLOCK_QUOTE, document_clean(d->arena, n->message, 500), "");
    document_add(d, BLOCK_SPACE, "", "");
    document_addf(d, BLOCK_PARAGRAPH,
                  "For the next steps, find %s in the manual's list of audit failures "
                  "(docs/how-to/operate/audit.md).",
                  code);
    document_add(d, BLOCK_HEADING, "Details", "");
    document_fact(d, "Error code", n->code);
    document_add(d, BLOCK_FACT, "Time", section_moment(d->arena, n->since_ms));
    document_add(d, BLOCK_SMALL, "You get at most one e-mail per day for each error code.", "");
}

void notice_key_owner(struct document *d, const struct mail_story *s)
{
    const char *name = clean(d, s->certificate.name, "(unnamed)");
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
