/* Collects configuration changes; see changes.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "changes.h"

#include "base/log.h"
#include "http/answer.h"

struct changes *changes_new(struct call *c)
{
    struct changes *ch = cs_arena_alloc(c->a, sizeof(*ch));
    if (ch != NULL)
        ch->errors = json_object();
    else
        answer_later(c, "out of memory");
    return ch;
}

void changes_add_note(struct call *c, struct changes *ch, const struct change_note *note)
{
    struct change_note *copy = cs_arena_alloc(c->a, sizeof(*copy));
    struct change_note **end = &ch->notes;
    if (copy == NULL)
        return;
    *copy = (struct change_note){.change = note->change,
                                 .what = cs_arena_strdup(c->a, note->what),
                                 .revision = note->revision,
                                 .detail = cs_arena_strdup(c->a, note->detail)};
    while (*end != NULL)
        end = &(*end)->next;
    if (copy->what != NULL && copy->detail != NULL)
        *end = copy;
}

void changes_log_notes(const struct call *c, const struct changes *ch)
{
    for (const struct change_note *n = ch->notes; n != NULL; n = n->next)
        cs_log_info("config.changed", CS_KS("by", c->who.user->slug), CS_KS("change", n->change),
                    CS_KS("what", n->what), CS_KI("revision", n->revision),
                    CS_KS("detail", n->detail));
}

void changes_add_error(struct changes *ch, const char *what, const char *why)
{
    json_t *list = json_object_get(ch->errors, what);
    if (list == NULL) {
        list = json_array();
        json_object_set_new(ch->errors, what, list);
    }
    json_array_append_new(list, json_string(why));
}
