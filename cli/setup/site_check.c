/* Checks the fields of site.yaml and the files that they name; see site_check.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "site_check.h"

#include "admin/admin_key.h"
#include "authority.h"
#include "base/network.h"
#include "base/secret_file.h"
#include "base/str.h"
#include "base/tls.h"
#include "child.h"
#include "model/address.h"

#include <string.h>

#define LOWER_AND_DIGITS "abcdefghijklmnopqrstuvwxyz0123456789"
#define LETTERS_AND_DIGITS LOWER_AND_DIGITS "ABCDEFGHIJKLMNOPQRSTUVWXYZ"

/* --- rules ------------------------------------------------------------------------------------ */

static void require(struct site *site, const char *name, const char *example)
{
    if (!site_has(site, name))
        site_problem(site, name, "this field is required; for example: %s", example);
}

static void require_with(struct site *site, const char *given, const char *needed)
{
    if (site_has(site, given) && !site_has(site, needed))
        site_problem(site, given, "this field also needs %s", needed);
}

static void exclude(struct site *site, const char *name, const char *other)
{
    if (site_has(site, name) && site_has(site, other))
        site_problem(site, name, "this field cannot be combined with %s; remove one of them",
                     other);
}

static void allow_only_if(struct site *site, const char *name, bool condition, const char *needed)
{
    if (site_has(site, name) && !condition)
        site_problem(site, name, "this field has no effect without %s; set that, or remove it",
                     needed);
}

static void check_characters(struct site *site, const char *name, const char *allowed,
                             const char *description)
{
    const char *text = site_text(site, name, "");
    if (strspn(text, allowed) != strlen(text))
        site_problem(site, name, "'%s' is not valid; use only %s", text, description);
}

static void check_slug(struct site *site, const char *name)
{
    if (!cs_slug_valid(site_text(site, name, "valid")))
        site_problem(site, name, "'%s' is not valid; use only a-z 0-9 . _ -",
                     site_text(site, name, ""));
}

/* Such a path is used on the daemon's host, where the directory of site.yaml has no meaning. */
static void check_absolute(struct site *site, const char *name)
{
    if (site_text(site, name, "/")[0] != '/')
        site_problem(site, name, "'%s' is a relative path; write the full path on the server",
                     site_text(site, name, ""));
}

/* --- files ------------------------------------------------------------------------------------ */

static const char *path_of(struct site *site, const char *name, const char *role)
{
    const char *file = site_text(site, name, "");
    return site_path(site, role == NULL ? file : site_for_role(site, file, role));
}

static bool read_file(struct site *site, const char *name, const char *role, struct cs_bytes *out)
{
    struct cs_err why = {0};
    if (!site_has(site, name))
        return false;
    if (setup_read(site->setup, path_of(site, name, role), out, &why) == CS_OK)
        return true;
    site_problem(site, name, "%s; create the file, or correct its name", why.msg);
    return false;
}

static void check_file(struct site *site, const char *name, const char *role)
{
    struct cs_bytes content;
    read_file(site, name, role, &content);
}

static void check_secret(struct site *site, const char *name, const char *role)
{
    char secret[CS_SECRET_SIZE];
    struct cs_err why = {0};
    if (site_has(site, name) &&
        cs_secret_file_read(path_of(site, name, role), secret, &why) != CS_OK)
        site_problem(site, name, "%s; the file's first line must be the secret", why.msg);
}

static void check_ca_file(struct site *site, const char *name)
{
    struct cs_bytes content;
    struct cs_err why = {0};
    if (strcmp(site_text(site, name, ""), "system") != 0 && read_file(site, name, NULL, &content) &&
        authority_check_certificates(content, &why) != CS_OK)
        site_problem(site, name, "%s: %s", path_of(site, name, NULL), why.msg);
}

static void check_pair(struct site *site, const char *certificate, const char *key,
                       const char *role)
{
    struct certificate_pair pair;
    struct cs_err why = {0};
    const bool has_certificate = read_file(site, certificate, role, &pair.certificate);
    if (read_file(site, key, role, &pair.key) && has_certificate &&
        authority_check_pair(&pair, strcmp(certificate, "tls.ca_certificate") == 0, &why) != CS_OK)
        site_problem(site, certificate, "%s and %s: %s", path_of(site, certificate, role),
                     path_of(site, key, role), why.msg);
}

static void require_both(struct site *site, const char *first, const char *second)
{
    require_with(site, first, second);
    require_with(site, second, first);
}

/* --- sections --------------------------------------------------------------------------------- */

static bool check_url(struct site *site, const char *name, struct site_url *url)
{
    if (!site_has(site, name))
        return false;
    if (site_parse_url(site->setup, site_text(site, name, ""), url))
        return true;
    site_problem(site, name, "'%s' is not valid; write https://HOST or https://HOST:PORT",
                 site_text(site, name, ""));
    return false;
}

static void check_proxies(struct site *site)
{
    for (const char *p = site_text(site, "https.proxies", ""); *p != '\0'; p += strspn(p, ", ")) {
        struct cs_network network;
        struct cs_err why = {0};
        const size_t n = strcspn(p, ", ");
        if (cs_network_read(setup_text(site->setup, "%.*s", (int)n, p), &network, &why) != CS_OK)
            site_problem(site, "https.proxies", "%s", why.msg);
        p += n;
    }
}

static void check_addresses(struct site *site)
{
    struct site_url url;
    require(site, "public_url", "https://sign.example.com");
    if (check_url(site, "public_url", &url) && !url.https) {
        if (!cs_host_local(url.host, strlen(url.host)))
            site_problem(site, "public_url",
                         "http would expose passwords and API tokens; use https, or "
                         "http://localhost for a trial");
        allow_only_if(site, "https.certificate", false, "https in public_url");
    }
    check_url(site, "audit_log.url", &url);
    check_proxies(site);
    if (strchr(site_text(site, "https.listen", ":"), ':') == NULL)
        site_problem(site, "https.listen", "write an address and a port, such as 0.0.0.0:8443");
    require_both(site, "https.certificate", "https.key");
    check_pair(site, "https.certificate", "https.key", NULL);
    require_both(site, "tls.ca_certificate", "tls.ca_key");
    check_pair(site, "tls.ca_certificate", "tls.ca_key", NULL);
}

static void check_role_pattern(struct site *site, const char *name)
{
    if (strstr(site_text(site, name, "ROLE"), "ROLE") == NULL)
        site_problem(site, name,
                     "'%s' would be the same for every role; add the word ROLE, which stands for "
                     "each role's name",
                     site_text(site, name, ""));
}

static void check_kafka_login(struct site *site)
{
    const bool sasl = site_uses_sasl(site);
    const char *method = site_kafka_authentication(site);
    const bool certificate = strcmp(method, "certificate") == 0;
    if (!sasl && !certificate && strcmp(method, "none") != 0) {
        site_problem(site, "kafka.authentication",
                     "'%s' is not valid; use none, certificate, PLAIN, SCRAM-SHA-256 or "
                     "SCRAM-SHA-512",
                     method);
        return;
    }
    if (certificate && !site_uses_tls(site, "kafka"))
        site_problem(site, "kafka.tls", "client certificates need TLS; remove this line");
    allow_only_if(site, "kafka.certificate", certificate, "kafka.authentication: certificate");
    allow_only_if(site, "kafka.administrator.certificate", certificate,
                  "kafka.authentication: certificate");
    allow_only_if(site, "kafka.user", sasl, "a SASL mechanism in kafka.authentication");
    allow_only_if(site, "kafka.password_file", sasl, "a SASL mechanism in kafka.authentication");
    allow_only_if(site, "kafka.administrator.user", sasl,
                  "a SASL mechanism in kafka.authentication");
    allow_only_if(site, "kafka.principal", sasl || certificate, "kafka.authentication");
    if (site_flag(site, "kafka.acls", false))
        allow_only_if(site, "kafka.acls", sasl || certificate, "kafka.authentication");
}

static void check_kafka(struct site *site)
{
    require(site, "kafka.brokers", "kafka-1.example.com:9093,kafka-2.example.com:9093");
    check_characters(site, "kafka.brokers", LETTERS_AND_DIGITS ".-_:,[]",
                     "HOST:PORT, separated by commas");
    check_kafka_login(site);
    allow_only_if(site, "kafka.ca_file", site_flag(site, "kafka.tls", true), "kafka.tls");
    check_ca_file(site, "kafka.ca_file");
    check_role_pattern(site, "kafka.principal");
    if (!cs_str_starts(site_text(site, "kafka.principal", "User:"), "User:"))
        site_problem(site, "kafka.principal", "start the principal with User:, as in User:CN=ROLE");
    require_both(site, "kafka.certificate", "kafka.key");
    require_both(site, "kafka.administrator.certificate", "kafka.administrator.key");
    require_both(site, "kafka.administrator.user", "kafka.administrator.password_file");
    check_pair(site, "kafka.administrator.certificate", "kafka.administrator.key", NULL);
    check_secret(site, "kafka.administrator.password_file", NULL);
    if (site_flag(site, "kafka.acls", true)) { /* ACLs can only separate distinct logins */
        check_role_pattern(site, "kafka.user");
        check_role_pattern(site, "kafka.certificate");
    }
    for (size_t i = 0; i < site->roles.n; i++) {
        if (site->roles.items[i].kind == ROLE_KEYD)
            continue;
        check_pair(site, "kafka.certificate", "kafka.key", site->roles.items[i].name);
        check_secret(site, "kafka.password_file", site->roles.items[i].name);
    }
}

/* Checks the fields that the sections "mariadb" and "redis" have in common. */
static void check_server(struct site *site, const char *server)
{
    struct setup *s = site->setup;
    const char *host = setup_text(s, "%s.host", server);
    const char *socket = setup_text(s, "%s.socket", server);
    const char *ca_file = setup_text(s, "%s.ca_file", server);
    const char *certificates = setup_text(s, "%s.client_certificates", server);
    const char *tls = setup_text(s, "TLS to %s", host);
    if (!site_has(site, host) && !site_has(site, socket))
        site_problem(site, server, "the server's address is missing; set %s or %s", host, socket);
    exclude(site, socket, host);
    check_absolute(site, socket);
    check_characters(site, host, LETTERS_AND_DIGITS ".-_:,[]", "a host name or an IP address");
    allow_only_if(site, setup_text(s, "%s.port", server), site_has(site, host), host);
    allow_only_if(site, ca_file, site_uses_tls(site, server), tls);
    if (site_flag(site, certificates, false))
        allow_only_if(site, certificates, site_uses_tls(site, server), tls);
    check_ca_file(site, ca_file);
}

static void check_databases(struct site *site)
{
    check_server(site, "mariadb");
    const char *host = site_text(site, "mariadb.host", "");
    if (strchr(host, ':') != NULL && strchr(host, ':') == strrchr(host, ':'))
        site_problem(site, "mariadb.host", "write the port in mariadb.port, not after the host");
    check_characters(site, "mariadb.database", LETTERS_AND_DIGITS "_-", "letters, digits, _ and -");
    check_characters(site, "mariadb.account_host", LETTERS_AND_DIGITS ".-_:%/",
                     "a host pattern such as 10.0.%");
    require_with(site, "mariadb.administrator.password_file", "mariadb.administrator.user");
    check_secret(site, "mariadb.administrator.password_file", NULL);
    check_server(site, "redis");
    check_secret(site, "redis.password_file", NULL);
}

static void check_mail_and_timestamps(struct site *site)
{
    const char *url = site_text(site, "mail.url", "smtp://");
    require(site, "mail.url", "smtps://smtp.example.com:465");
    if (!cs_str_starts(url, "smtp://") && !cs_str_starts(url, "smtps://"))
        site_problem(site, "mail.url", "write smtp://HOST:PORT (STARTTLS) or smtps://HOST:PORT");
    else if (strchr(url, '@') != NULL)
        site_problem(site, "mail.url", "move the login to mail.user and mail.password_file");
    require(site, "mail.from", "Countersign <countersign@example.com>");
    require_with(site, "mail.password_file", "mail.user");
    check_secret(site, "mail.password_file", NULL);
    check_ca_file(site, "mail.ca_file");
    require(site, "timestamps.urls", "http://timestamp.digicert.com");
    require(site, "timestamps.ca_file", "/etc/ssl/certs/ca-certificates.crt");
    check_ca_file(site, "timestamps.ca_file");
}

static void check_artifacts(struct site *site)
{
    exclude(site, "artifacts.directory", "artifacts.s3");
    check_absolute(site, "artifacts.directory");
    if (!site_has(site, "artifacts.s3"))
        return;
    require(site, "artifacts.s3.url", "https://s3.eu-central-1.amazonaws.com");
    require(site, "artifacts.s3.bucket", "example-countersign");
    check_ca_file(site, "artifacts.s3.ca_file");
    check_absolute(site, "artifacts.s3.web_identity_token_file");
    const size_t before = site->problems.n;
    for (size_t i = 0; i < site->roles.n && site->problems.n == before; i++) {
        if (site->roles.items[i].kind != ROLE_KEYD)
            check_file(site, "artifacts.s3.credentials_file", site->roles.items[i].name);
    }
}

static void check_pool(struct site *site, const char *name)
{
    struct setup *s = site->setup;
    const char *pool = setup_text(s, "pools.%s", name);
    const char *hsm = setup_text(s, "%s.pkcs11", pool);
    if (site_has(site, hsm) == site_flag(site, setup_text(s, "%s.software_keys", pool), false))
        site_problem(site, pool, "set either 'pkcs11' for an HSM, or 'software_keys: true'");
    if (!site_has(site, hsm))
        return;
    require(site, setup_text(s, "%s.module", hsm), "/usr/lib/softhsm/libsofthsm2.so");
    require(site, setup_text(s, "%s.token", hsm), "countersign");
    require(site, setup_text(s, "%s.pin_file", hsm), "hsm.pin");
    check_absolute(site, setup_text(s, "%s.module", hsm));
    check_secret(site, setup_text(s, "%s.pin_file", hsm), NULL);
    check_file(site, setup_text(s, "%s.environment_file", hsm), NULL);
}

static void check_pools(struct site *site)
{
    size_t pools = 0;
    for (size_t i = 0; i < site->roles.n; i++) {
        if (site->roles.items[i].kind == ROLE_KEYD) {
            check_pool(site, site->roles.items[i].pool);
            pools++;
        }
    }
    if (pools == 0)
        site_problem(site, "pools",
                     "at least one signer pool is required; for example: {default: "
                     "{software_keys: true}}");
}

static void check_organization(struct site *site)
{
    char address[CS_MAIL_ADDRESS];
    uint8_t key[CS_ED25519_PUBLIC];
    struct cs_err why = {0};
    if (!site_has(site, "organization"))
        return;
    require(site, "organization.slug", "acme");
    require(site, "organization.name", "Acme");
    require(site, "organization.administrator.name", "Ada Lovelace");
    require(site, "organization.administrator.email", "ada@example.com");
    check_slug(site, "organization.slug");
    check_slug(site, "organization.administrator.slug");
    const char *email = site_text(site, "organization.administrator.email", NULL);
    if (email != NULL && cs_mail_address(email, address, &why) != CS_OK)
        site_problem(site, "organization.administrator.email", "%s", why.msg);
    const char *public_key = site_text(site, "organization.administrator.public_key", NULL);
    if (public_key != NULL && cli_public_key_parse(public_key, key, &why) != CS_OK)
        site_problem(site, "organization.administrator.public_key", "%s", why.msg);
}

/* --- options ---------------------------------------------------------------------------------- */

static bool names_a_secret(const char *option)
{
    static const char *const endings[] = {".password", "_secret", "_refresh_token"};
    const size_t n = strlen(option);
    for (size_t i = 0; i < sizeof(endings) / sizeof(endings[0]); i++) {
        if (n > strlen(endings[i]) && strcmp(option + n - strlen(endings[i]), endings[i]) == 0)
            return true;
    }
    return false;
}

/* Returns why a daemon rejects the option, or NULL if it accepts it or is not installed here. */
static const char *rejection(struct setup *s, enum role_kind kind, const struct site_option *option)
{
    static const struct settings none;
    const char *argv[] = {NULL, setup_text(s, "--%s=%s", option->name, option->value),
                          "--print-config", NULL};
    const char *prefix = setup_text(s, "flag: %s: ", option->name);
    struct child_result result;
    if (child_find(s, role_program(s, &(struct role){.kind = kind}), &argv[0], NULL) != CS_OK ||
        child_run(s, &(struct child){.argv = argv, .options = &none, .capture = true}, &result,
                  NULL) != CS_OK)
        return NULL;
    const char *line = strstr(result.output, prefix);
    if (line == NULL)
        return NULL;
    line += strlen(prefix);
    return setup_text(s, "%.*s (%s)", (int)strcspn(line, "\n"), line, cs_path_name(argv[0]));
}

/* One daemon is enough for an option in common.yaml, because the others skip it. */
static const char *common_rejection(struct setup *s, const struct site_option *option)
{
    const char *why = NULL;
    for (enum role_kind kind = 0; kind < ROLE_OPERATOR; kind++) {
        const char *next = rejection(s, kind, option);
        if (next == NULL)
            return NULL;
        if (why == NULL || cs_str_starts(why, "unknown option"))
            why = next;
    }
    return why;
}

/* Returns the kind of role that a scope names, or ROLE_KINDS. */
static enum role_kind scope_kind(const struct site *site, const char *scope)
{
    const struct role *role = roles_find(&site->roles, scope);
    enum role_kind kind = 0;
    while (kind < ROLE_KINDS && strcmp(scope, role_kind_name(kind)) != 0)
        kind++;
    return role != NULL ? role->kind : kind;
}

/* Returns what is wrong with an option, or NULL. */
static const char *option_problem(struct site *site, const struct site_option *option)
{
    struct setup *s = site->setup;
    struct cs_bytes content;
    struct cs_err why = {0};
    const bool common = strcmp(option->scope, "common") == 0;
    const enum role_kind kind = scope_kind(site, option->scope);
    if (!common && kind == ROLE_KINDS)
        return "there is no such role; use common, gateway, scheduler, notifier, auditor, "
               "operator, signer, keyd, signer-POOL or keyd-POOL";
    if (names_a_secret(option->name))
        return setup_text(s, "site.yaml must hold no secrets; write %s_file: {file: PATH}",
                          option->name);
    if (option->is_file && common)
        return "each file goes into one role's bundle; move this option to the roles that need it";
    if (option->is_file && setup_read(s, site_path(site, option->value), &content, &why) != CS_OK)
        return setup_text(s, "%s; create the file, or correct its name", why.msg);
    if (option->value == NULL || kind == ROLE_OPERATOR)
        return NULL;
    return common ? common_rejection(s, option) : rejection(s, kind, option);
}

enum cs_rc site_check(struct site *site, struct cs_err *err)
{
    check_slug(site, "environment");
    check_addresses(site);
    check_kafka(site);
    check_databases(site);
    check_mail_and_timestamps(site);
    check_artifacts(site);
    check_pools(site);
    check_organization(site);
    check_characters(site, "kubernetes.name", LOWER_AND_DIGITS "-", "a-z, 0-9 and -");
    for (size_t i = 0; i < site->n_options; i++) {
        const struct site_option *option = &site->options[i];
        const char *problem = option_problem(site, option);
        if (problem != NULL)
            cs_yaml_problem(&site->problems, option->at, "options.%s: %s: %s", option->scope,
                            option->name, problem);
    }
    return site_result(site, err);
}

enum cs_rc site_check_organization(struct site *site, struct cs_err *err)
{
    check_organization(site);
    return site_result(site, err);
}
