/* Derives each role's options and secrets from site.yaml; see bundle.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "bundle.h"

#include "base/hex.h"
#include "base/secret_file.h"
#include "base/str.h"
#include "base/tls.h"
#include "health_ports.h"

#include <openssl/sha.h>
#include <string.h>

#define PRIVATE_CA SETUP_CONFIG_DIRECTORY "/tls/ca.pem"
#define SYSTEM_CAS "/etc/ssl/certs/ca-certificates.crt"
#define DEFAULT_AUDIT_LOG_URL "http://127.0.0.1:8090"

struct builder {
    struct site *site;
    struct setup *setup;
    const char *directory;
    struct bundles *all;
    struct settings health_ports; /* by role */
    struct bundle *bundle;        /* the one that is being built */
    const char *role;             /* its name */
};

/* --- options and secrets ---------------------------------------------------------------------- */

static void set(struct builder *b, const char *option, const char *value)
{
    settings_set(&b->bundle->settings, option, value);
}

/* Sets the option only if site.yaml has the field. */
static void copy_field(const struct builder *b, struct settings *to, const char *option,
                       const char *field)
{
    if (site_has(b->site, field))
        settings_set(to, option, site_text(b->site, field, ""));
}

static const char *in_directory(const struct builder *b, const char *name)
{
    return setup_text(b->setup, "%s/%s", b->directory, name);
}

static const char *state_path(const struct builder *b, const char *suffix)
{
    return setup_text(b->setup, SETUP_STATE_DIRECTORY "/%s%s", b->role, suffix);
}

/* Adds a file to the role's secrets, or replaces it, and points the option to it. */
static enum cs_rc add_secret(struct builder *b, const char *option, const char *name,
                             struct cs_bytes content, struct cs_err *err)
{
    struct bundle *bundle = b->bundle;
    size_t i = 0;
    while (i < bundle->n_secrets && strcmp(bundle->secrets[i].name, name) != 0)
        i++;
    if (i == BUNDLE_MAX_SECRETS)
        return cs_err_set(err, CS_LIMIT, "%s has more than %d files; remove some from 'options'",
                          b->role, BUNDLE_MAX_SECRETS);
    bundle->secrets[i].name = name;
    bundle->secrets[i].content = content;
    bundle->n_secrets += i == bundle->n_secrets;
    set(b, option, setup_text(b->setup, SETUP_CONFIG_DIRECTORY "/secrets/%s/%s", b->role, name));
    return CS_OK;
}

static const char *field_path(const struct builder *b, const char *field)
{
    return site_path(b->site, site_for_role(b->site, site_text(b->site, field, ""), b->role));
}

/* Copies the file that a field names, if site.yaml has the field. */
static enum cs_rc add_file(struct builder *b, const char *option, const char *name,
                           const char *field, struct cs_err *err)
{
    struct cs_bytes content;
    if (!site_has(b->site, field))
        return CS_OK;
    CS_TRY(setup_read(b->setup, field_path(b, field), &content, err));
    return add_secret(b, option, name, content, err);
}

/* Works like add_file, but copies only the secret, without a byte order mark or line ending. */
static enum cs_rc add_password(struct builder *b, const char *option, const char *name,
                               const char *field, struct cs_err *err)
{
    char secret[CS_SECRET_SIZE];
    if (!site_has(b->site, field))
        return CS_OK;
    CS_TRY(cs_secret_file_read(field_path(b, field), secret, err));
    return add_secret(b, option, name, cs_bytes_str(setup_text(b->setup, "%s", secret)), err);
}

static enum cs_rc generated_password(const struct builder *b, const char *purpose, const char *role,
                                     const char **out, struct cs_err *err)
{
    return setup_secret(b->setup,
                        setup_text(b->setup, "%s/passwords/%s-%s", b->directory, purpose, role),
                        out, err);
}

static enum cs_rc add_generated_password(struct builder *b, const char *option, const char *name,
                                         const char *purpose, struct cs_err *err)
{
    const char *password = "";
    CS_TRY(generated_password(b, purpose, b->role, &password, err));
    return add_secret(b, option, name, cs_bytes_str(password), err);
}

/* In a dry run, the files that would have been created do not exist. */
static enum cs_rc read_trust_file(const struct builder *b, const char *name, struct cs_bytes *out,
                                  struct cs_err *err)
{
    const char *path = setup_text(b->setup, "%s/trust/%s", b->directory, name);
    *out = cs_bytes_str("");
    return b->setup->dry_run && !setup_exists(path) ? CS_OK : setup_read(b->setup, path, out, err);
}

static enum cs_rc add_trust_file(struct builder *b, const char *option, const char *name,
                                 const char *source, struct cs_err *err)
{
    struct cs_bytes content;
    CS_TRY(read_trust_file(b, source, &content, err));
    return add_secret(b, option, name, content, err);
}

/* --- certificates ----------------------------------------------------------------------------- */

/* Sets PREFIXcertificate and PREFIXkey to the files NAME.pem and NAME.key. */
static enum cs_rc add_issued(struct builder *b, const char *prefix, const char *name,
                             const struct certificate_request *request, struct cs_err *err)
{
    struct setup *s = b->setup;
    struct certificate_pair pair;
    const char *file = setup_text(s, "%s.pem", name);
    for (size_t i = 0; i < b->bundle->n_secrets; i++) {
        if (strcmp(b->bundle->secrets[i].name, file) == 0) { /* several servers get the same one */
            const char *path =
                setup_text(s, SETUP_CONFIG_DIRECTORY "/secrets/%s/%s", b->role, name);
            set(b, setup_text(s, "%scertificate", prefix), setup_text(s, "%s.pem", path));
            set(b, setup_text(s, "%skey", prefix), setup_text(s, "%s.key", path));
            return CS_OK;
        }
    }
    CS_TRY(authority_issue(s, &b->all->ca, request, &pair, err));
    CS_TRY(add_secret(b, setup_text(s, "%scertificate", prefix), file, pair.certificate, err));
    return add_secret(b, setup_text(s, "%skey", prefix), setup_text(s, "%s.key", name), pair.key,
                      err);
}

static enum cs_rc add_client_certificate(struct builder *b, const char *prefix, struct cs_err *err)
{
    const struct certificate_request request = {
        .path = setup_text(b->setup, "%s/tls/clients/%s", b->directory, b->role),
        .name = b->role,
        .client = true};
    return add_issued(b, prefix, "tls", &request, err);
}

/* Brokers also present their certificate to each other as clients. */
static struct certificate_request server_request(const struct builder *b, const char *name,
                                                 const char *hosts)
{
    return (struct certificate_request){
        .path = setup_text(b->setup, "%s/tls/servers/%s", b->directory, name),
        .name = name,
        .hosts = hosts,
        .client = strcmp(name, "kafka") == 0};
}

/* Trusts the CAs of a field: a file, or the word "system". Does nothing without the field. */
static enum cs_rc add_ca_file(struct builder *b, const char *option, const char *field,
                              struct cs_err *err)
{
    if (strcmp(site_text(b->site, field, ""), "system") == 0) {
        set(b, option, SYSTEM_CAS);
        return CS_OK;
    }
    const char *name = setup_text(b->setup, "%.*s-ca.pem", (int)strcspn(field, "."), field);
    return add_file(b, option, name, field, err);
}

/* --- common.yaml ------------------------------------------------------------------------------ */

/* Sets the TLS options of Kafka, MariaDB or Redis. A server that has no named CA needs a
 * certificate from the private one. */
static enum cs_rc set_server_tls(struct builder *b, const char *server, const char *hosts,
                                 struct cs_err *err)
{
    struct setup *s = b->setup;
    struct settings *common = &b->all->common;
    struct certificate_pair unused;
    if (*hosts == '\0')
        return CS_OK;
    if (!site_uses_tls(b->site, server)) {
        if (!cs_hosts_local(hosts))
            settings_set(common, setup_text(s, "%s.allow_plain", server), "true");
        return CS_OK;
    }
    const char *ca_file = setup_text(s, "%s.ca_file", server);
    settings_set(common, setup_text(s, "%s.tls", server), "true");
    if (site_has(b->site, ca_file))
        return CS_OK;
    settings_set(common, ca_file, PRIVATE_CA);
    const struct certificate_request request = server_request(b, server, hosts);
    return authority_issue(s, &b->all->ca, &request, &unused, err);
}

static const char *pool_list(const struct builder *b)
{
    const char *list = "";
    for (size_t i = 0; i < b->site->roles.n; i++) {
        const struct role *role = &b->site->roles.items[i];
        if (role->kind == ROLE_SIGNER)
            list = setup_text(b->setup, "%s%s%s", list, *list == '\0' ? "" : ",", role->pool);
    }
    return list;
}

static void set_store(struct builder *b)
{
    static const char *const names[] = {"url",      "bucket",     "prefix",
                                        "region",   "path_style", "allow_plain",
                                        "role_arn", "sts_url",    "web_identity_token_file"};
    if (!site_has(b->site, "artifacts.s3"))
        settings_set(&b->all->common, "blob.directory",
                     site_text(b->site, "artifacts.directory", SETUP_STATE_DIRECTORY "/artifacts"));
    for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++)
        copy_field(b, &b->all->common, setup_text(b->setup, "blob.s3.%s", names[i]),
                   setup_text(b->setup, "artifacts.s3.%s", names[i]));
}

static const char *without_final_slash(struct setup *s, const char *url)
{
    const size_t n = strlen(url);
    return n > 0 && url[n - 1] == '/' ? setup_text(s, "%.*s", (int)n - 1, url) : url;
}

static enum cs_rc build_common(struct builder *b, struct cs_err *err)
{
    static const char *const same_name[] = {"mariadb.socket", "mariadb.host", "mariadb.port",
                                            "redis.socket",   "redis.host",   "redis.port"};
    const struct site *site = b->site;
    struct settings *common = &b->all->common;
    settings_set(common, "public_url",
                 without_final_slash(b->setup, site_text(site, "public_url", "")));
    settings_set(common, "trust.root", SETUP_CONFIG_DIRECTORY "/trust/root.pub");
    settings_set(common, "trust.registry", SETUP_CONFIG_DIRECTORY "/trust/registry.bin");
    copy_field(b, common, "kafka.bootstrap", "kafka.brokers");
    CS_TRY(set_server_tls(b, "kafka", site_text(site, "kafka.brokers", ""), err));
    if (site_uses_sasl(site))
        settings_set(common, "kafka.sasl_mechanism", site_kafka_authentication(site));
    settings_set(common, "topics.file", SETUP_DATA_DIRECTORY "/kafka/topics.yaml");
    settings_set(common, "topics.pools", pool_list(b));
    settings_set(common, "topics.job_partitions", site_text(site, "kafka.job_partitions", "12"));
    copy_field(b, common, "topics.development", "kafka.single_broker");
    settings_set(common, "mariadb.database", site_text(site, "mariadb.database", "countersign"));
    for (size_t i = 0; i < sizeof(same_name) / sizeof(same_name[0]); i++)
        copy_field(b, common, same_name[i], same_name[i]);
    CS_TRY(set_server_tls(b, "mariadb", site_text(site, "mariadb.host", ""), err));
    CS_TRY(set_server_tls(b, "redis", site_text(site, "redis.host", ""), err));
    set_store(b);
    return CS_OK;
}

/* --- connections ------------------------------------------------------------------------------ */

static enum cs_rc add_kafka(struct builder *b, struct cs_err *err)
{
    const struct site *site = b->site;
    CS_TRY(add_ca_file(b, "kafka.ca_file", "kafka.ca_file", err));
    if (site_uses_sasl(site)) {
        set(b, "kafka.user", site_for_role(site, site_text(site, "kafka.user", "ROLE"), b->role));
        if (site_has(site, "kafka.password_file"))
            return add_password(b, "kafka.password_file", "kafka.password", "kafka.password_file",
                                err);
        return add_generated_password(b, "kafka.password_file", "kafka.password", "kafka", err);
    }
    if (strcmp(site_kafka_authentication(site), "certificate") != 0)
        return CS_OK;
    if (!site_has(site, "kafka.certificate"))
        return add_client_certificate(b, "kafka.", err);
    CS_TRY(add_file(b, "kafka.certificate", "kafka.pem", "kafka.certificate", err));
    return add_file(b, "kafka.key", "kafka.key", "kafka.key", err);
}

static enum cs_rc add_mariadb_tls(struct builder *b, struct cs_err *err)
{
    CS_TRY(add_ca_file(b, "mariadb.ca_file", "mariadb.ca_file", err));
    if (!site_flag(b->site, "mariadb.client_certificates", false))
        return CS_OK;
    return add_client_certificate(b, "mariadb.", err);
}

static enum cs_rc add_mariadb(struct builder *b, struct cs_err *err)
{
    set(b, "mariadb.user", role_program(b->setup, b->bundle->role));
    CS_TRY(add_generated_password(b, "mariadb.password_file", "mariadb.password", "mariadb", err));
    return add_mariadb_tls(b, err);
}

static enum cs_rc add_store(struct builder *b, struct cs_err *err)
{
    if (!site_has(b->site, "artifacts.s3"))
        return CS_OK;
    set(b, "blob.spool", state_path(b, "/spool"));
    CS_TRY(add_ca_file(b, "blob.s3.ca_file", "artifacts.s3.ca_file", err));
    return add_file(b, "blob.s3.credentials_file", "s3.credentials",
                    "artifacts.s3.credentials_file", err);
}

/* --- roles ------------------------------------------------------------------------------------ */

static struct site_url url_of(const struct builder *b, const char *field, const char *fallback)
{
    struct site_url url = {.host = ""};
    site_parse_url(b->setup, site_text(b->site, field, fallback), &url);
    return url;
}

/* Returns the address on which a server listens so that clients reach it at 'url'. */
static const char *listen_address(const struct builder *b, const struct site_url *url)
{
    const bool local = cs_host_local(url->host, strlen(url->host));
    if (strchr(url->host, ':') != NULL)
        return setup_text(b->setup, "[%s]:%ld", local ? "::1" : "::", url->port);
    const char *loopback = cs_str_starts(url->host, "127.") ? url->host : "127.0.0.1";
    return setup_text(b->setup, "%s:%ld", local ? loopback : "0.0.0.0", url->port);
}

static enum cs_rc add_public_port(struct builder *b, struct cs_err *err)
{
    const struct site *site = b->site;
    const struct site_url url = url_of(b, "public_url", "");
    const bool named = site_has(site, "https.certificate");
    const bool behind_proxy = !named && site_has(site, "https.proxies");
    const char *address = listen_address(b, &url);
    if (behind_proxy)
        address = cs_hosts_local(site_text(site, "https.proxies", "")) ? "127.0.0.1:8080"
                                                                       : "0.0.0.0:8080";
    set(b, "listen", site_text(site, "https.listen", address));
    copy_field(b, &b->bundle->settings, "trusted_proxies", "https.proxies");
    if (behind_proxy || !url.https) {
        set(b, "tls.allow_plain", "true");
        return CS_OK;
    }
    const struct certificate_request request = server_request(b, "https", url.host);
    if (!named)
        return add_issued(b, "tls.", "https", &request, err);
    CS_TRY(add_file(b, "tls.certificate", "https.pem", "https.certificate", err));
    return add_file(b, "tls.key", "https.key", "https.key", err);
}

static enum cs_rc build_gateway(struct builder *b, struct cs_err *err)
{
    struct cs_bytes keys = {0};
    const char *newest = "";
    const char *path = in_directory(b, "trust/accounts.key");
    CS_TRY(add_public_port(b, err));
    /* After a rotation, the file also holds the previous keys. */
    if (setup_exists(path))
        CS_TRY(setup_read(b->setup, path, &keys, err));
    else
        CS_TRY(setup_secret(b->setup, path, &newest, err));
    CS_TRY(add_secret(b, "accounts.key", "accounts.key",
                      keys.ptr != NULL ? keys : cs_bytes_str(newest), err));
    set(b, "log.url",
        without_final_slash(b->setup, site_text(b->site, "audit_log.url", DEFAULT_AUDIT_LOG_URL)));
    if (url_of(b, "audit_log.url", DEFAULT_AUDIT_LOG_URL).https)
        set(b, "log.ca_file", PRIVATE_CA);
    copy_field(b, &b->bundle->settings, "redis.user", "redis.user");
    CS_TRY(add_password(b, "redis.password_file", "redis.password", "redis.password_file", err));
    CS_TRY(add_ca_file(b, "redis.ca_file", "redis.ca_file", err));
    if (!site_flag(b->site, "redis.client_certificates", false))
        return CS_OK;
    return add_client_certificate(b, "redis.", err);
}

static enum cs_rc build_notifier(struct builder *b, struct cs_err *err)
{
    const char *url = site_text(b->site, "mail.url", "");
    set(b, "smtp.url", url);
    copy_field(b, &b->bundle->settings, "smtp.from", "mail.from");
    copy_field(b, &b->bundle->settings, "smtp.user", "mail.user");
    if (site_flag(b->site, "mail.allow_plain",
                  cs_url_local(url) && !site_has(b->site, "mail.ca_file")))
        set(b, "smtp.allow_plain", "true");
    CS_TRY(add_password(b, "smtp.password_file", "smtp.password", "mail.password_file", err));
    CS_TRY(add_ca_file(b, "smtp.ca_file", "mail.ca_file", err));
    return add_trust_file(b, "secret_file", "notifier.secret", "notifier.secret", err);
}

static enum cs_rc build_auditor(struct builder *b, struct cs_err *err)
{
    const struct site_url url = url_of(b, "audit_log.url", DEFAULT_AUDIT_LOG_URL);
    const struct certificate_request request = server_request(b, "audit-log", url.host);
    set(b, "log.directory", state_path(b, "/log"));
    set(b, "log.listen", listen_address(b, &url));
    return url.https ? add_issued(b, "log.tls_", "https", &request, err) : CS_OK;
}

static const char *keyd_socket(const struct builder *b)
{
    return setup_text(b->setup, "/run/countersign-keyd-%s/socket", b->bundle->role->pool);
}

static enum cs_rc build_signer(struct builder *b, struct cs_err *err)
{
    set(b, "pool", b->bundle->role->pool);
    set(b, "keyd.socket", keyd_socket(b));
    copy_field(b, &b->bundle->settings, "tsa.urls", "timestamps.urls");
    /* The signer verifies every timestamp token, with or without TLS. */
    if (strstr(site_text(b->site, "timestamps.urls", ""), "http://") != NULL)
        set(b, "tsa.allow_plain", "true");
    return add_ca_file(b, "tsa.ca_file", "timestamps.ca_file", err);
}

static enum cs_rc build_keyd(struct builder *b, struct cs_err *err)
{
    static const char *const names[] = {"module", "token", "init_args", "environment"};
    struct setup *s = b->setup;
    const char *hsm = setup_text(s, "pools.%s.pkcs11", b->bundle->role->pool);
    set(b, "pool", b->bundle->role->pool);
    set(b, "keyd.socket", keyd_socket(b));
    set(b, "keyd.worker_user", "countersign-signer");
    set(b, "keyd.state_directory", state_path(b, ""));
    if (!site_has(b->site, hsm)) {
        set(b, "softkeys.directory", state_path(b, "/keys"));
        return add_generated_password(b, "softkeys.passphrase_file", "pin", "software-keys", err);
    }
    for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++)
        copy_field(b, &b->bundle->settings, setup_text(s, "pkcs11.%s", names[i]),
                   setup_text(s, "%s.%s", hsm, names[i]));
    CS_TRY(add_password(b, "pkcs11.pin_file", "pin", setup_text(s, "%s.pin_file", hsm), err));
    return add_file(b, "pkcs11.environment_file", "pkcs11.environment",
                    setup_text(s, "%s.environment_file", hsm), err);
}

/* Returns the SQL for one daemon's account. It has only the hash that mysql_native_password
 * stores, so the operator's bundle does not hold the password. Account names cannot be statement
 * parameters; site_check has restricted the host to characters that need no escaping. */
static enum cs_rc account_sql(const struct builder *b, const struct role *role, const char **out,
                              struct cs_err *err)
{
    struct setup *s = b->setup;
    const char *password = "";
    uint8_t inner[SHA_DIGEST_LENGTH];
    uint8_t outer[SHA_DIGEST_LENGTH];
    char hash[2 * SHA_DIGEST_LENGTH + 1];
    CS_TRY(generated_password(b, "mariadb", role->name, &password, err));
    SHA1((const uint8_t *)password, strlen(password), inner);
    SHA1(inner, sizeof(inner), outer);
    cs_hex_encode(outer, sizeof(outer), hash);
    const char *host = site_text(b->site, "mariadb.account_host",
                                 site_has(b->site, "mariadb.socket") ? "localhost" : "%");
    const char *account = setup_text(s, "'%s'@'%s'", role_program(s, role), host);
    const char *transport = site_uses_tls(b->site, "mariadb") ? "SSL" : "NONE";
    if (site_flag(b->site, "mariadb.client_certificates", false))
        transport = setup_text(s, "SUBJECT '/CN=%s'", role->name);
    const char *login = setup_text(s, "IDENTIFIED BY PASSWORD '*%s' REQUIRE %s", hash, transport);
    *out = setup_text(s,
                      "CREATE USER IF NOT EXISTS %s %s;\nALTER USER %s %s;\n"
                      "GRANT countersign_%s TO %s;\nSET DEFAULT ROLE countersign_%s FOR %s;\n",
                      account, login, account, login, role->name, account, role->name, account);
    return CS_OK;
}

static enum cs_rc add_accounts(struct builder *b, struct cs_err *err)
{
    const char *all = "";
    for (size_t i = 0; i < b->site->roles.n; i++) {
        const char *sql = "";
        if (role_has_database_account(&b->site->roles.items[i]))
            CS_TRY(account_sql(b, &b->site->roles.items[i], &sql, err));
        all = setup_text(b->setup, "%s%s", all, sql);
    }
    return add_secret(b, "migrate.accounts", "accounts.sql", cs_bytes_str(all), err);
}

static enum cs_rc add_kafka_administration(struct builder *b, struct cs_err *err)
{
    const struct site *site = b->site;
    if (strcmp(site_kafka_authentication(site), "none") == 0)
        return CS_OK;
    set(b, BUNDLE_ACLS, site_flag(site, "kafka.acls", true) ? "apply" : "print");
    const char *user = site_text(site, "kafka.user", "ROLE");
    const char *principal =
        site_text(site, "kafka.principal",
                  setup_text(b->setup, "User:%s", strstr(user, "ROLE") != NULL ? user : "ROLE"));
    if (strcmp(principal, "User:ROLE") != 0)
        set(b, "acl.principal_format", site_for_role(site, principal, "NAME"));
    copy_field(b, &b->bundle->settings, BUNDLE_KAFKA_ADMINISTRATOR "kafka.user",
               "kafka.administrator.user");
    CS_TRY(add_password(b, BUNDLE_KAFKA_ADMINISTRATOR "kafka.password_file",
                        "kafka-administrator.password", "kafka.administrator.password_file", err));
    CS_TRY(add_file(b, BUNDLE_KAFKA_ADMINISTRATOR "kafka.certificate", "kafka-administrator.pem",
                    "kafka.administrator.certificate", err));
    return add_file(b, BUNDLE_KAFKA_ADMINISTRATOR "kafka.key", "kafka-administrator.key",
                    "kafka.administrator.key", err);
}

static enum cs_rc build_operator(struct builder *b, struct cs_err *err)
{
    /* Debian's MariaDB lets root in through its socket without a password. */
    set(b, "mariadb.user",
        site_text(b->site, "mariadb.administrator.user",
                  site_has(b->site, "mariadb.socket") ? "root" : NULL));
    CS_TRY(add_password(b, "mariadb.password_file", "mariadb.password",
                        "mariadb.administrator.password_file", err));
    CS_TRY(add_mariadb_tls(b, err));
    CS_TRY(add_accounts(b, err));
    return add_kafka_administration(b, err);
}

static enum cs_rc build_generated(struct builder *b, struct cs_err *err)
{
    static enum cs_rc (*const build[ROLE_KINDS])(struct builder *, struct cs_err *) = {
        [ROLE_AUDITOR] = build_auditor, [ROLE_KEYD] = build_keyd,
        [ROLE_SIGNER] = build_signer,   [ROLE_NOTIFIER] = build_notifier,
        [ROLE_GATEWAY] = build_gateway, [ROLE_OPERATOR] = build_operator};
    const struct role *role = b->bundle->role;
    if (role->kind != ROLE_OPERATOR)
        CS_TRY(add_trust_file(b, role->kind == ROLE_KEYD ? "keyd.key" : "service.key",
                              "service.key", setup_text(b->setup, "services/%s.key", role->name),
                              err));
    if (role->kind != ROLE_OPERATOR && role->kind != ROLE_KEYD)
        set(b, "health.listen",
            setup_text(b->setup, "127.0.0.1:%s", settings_get(&b->health_ports, role->name)));
    if (role->kind != ROLE_KEYD) {
        CS_TRY(add_kafka(b, err));
        CS_TRY(add_store(b, err));
    }
    if (role_has_database_account(role))
        CS_TRY(add_mariadb(b, err));
    return build[role->kind] == NULL ? CS_OK : build[role->kind](b, err);
}

/* --- the section `options` -------------------------------------------------------------------- */

static enum cs_rc apply_options(struct builder *b, const char *scope, struct cs_err *err)
{
    const bool common = strcmp(scope, "common") == 0;
    for (size_t i = 0; i < b->site->n_options; i++) {
        const struct site_option *option = &b->site->options[i];
        struct cs_bytes content;
        if (strcmp(option->scope, scope) != 0)
            continue;
        if (common) /* the role's generated value would hide it */
            settings_set(&b->all->common, option->name, option->value);
        if (!option->is_file) {
            set(b, option->name, common ? NULL : option->value);
            continue;
        }
        CS_TRY(setup_read(b->setup, site_path(b->site, option->value), &content, err));
        CS_TRY(add_secret(b, option->name, option->name, content, err));
    }
    return CS_OK;
}

static enum cs_rc open_ca(struct builder *b, struct cs_err *err)
{
    struct site *site = b->site;
    struct certificate_pair *ca = &b->all->ca;
    if (!site_has(site, "tls.ca_certificate"))
        return authority_open(b->setup, in_directory(b, "tls"),
                              site_text(site, "environment", "production"), ca, err);
    const char *path = site_path(site, site_text(site, "tls.ca_certificate", ""));
    CS_TRY(setup_read(b->setup, path, &ca->certificate, err));
    CS_TRY(authority_certificates(b->setup, ca->certificate, &ca->certificate, err));
    return setup_read(b->setup, site_path(site, site_text(site, "tls.ca_key", "")), &ca->key, err);
}

enum cs_rc bundles_build(struct site *site, const char *directory, struct bundles *out,
                         struct cs_err *err)
{
    struct builder b = {.site = site, .setup = site->setup, .directory = directory, .all = out};
    *out = (struct bundles){.n = site->roles.n};
    out->items = cs_arena_alloc(site->setup->arena, out->n * sizeof(*out->items));
    if (out->items == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    CS_TRY(read_trust_file(&b, "root.pub", &out->root, err));
    CS_TRY(read_trust_file(&b, "registry.bin", &out->registry, err));
    CS_TRY(health_ports_assign(site, directory, &b.health_ports, err));
    CS_TRY(open_ca(&b, err));
    CS_TRY(build_common(&b, err));
    for (size_t i = 0; i < out->n; i++) {
        b.bundle = &out->items[i];
        b.bundle->role = &site->roles.items[i];
        b.role = b.bundle->role->name;
        CS_TRY(build_generated(&b, err));
        CS_TRY(apply_options(&b, "common", err));
        CS_TRY(apply_options(&b, role_kind_name(b.bundle->role->kind), err));
        CS_TRY(apply_options(&b, b.role, err));
    }
    return setup_check_memory(site->setup, err);
}
