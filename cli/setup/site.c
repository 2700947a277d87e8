/* Parses site.yaml against the table of its fields; see site.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "site.h"

#include "base/nearest.h"
#include "base/str.h"
#include "base/tls.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { MAX_PORT = 65535, MAX_PARTITIONS = 128, HTTP_PORT = 80, HTTPS_PORT = 443 };

enum field_type { SECTION, TEXT, BOOLEAN, PORT, PARTITIONS, COMMA_LIST, SPACE_LIST };

/* In a name, * stands for a pool. */
static const struct field {
    const char *name;
    enum field_type type;
} fields[] = {{"environment", TEXT},
              {"public_url", TEXT},
              {"https", SECTION},
              {"https.certificate", TEXT},
              {"https.key", TEXT},
              {"https.proxies", COMMA_LIST},
              {"https.listen", TEXT},
              {"tls", SECTION},
              {"tls.ca_certificate", TEXT},
              {"tls.ca_key", TEXT},
              {"kafka", SECTION},
              {"kafka.brokers", COMMA_LIST},
              {"kafka.single_broker", BOOLEAN},
              {"kafka.job_partitions", PARTITIONS},
              {"kafka.tls", BOOLEAN},
              {"kafka.ca_file", TEXT},
              {"kafka.authentication", TEXT},
              {"kafka.certificate", TEXT},
              {"kafka.key", TEXT},
              {"kafka.user", TEXT},
              {"kafka.password_file", TEXT},
              {"kafka.principal", TEXT},
              {"kafka.acls", BOOLEAN},
              {"kafka.administrator", SECTION},
              {"kafka.administrator.certificate", TEXT},
              {"kafka.administrator.key", TEXT},
              {"kafka.administrator.user", TEXT},
              {"kafka.administrator.password_file", TEXT},
              {"mariadb", SECTION},
              {"mariadb.socket", TEXT},
              {"mariadb.host", TEXT},
              {"mariadb.port", PORT},
              {"mariadb.database", TEXT},
              {"mariadb.tls", BOOLEAN},
              {"mariadb.ca_file", TEXT},
              {"mariadb.client_certificates", BOOLEAN},
              {"mariadb.account_host", TEXT},
              {"mariadb.administrator", SECTION},
              {"mariadb.administrator.user", TEXT},
              {"mariadb.administrator.password_file", TEXT},
              {"redis", SECTION},
              {"redis.socket", TEXT},
              {"redis.host", COMMA_LIST},
              {"redis.port", PORT},
              {"redis.tls", BOOLEAN},
              {"redis.ca_file", TEXT},
              {"redis.client_certificates", BOOLEAN},
              {"redis.user", TEXT},
              {"redis.password_file", TEXT},
              {"mail", SECTION},
              {"mail.url", TEXT},
              {"mail.from", TEXT},
              {"mail.user", TEXT},
              {"mail.password_file", TEXT},
              {"mail.ca_file", TEXT},
              {"mail.allow_plain", BOOLEAN},
              {"timestamps", SECTION},
              {"timestamps.urls", SPACE_LIST},
              {"timestamps.ca_file", TEXT},
              {"audit_log", SECTION},
              {"audit_log.url", TEXT},
              {"artifacts", SECTION},
              {"artifacts.directory", TEXT},
              {"artifacts.s3", SECTION},
              {"artifacts.s3.url", TEXT},
              {"artifacts.s3.bucket", TEXT},
              {"artifacts.s3.prefix", TEXT},
              {"artifacts.s3.region", TEXT},
              {"artifacts.s3.path_style", BOOLEAN},
              {"artifacts.s3.ca_file", TEXT},
              {"artifacts.s3.allow_plain", BOOLEAN},
              {"artifacts.s3.credentials_file", TEXT},
              {"artifacts.s3.role_arn", TEXT},
              {"artifacts.s3.web_identity_token_file", TEXT},
              {"artifacts.s3.sts_url", TEXT},
              {"pools", SECTION},
              {"pools.*.software_keys", BOOLEAN},
              {"pools.*.pkcs11", SECTION},
              {"pools.*.pkcs11.module", TEXT},
              {"pools.*.pkcs11.token", TEXT},
              {"pools.*.pkcs11.pin_file", TEXT},
              {"pools.*.pkcs11.init_args", TEXT},
              {"pools.*.pkcs11.environment", SPACE_LIST},
              {"pools.*.pkcs11.environment_file", TEXT},
              {"organization", SECTION},
              {"organization.slug", TEXT},
              {"organization.name", TEXT},
              {"organization.administrator", SECTION},
              {"organization.administrator.slug", TEXT},
              {"organization.administrator.name", TEXT},
              {"organization.administrator.email", TEXT},
              {"organization.administrator.public_key", TEXT},
              {"kubernetes", SECTION},
              {"kubernetes.name", TEXT},
              {"options", SECTION}};
enum { FIELDS = sizeof(fields) / sizeof(fields[0]) };

/* --- values ----------------------------------------------------------------------------------- */

static const struct site_value *find_value(const struct site *site, const char *name)
{
    for (size_t i = 0; i < site->n_values; i++) {
        if (strcmp(site->values[i].name, name) == 0)
            return &site->values[i];
    }
    return NULL;
}

bool site_has(const struct site *site, const char *name)
{
    const size_t n = strlen(name);
    for (size_t i = 0; i < site->n_values; i++) {
        const char *other = site->values[i].name;
        if (cs_str_starts(other, name) && (other[n] == '\0' || other[n] == '.'))
            return true;
    }
    return false;
}

const char *site_text(const struct site *site, const char *name, const char *fallback)
{
    const struct site_value *value = find_value(site, name);
    return value == NULL ? fallback : value->text;
}

bool site_flag(const struct site *site, const char *name, bool fallback)
{
    return strcmp(site_text(site, name, fallback ? "true" : "false"), "true") == 0;
}

const char *site_for_role(const struct site *site, const char *text, const char *role)
{
    for (const char *word = strstr(text, "ROLE"); word != NULL; word = strstr(text, "ROLE"))
        text = setup_text(site->setup, "%.*s%s%s", (int)(word - text), text, role,
                          word + strlen("ROLE"));
    return text;
}

const char *site_path(const struct site *site, const char *file)
{
    if (file[0] == '/' || strchr(site->path, '/') == NULL)
        return file;
    return setup_text(site->setup, "%s/%s", setup_parent(site->setup, site->path), file);
}

bool site_uses_tls(const struct site *site, const char *server)
{
    struct setup *s = site->setup;
    const bool kafka = strcmp(server, "kafka") == 0;
    const char *hosts =
        site_text(site, setup_text(s, "%s.%s", server, kafka ? "brokers" : "host"), "");
    const bool local = cs_hosts_local(hosts) || cs_host_local(hosts, strlen(hosts));
    const bool implied =
        !local || site_has(site, setup_text(s, "%s.ca_file", server)) ||
        site_flag(site, setup_text(s, "%s.client_certificates", server), false) ||
        (kafka && strcmp(site_text(site, "kafka.authentication", ""), "certificate") == 0);
    return *hosts != '\0' && site_flag(site, setup_text(s, "%s.tls", server), implied);
}

const char *site_kafka_authentication(const struct site *site)
{
    return site_text(site, "kafka.authentication",
                     site_uses_tls(site, "kafka") ? "certificate" : "none");
}

bool site_uses_sasl(const struct site *site)
{
    const char *method = site_kafka_authentication(site);
    return strcmp(method, "PLAIN") == 0 || strcmp(method, "SCRAM-SHA-256") == 0 ||
           strcmp(method, "SCRAM-SHA-512") == 0;
}

bool site_parse_url(struct setup *s, const char *text, struct site_url *out)
{
    const bool https = cs_str_starts(text, "https://");
    if (!https && !cs_str_starts(text, "http://"))
        return false;
    const char *host = strstr(text, "//") + 2;
    const bool bracket = *host == '[';
    host += bracket;
    const size_t n = strspn(host, bracket ? "0123456789abcdefABCDEF:."
                                          : "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"
                                            "0123456789.-_");
    if (n == 0 || (bracket && host[n] != ']'))
        return false;
    const char *rest = host + n + bracket;
    long port = https ? HTTPS_PORT : HTTP_PORT;
    if (*rest == ':') {
        port = strtol(rest + 1, NULL, 10);
        rest += 1 + strspn(rest + 1, "0123456789");
    }
    if (port < 1 || port > MAX_PORT || (*rest != '\0' && strcmp(rest, "/") != 0))
        return false;
    *out = (struct site_url){
        .https = https, .host = setup_text(s, "%.*s", (int)n, host), .port = port};
    return true;
}

/* --- problems --------------------------------------------------------------------------------- */

static void print_problem(void *ctx, size_t line, size_t column, const char *what)
{
    const struct site *site = ctx;
    fprintf(stderr, "%s:%zu:%zu: %s\n", site->path, line, column, what);
}

void site_problem(struct site *site, const char *name, const char *fmt, ...)
{
    char what[600];
    va_list arguments;
    va_start(arguments, fmt);
    vsnprintf(what, sizeof(what), fmt, arguments);
    va_end(arguments);
    const struct site_value *value = find_value(site, name);
    for (size_t n = strlen(name); value == NULL && n > 0; n--) {
        if (name[n] == '.')
            value = find_value(site, setup_text(site->setup, "%.*s", (int)n, name));
    }
    cs_yaml_problem(&site->problems, value == NULL ? site->root : value->at, "%s: %s", name, what);
}

enum cs_rc site_result(const struct site *site, struct cs_err *err)
{
    CS_TRY(setup_check_memory(site->setup, err));
    if (site->problems.n == 0)
        return CS_OK;
    return cs_err_set(err, CS_INVALID, "%s has %zu error%s; nothing was changed", site->path,
                      site->problems.n, site->problems.n == 1 ? "" : "s");
}

/* --- options ---------------------------------------------------------------------------------- */

static void add_option(struct site *site, const struct site_option *option)
{
    if (strspn(option->name, "abcdefghijklmnopqrstuvwxyz0123456789._-") != strlen(option->name))
        cs_yaml_problem(&site->problems, option->at,
                        "'%s' is not an option's name; see docs/reference/configuration.md",
                        option->name);
    else if (site->n_options == SITE_MAX_VALUES)
        cs_yaml_problem(&site->problems, option->at, "too many options; the limit is %d",
                        SITE_MAX_VALUES);
    else
        site->options[site->n_options++] = *option;
}

/* NOLINTNEXTLINE(misc-no-recursion): the YAML reader limits the depth */
static void read_options(struct site *site, const char *scope, const struct cs_yaml *map,
                         const char *prefix)
{
    for (size_t i = 0; i < map->n; i++) {
        const struct cs_yaml *value = map->items[i];
        const struct cs_yaml *file = value->n == 1 ? cs_yaml_member(value, "file") : NULL;
        struct site_option option = {
            .scope = scope,
            .name = setup_text(site->setup, "%s%s", prefix, map->names[i]->text),
            .is_file = file != NULL,
            .at = map->names[i]};
        if (file != NULL || value->kind == CS_YAML_TEXT)
            option.value = cs_yaml_text(file != NULL ? file : value);
        if (value->kind == CS_YAML_LIST)
            cs_yaml_problem(&site->problems, option.at,
                            "%s: an option has one value; write the list as one string",
                            option.name);
        else if (value->kind == CS_YAML_MAP && file == NULL)
            read_options(site, scope, value, setup_text(site->setup, "%s.", option.name));
        else
            add_option(site, &option);
    }
}

static void read_scopes(struct site *site, const struct cs_yaml *map)
{
    for (size_t i = 0; i < map->n; i++) {
        if (map->items[i]->kind == CS_YAML_MAP)
            read_options(site, map->names[i]->text, map->items[i], "");
        else if (map->items[i]->kind != CS_YAML_NOTHING)
            cs_yaml_problem(&site->problems, map->names[i],
                            "options are grouped by role; indent '%s' below a role such as "
                            "'gateway:', or below 'common:'",
                            map->names[i]->text);
    }
}

/* --- fields ----------------------------------------------------------------------------------- */

/* Where a mapping stands in the file. */
struct section {
    const char *name;    /* "" or, for example, "pools.default." */
    const char *pattern; /* the same with * in place of the pool */
};

static void add_value(struct site *site, const char *name, const char *text,
                      const struct cs_yaml *at)
{
    const struct site_value *first = find_value(site, name);
    if (first != NULL)
        cs_yaml_problem(&site->problems, at, "%s is also set in line %zu; remove one of them", name,
                        first->at->line);
    else if (site->n_values == SITE_MAX_VALUES)
        cs_yaml_problem(&site->problems, at, "too many fields; the limit is %d", SITE_MAX_VALUES);
    else
        site->values[site->n_values++] = (struct site_value){name, text, at};
}

static const struct field *find_field(const char *pattern)
{
    for (size_t i = 0; i < FIELDS; i++) {
        if (strcmp(fields[i].name, pattern) == 0)
            return &fields[i];
    }
    return NULL;
}

static void report_unknown(struct site *site, const struct section *in, const struct cs_yaml *key)
{
    struct setup *s = site->setup;
    struct cs_nearest nearest = {.typed = key->text};
    const char *known = "";
    for (size_t i = 0; i < FIELDS; i++) {
        if (!cs_str_starts(fields[i].name, in->pattern))
            continue;
        const char *last = fields[i].name + strlen(in->pattern);
        if (strchr(last, '.') != NULL)
            continue;
        cs_nearest_try(&nearest, last);
        known = setup_text(s, "%s%s%s", known, *known == '\0' ? "" : ", ", last);
    }
    const char *remedy = setup_text(s, "the fields here are %s", known);
    if (find_field(setup_text(s, "%s%s_file", in->pattern, key->text)) != NULL)
        remedy =
            setup_text(s, "put the value into a file, and name that file with %s_file", key->text);
    else if (nearest.name != NULL)
        remedy = setup_text(s, "did you mean '%s'?", nearest.name);
    cs_yaml_problem(&site->problems, key, "unknown field '%s%s'; %s", in->name, key->text, remedy);
}

/* Returns NULL if an item is not text. */
static const char *join(struct setup *s, const struct cs_yaml *list, const char *separator)
{
    const char *text = "";
    for (size_t i = 0; i < list->n; i++) {
        if (list->items[i]->kind != CS_YAML_TEXT)
            return NULL;
        text = setup_text(s, "%s%s%s", text, i == 0 ? "" : separator, list->items[i]->text);
    }
    return text;
}

/* Turns "a, b" into "a,b", which every option accepts. */
static const char *without_spaces(struct setup *s, const char *text)
{
    for (const char *space = strstr(text, ", "); space != NULL; space = strstr(text, ", "))
        text = setup_text(s, "%.*s,%s", (int)(space - text), text, space + 2);
    return text;
}

static const char *convert_number(struct setup *s, const char *text, int max, const char **expected)
{
    int64_t number = 0;
    *expected = setup_text(s, "a number from 1 to %d", max);
    if (text == NULL || !cs_yaml_integer(text, &number) || number < 1 || number > max)
        return NULL;
    return setup_text(s, "%lld", (long long)number);
}

static const char *convert_boolean(const char *text, const char **expected)
{
    bool yes = false;
    *expected = "true or false";
    if (text == NULL || !cs_yaml_boolean(text, &yes))
        return NULL;
    return yes ? "true" : "false";
}

/* Returns the value's text, or NULL and what was expected. */
static const char *convert(struct setup *s, enum field_type type, const struct cs_yaml *value,
                           const char **expected)
{
    const char *text = value->kind == CS_YAML_TEXT ? value->text : NULL;
    if (type == BOOLEAN)
        return convert_boolean(text, expected);
    if (type == PORT || type == PARTITIONS)
        return convert_number(s, text, type == PORT ? MAX_PORT : MAX_PARTITIONS, expected);
    *expected = type == TEXT ? "one line of text" : "one line of text, or a list of such lines";
    if (type != TEXT && value->kind == CS_YAML_LIST)
        text = join(s, value, type == COMMA_LIST ? "," : " ");
    if (text == NULL || *text == '\0' || strpbrk(text, "\r\n") != NULL)
        return NULL;
    return type == COMMA_LIST ? without_spaces(s, text) : text;
}

static void read_section(struct site *site, const struct cs_yaml *map, const struct section *in);

/* NOLINTNEXTLINE(misc-no-recursion): the table of fields limits the depth */
static void read_pools(struct site *site, const struct cs_yaml *map)
{
    struct setup *s = site->setup;
    for (size_t i = 0; i < map->n; i++) {
        const char *pool = map->names[i]->text;
        const struct role signer = {ROLE_SIGNER, setup_text(s, "signer-%s", pool), pool};
        const struct role keyd = {ROLE_KEYD, setup_text(s, "keyd-%s", pool), pool};
        struct cs_err why = {0};
        if (!role_pool_is_valid(pool))
            cs_yaml_problem(&site->problems, map->names[i],
                            "invalid pool name '%s'; use up to 30 characters from a-z, 0-9 and -",
                            pool);
        else if (roles_add(&site->roles, &signer, &why) != CS_OK ||
                 roles_add(&site->roles, &keyd, &why) != CS_OK)
            cs_yaml_problem(&site->problems, map->names[i], "%s", why.msg);
        add_value(site, setup_text(s, "pools.%s", pool), "", map->names[i]);
        if (map->items[i]->kind == CS_YAML_MAP)
            read_section(site, map->items[i],
                         &(struct section){setup_text(s, "pools.%s.", pool), "pools.*."});
    }
}

/* NOLINTNEXTLINE(misc-no-recursion): the table of fields limits the depth */
static void read_field(struct site *site, const struct field *field, const char *name,
                       const struct cs_yaml *key, const struct cs_yaml *value)
{
    struct setup *s = site->setup;
    const char *expected = "indented fields below it";
    const char *text = field->type == SECTION ? "" : convert(s, field->type, value, &expected);
    if (text == NULL || (field->type == SECTION && value->kind != CS_YAML_MAP)) {
        cs_yaml_problem(&site->problems, key, "%s: expected %s", name, expected);
        return;
    }
    add_value(site, name, text, key);
    if (strcmp(name, "pools") == 0)
        read_pools(site, value);
    else if (strcmp(name, "options") == 0)
        read_scopes(site, value);
    else if (field->type == SECTION)
        read_section(
            site, value,
            &(struct section){setup_text(s, "%s.", name), setup_text(s, "%s.", field->name)});
}

/* NOLINTNEXTLINE(misc-no-recursion): the table of fields limits the depth */
static void read_section(struct site *site, const struct cs_yaml *map, const struct section *in)
{
    struct setup *s = site->setup;
    for (size_t i = 0; i < map->n; i++) {
        const struct cs_yaml *key = map->names[i];
        if (*in->name == '\0' && cs_str_starts(key->text, "x-")) /* holds YAML anchors */
            continue;
        const struct field *field = strchr(key->text, '*') != NULL
                                        ? NULL
                                        : find_field(setup_text(s, "%s%s", in->pattern, key->text));
        if (field == NULL)
            report_unknown(site, in, key);
        else if (map->items[i]->kind != CS_YAML_NOTHING)
            read_field(site, field, setup_text(s, "%s%s", in->name, key->text), key, map->items[i]);
    }
}

enum cs_rc site_read(struct setup *s, const char *path, struct site **out, struct cs_err *err)
{
    struct cs_bytes text;
    struct site *site = cs_arena_alloc(s->arena, sizeof(*site));
    if (site == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    site->setup = s;
    site->path = path;
    site->problems = (struct cs_yaml_problems){.tell = print_problem, .ctx = site};
    for (enum role_kind kind = 0; kind < ROLE_KINDS; kind++) {
        if (!role_kind_has_pool(kind))
            CS_TRY(roles_add(&site->roles, &(struct role){kind, role_kind_name(kind), ""}, err));
    }
    CS_TRY(setup_read(s, path, &text, err));
    const enum cs_rc rc = cs_yaml_read(text, s->arena, &site->root, &site->problems);
    if (rc != CS_OK && site->problems.n == 0)
        return cs_err_set(err, rc, "%s is too large", path);
    if (rc == CS_OK && site->root->kind != CS_YAML_MAP)
        cs_yaml_problem(&site->problems, site->root,
                        "expected fields in the form 'name: value'; start from "
                        "/usr/share/countersign/examples/site.yaml");
    else if (rc == CS_OK)
        read_section(site, site->root, &(struct section){"", ""});
    CS_TRY(site_result(site, err));
    *out = site;
    return CS_OK;
}
