/* Renders an artifact's contents as JSON; see contents_json.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "contents_json.h"

#include "base/hex.h"
#include "core/query.h"
#include "http/answer.h"
#include "items_json.h"

#include <string.h>

/* PAGE is the number of files per response. The overview of a larger archive shows FEW per
 * group. */
enum { PAGE = 50, FEW = 10, REMOVED = 20, MOST_PAGES = 1000000, ARENA = 16 << 20 };

static const char *const groups[] = {
    [CS_SUMMARY_SIGNED] = "signed",   [CS_SUMMARY_VERIFIED] = "verified",
    [CS_SUMMARY_ADDED] = "added",     [CS_SUMMARY_REPACKED] = "repacked",
    [CS_SUMMARY_UPDATED] = "updated", [CS_SUMMARY_KEPT] = "kept"};
static const char *const changes[] = {
    [CS_SUMMARY_NEW] = "new", [CS_SUMMARY_CHANGED] = "changed", [CS_SUMMARY_SAME] = "same"};

/* --- the filter ------------------------------------------------------------------------------- */

static const char *parameter(struct call *c, const char *name)
{
    const json_t *j = json_object_get(c->json, name);
    if (c->json == NULL)
        return http_query(c->http, name);
    return json_is_integer(j) ? cs_arena_printf(c->a, "%lld", (long long)json_integer_value(j))
                              : json_string_value(j);
}

/* Sets *out to the value's index in 'names', or to -1 if it is absent. Answers 400 and returns
 * false for an unknown value. */
static bool read_name(struct call *c, const char *field, const char *const *names, int n, int *out)
{
    const char *text = parameter(c, field);
    *out = -1;
    for (int i = 0; text != NULL && i < n; i++) {
        if (strcmp(text, names[i]) == 0)
            *out = i;
    }
    if (text == NULL || *out >= 0)
        return true;
    answer_problem(c, 400, "query.value", field,
                   "%s: '%s' is not a valid value; an example of a valid value is '%s'", field,
                   text, names[0]);
    return false;
}

bool contents_json_read_filter(struct call *c, struct contents_filter *out)
{
    struct contents_filter w = {.files = {.text = parameter(c, "q")}};
    int64_t page = 1;
    if (!read_name(c, "group", groups, CS_SUMMARY_GROUPS, &w.files.group) ||
        !read_name(c, "change", changes, CS_SUMMARY_CHANGES, &w.files.change))
        return false;
    if (!query_number(parameter(c, "page"), 1, MOST_PAGES, 1, &page)) {
        answer_problem(c, 400, "query.value", "page", "page: must be a number, starting at 1");
        return false;
    }
    w.files.from = (size_t)(page - 1) * PAGE;
    w.some = w.files.group >= 0 || w.files.change >= 0 || w.files.text != NULL ||
             parameter(c, "page") != NULL;
    *out = w;
    return true;
}

/* --- files ---------------------------------------------------------------------------------------
 */

static json_t *remarks_of(unsigned marks)
{
    static const struct {
        enum cs_summary_mark mark;
        const char *name;
    } all[] = {{CS_SUMMARY_REPLACED, "signatureReplaced"},
               {CS_SUMMARY_COMPANY, "otherCompany"},
               {CS_SUMMARY_PRODUCT, "otherProduct"},
               {CS_SUMMARY_FIRST, "firstSignature"},
               {CS_SUMMARY_DROPPED, "noLongerSigned"}};
    json_t *list = json_array();
    for (size_t i = 0; i < sizeof(all) / sizeof(all[0]); i++) {
        if ((marks & all[i].mark) != 0)
            json_array_append_new(list, json_string(all[i].name));
    }
    return list;
}

static enum cs_rc put_before(struct call *c, json_t *j, const struct cs_summary_item *before,
                             struct cs_err *err)
{
    const Cs__Evidence__ManifestItem *it = NULL;
    CS_TRY(cs_summary_open(before, c->a, &it, err));
    json_t *one = json_pack("{s:s,s:o}", "path", it->path, "version", items_json_version(it));
    if (before->whole) {
        json_object_set_new(one, "size", json_integer((json_int_t)it->size));
        json_object_set_new(one, "sha256", answer_hex(&it->sha256));
    }
    json_object_set_new(j, "before", one);
    return CS_OK;
}

static enum cs_rc append(struct call *c, json_t *list, const struct cs_summary *s,
                         const struct cs_summary_item *i, struct cs_err *err)
{
    const Cs__Evidence__ManifestItem *it = NULL;
    CS_TRY(cs_summary_open(i, c->a, &it, err));
    json_t *j = items_json_file(it);
    json_array_append_new(list, j);
    if (i->marks != 0)
        json_object_set_new(j, "remarks", remarks_of(i->marks));
    if (i == &s->file)
        return CS_OK;
    json_object_set_new(j, "group", json_string(groups[i->group]));
    if (s->compared)
        json_object_set_new(j, "change", json_string(changes[i->change]));
    return i->before != NULL && i->change == CS_SUMMARY_CHANGED ? put_before(c, j, i->before, err)
                                                                : CS_OK;
}

static enum cs_rc append_some(struct call *c, json_t *list, const struct cs_summary *s,
                              const struct cs_summary_query *w, size_t most, struct cs_err *err)
{
    const struct cs_summary_item *page[PAGE];
    const size_t found = cs_summary_find(s, w, page, most);
    const size_t left = found > w->from ? found - w->from : 0;
    for (size_t i = 0; i < left && i < most; i++)
        CS_TRY(append(c, list, s, page[i], err));
    return CS_OK;
}

static enum cs_rc append_first(struct call *c, json_t *list, const struct cs_summary *s,
                               struct cs_err *err)
{
    struct cs_summary_query w = {.group = -1, .change = -1};
    CS_TRY(append(c, list, s, &s->file, err));
    if (s->n < PAGE)
        return append_some(c, list, s, &w, PAGE, err);
    for (w.group = 0; w.group < CS_SUMMARY_GROUPS; w.group++)
        CS_TRY(append_some(c, list, s, &w, FEW, err));
    return CS_OK;
}

/* --- groups --------------------------------------------------------------------------------------
 */

static void put_counts(json_t *j, const char *name, const struct cs_summary_counts *counts)
{
    json_t *list = json_array();
    for (size_t i = 0; i < counts->n; i++)
        json_array_append_new(list, json_pack("{s:s,s:I}", "name", counts->at[i].name, "files",
                                              (json_int_t)counts->at[i].n));
    json_object_set_new(j, name, list);
}

static enum cs_rc append_group(json_t *list, const struct cs_summary *s, enum cs_summary_group g,
                               struct cs_arena *a, struct cs_err *err)
{
    struct cs_summary_part p;
    CS_TRY(cs_summary_part(s, g, a, &p, err));
    if (p.n == 0)
        return CS_OK;
    json_t *j = json_pack("{s:s,s:I,s:I}", "group", groups[g], "files", (json_int_t)p.n,
                          "withRemarks", (json_int_t)p.marked);
    json_array_append_new(list, j);
    for (size_t i = 0; s->compared && i < CS_SUMMARY_CHANGES; i++)
        json_object_set_new(j, changes[i], json_integer((json_int_t)p.changes[i]));
    put_counts(j, "folders", &p.folders);
    put_counts(j, "kinds", &p.kinds);
    if (g == CS_SUMMARY_VERIFIED)
        put_counts(j, "signers", &p.signers);
    return CS_OK;
}

static void put_removed(json_t *j, const struct cs_summary *s)
{
    json_t *paths = json_array();
    for (size_t i = 0; i < s->n_removed && i < REMOVED; i++)
        json_array_append_new(paths, json_string(s->removed[i]->path));
    json_object_set_new(j, "removed",
                        json_pack("{s:I,s:o}", "files", (json_int_t)s->n_removed, "paths", paths));
}

static enum cs_rc put_groups(json_t *j, const struct cs_summary *s, struct cs_err *err)
{
    CS_AUTO(cs_arena) a = cs_arena_new(ARENA);
    json_t *list = json_array();
    const size_t files = s->n + s->unlisted;
    json_t *inside = json_pack("{s:I,s:o}", "files", (json_int_t)files, "groups", list);
    if (s->unlisted > 0)
        json_object_set_new(inside, "unlistedFiles", json_integer((json_int_t)s->unlisted));
    json_object_set_new(j, "inside", inside);
    if (a == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    for (int g = 0; g < CS_SUMMARY_GROUPS; g++)
        CS_TRY(append_group(list, s, (enum cs_summary_group)g, a, err));
    if (s->compared)
        put_removed(inside, s);
    if (s->appended > 0)
        json_object_set_new(inside, "appendedSignatures", json_integer((json_int_t)s->appended));
    answer_set(inside, "companyName", s->company);
    answer_set(inside, "productName", s->product);
    return CS_OK;
}

enum cs_rc contents_json_add(struct call *c, json_t *j, const struct cs_summary *s,
                             const struct contents_filter *w, struct cs_err *err)
{
    json_t *list = json_array();
    json_object_set_new(j, "items", list);
    if (w->some) {
        json_object_set_new(j, "found",
                            json_integer((json_int_t)cs_summary_find(s, &w->files, NULL, 0)));
        return append_some(c, list, s, &w->files, PAGE, err);
    }
    const Cs__Evidence__ManifestItem *first = NULL;
    CS_TRY(cs_summary_open(&s->file, c->a, &first, err));
    items_json_add_warnings(j, first);
    CS_TRY(append_first(c, list, s, err));
    return s->n + s->unlisted == 0 ? CS_OK : put_groups(j, s, err);
}
