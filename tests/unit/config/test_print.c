/* Tests that an organization survives being written as YAML and read back, whatever characters its
 * values contain.
 * SPDX-License-Identifier: Apache-2.0 */
#include "harness/harness.h"

#include "config/print.h"

#include <cmocka.h>
#include <stdio.h>
#include <string.h>

/* Returns small pseudo-random numbers that are the same on every machine. */
static unsigned next(unsigned *seed, unsigned below)
{
    *seed = *seed * 1103515245U + 12345U;
    return (*seed >> 16) % below;
}

/* Fragments that are special in YAML, or that YAML parsers disagree about. */
static const char *const pieces[] = {"a",
                                     "Ab",
                                     "0",
                                     "12:30",
                                     "no",
                                     "Yes",
                                     "~",
                                     "null",
                                     " ",
                                     "  ",
                                     "\n",
                                     "\t",
                                     ": ",
                                     " #",
                                     "#",
                                     "-",
                                     "- ",
                                     "[",
                                     "]",
                                     "{",
                                     "}",
                                     ",",
                                     "&x",
                                     "*x",
                                     "!",
                                     "|",
                                     ">",
                                     "'",
                                     "\"",
                                     "%",
                                     "@",
                                     "`",
                                     "\\",
                                     "\\n",
                                     "\xc3\xbc",
                                     "\xe2\x82\xac",
                                     "true",
                                     "1e3",
                                     "0x10",
                                     "=",
                                     "<<",
                                     "?",
                                     "\xc2\x85",
                                     "\xe2\x80\xa8",
                                     ".",
                                     "\r",
                                     "\xf0\x9f\x94\x91"};

static const char *text(struct cs_arena *a, unsigned *seed)
{
    const char *out = "x";
    for (unsigned n = next(seed, 6); n > 0; n--) {
        const char *piece = pieces[next(seed, sizeof(pieces) / sizeof(pieces[0]))];
        const bool before = next(seed, 2) == 0;
        out = cs_arena_printf(a, "%s%s", before ? piece : out, before ? out : piece);
    }
    return out;
}

static void texts(struct cs_arena *a, unsigned *seed, struct cs_org_texts *t)
{
    t->n = next(seed, 4);
    for (size_t i = 0; i < t->n; i++)
        t->list[i] = text(a, seed);
}

static void fill(const struct cs_kind *k, void *definition, struct cs_arena *a, unsigned *seed)
{
    for (const struct cs_field *f = k->fields; f->name != NULL; f++) {
        uint8_t *at = (uint8_t *)definition + f->at;
        const bool needed = (f->flags & CS_FIELD_REQUIRED) != 0 || strcmp(f->name, "email") == 0;
        if (!needed && next(seed, 2) == 0)
            continue;
        switch (f->kind) {
        case CS_FIELD_TEXT:
        case CS_FIELD_PERSONAL:
            *(const char **)(void *)at = text(a, seed);
            break;
        case CS_FIELD_SLUG:
            *(const char **)(void *)at = cs_arena_printf(a, "s%u", next(seed, 1000));
            break;
        case CS_FIELD_XML:
            *(const char **)(void *)at = "<x>\n  <y/>\n</x>\n";
            break;
        case CS_FIELD_TIME:
            *(const char **)(void *)at = "2027-01-31T10:00:00.000Z";
            break;
        case CS_FIELD_ZONE:
            *(const char **)(void *)at = "Europe/Vienna";
            break;
        case CS_FIELD_BOOLEAN:
            *(bool *)at = strcmp(f->name, "forgotten") != 0;
            break;
        case CS_FIELD_NUMBER:
        case CS_FIELD_COUNT:
            *(int64_t *)(void *)at = next(seed, 36500);
            break;
        case CS_FIELD_DURATION:
            *(int64_t *)(void *)at = 60 * (1 + (int64_t)next(seed, 10000));
            break;
        case CS_FIELD_SIZE:
            *(int64_t *)(void *)at = (int64_t)(1 + next(seed, 30000)) << (10 * next(seed, 3));
            break;
        case CS_FIELD_TEXTS:
            texts(a, seed, (struct cs_org_texts *)(void *)at);
            break;
        case CS_FIELD_OBJECTS:
        default: {
            const size_t n = next(seed, 3);
            uint8_t *all = cs_arena_alloc(a, (n + 1) * f->of->size);
            for (size_t i = 0; i < n; i++)
                fill(f->of, all + i * f->of->size, a, seed);
            *(void **)(void *)at = all;
            *(size_t *)(void *)((uint8_t *)definition + f->count_at) = n;
        }
        }
    }
}

static void compare(const struct cs_kind *k, const void *was, const void *is, struct cs_arena *a,
                    const char *yaml)
{
    for (const struct cs_field *f = k->fields; f->name != NULL; f++) {
        if (f->kind == CS_FIELD_OBJECTS) {
            const uint8_t *x = was;
            const uint8_t *y = is;
            const size_t n = *(const size_t *)(const void *)(x + f->count_at);
            assert_int_equal(n, *(const size_t *)(const void *)(y + f->count_at));
            for (size_t i = 0; i < n; i++)
                compare(f->of, *(const uint8_t *const *)(const void *)(x + f->at) + i * f->of->size,
                        *(const uint8_t *const *)(const void *)(y + f->at) + i * f->of->size, a,
                        yaml);
        } else if (strcmp(cs_field_format(f, was, a), cs_field_format(f, is, a)) != 0) {
            fail_msg("%s of %s was '%s' and is '%s' in\n%s", f->name, k->list,
                     cs_field_format(f, was, a), cs_field_format(f, is, a), yaml);
        }
    }
}

static const char *no_variable(const char *name)
{
    (void)name;
    return NULL;
}

static void round_trips_random_organizations(void **state)
{
    unsigned seed = 18;
    (void)state;
    for (int round = 0; round < 300; round++) {
        CS_AUTO(cs_arena) a = cs_arena_new(64 << 20);
        CS_AUTO_BUF yaml = CS_BUF_INIT(1 << 20);
        CS_AUTO_BUF problems = CS_BUF_INIT(1 << 16);
        struct cs_organization *was = cs_arena_alloc(a, sizeof(*was));
        struct cs_organization *is = cs_arena_alloc(a, sizeof(*is));
        fill(cs_kind_at("organization"), was, a, &seed);
        /* Use 'xml' without 'file', and set fields that have defaults. */
        for (size_t i = 0; i < was->n_projects; i++) {
            for (size_t n = 0; n < was->projects[i].n_configurations; n++) {
                was->projects[i].configurations[n].file = NULL;
                was->projects[i].configurations[n].xml = "<x>\n  <y/>\n</x>\n";
            }
            for (size_t n = 0; n < was->projects[i].n_policies; n++) {
                struct cs_org_policy *p = &was->projects[i].policies[n];
                p->assurance = "session";
                p->approval_ttl_s = 3600;
                p->signing_ttl_s = 7 * 86400;
            }
        }
        for (size_t i = 0; i < was->n_certificates; i++) {
            was->certificates[i].pool = "default";
            was->certificates[i].purpose = "release";
        }
        assert_rc(CS_OK, cs_organization_write(was, &yaml, NULL));
        const char *written = cs_buf_cstr(&yaml);
        if (cs_organization_parse(cs_buf_view(&yaml), no_variable, a, is, &problems) != CS_OK)
            fail_msg("%s\n%s", cs_buf_cstr(&problems), written);
        compare(cs_kind_at("organization"), was, is, a, written);
    }
}

static void rejects_value_that_looks_like_a_variable(void **state)
{
    const struct cs_organization o = {.slug = "acme", .name = "A ${B}"};
    CS_AUTO_BUF yaml = CS_BUF_INIT(1 << 16);
    (void)state;
    assert_rc(CS_UNSUPPORTED, cs_organization_write(&o, &yaml, NULL));
}

static void formats_durations_and_sizes(void **state)
{
    static const struct {
        int64_t seconds;
        const char *shown;
    } times[] = {{60, "1m"},     {90, "90s"},    {5400, "90m"},
                 {86400, "24h"}, {172800, "2d"}, {90000, "25h"}};
    static const struct {
        int64_t bytes;
        const char *shown;
    } sizes[] = {{1, "1"}, {1024, "1K"}, {500LL << 20, "500M"}, {4LL << 30, "4G"}, {1025, "1025"}};
    char text[CS_FIELD_SHORT];
    (void)state;
    for (size_t i = 0; i < sizeof(times) / sizeof(times[0]); i++) {
        cs_duration_format(times[i].seconds, text);
        assert_string_equal(text, times[i].shown);
    }
    for (size_t i = 0; i < sizeof(sizes) / sizeof(sizes[0]); i++) {
        cs_size_format(sizes[i].bytes, text);
        assert_string_equal(text, sizes[i].shown);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(round_trips_random_organizations),
                                       cmocka_unit_test(rejects_value_that_looks_like_a_variable),
                                       cmocka_unit_test(formats_durations_and_sizes)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
