/* Prints YAML trees as JSON; see tree.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "tree.h"

#include <assert.h>

static void add(struct cs_buf *out, const char *s)
{
    const enum cs_rc rc = cs_buf_add_str(out, s, NULL);
    assert(rc == CS_OK);
}

static void text(const char *s, struct cs_buf *out)
{
    add(out, "\"");
    for (; *s != '\0'; s++) {
        const unsigned char c = (unsigned char)*s;
        const char one[] = {*s, '\0'};
        enum cs_rc rc = CS_OK;
        if (c < 0x20)
            rc = cs_buf_addf(out, NULL, "\\u%04x", c);
        else if (c == '"' || c == '\\')
            rc = cs_buf_addf(out, NULL, "\\%c", c);
        else
            add(out, one);
        assert(rc == CS_OK);
    }
    add(out, "\"");
}

void tree_print(const struct cs_yaml *n, struct cs_buf *out)
{
    if (n->kind == CS_YAML_NOTHING || n->kind == CS_YAML_TEXT) {
        if (n->kind == CS_YAML_TEXT)
            text(n->text, out);
        else
            add(out, "null");
        return;
    }
    add(out, n->kind == CS_YAML_LIST ? "[" : "{");
    for (size_t i = 0; i < n->n; i++) {
        add(out, i == 0 ? "" : ", ");
        if (n->kind == CS_YAML_MAP) {
            text(n->names[i]->text, out);
            add(out, ": ");
        }
        tree_print(n->items[i], out);
    }
    add(out, n->kind == CS_YAML_LIST ? "]" : "}");
}
