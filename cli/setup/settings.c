/* Reads and writes the options of a configuration file; see settings.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "settings.h"

#include "base/install_paths.h"
#include "base/str.h"
#include "yaml/reader.h"

#include <limits.h>
#include <string.h>

enum { MAX_TEXT = 1 << 20, MAX_NESTING = 4 };

static size_t position(const struct settings *settings, const char *name)
{
    size_t i = 0;
    while (i < settings->n && strcmp(settings->items[i].name, name) != 0)
        i++;
    return i;
}

void settings_set(struct settings *settings, const char *name, const char *value)
{
    const size_t i = position(settings, name);
    if (value == NULL && i < settings->n) {
        settings->n--;
        memmove(&settings->items[i], &settings->items[i + 1],
                (settings->n - i) * sizeof(settings->items[0]));
    } else if (value != NULL && i == SETTINGS_MAX) {
        settings->overflow = true;
    } else if (value != NULL) {
        settings->items[i].name = name;
        settings->items[i].value = value;
        settings->n += i == settings->n;
    }
}

const char *settings_get(const struct settings *settings, const char *name)
{
    const size_t i = position(settings, name);
    return i < settings->n ? settings->items[i].value : "";
}

enum cs_rc settings_format(const struct settings *settings, int indent, struct cs_buf *out,
                           struct cs_err *err)
{
    if (settings->overflow)
        return cs_err_set(err, CS_LIMIT, "a role has more than %d options; remove some",
                          SETTINGS_MAX);
    for (size_t i = 0; i < settings->n; i++) {
        CS_TRY(cs_buf_addf(out, err, "%*s%s: ", indent, "", settings->items[i].name));
        CS_TRY(cs_yaml_quote(settings->items[i].value, out, err));
        CS_TRY(cs_buf_add_str(out, "\n", err));
    }
    return CS_OK;
}

enum cs_rc settings_file(struct setup *s, const struct settings *settings, struct cs_bytes *out,
                         struct cs_err *err)
{
    CS_AUTO_BUF text = CS_BUF_INIT(MAX_TEXT);
    CS_TRY(cs_buf_add_str(&text, SETTINGS_HEADER " To change an option, edit site.yaml.\n", err));
    CS_TRY(settings_format(settings, 0, &text, err));
    *out = cs_bytes_str(setup_text(s, "%.*s", (int)text.len, (const char *)text.ptr));
    return setup_check_memory(s, err);
}

/* NOLINTNEXTLINE(misc-no-recursion): the depth is limited */
static void add_map(struct setup *s, const struct cs_yaml *map, const char *prefix, int depth,
                    struct settings *out)
{
    for (size_t i = 0; i < map->n; i++) {
        const char *name = setup_text(s, "%s%s", prefix, map->names[i]->text);
        if (map->items[i]->kind == CS_YAML_TEXT)
            settings_set(out, name, map->items[i]->text);
        else if (map->items[i]->kind == CS_YAML_MAP && depth < MAX_NESTING)
            add_map(s, map->items[i], setup_text(s, "%s.", name), depth + 1, out);
    }
}

enum cs_rc settings_read(struct setup *s, const char *path, struct settings *out,
                         struct cs_err *err)
{
    struct cs_bytes text;
    const struct cs_yaml *root = NULL;
    struct cs_err why = {.msg = "the file is too large"};
    struct cs_yaml_problems problems = {.tell = cs_yaml_first_problem, .ctx = &why};
    CS_TRY(setup_read(s, path, &text, err));
    if (cs_yaml_read(text, s->arena, &root, &problems) != CS_OK)
        return cs_err_set(err, CS_INVALID, "%s: %s", path, why.msg);
    if (root->kind == CS_YAML_MAP)
        add_map(s, root, "", 0, out);
    return setup_check_memory(s, err);
}

enum cs_rc settings_load(struct setup *s, const char *path, struct settings *out,
                         struct cs_err *err)
{
    const char *common = setup_text(s, "%s/common.yaml", setup_parent(s, path));
    if (setup_exists(common))
        CS_TRY(settings_read(s, common, out, err));
    return settings_read(s, path, out, err);
}

void settings_relocate(struct setup *s, struct settings *settings, const char *from, const char *to)
{
    const size_t n = strlen(from);
    for (size_t i = 0; i < settings->n; i++) {
        const char *value = settings->items[i].value;
        if (cs_str_starts(value, from) && (value[n] == '/' || value[n] == '\0'))
            settings->items[i].value = setup_text(s, "%s%s", to, value + n);
    }
}

void settings_use_own_prefix(struct setup *s, struct settings *settings)
{
    char path[PATH_MAX];
    if (cs_install_data_path("kafka", path, sizeof(path), NULL) == CS_OK)
        settings_relocate(s, settings, SETUP_DATA_DIRECTORY, setup_parent(s, path));
}
