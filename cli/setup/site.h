/* Reads site.yaml, the description of an installation. docs/reference/site-reference.md explains
 * its fields. A field is named by its dotted path, such as "pools.default.pkcs11.token".
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "roles.h"
#include "yaml/reader.h"

enum { SITE_MAX_VALUES = 512 };

/* One field that the file sets. */
struct site_value {
    const char *name;
    const char *text; /* a list is joined; a boolean is "true" or "false" */
    const struct cs_yaml *at;
};

/* One entry below `options`. */
struct site_option {
    const char *scope; /* "common", a kind of role, or a role */
    const char *name;
    const char *value; /* NULL removes the option */
    bool is_file;      /* 'value' names a file to copy into the bundle */
    const struct cs_yaml *at;
};

/* A parsed site.yaml. All strings are in the arena of 'setup'. */
struct site {
    struct setup *setup;
    const char *path;
    const struct cs_yaml *root;
    struct cs_yaml_problems problems;
    struct site_value values[SITE_MAX_VALUES];
    size_t n_values;
    struct site_option options[SITE_MAX_VALUES];
    size_t n_options;
    struct roles roles;
};

/* Parses the file into the arena and checks the name and type of each field. It prints each problem
 * to standard error with its line, and then returns CS_INVALID. site_check does the other checks.
 */
enum cs_rc site_read(struct setup *s, const char *path, struct site **out,
                     struct cs_err *err) CS_MUST_CHECK;
/* Prints a problem at the line of a field. For a missing field, it uses the line of its section. */
void site_problem(struct site *site, const char *name, const char *fmt, ...) CS_PRINTF(3, 4);
/* Returns CS_INVALID if any problem has been printed. */
enum cs_rc site_result(const struct site *site, struct cs_err *err) CS_MUST_CHECK;

/* Returns whether the file sets a field or has a section of this name. */
bool site_has(const struct site *site, const char *name);
/* Returns a field's text, or 'fallback' if the file does not set it. */
const char *site_text(const struct site *site, const char *name, const char *fallback);
/* Returns a boolean field, or 'fallback' if the file does not set it. */
bool site_flag(const struct site *site, const char *name, bool fallback);
/* Returns 'text' with the word ROLE replaced by a role's name. */
const char *site_for_role(const struct site *site, const char *text, const char *role);
/* Resolves a file name of site.yaml against the directory of site.yaml. */
const char *site_path(const struct site *site, const char *file);
/* Returns whether the connection to "kafka", "mariadb" or "redis" uses TLS. */
bool site_uses_tls(const struct site *site, const char *server);
/* Returns the Kafka authentication: "none", "certificate" or a SASL mechanism. */
const char *site_kafka_authentication(const struct site *site);
/* Returns whether the Kafka authentication is a SASL mechanism. */
bool site_uses_sasl(const struct site *site);

/* The parts of an http or https URL. */
struct site_url {
    bool https;
    const char *host; /* an IPv6 address has no brackets */
    long port;
};
/* Parses a URL that has no user and no path. Returns false for any other text. */
bool site_parse_url(struct setup *s, const char *text, struct site_url *out);
