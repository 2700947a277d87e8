/* Fuzzes the JSON of entities. An accepted definition has only valid values, keeps every list
 * entry, and is shown without its secrets. A rejected one gets exactly one error response.
 *
 * The input's first line is the method and the kind, such as "POST Users" or "PATCH Tokens". The
 * rest is the body.
 * SPDX-License-Identifier: Apache-2.0 */
#include "admin/entity_json.h"
#include "base/clock.h"
#include "base/log.h"
#include "base/str.h"
#include "fake_http.h"
#include "fuzz/fuzz.h"
#include "http/answer.h"

#include <assert.h>

enum { BODY = 1 << 20, ARENA = 16 << 20, MAX_NUMBER = 36500, MAX_DURATION_S = 366 * 86400 };

static void check_text(const struct cs_field *f, const char *text)
{
    int64_t ms = 0;
    if (text == NULL)
        return;
    assert(cs_utf8_valid(text, strlen(text)));
    assert(f->kind != CS_FIELD_SLUG || cs_slug_valid(text));
    assert(f->kind != CS_FIELD_TIME || cs_time_parse(text, &ms, NULL) == CS_OK);
}

static void check_list(const struct cs_org_texts *list, const json_t *sent)
{
    assert(list->n <= CS_ORG_MAX && list->n == json_array_size(sent));
    for (size_t i = 0; i < list->n; i++)
        assert(strcmp(list->list[i], json_string_value(json_array_get(sent, i))) == 0);
}

static void check_value(const struct cs_field *f, const void *value)
{
    const int64_t *number = value;
    if (f->kind == CS_FIELD_NUMBER)
        assert(*number >= 0 && *number <= MAX_NUMBER);
    else if (f->kind == CS_FIELD_DURATION)
        assert(*number >= 0 && *number <= MAX_DURATION_S);
    else if (f->kind == CS_FIELD_COUNT || f->kind == CS_FIELD_SIZE)
        assert(*number >= 0);
    else if (f->kind != CS_FIELD_BOOLEAN && f->kind != CS_FIELD_TEXTS &&
             f->kind != CS_FIELD_OBJECTS)
        check_text(f, *(const char *const *)value);
}

static void check_accepted(struct call *c, const struct cs_kind *kind, const void *definition)
{
    json_auto_t *shown = entity_json(c, kind, definition);
    for (const struct cs_field *f = kind->fields; f->name != NULL; f++) {
        char name[ENTITY_NAME];
        const void *value = (const uint8_t *)definition + f->at;
        entity_name(f->name, name);
        const json_t *sent = json_object_get(c->json, name);
        /* The reader also accepts the YAML spelling of a name, so a body may have both. */
        const bool twice = strcmp(name, f->name) != 0 && json_object_get(c->json, f->name) != NULL;
        check_value(f, value);
        if (f->kind == CS_FIELD_TEXTS && json_is_array(sent) && !twice)
            check_list(value, sent);
        assert((f->flags & CS_FIELD_FILE_ONLY) == 0 || sent == NULL);
        assert((f->flags & CS_FIELD_SECRET) == 0 || json_object_get(shown, name) == NULL);
    }
}

static void read_entity(const struct cs_kind *kind, bool patch, struct cs_bytes in)
{
    CS_AUTO(cs_arena) a = cs_arena_new(ARENA);
    struct call c = {.a = a, .body = CS_BUF_INIT(BODY)};
    void *definition = cs_arena_alloc(a, kind->size);
    if (definition == NULL || cs_buf_add(&c.body, in.ptr, in.len, NULL) != CS_OK)
        return;
    c.json = answer_body(&c);
    const bool accepted = c.json != NULL && entity_read(&c, kind, c.json, patch, definition);
    const unsigned status = fake_http_take_status();
    assert(accepted ? status == 0 : status == 400 || status == 413);
    if (accepted)
        check_accepted(&c, kind, definition);
    json_decref(c.json);
    cs_buf_done(&c.body);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct cs_bytes in = cs_bytes(data, size);
    char *line = fuzz_line(&in);
    const char *space = strchr(line, ' ');
    const struct cs_kind *kind = space == NULL ? NULL : cs_kind_at(space + 1);
    cs_log_init("fuzz", CS_LOG_ERROR);
    if (kind != NULL)
        read_entity(kind, cs_str_starts(line, "PATCH"), in);
    free(line);
    return 0;
}
