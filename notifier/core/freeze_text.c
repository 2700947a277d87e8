/* Composes the mails about freezes; see freeze_text.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "freeze_text.h"

#include "document.h"
#include "sections.h"

#include <string.h>

enum { LISTED = 30, REASON = 400 };

static const char *clean(struct document *d, const char *text, size_t max)
{
    return document_clean(d->arena, text, max);
}

/* Formats "frozen by ada: laptop stolen", in the same form as the web pages and the CLI. */
static const char *format_reason(struct document *d, const char *verb, const char *by,
                                 const char *reason)
{
    const bool why = reason != NULL && reason[0] != '\0';
    return cs_arena_printf(d->arena, "%s by %s%s%s", verb, clean(d, by, 100), why ? ": " : "",
                           why ? clean(d, reason, REASON) : "");
}

/* Formats a user as "Ada Administrator (ada)". */
static const char *format_user(struct document *d, const char *name, const char *slug)
{
    if (name == NULL || name[0] == '\0')
        return clean(d, slug, 100);
    return cs_arena_printf(d->arena, "%s (%s)", clean(d, name, 100), clean(d, slug, 100));
}

static void add_actor(struct document *d, const char *verb, const char *who, int64_t at_ms)
{
    document_add(d, BLOCK_FACT, verb,
                 cs_arena_printf(d->arena, "%s, %s", who, section_moment(d->arena, at_ms)));
}

static const char *format_request_count(struct document *d, size_t n)
{
    return n == 0 ? "no request yet"
                  : cs_arena_printf(d->arena, "%zu request%s", n, n == 1 ? "" : "s");
}

static void add_link(struct document *d, const char *label, const char *link)
{
    if (link == NULL)
        return;
    document_add(d, BLOCK_SPACE, "", "");
    document_add(d, BLOCK_LINK, label, link);
}

/* --- Mails to administrators ----------------------------------------------------------------- */

static void add_thaw_instructions(struct document *d, const struct mail_stop *s, const char *link)
{
    const char *command = clean(d, s->command, 250);
    document_add(d, BLOCK_HEADING, "How it goes on", "");
    if (s->signatures == 0) {
        document_addf(d, BLOCK_PARAGRAPH,
                      "Any global or certificate administrator can thaw it, %swith this command:",
                      link == NULL ? "" : "on that page or ");
        document_add(d, BLOCK_FACT, "Command",
                     cs_arena_printf(d->arena, "countersign thaw %s", command));
        return;
    }
    document_addf(d, BLOCK_PARAGRAPH,
                  "It takes %u administrators: a key that it covers is protected, so each of them "
                  "signs the thaw with their own key.",
                  s->signatures);
    document_add(d, BLOCK_FACT, "One makes it",
                 cs_arena_printf(d->arena, "countersign thaw %s --export thaw.json", command));
    document_add(d, BLOCK_FACT, "Each signs it", "countersign thaw sign thaw.json --key KEY");
    document_add(d, BLOCK_FACT, "One sends it", "countersign thaw submit thaw.json");
}

static void add_affected_policies(struct document *d, const struct mail_stop *s)
{
    document_add(d, BLOCK_HEADING, "What stands still", "");
    document_add(d, BLOCK_FACT, "Waiting", format_request_count(d, s->waiting));
    for (size_t i = 0; i < s->n_policies && i < LISTED; i++)
        document_fact(d, "Signing policy", s->policies[i]);
    if (s->n_policies > LISTED)
        document_add(d, BLOCK_FACT, "Signing policy",
                     cs_arena_printf(d->arena, "and %zu more", s->n_policies - (size_t)LISTED));
}

void freeze_text_frozen(struct document *d, const struct mail_stop *s, const char *link)
{
    const char *what = clean(d, s->what, 250);
    const char *why = format_reason(d, "frozen", s->by, s->reason);
    d->tone = TONE_BAD;
    d->subject = cs_arena_printf(d->arena, "Frozen: %s", what);
    d->title = cs_arena_printf(d->arena, "Signing is stopped: %s", what);
    d->preheader = why;
    document_add(d, BLOCK_QUOTE, why, "");
    document_add(d, BLOCK_PARAGRAPH,
                 "Nothing that it covers is signed until it is thawed, and nothing new is taken. "
                 "What waits then goes on by itself, unless its time runs out before.",
                 "");
    add_link(d, "See what is stopped", link);
    add_affected_policies(d, s);
    add_thaw_instructions(d, s, link);
    document_add(d, BLOCK_HEADING, "Who did it", "");
    add_actor(d, "Frozen by", format_user(d, s->name, s->by), s->at_ms);
    document_add(d, BLOCK_SMALL,
                 "You hear of each freeze once, and of its thaw. You did not expect this? Ask who "
                 "did it before you thaw it.",
                 "");
}

void freeze_text_thawed(struct document *d, const struct mail_stop *s, const char *link)
{
    const char *why = format_reason(d, "thawed", s->thawed_by, s->thawed_reason);
    d->tone = TONE_GOOD;
    d->subject = cs_arena_printf(d->arena, "Thawed: %s", clean(d, s->what, 250));
    d->title = d->subject;
    d->preheader = why;
    document_add(d, BLOCK_QUOTE, why, "");
    document_add(d, BLOCK_PARAGRAPH,
                 "What it covers is signed again, and what waited goes on by itself, unless "
                 "something else that holds it is frozen, too.",
                 "");
    add_link(d, "See how it stands", link);
    document_add(d, BLOCK_HEADING, "Who did it", "");
    add_actor(d, "Frozen by", format_user(d, s->name, s->by), s->at_ms);
    document_fact(d, "Because", s->reason);
    add_actor(d, "Thawed by", format_user(d, s->thawed_name, s->thawed_by), s->thawed_ms);
    document_add(d, BLOCK_SMALL,
                 "You did not expect this? Freeze it again, which takes one person, and ask.", "");
}

/* --- Mails to the submitters of waiting requests --------------------------------------------- */

static void add_file(struct document *d, const struct mail_held *f)
{
    const char *until =
        f->expires_at_ms == 0
            ? ""
            : cs_arena_printf(d->arena, ", until %s", section_moment(d->arena, f->expires_at_ms));
    const char *sender =
        f->sender.slug == NULL
            ? ""
            : cs_arena_printf(d->arena, ", sent by %s", document_user(d->arena, &f->sender, ""));
    document_add(d, BLOCK_FACT, "File",
                 cs_arena_printf(d->arena, "%s, under %s%s%s", clean(d, f->file, 120),
                                 clean(d, f->policy, 200), sender, until));
}

void freeze_text_held(struct document *d, const struct mail_stop *s, const char *link)
{
    const bool one = s->waiting == 1;
    const char *many = one ? "A file of yours waits"
                           : cs_arena_printf(d->arena, "%zu files of yours wait", s->waiting);
    const char *why = format_reason(d, "frozen", s->by, s->reason);
    d->tone = TONE_QUIET;
    d->subject = cs_arena_printf(d->arena, "%s: signing is stopped", many);
    d->title = d->subject;
    d->preheader = "Nobody has to send anything again.";
    document_addf(d, BLOCK_PARAGRAPH, "%s: %s", many, why);
    document_addf(d, BLOCK_PARAGRAPH,
                  "%s signed after the thaw, or %s at the time below. Nobody has to send anything "
                  "again; approvals can be given meanwhile.",
                  one ? "It is" : "They are", one ? "expires" : "expire");
    add_link(d, one ? "Look at the request" : "Look at your requests", link);
    document_add(d, BLOCK_HEADING, "What waits", "");
    for (size_t i = 0; i < s->n_files; i++)
        add_file(d, &s->files[i]);
    if (s->waiting > s->n_files)
        document_add(d, BLOCK_FACT, "File",
                     cs_arena_printf(d->arena, "and %zu more", s->waiting - s->n_files));
    document_add(d, BLOCK_SMALL, "You hear of each freeze once, however many files wait for it.",
                 "");
}

/* --- Additions to mails about one request ---------------------------------------------------- */

void freeze_text_note(struct document *d, const struct mail_stop *s, const char *what_now)
{
    if (s != NULL)
        document_addf(d, BLOCK_NOTICE, "Signing is stopped (%s). %s",
                      format_reason(d, "frozen", s->by, s->reason), what_now);
}

void freeze_text_revoked(struct document *d, const char *code, const char *policy)
{
    if (strcmp(code, "keys.policy_revoked") == 0)
        document_addf(d, BLOCK_PARAGRAPH,
                      "It had been authorized by a revision of the signing policy %s that has been "
                      "revoked since, or never counted. If the file is still to be signed, it has "
                      "to be sent again: the policy decides as it is now, and its approvers are "
                      "asked anew.",
                      policy);
    if (strcmp(code, "keys.token_revoked") == 0)
        document_add(d, BLOCK_PARAGRAPH,
                     "It was sent with an API token that has been revoked since, and nothing that "
                     "came with that token is signed any more. If you know the file and it is "
                     "still to be signed, it has to be sent again with a token that is valid. If "
                     "you do not know it, somebody else may have had the token: tell your "
                     "administrators.",
                     "");
}

/* --- The freeze's page ----------------------------------------------------------------------- */

/* Slugs and digests need no escaping. Any other character is replaced, so that it cannot change
 * where the link leads. */
static bool is_plain(char c)
{
    return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '.' || c == '_' || c == '-';
}

const char *freeze_page_path(struct cs_arena *a, const char *command)
{
    char *page = cs_arena_printf(a, "/stop/%s", command);
    for (char *c = page == NULL ? NULL : page + strlen("/stop/"); c != NULL && *c != '\0'; c++) {
        if (*c == ' ')
            *c = '/';
        else if (*c != '/' && !is_plain(*c))
            *c = '_';
    }
    return page;
}
