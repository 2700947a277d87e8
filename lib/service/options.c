/* Reads options from a file, the environment and flags; see options.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "service/options.h"

#include "base/guard.h"
#include "base/install_paths.h"
#include "base/mem.h"
#include "base/nearest.h"
#include "base/secret_file.h"
#include "base/str.h"
#include "service/common_file.h"
#include "service/file.h"
#include "yaml/reader.h"

#include <assert.h>
#include <ctype.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { MAX_OPTIONS = 256, MAX_WORDS = 64, MAX_UNKNOWN_BYTES = 16384 };

/* The option NAME_file, which every secret option NAME has. */
struct file_row {
    struct cs_option row;
    char name[80];
    char prose[160];
};

struct slot {
    const struct cs_option *row;
    char *text;
    int64_t number;
    size_t file_line; /* where the file sets it; 0: it does not */
    bool given;       /* not the default */
    bool from_secret_file;
    bool from_common;
    struct file_row file; /* of a secret option; the next slot holds its value */
};

struct cs_options {
    struct slot slots[MAX_OPTIONS];
    size_t n;
    const char *words[MAX_WORDS];
    size_t n_words;
    char common_file[PATH_MAX];
    struct cs_buf unknown_common;
};

void cs_options_free(struct cs_options *o)
{
    if (o == NULL)
        return;
    for (size_t i = 0; i < o->n; i++)
        cs_secret_free(o->slots[i].text);
    cs_buf_done(&o->unknown_common);
    cs_free(o);
}

void cs_options_freep(struct cs_options **o)
{
    cs_options_free(*o);
    *o = NULL;
}

static bool is_secret(const struct cs_option *row)
{
    return (row->flags & CS_OPTION_SECRET) != 0;
}

/* Fills *out with the file option of the secret option 'secret', and returns its row. */
static const struct cs_option *file_row_of(const struct cs_option *secret, struct file_row *out)
{
    snprintf(out->name, sizeof(out->name), "%s_file", secret->name);
    snprintf(out->prose, sizeof(out->prose),
             "File whose first line is the value of %s. It is read at startup.", secret->name);
    out->row = (struct cs_option){.name = out->name,
                                  .type = CS_OPTION_PATH,
                                  .flags = secret->flags & CS_OPTION_FOREIGN,
                                  .prose = out->prose};
    return &out->row;
}

static const struct slot *named(const struct cs_options *o, const char *name)
{
    for (size_t i = 0; i < o->n; i++) {
        if (strcmp(o->slots[i].row->name, name) == 0)
            return &o->slots[i];
    }
    return NULL;
}

/* By its name, or by a former one. */
static struct slot *find(const struct cs_options *o, const char *name)
{
    union {
        const struct slot *in;
        struct slot *out;
    } u = {.in = named(o, name)};
    if (u.in != NULL && (u.in->row->flags & CS_OPTION_FORMER) != 0)
        u.in = named(o, u.in->row->fallback);
    return u.out;
}

struct unit {
    const char *name;
    int64_t factor;
};
static const struct unit durations[] = {{"ms", 1},      {"s", 1000},     {"m", 60000},
                                        {"h", 3600000}, {"d", 86400000}, {NULL, 0}};
static const struct unit sizes[] = {{"", 1},          {"B", 1},         {"KiB", 1024},
                                    {"MiB", 1 << 20}, {"GiB", 1 << 30}, {NULL, 0}};

static bool with_unit(const char *text, const struct unit *units, int64_t *out)
{
    char *end = NULL;
    const long long v = strtoll(text, &end, 10);
    if (end == text || v < 0)
        return false;
    for (; units->name != NULL; units++) {
        if (strcmp(end, units->name) == 0 && v <= INT64_MAX / units->factor) {
            *out = v * units->factor;
            return true;
        }
    }
    return false;
}

static bool parse_number(const struct cs_option *row, const char *text, int64_t *out)
{
    char *end = NULL;
    bool yes = false;
    switch (row->type) {
    case CS_OPTION_TEXT:
    case CS_OPTION_PATH:
        *out = 0;
        return true;
    case CS_OPTION_BOOLEAN:
        *out = cs_yaml_boolean(text, &yes) && yes;
        return yes || cs_yaml_boolean(text, &yes);
    case CS_OPTION_DURATION:
        return with_unit(text, durations, out);
    case CS_OPTION_SIZE:
        return with_unit(text, sizes, out) || (cs_yaml_integer(text, out) && *out >= 0);
    case CS_OPTION_INTEGER:
        *out = strtoll(text, &end, 10);
        return (end != text && *end == '\0') || cs_yaml_integer(text, out);
    }
    return false;
}

static const char *type_name(enum cs_option_type t)
{
    static const char *const names[] = {"text", "integer", "duration", "size", "boolean", "path"};
    return names[t];
}

/* What a value that is none could have looked like. */
static const char *example(enum cs_option_type t)
{
    return t == CS_OPTION_DURATION  ? " (500ms, 30s, 15m, 24h, 7d)"
           : t == CS_OPTION_SIZE    ? " (64KiB, 512MiB, 4GiB)"
           : t == CS_OPTION_BOOLEAN ? " (true, false)"
                                    : "";
}

static void problem(struct cs_buf *problems, const char *where, const char *name, const char *what)
{
    cs_ignore(cs_buf_addf(problems, NULL, "%s: %s: %s\n", where, name, what),
              "a list that is too long is cut");
}

static void refuse_unknown(const struct cs_options *o, const char *name, const char *where,
                           struct cs_buf *problems)
{
    char what[200];
    struct cs_nearest near = {.typed = name};
    for (size_t i = 0; i < o->n; i++) {
        if ((o->slots[i].row->flags & (CS_OPTION_FORMER | CS_OPTION_FOREIGN)) == 0)
            cs_nearest_try(&near, o->slots[i].row->name);
    }
    snprintf(what, sizeof(what), "unknown option%s%s%s (--help lists the options)",
             near.name == NULL ? "" : "; did you mean '", near.name == NULL ? "" : near.name,
             near.name == NULL ? "" : "'?");
    problem(problems, where, name, what);
}

static void set(struct cs_options *o, const char *name, const char *value, const char *where,
                struct cs_buf *problems)
{
    struct slot *s = find(o, name);
    int64_t number = 0;
    if (s == NULL) {
        refuse_unknown(o, name, where, problems);
        return;
    }
    if (!parse_number(s->row, value, &number)) {
        char what[120];
        snprintf(what, sizeof(what), "'%.40s' is not a valid %s%s", value, type_name(s->row->type),
                 example(s->row->type));
        problem(problems, where, name, what);
        return;
    }
    if ((s->row->min != 0 || s->row->max != 0) && (number < s->row->min || number > s->row->max)) {
        char what[120];
        snprintf(what, sizeof(what), "%lld is outside the range %lld to %lld", (long long)number,
                 (long long)s->row->min, (long long)s->row->max);
        problem(problems, where, name, what);
        return;
    }
    char same[24]; /* True, 0x10: one way to say it, whoever reads the text */
    snprintf(same, sizeof(same), "%lld", (long long)number);
    cs_secret_free(s->text);
    s->text = cs_strdup(s->row->type == CS_OPTION_INTEGER   ? same
                        : s->row->type != CS_OPTION_BOOLEAN ? value
                        : number != 0                       ? "true"
                                                            : "false");
    s->number = number;
    s->given = strcmp(where, "default") != 0;
    s->from_common = false;
}

struct from_file {
    struct cs_options *o;
    struct cs_buf *problems;
};

/* Without a value an option is as if it were not there; a text may be empty. */
static void take_from_file(void *ctx, const struct file_option *f)
{
    const struct from_file *to = ctx;
    struct slot *s = find(to->o, f->name);
    if (s != NULL && s->file_line != 0) {
        char what[100];
        snprintf(what, sizeof(what),
                 "the option appears twice, first in line %zu; remove one of them", s->file_line);
        problem(to->problems, f->where, f->name, what);
        return;
    }
    if (s != NULL) {
        const bool text = s->row->type == CS_OPTION_TEXT || s->row->type == CS_OPTION_PATH;
        const bool may_be_empty = text && (s->row->flags & CS_OPTION_REQUIRED) == 0;
        s->file_line = f->line;
        if (f->value == NULL || (f->blank && !may_be_empty) || (!text && *f->value == '\0'))
            return;
    }
    set(to->o, f->name, f->value == NULL ? "" : f->value, f->where, to->problems);
}

static void tell_from_file(void *ctx, const char *where, const char *name, const char *what)
{
    const struct from_file *to = ctx;
    problem(to->problems, where, name, what);
}

static bool is_in(const struct cs_option *const tables[], const char *name)
{
    for (size_t t = 0; tables[t] != NULL; t++) {
        for (const struct cs_option *row = tables[t]; row->name != NULL; row++) {
            if (strcmp(row->name, name) == 0)
                return true;
        }
    }
    return false;
}

static bool is_shared_option(const char *name)
{
    static const struct cs_option *const shared[] = {
        cs_options_common, cs_options_kafka, cs_options_topics, cs_options_mariadb,
        cs_options_redis,  cs_options_trust, cs_options_blob,   NULL};
    return is_in(shared, name);
}

static void set_from_common_file(void *ctx, const struct file_option *f)
{
    const struct from_file *to = ctx;
    const char *nearest = NULL;
    if (find(to->o, f->name) != NULL) {
        take_from_file(ctx, f);
    } else if (!is_shared_option(f->name) && !cs_option_exists_anywhere(f->name, &nearest)) {
        char what[200] = "no program has this option";
        if (nearest != NULL)
            snprintf(what, sizeof(what), "no program has this option; did you mean '%s'?", nearest);
        problem(&to->o->unknown_common, f->where, f->name, what);
    }
}

/* Returns false if a file cannot be read, so that its options are unknown. */
static bool read_files(struct cs_options *o, const char *path, struct cs_buf *problems)
{
    struct from_file to = {.o = o, .problems = problems};
    struct cs_err err = {0};
    if (cs_common_file_find(path, o->common_file, &err) != CS_OK) {
        problem(problems, "file", "common.yaml", err.msg);
        return false;
    }
    const bool read = o->common_file[0] == '\0' ||
                      file_read(o->common_file, set_from_common_file, tell_from_file, &to);
    for (size_t i = 0; i < o->n; i++) {
        o->slots[i].from_common = o->slots[i].given;
        o->slots[i].file_line = 0; /* the program's own file may set the option again */
    }
    if (path == NULL || strcmp(path, o->common_file) == 0)
        return read;
    return file_read(path, take_from_file, tell_from_file, &to) && read;
}

static void env_name(const char *daemon, const char *option, char *out, size_t size)
{
    const enum cs_rc rc =
        cs_strf(out, size, NULL, "COUNTERSIGN_%s%s%s", daemon, *daemon == '\0' ? "" : "_", option);
    assert(rc == CS_OK); /* both names are ours */
    for (char *s = out; *s != '\0'; s++)
        *s = *s == '.' || *s == '-' ? '_' : (char)toupper((unsigned char)*s);
}

/* For a Service named countersign-mariadb, Kubernetes sets COUNTERSIGN_MARIADB_PORT=tcp://IP:PORT
 * in every container of the namespace. */
static bool is_kubernetes_service_link(const char *name, const char *value)
{
    const char *suffix = strrchr(name, '_');
    return suffix != NULL && strcmp(suffix, "_PORT") == 0 &&
           (cs_str_starts(value, "tcp://") || cs_str_starts(value, "udp://") ||
            cs_str_starts(value, "sctp://"));
}

static void read_environment(struct cs_options *o, const char *daemon, struct cs_buf *problems)
{
    const char *const prefixes[] = {"", daemon};
    for (size_t k = 0; k < 2; k++) {
        for (size_t i = 0; i < o->n; i++) {
            char name[200];
            env_name(prefixes[k], o->slots[i].row->name, name, sizeof(name));
            const char *v = getenv(name); /* NOLINT(concurrency-mt-unsafe): before threads */
            if (v != NULL && !is_kubernetes_service_link(name, v))
                set(o, o->slots[i].row->name, v, name, problems);
        }
    }
}

static int read_flag(struct cs_options *o, int argc, char **argv, int i, struct cs_buf *problems)
{
    char name[200];
    const char *eq = strchr(argv[i], '=');
    const size_t n = eq == NULL ? strlen(argv[i] + 2) : (size_t)(eq - argv[i]) - 2;
    if (n >= sizeof(name)) {
        problem(problems, "flag", argv[i], "unknown option (--help lists the options)");
        return i;
    }
    memcpy(name, argv[i] + 2, n);
    name[n] = '\0';
    const struct slot *s = find(o, name);
    if (s != NULL && (s->row->flags & CS_OPTION_SECRET) != 0) {
        char what[240];
        snprintf(what, sizeof(what),
                 "other users can see secrets on a command line; use the configuration file or an "
                 "environment variable, or --%s",
                 s->file.name);
        problem(problems, "flag", name, what);
        return i;
    }
    if (eq == NULL && i + 1 >= argc) {
        problem(problems, "flag", name, "the option requires a value");
        return i;
    }
    if (strcmp(name, "config") != 0)
        set(o, name, eq != NULL ? eq + 1 : argv[i + 1], "flag", problems);
    if (s != NULL && (s->row->flags & CS_OPTION_MASKED) != 0 && CS_GUARD("option-masked-flag")) {
        char *value = eq != NULL ? argv[i] + 2 + n + 1 : argv[i + 1];
        memset(value, '*', strlen(value)); /* the process list shows this memory */
    }
    return eq != NULL ? i : i + 1;
}

static void read_flags(struct cs_options *o, int argc, char **argv, struct cs_buf *problems)
{
    for (int i = 1; i < argc; i++) {
        if (strncmp(argv[i], "--", 2) != 0) {
            if (o->n_words < MAX_WORDS)
                o->words[o->n_words++] = argv[i];
        } else if (strcmp(argv[i], "--print-config") != 0) {
            i = read_flag(o, argc, argv, i, problems);
        }
    }
}

static const char *config_path(int argc, char **argv)
{
    for (int i = 1; i < argc; i++) {
        if (strcmp(argv[i], "--config") == 0 && i + 1 < argc)
            return argv[i + 1];
        if (cs_str_starts(argv[i], "--config="))
            return argv[i] + strlen("--config=");
    }
    return NULL;
}

static void fill_unique(struct cs_options *o, const char *name, struct cs_buf *problems)
{
    char host[65] = "localhost";
    char text[100];
    cs_ignore(gethostname(host, sizeof(host) - 1) == 0 ? CS_OK : CS_RETRY, "it has a fallback");
    const enum cs_rc rc = cs_strf(text, sizeof(text), NULL, "%s-%ld", host, (long)getpid());
    assert(rc == CS_OK); /* 64 and 20 characters at most */
    set(o, name, text, "default", problems);
}

static void set_default(struct cs_options *o, const struct cs_option *row, struct cs_buf *problems)
{
    char path[PATH_MAX];
    if (!cs_str_starts(row->fallback, CS_DATA_DIRECTORY))
        set(o, row->name, row->fallback, "default", problems);
    else if (cs_install_data_path(row->fallback + strlen(CS_DATA_DIRECTORY), path, sizeof(path),
                                  NULL) == CS_OK)
        set(o, row->name, path, "default", problems);
}

static void fill_fallbacks(struct cs_options *o, const struct cs_option *const tables[],
                           struct cs_buf *problems)
{
    for (size_t t = 0; tables[t] != NULL; t++) {
        for (const struct cs_option *row = tables[t]; row->name != NULL; row++) {
            assert(o->n + 1 < MAX_OPTIONS);
            struct slot *s = &o->slots[o->n++];
            s->row = row;
            if (is_secret(row))
                o->slots[o->n++].row = file_row_of(row, &s->file);
            if (row->fallback != NULL && (row->flags & CS_OPTION_FORMER) == 0)
                set_default(o, row, problems);
            if ((row->flags & CS_OPTION_UNIQUE) != 0)
                fill_unique(o, row->name, problems);
        }
    }
}

static void read_secret_file(struct cs_options *o, struct slot *s, struct cs_buf *problems)
{
    char secret[CS_SECRET_SIZE];
    struct cs_err err = {0};
    const char *path = cs_option_text(o, s->file.name);
    if (*path == '\0')
        return;
    const bool has_value = s->given && s->text != NULL && *s->text != '\0';
    const bool path_from_common = find(o, s->file.name)->from_common;
    if (has_value && path_from_common && !s->from_common)
        return; /* either form overrides the other form in common.yaml */
    if (has_value && path_from_common == s->from_common) {
        snprintf(err.msg, sizeof(err.msg), "%s is set too; remove one of them", s->row->name);
        problem(problems, "option", s->file.name, err.msg);
    } else if (cs_secret_file_read(path, secret, &err) != CS_OK) {
        problem(problems, "option", s->file.name, err.msg);
    } else {
        set(o, s->row->name, secret, s->file.name, problems);
        s->from_secret_file = true;
        explicit_bzero(secret, sizeof(secret));
    }
}

enum cs_rc cs_options_load(const char *daemon, const struct cs_option *const tables[], int argc,
                           char **argv, struct cs_options **out, struct cs_buf *problems)
{
    CS_AUTO(cs_options) o = cs_calloc(1, sizeof(*o));
    if (o == NULL)
        return CS_NOMEM;
    fill_fallbacks(o, tables, problems);
    o->unknown_common = CS_BUF_INIT(MAX_UNKNOWN_BYTES);
    const bool read = read_files(o, config_path(argc, argv), problems);
    read_environment(o, daemon, problems);
    read_flags(o, argc, argv, problems);
    for (size_t i = 0; i < o->n; i++) {
        if (is_secret(o->slots[i].row) && (o->slots[i].row->flags & CS_OPTION_FOREIGN) == 0)
            read_secret_file(o, &o->slots[i], problems);
    }
    for (size_t i = 0; read && i < o->n; i++) { /* else it may well say so in the file */
        if ((o->slots[i].row->flags & CS_OPTION_REQUIRED) != 0 && o->slots[i].text == NULL)
            problem(problems, "missing", o->slots[i].row->name, o->slots[i].row->prose);
    }
    if (problems->len > 0)
        return CS_INVALID;
    if (cs_buf_add(&o->unknown_common, "", 1, NULL) != CS_OK && o->unknown_common.len > 0)
        o->unknown_common.ptr[o->unknown_common.len - 1] = '\0';
    *out = CS_STEAL(o);
    return CS_OK;
}

const char *cs_option_text(const struct cs_options *o, const char *name)
{
    const struct slot *s = find(o, name);
    assert(s != NULL);
    return s->text == NULL ? "" : s->text;
}

int64_t cs_option_number(const struct cs_options *o, const char *name)
{
    const struct slot *s = find(o, name);
    assert(s != NULL);
    return s->number;
}

bool cs_option_given(const struct cs_options *o, const char *name)
{
    const struct slot *s = find(o, name);
    return s != NULL && s->given;
}

const char *cs_options_common_file(const struct cs_options *o)
{
    return o->common_file;
}

const char *cs_options_unknown_common(const struct cs_options *o)
{
    return o->unknown_common.len == 0 ? "" : (const char *)o->unknown_common.ptr;
}

const struct cs_option *cs_options_row(const struct cs_options *o, size_t index)
{
    return index < o->n ? o->slots[index].row : NULL;
}

size_t cs_options_words(const struct cs_options *o, const char *const **words)
{
    *words = o->words;
    return o->n_words;
}

/* A number as people write it: the largest unit that divides it. */
static void number_text(enum cs_option_type type, int64_t v, char *out, size_t size)
{
    const struct unit *units = type == CS_OPTION_DURATION ? durations
                               : type == CS_OPTION_SIZE   ? sizes
                                                          : NULL;
    const struct unit *best = NULL;
    for (const struct unit *u = units; u != NULL && u->name != NULL; u++) {
        if (v != 0 && v % u->factor == 0)
            best = u;
    }
    if (best == NULL)
        snprintf(out, size, "%lld", (long long)v);
    else
        snprintf(out, size, "%lld%s", (long long)(v / best->factor), best->name);
}

/* ", 1 to 65535"; "" without bounds. */
static const char *range_text(const struct cs_option *row, char *out, size_t size)
{
    char min[32];
    char max[32];
    *out = '\0';
    if (row->min == 0 && row->max == 0)
        return out;
    number_text(row->type, row->min, min, sizeof(min));
    number_text(row->type, row->max, max, sizeof(max));
    snprintf(out, size, ", %s to %s", min, max);
    return out;
}

enum { RANGE = 80 };

/* Goes on to the next row that is ours; false at the table's end. */
static bool shown(const struct cs_option **row)
{
    while ((*row)->name != NULL && ((*row)->flags & CS_OPTION_FOREIGN) != 0)
        (*row)++;
    return (*row)->name != NULL;
}

typedef enum cs_rc print_row(const struct cs_option *row, struct cs_buf *out, struct cs_err *err);

static enum cs_rc print_rows(const struct cs_option *const tables[], print_row *print,
                             struct cs_buf *out, struct cs_err *err)
{
    struct file_row file;
    for (size_t t = 0; tables[t] != NULL; t++) {
        for (const struct cs_option *row = tables[t]; shown(&row); row++) {
            CS_TRY(print(row, out, err));
            if (is_secret(row))
                CS_TRY(print(file_row_of(row, &file), out, err));
        }
    }
    return CS_OK;
}

static enum cs_rc help_row(const struct cs_option *row, struct cs_buf *out, struct cs_err *err)
{
    char range[RANGE];
    return cs_buf_addf(out, err, "  --%s  (%s%s%s%s%s)\n      %s\n", row->name,
                       type_name(row->type), range_text(row, range, sizeof(range)),
                       row->fallback == NULL                  ? ""
                       : (row->flags & CS_OPTION_FORMER) != 0 ? ", renamed to "
                                                              : ", default ",
                       row->fallback == NULL ? "" : row->fallback,
                       (row->flags & CS_OPTION_REQUIRED) != 0 ? ", required" : "", row->prose);
}

enum cs_rc cs_options_help(const char *daemon, const struct cs_option *const tables[],
                           struct cs_buf *out, struct cs_err *err)
{
    CS_TRY(cs_buf_addf(
        out, err,
        "usage: countersign-%s [--config FILE] [--OPTION=VALUE]...\n       countersign-%s --help | "
        "--version | --print-config\n\nYou can also set each option in the YAML file, or in the "
        "environment as\nCOUNTERSIGN_NAME, with underscores for dots. Options that several "
        "programs share\ncan be in common.yaml, in the directory of FILE.\n\n",
        daemon, daemon));
    return print_rows(tables, help_row, out, err);
}

enum cs_rc cs_options_print(const struct cs_options *o, struct cs_buf *out, struct cs_err *err)
{
    for (size_t i = 0; i < o->n; i++) {
        const struct slot *s = &o->slots[i];
        const bool secret = (s->row->flags & (CS_OPTION_SECRET | CS_OPTION_MASKED)) != 0;
        if ((s->row->flags & (CS_OPTION_FORMER | CS_OPTION_FOREIGN)) != 0)
            continue;
        const char *shown = s->text == NULL || s->from_secret_file ? ""
                            : secret                               ? "********"
                                                                   : s->text;
        CS_TRY(cs_buf_addf(out, err, "%s: ", s->row->name));
        CS_TRY(cs_yaml_quote(shown, out, err));
        CS_TRY(cs_buf_add_str(out, "\n", err));
    }
    return CS_OK;
}

static enum cs_rc markdown_row(const struct cs_option *row, struct cs_buf *out, struct cs_err *err)
{
    char range[RANGE];
    return cs_buf_addf(out, err, "| `%s` | %s%s%s | %s | %s |\n", row->name, type_name(row->type),
                       range_text(row, range, sizeof(range)), is_secret(row) ? ", secret" : "",
                       (row->flags & CS_OPTION_FORMER) != 0     ? ""
                       : (row->flags & CS_OPTION_REQUIRED) != 0 ? "**required**"
                       : row->fallback == NULL                  ? ""
                                                                : row->fallback,
                       row->prose);
}

enum cs_rc cs_options_markdown(const char *daemon, const struct cs_option *const tables[],
                               struct cs_buf *out, struct cs_err *err)
{
    CS_TRY(cs_buf_addf(out, err,
                       "## countersign-%s\n\n| Option | Type | Default | Description |\n| --- | "
                       "--- | --- | --- |\n",
                       daemon));
    CS_TRY(print_rows(tables, markdown_row, out, err));
    return cs_buf_add_str(out, "\n", err);
}

const struct cs_option cs_options_common[] = {
    {"health.listen", CS_OPTION_TEXT, "127.0.0.1:0", 0, 0, 0,
     "Address and port for /livez, /readyz and /metrics, such as 127.0.0.1:9100 or [::]:9100. Port "
     "0 disables them."},
    {"log.level", CS_OPTION_TEXT, "info", 0, 0, 0,
     "Minimum log level: debug, info, warn or error."},
    {"log.format", CS_OPTION_TEXT, "text", 0, 0, 0,
     "Format of the service log: text, json, or journal (text with priorities for systemd)."},
    {"doctor.timeout", CS_OPTION_DURATION, "30s", 100, 600000, 0,
     "Maximum time for each check of the doctor command."},
    {"trace.url", CS_OPTION_TEXT, "", 0, 0, 0,
     "URL of the OTLP/HTTP collector for traces, such as http://collector:4318/v1/traces. If not "
     "set, tracing is off."},
    {"trace.ca_file", CS_OPTION_PATH, "", 0, 0, 0,
     "PEM file of the CAs to trust for an https trace.url. If not set, the system's CAs are used."},
    {"trace.allow_plain", CS_OPTION_BOOLEAN, "false", 0, 0, 0,
     "Allow sending traces to a remote collector without TLS (insecure)."},
    {"proxy.url", CS_OPTION_TEXT, "", 0, 0, 0,
     "Proxy for all outbound HTTP and SMTP connections, as http://HOST:PORT or https://HOST:PORT. "
     "It overrides https_proxy and the related environment variables."},
    {"proxy.exceptions", CS_OPTION_TEXT, "", 0, 0, 0,
     "Hosts to contact without the proxy: names, domains and networks, such as .corp.example, "
     "10.0.0.0/8."},
    {"proxy.trusted_hosts", CS_OPTION_TEXT, "", 0, 0, 0,
     "Names and domains that the proxy may resolve for webhooks, artifact URLs and GitHub. Other "
     "hosts must resolve on this machine, and the proxy receives their checked IP address."},
    {"proxy.user", CS_OPTION_TEXT, "", 0, 0, 0, "User name for the proxy (Basic authentication)."},
    {"proxy.password_file", CS_OPTION_PATH, "", 0, 0, 0,
     "File that contains the password of proxy.user."},
    {"proxy.ca_file", CS_OPTION_PATH, "", 0, 0, 0,
     "PEM file of the CAs to trust for an https proxy.url. If not set, the system's CAs are used."},
    {"proxy.allow_plain", CS_OPTION_BOOLEAN, "false", 0, 0, 0,
     "Allow sending the password to a proxy on another machine without TLS (insecure)."},
    {"drain_timeout", CS_OPTION_DURATION, "30s", 100, 3600000, 0,
     "Maximum time to finish work in progress after SIGTERM."},
    {NULL, CS_OPTION_TEXT, NULL, 0, 0, 0, NULL}};

const struct cs_option cs_options_kafka[] = {
    {"kafka.bootstrap", CS_OPTION_TEXT, NULL, 0, 0, CS_OPTION_REQUIRED,
     "Kafka brokers as host:port, separated by commas."},
    {"kafka.message_timeout", CS_OPTION_DURATION, "8s", 1000, 300000, 0,
     "Time to wait for Kafka to acknowledge an event. After that, its outcome is unknown."},
    {"kafka.session_timeout", CS_OPTION_DURATION, "10s", 2000, 300000, 0,
     "How long an unresponsive member of a consumer group keeps its partitions. Must be at least "
     "the brokers' group.min.session.timeout.ms (6 s by default)."},
    {"kafka.given_up", CS_OPTION_TEXT, "", 0, 0, 0,
     "Offsets that Kafka has lost and that this daemon may skip, as TOPIC/PARTITION@OFFSET (shown "
     "by /readyz), separated by commas. Reading resumes at the first available record."},
    {"kafka.tls", CS_OPTION_BOOLEAN, "false", 0, 0, 0,
     "Connect to the brokers with TLS, and verify their certificates and host names."},
    {"kafka.ca_file", CS_OPTION_PATH, NULL, 0, 0, 0,
     "PEM file of the CAs that issue the brokers' certificates. If not set, the system's CAs are "
     "used."},
    {"kafka.crl_file", CS_OPTION_PATH, NULL, 0, 0, 0,
     "PEM file of the CAs' certificate revocation lists."},
    {"kafka.certificate", CS_OPTION_PATH, NULL, 0, 0, 0,
     "PEM file of the client certificate for Kafka, with its chain."},
    {"kafka.key", CS_OPTION_PATH, NULL, 0, 0, 0,
     "PEM file of the client certificate's private key."},
    {"kafka.sasl_mechanism", CS_OPTION_TEXT, NULL, 0, 0, 0,
     "SASL mechanism for logging in to the brokers: PLAIN, SCRAM-SHA-256 or SCRAM-SHA-512."},
    {"kafka.user", CS_OPTION_TEXT, NULL, 0, 0, 0, "SASL user name or API key for Kafka."},
    {"kafka.password", CS_OPTION_TEXT, NULL, 0, 0, CS_OPTION_SECRET,
     "SASL password or API secret for Kafka."},
    {"kafka.allow_plain", CS_OPTION_BOOLEAN, NULL, 0, 0, 0,
     "Whether to allow connections to remote brokers without TLS (insecure). If not set, they are "
     "allowed and a warning is logged, but a SASL login is refused."},
    {NULL, CS_OPTION_TEXT, NULL, 0, 0, 0, NULL}};

const struct cs_option cs_options_topics[] = {
    {"topics.file", CS_OPTION_PATH, CS_DATA_DIRECTORY "kafka/topics.yaml", 0, 0, 0,
     "Path of topics.yaml. If you set this option, a daemon rejects a Kafka cluster with weaker "
     "topic settings than the file."},
    {"topics.pools", CS_OPTION_TEXT, "default", 0, 0, 0,
     "Signer pools that have topics, separated by commas."},
    {"topics.job_partitions", CS_OPTION_INTEGER, "0", 0, 128, 0,
     "Partitions of each job topic, which is the most signers that a pool can use. 0 means the "
     "number in topics.file. 'countersign-topics apply' adds them while the daemons run."},
    {"topics.development", CS_OPTION_BOOLEAN, "false", 0, 0, 0,
     "Development only: use a single broker, with replication and min_insync set to 1."},
    {NULL, CS_OPTION_TEXT, NULL, 0, 0, 0, NULL}};

const struct cs_option cs_options_mariadb[] = {
    {"mariadb.socket", CS_OPTION_PATH, NULL, 0, 0, 0,
     "Path of MariaDB's Unix socket. Alternatively, set mariadb.host and mariadb.port."},
    {"mariadb.host", CS_OPTION_TEXT, NULL, 0, 0, 0, "MariaDB's host."},
    {"mariadb.port", CS_OPTION_INTEGER, "3306", 1, 65535, 0, "MariaDB's port."},
    {"mariadb.user", CS_OPTION_TEXT, "countersign", 0, 0, 0, "MariaDB user."},
    {"mariadb.password", CS_OPTION_TEXT, NULL, 0, 0, CS_OPTION_SECRET, "MariaDB password."},
    {"mariadb.database", CS_OPTION_TEXT, "countersign", 0, 0, 0, "MariaDB database."},
    {"mariadb.tls", CS_OPTION_BOOLEAN, "false", 0, 0, 0,
     "Connect to MariaDB with TLS, and verify its certificate and host name."},
    {"mariadb.ca_file", CS_OPTION_PATH, NULL, 0, 0, 0,
     "PEM file of the CAs that issue MariaDB's certificate. Required with mariadb.tls."},
    {"mariadb.crl_file", CS_OPTION_PATH, NULL, 0, 0, 0,
     "PEM file of the CAs' certificate revocation lists."},
    {"mariadb.certificate", CS_OPTION_PATH, NULL, 0, 0, 0,
     "PEM file of the client certificate, for accounts with REQUIRE X509."},
    {"mariadb.key", CS_OPTION_PATH, NULL, 0, 0, 0,
     "PEM file of the client certificate's private key."},
    {"mariadb.allow_plain", CS_OPTION_BOOLEAN, NULL, 0, 0, 0,
     "Whether to allow connections to a remote MariaDB without TLS (insecure). If not set, they "
     "are allowed and a warning is logged."},
    {"mariadb.allow_weak", CS_OPTION_BOOLEAN, "false", 0, 0, 0,
     "Development only: accept a server whose settings can lose committed transactions."},
    {NULL, CS_OPTION_TEXT, NULL, 0, 0, 0, NULL}};

const struct cs_option cs_options_redis[] = {
    {"redis.host", CS_OPTION_TEXT, NULL, 0, 0, 0,
     "Redis host, or several nodes of a Redis cluster as host:port, separated by commas. Without a "
     "host or a socket, each instance keeps its own counters."},
    {"redis.socket", CS_OPTION_PATH, NULL, 0, 0, 0,
     "Path of the Unix socket of Redis, or of a TLS tunnel to it (deploy/stunnel/redis.conf). Use "
     "it instead of redis.host."},
    {"redis.allow_plain", CS_OPTION_BOOLEAN, "false", 0, 0, 0,
     "Development only: allow a remote Redis without TLS."},
    {"redis.port", CS_OPTION_INTEGER, "6379", 1, 65535, 0, "Redis's port."},
    {"redis.tls", CS_OPTION_BOOLEAN, "false", 0, 0, 0,
     "Connect to redis.host with TLS, and verify its certificate and host name."},
    {"redis.ca_file", CS_OPTION_PATH, NULL, 0, 0, 0,
     "PEM file of the CAs that issue Redis's certificate. If not set, the system's CAs are used."},
    {"redis.crl_file", CS_OPTION_PATH, NULL, 0, 0, 0,
     "PEM file of the CAs' certificate revocation lists."},
    {"redis.certificate", CS_OPTION_PATH, NULL, 0, 0, 0,
     "PEM file of the client certificate for Redis, with its chain."},
    {"redis.key", CS_OPTION_PATH, NULL, 0, 0, 0,
     "PEM file of the client certificate's private key."},
    {"redis.user", CS_OPTION_TEXT, NULL, 0, 0, 0,
     "Redis ACL user name. If not set, the default user is used."},
    {"redis.password", CS_OPTION_TEXT, NULL, 0, 0, CS_OPTION_SECRET, "Redis password."},
    {"redis.database", CS_OPTION_INTEGER, "0", 0, 1000, 0, "Number of the Redis database."},
    {"redis.timeout", CS_OPTION_DURATION, "150ms", 10, 5000, 0,
     "Maximum time to wait for a response from Redis."},
    {NULL, CS_OPTION_TEXT, NULL, 0, 0, 0, NULL}};

const struct cs_option cs_options_trust[] = {
    {"trust.root", CS_OPTION_PATH, NULL, 0, 0, CS_OPTION_REQUIRED,
     "The trust root file (root.pub)."},
    {"trust.registry", CS_OPTION_PATH, NULL, 0, 0, CS_OPTION_REQUIRED,
     "The trust registry file (registry.bin)."},
    {"service.key", CS_OPTION_PATH, NULL, 0, 0, CS_OPTION_REQUIRED,
     "This service's private key file."},
    {"service.instance", CS_OPTION_TEXT, NULL, 0, 0, CS_OPTION_UNIQUE,
     "Name of this instance; it need not be unique. If not set, the host name and process ID are "
     "used."},
    {NULL, CS_OPTION_TEXT, NULL, 0, 0, 0, NULL}};

const struct cs_option cs_options_blob[] = {
    {"blob.directory", CS_OPTION_PATH, NULL, 0, 0, 0,
     "Directory of the artifact store, shared by all daemons. Required unless blob.s3.url is set."},
    {"blob.s3.url", CS_OPTION_TEXT, NULL, 0, 0, 0,
     "Endpoint of an S3 server, such as https://s3.eu-central-1.amazonaws.com. If set, the "
     "artifact store is a bucket there, and blob.directory is ignored."},
    {"blob.s3.bucket", CS_OPTION_TEXT, NULL, 0, 0, 0, "Name of the S3 bucket, which must exist."},
    {"blob.s3.prefix", CS_OPTION_TEXT, NULL, 0, 0, 0,
     "Folder in the bucket that holds the artifact store. If not set, the whole bucket is used."},
    {"blob.s3.region", CS_OPTION_TEXT, "us-east-1", 0, 0, 0, "Region of the bucket."},
    {"blob.s3.path_style", CS_OPTION_BOOLEAN, "false", 0, 0, 0,
     "Put the bucket's name in the URL's path instead of its host name. Implied if the host is an "
     "IP address."},
    {"blob.s3.ca_file", CS_OPTION_PATH, NULL, 0, 0, 0,
     "CA certificates that verify the S3 server. If not set, the system's CAs are used."},
    {"blob.s3.allow_plain", CS_OPTION_BOOLEAN, "false", 0, 0, 0,
     "Allow unencrypted HTTP to an S3 server on another machine (insecure)."},
    {"blob.s3.credentials_file", CS_OPTION_PATH, NULL, 0, 0, 0,
     "File with the access key, in the format of AWS's shared credentials. It is read again when "
     "it changes."},
    {"blob.s3.role_arn", CS_OPTION_TEXT, NULL, 0, 0, 0,
     "Role to assume with a workload identity. If not set, AWS_ROLE_ARN is used."},
    {"blob.s3.web_identity_token_file", CS_OPTION_PATH, NULL, 0, 0, 0,
     "File with the workload identity's token. If not set, AWS_WEB_IDENTITY_TOKEN_FILE is used."},
    {"blob.s3.sts_url", CS_OPTION_TEXT, NULL, 0, 0, 0,
     "Service that exchanges the token for credentials. If not set, the region's STS is used for "
     "AWS, and blob.s3.url for other servers."},
    {"blob.spool", CS_OPTION_PATH, NULL, 0, 0, 0,
     "Local directory for files on their way to and from S3. Gateways and signers require it if "
     "blob.s3.url is set."},
    {NULL, CS_OPTION_TEXT, NULL, 0, 0, 0, NULL}};

void cs_options_foreign(const struct cs_option *const ours[],
                        const struct cs_option *const theirs[], struct cs_option *out, size_t max)
{
    size_t n = 0;
    for (size_t t = 0; theirs[t] != NULL; t++) {
        for (const struct cs_option *row = theirs[t]; row->name != NULL && n + 1 < max; row++) {
            if (!is_in(ours, row->name))
                out[n++] = (struct cs_option){.name = row->name,
                                              .flags = CS_OPTION_FOREIGN |
                                                       (row->flags & CS_OPTION_SECRET)};
        }
    }
}
