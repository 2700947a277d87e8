/* Contains the text of the mails about changes and drafts; see change_text.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "change_text.h"

#include "document.h"
#include "sections.h"

static const char *clean(struct document *d, const char *text)
{
    const char *cleaned = document_clean(d->arena, text, 210);
    d->overflow = d->overflow || cleaned == NULL;
    return cleaned == NULL ? "" : cleaned;
}

/* 'several' follows the number of changes in the subject, unless there is only one. */
static void set_subject(struct document *d, const struct mail_notice *n, const char *several)
{
    const struct mail_change *c = n->changes;
    d->tone = TONE_QUIET;
    d->subject =
        n->total_changes == 1 && n->n_changes == 1
            ? cs_arena_printf(d->arena, "%s %s was %s", c->entity, clean(d, c->name), c->verb)
            : cs_arena_printf(d->arena, "%zu %s", n->total_changes, several);
    d->title = d->subject;
    d->preheader = "Check that this was intended.";
}

static void add_details(struct document *d, const struct mail_story *s)
{
    const struct mail_notice *n = s->notice;
    document_add(d, BLOCK_HEADING, "Details", "");
    document_fact(d, "Organization", s->organization);
    for (size_t i = 0; i < n->n_changes; i++) {
        const struct mail_change *c = &n->changes[i];
        const char *by = document_user(d->arena, &c->by, "Countersign");
        const char *at = section_moment(d->arena, c->at_ms);
        document_add(d, BLOCK_FACT, c->entity,
                     by == NULL || at == NULL
                         ? NULL
                         : cs_arena_printf(d->arena, "%s, %s by %s on %s", clean(d, c->name),
                                           c->verb, by, at));
    }
    if (n->total_changes > n->n_changes)
        document_add(d, BLOCK_FACT, "Not listed",
                     cs_arena_printf(d->arena, "%zu more", n->total_changes - n->n_changes));
}

void change_text_changes(struct document *d, const struct mail_story *s, const char *link)
{
    set_subject(d, s->notice, "changes to signing policies and certificates");
    document_add(d, BLOCK_PARAGRAPH,
                 "Your organization's signing configuration has changed. The audit log shows the "
                 "old and new values.",
                 "");
    if (link != NULL)
        document_add(d, BLOCK_LINK, "Review changes", link);
    add_details(d, s);
    document_add(d, BLOCK_SMALL,
                 "If you weren't expecting this, contact the user who made the change, and freeze "
                 "any keys or signing policies that may be at risk.",
                 "");
}

void change_text_tokens(struct document *d, const struct mail_story *s, const char *link)
{
    set_subject(d, s->notice, "API tokens were created or rotated");
    document_add(d, BLOCK_PARAGRAPH,
                 "An API token in your organization has a new secret. A program that has the "
                 "secret can act as the token's user.",
                 "");
    if (link != NULL)
        document_add(d, BLOCK_LINK, "Review API tokens", link);
    add_details(d, s);
    document_add(d, BLOCK_SMALL, "If you weren't expecting this, revoke the token.", "");
}

void change_text_draft(struct document *d, const struct mail_story *s, const char *link)
{
    d->tone = TONE_ASK;
    d->subject = "Signature required: a configuration change is pending";
    d->title = "A configuration change needs an administrator's signature";
    d->preheader = "The change has not taken effect yet.";
    document_add(d, BLOCK_PARAGRAPH,
                 "A change affects a protected key. It takes effect when enough administrators "
                 "have signed it with their administrator keys. The command below shows the change "
                 "before it signs.",
                 "");
    if (link != NULL)
        document_add(d, BLOCK_LINK, "Review draft", link);
    document_add(d, BLOCK_HEADING, "Details", "");
    document_fact(d, "Organization", s->organization);
    document_add(d, BLOCK_FACT, "Proposed by", document_user(d->arena, &s->actor, "Countersign"));
    document_add(d, BLOCK_FACT, "Time", section_moment(d->arena, s->notice->since_ms));
    document_add(d, BLOCK_FACT, "Command",
                 cs_arena_printf(d->arena, "countersign policy sign --draft %s --key KEY_FILE",
                                 clean(d, s->notice->code)));
}
