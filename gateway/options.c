/* What can be set on a gateway; docs/reference/configuration.md is printed from this.
 * SPDX-License-Identifier: Apache-2.0 */
#include "gateway.h"

static const struct cs_option own[] = {
    {"listen", CS_OPTION_TEXT, "127.0.0.1:8080", 0, 0, 0, "Address and port of the public API."},
    {"public_url", CS_OPTION_TEXT, NULL, 0, 0, 0,
     "How clients reach it, such as https://sign.example.com; links are made from it."},
    {"access_log", CS_OPTION_BOOLEAN, "true", 0, 0, 0,
     "A line in the log for each call: who, from where, what, how it ended and how long it took."},
    {"trusted_proxies", CS_OPTION_TEXT, "", 0, 0, 0,
     "Proxies before the gateway, like 10.0.0.7, 10.1.0.0/16: their X-Forwarded-For says from "
     "where "
     "a call comes. Anybody else's says nothing."},
    {"web.directory", CS_OPTION_PATH, NULL, 0, 0, 0, "The built web pages (web/dist)."},
    {"limits.artifact_bytes", CS_OPTION_SIZE, "8GiB", 1, 1LL << 45, 0,
     "Largest artifact that is accepted."},
    {"retrieval.networks", CS_OPTION_TEXT, "", 0, 0, 0,
     "Networks that artifacts may be fetched from although their addresses are not public, like "
     "10.1.0.0/16, fd12::/32. Whoever may submit can have the gateway ask any server there."},
    {"retrieval.ca_file", CS_OPTION_PATH, NULL, 0, 0, 0,
     "PEM file of authorities that the certificates of artifacts' servers may come from, beside "
     "the system's."},
    {"retrieval.timeout", CS_OPTION_DURATION, "4m", 100, 3600000, 0,
     "How long fetching one artifact may take. Its submitter waits for the answer meanwhile."},
    {"retrieval.concurrent", CS_OPTION_INTEGER, "32", 1, 1000, 0,
     "Most artifacts that this gateway fetches at the same time; further submitters are told to "
     "try again."},
    {"retrieval.allow_plain", CS_OPTION_BOOLEAN, "false", 0, 0, 0,
     "Development only: artifacts from http:// addresses of this machine, where "
     "retrieval.networks has them."},
    {"samples.trusted_roots", CS_OPTION_PATH, NULL, 0, 0, 0,
     "Whose signatures are trusted when an artifact configuration is tried on a file: as "
     "signer.trusted_roots. The system's without it."},
    {"github.api_url", CS_OPTION_TEXT, "https://api.github.com", 0, 0, 0,
     "The GitHub that is asked for the GitHub action's artifacts and believed about their origin; "
     "https://HOST/api/v3 for GitHub Enterprise Server. Empty: none, the action is refused."},
    {"limits.connections", CS_OPTION_INTEGER, "1000", 10, 100000, 0,
     "Most connections at the same time."},
    {"limits.requests_per_minute", CS_OPTION_INTEGER, "60000", 0, 10000000, 0,
     "Calls that one API token may make in a minute, on all gateways together; 0: any number."},
    {"hashes.gather", CS_OPTION_DURATION, "50ms", 0, 1000, 0,
     "The longest that a hash request waits for others to travel with, while a dozen or more of "
     "its signing policy are under way; 0: none waits, and each costs more."},
    {"limits.refusals_per_minute", CS_OPTION_INTEGER, "10", 1, 10000, 0,
     "How many refused decisions of one link or one API token are recorded in a minute; further "
     "ones are refused just the same, without a record."},
    {"accounts.key", CS_OPTION_PATH, "", 0, 0, 0,
     "File with the key that accounts and sessions are sealed under, the same on all gateways: 64 "
     "hexadecimal digits (openssl rand -hex 32), former keys in further lines. Without it people "
     "cannot sign in; API tokens and decisions by mail work."},
    {"accounts.providers", CS_OPTION_PATH, "", 0, 0, 0,
     "YAML file of the identity providers (OpenID Connect) that people may sign in with, too."},
    {"builds.issuers", CS_OPTION_TEXT,
     "https://token.actions.githubusercontent.com, https://gitlab.com", 0, 0, 0,
     "CI systems whose identity tokens (OpenID Connect) are believed. One is asked for its keys "
     "only once a signing policy trusts a build of it."},
    {"builds.ca_file", CS_OPTION_PATH, "", 0, 0, 0,
     "PEM file of the roots to trust for builds.issuers; the system's without it."},
    {"sessions.idle", CS_OPTION_DURATION, "1h", 1000, 30LL * 86400000, 0,
     "Who is signed in and does nothing for so long has to sign in again."},
    {"sessions.lifetime", CS_OPTION_DURATION, "12h", 1000, 30LL * 86400000, 0,
     "Everybody has to sign in again after so long."},
    {"accounts.invitation_time", CS_OPTION_DURATION, "3d", 1000, 30LL * 86400000, 0,
     "How long the link of an invitation works, once."},
    {"idempotency.window", CS_OPTION_DURATION, "15m", 1000, 86400000, 0,
     "How long a repeated submission without Idempotency-Key finds the first one."},
    {"retention.artifacts", CS_OPTION_DURATION, "90d", 1000, 3650LL * 86400000, 0,
     "purge: how long artifacts are kept after their request ended, unless the policy says."},
    {"tls.certificate", CS_OPTION_PATH, NULL, 0, 0, 0, "PEM certificate chain; with it HTTPS."},
    {"tls.key", CS_OPTION_PATH, NULL, 0, 0, 0, "PEM private key of it."},
    {"tls.client_ca_file", CS_OPTION_PATH, NULL, 0, 0, 0,
     "PEM file of the authorities of clients' certificates; with it clients are asked for one."},
    {"tls.client_required", CS_OPTION_BOOLEAN, "true", 0, 0, 0,
     "With tls.client_ca_file: refuse clients without a certificate (a wrong one always is)."},
    {"tls.client_crl_file", CS_OPTION_PATH, NULL, 0, 0, 0,
     "PEM file of the revocation lists of the clients' authorities."},
    {"tls.allow_plain", CS_OPTION_BOOLEAN, NULL, 0, 0, 0,
     "Other machines are served without TLS: true if that is meant (behind a TLS proxy), false "
     "refuses to start so. Unless it is set they are, with a warning in the log."},
    {"log.url", CS_OPTION_TEXT, "", 0, 0, 0,
     "Where the auditor serves the log, such as http://auditor.internal:8090: receipts come from "
     "there. Without it there are none."},
    {"log.ca_file", CS_OPTION_PATH, "", 0, 0, 0,
     "PEM file of the roots to trust when log.url is https; the system's without it."},
    {"organization", CS_OPTION_TEXT, NULL, 0, 0, 0, "bootstrap: slug of the organisation."},
    {"name", CS_OPTION_TEXT, NULL, 0, 0, 0, "bootstrap: its name."},
    {"administrator", CS_OPTION_TEXT, "administrator", 0, 0, 0,
     "bootstrap: slug of the first administrator."},
    {"administrator_name", CS_OPTION_TEXT, "Administrator", 0, 0, 0, "bootstrap: the name."},
    {"administrator_email", CS_OPTION_TEXT, NULL, 0, 0, 0, "bootstrap: the mail address."},
    {"user", CS_OPTION_TEXT, NULL, 0, 0, 0,
     "invite: slug of the person who gets a link to choose a password, printed instead of mailed."},
    {"token_file", CS_OPTION_PATH, NULL, 0, 0, 0,
     "bootstrap: where the administrator's API token is written (mode 0600)."},
    {NULL, CS_OPTION_TEXT, NULL, 0, 0, 0, NULL}};

const struct cs_option *const gateway_options[] = {own,
                                                   cs_options_common,
                                                   cs_options_kafka,
                                                   cs_options_topics,
                                                   cs_options_mariadb,
                                                   cs_options_redis,
                                                   cs_options_trust,
                                                   cs_options_blob,
                                                   NULL};
