/* What can be set on a gateway; docs/reference/configuration.md is printed from this.
 * SPDX-License-Identifier: Apache-2.0 */
#include "gateway.h"

#include "base/install_paths.h"

static const struct cs_option own[] = {
    {"listen", CS_OPTION_TEXT, "127.0.0.1:8080", 0, 0, 0, "Address and port of the public API."},
    {"public_url", CS_OPTION_TEXT, NULL, 0, 0, 0,
     "URL at which clients reach the gateway, such as https://sign.example.com. Links are built "
     "from it."},
    {"access_log", CS_OPTION_BOOLEAN, "true", 0, 0, 0,
     "Log one line per call, with the user, client address, route, status and duration."},
    {"trusted_proxies", CS_OPTION_TEXT, "", 0, 0, 0,
     "Addresses of reverse proxies in front of the gateway, such as 10.0.0.7, 10.1.0.0/16. The "
     "gateway reads the client address from their X-Forwarded-For header, and ignores that header "
     "from other hosts."},
    {"idle_timeout", CS_OPTION_DURATION, "60s", 1000, 86400000, 0,
     "Time after which the gateway closes a client connection that transfers no data. Behind a "
     "load balancer, set it higher than the load balancer's idle timeout."},
    {"web.directory", CS_OPTION_PATH, CS_DATA_DIRECTORY "web", 0, 0, 0,
     "Directory of the built web application. Set it to \"\" to serve only the API."},
    {"limits.artifact_bytes", CS_OPTION_SIZE, "8GiB", 1, 1LL << 45, 0,
     "Maximum size of an artifact."},
    {"retrieval.networks", CS_OPTION_TEXT, "", 0, 0, 0,
     "Private networks from which the gateway may download artifacts, such as 10.1.0.0/16, "
     "fd12::/32. Any submitter can make the gateway send requests to any server in these "
     "networks."},
    {"retrieval.ca_file", CS_OPTION_PATH, NULL, 0, 0, 0,
     "PEM file of CAs to trust when downloading artifacts, in addition to the system's CAs."},
    {"retrieval.timeout", CS_OPTION_DURATION, "4m", 100, 3600000, 0,
     "Time limit for downloading one artifact. The submitter's call waits for the download."},
    {"retrieval.concurrent", CS_OPTION_INTEGER, "32", 1, 1000, 0,
     "Maximum number of concurrent artifact downloads per gateway. Further submitters are asked to "
     "retry."},
    {"retrieval.allow_plain", CS_OPTION_BOOLEAN, "false", 0, 0, 0,
     "For development only: allow artifact downloads from http:// URLs on this machine, if "
     "retrieval.networks includes the address."},
    {"samples.trusted_roots", CS_OPTION_PATH, NULL, 0, 0, 0,
     "Root certificates for validating existing signatures when an artifact configuration is "
     "tested on a sample file; see signer.trusted_roots. Default: the system's roots."},
    {"github.api_url", CS_OPTION_TEXT, "https://api.github.com", 0, 0, 0,
     "GitHub API from which the gateway downloads the GitHub action's artifacts and verifies their "
     "origin. An empty value disables the GitHub connector."},
    {"limits.connections", CS_OPTION_INTEGER, "1000", 10, 100000, 0,
     "Maximum number of concurrent connections."},
    {"limits.requests_per_minute", CS_OPTION_INTEGER, "60000", 0, 10000000, 0,
     "Maximum number of calls per API token per minute, across all gateways. 0 means no limit."},
    {"hashes.gather", CS_OPTION_DURATION, "50ms", 0, 1000, 0,
     "Maximum time that a hash request waits to be batched with others, when 12 or more requests "
     "of its signing policy are in progress. 0 disables batching, which costs more per request."},
    {"limits.refusals_per_minute", CS_OPTION_INTEGER, "10", 1, 10000, 0,
     "Maximum number of rejected approval decisions that are recorded per minute for one link or "
     "API token. Further ones are rejected without a record."},
    {"accounts.key", CS_OPTION_PATH, "", 0, 0, 0,
     "File with the key that encrypts accounts and sessions: 64 hexadecimal digits (openssl rand "
     "-hex 32), with previous keys on the following lines. It must be the same on all gateways. "
     "Without it, users cannot sign in, but API tokens and approval by e-mail still work."},
    {"accounts.providers", CS_OPTION_PATH, "", 0, 0, 0,
     "YAML file of the OpenID Connect identity providers for single sign-on."},
    {"builds.issuers", CS_OPTION_TEXT,
     "https://token.actions.githubusercontent.com, https://gitlab.com", 0, 0, 0,
     "CI systems whose OpenID Connect identity tokens the gateway accepts. It fetches an issuer's "
     "keys only after a signing policy trusts a build from that issuer."},
    {"builds.ca_file", CS_OPTION_PATH, "", 0, 0, 0,
     "PEM file of the root CAs to trust for builds.issuers. Default: the system's CAs."},
    {"sessions.confirm_time", CS_OPTION_DURATION, "15m", 1000, 86400000, 0,
     "For this long after sign-in, a user can add or delete passkeys without signing in again."},
    {"sessions.idle", CS_OPTION_DURATION, "1h", 1000, 30LL * 86400000, 0,
     "A session expires after this period of inactivity."},
    {"sessions.lifetime", CS_OPTION_DURATION, "12h", 1000, 30LL * 86400000, 0,
     "A session expires this long after sign-in, even if it is active."},
    {"accounts.invitation_time", CS_OPTION_DURATION, "3d", 1000, 30LL * 86400000, 0,
     "How long an invitation link is valid. Each link can be used once."},
    {"registration.enabled", CS_OPTION_BOOLEAN, "false", 0, 0, 0,
     "Let anyone who confirms an e-mail address create an organization (self-registration)."},
    {"registration.per_hour", CS_OPTION_INTEGER, "30", 1, 100000, 0,
     "Maximum number of registration e-mails per hour, across all gateways. In addition, one "
     "client address may request 10 per hour, and one mailbox receives at most 3."},
    {"idempotency.window", CS_OPTION_DURATION, "15m", 1000, 86400000, 0,
     "How long a duplicate submission without an Idempotency-Key returns the original request."},
    {"retention.artifacts", CS_OPTION_DURATION, "90d", 1000, 3650LL * 86400000, 0,
     "purge: how long artifacts are kept after their request finishes, unless the signing policy "
     "sets its own retention period."},
    {"tls.certificate", CS_OPTION_PATH, NULL, 0, 0, 0,
     "PEM file of the server's certificate chain. Setting it enables HTTPS."},
    {"tls.key", CS_OPTION_PATH, NULL, 0, 0, 0, "PEM file of the private key for tls.certificate."},
    {"tls.client_ca_file", CS_OPTION_PATH, NULL, 0, 0, 0,
     "PEM file of the CAs that issue client certificates. Setting it makes the gateway request a "
     "client certificate."},
    {"tls.client_required", CS_OPTION_BOOLEAN, "true", 0, 0, 0,
     "With tls.client_ca_file: reject clients that have no certificate. An invalid certificate is "
     "always rejected."},
    {"tls.client_crl_file", CS_OPTION_PATH, NULL, 0, 0, 0,
     "PEM file of the certificate revocation lists (CRLs) of the client CAs."},
    {"tls.allow_plain", CS_OPTION_BOOLEAN, NULL, 0, 0, 0,
     "Whether to serve other machines without TLS. true allows it (behind a TLS proxy), and false "
     "makes the gateway refuse to start. If unset, the gateway allows it and logs a warning."},
    {"log.url", CS_OPTION_TEXT, "", 0, 0, 0,
     "URL at which the auditor serves the audit log, such as http://auditor.internal:8090. "
     "Required for receipts."},
    {"log.ca_file", CS_OPTION_PATH, "", 0, 0, 0,
     "PEM file of the root CAs to trust when log.url uses https. Default: the system's CAs."},
    {"organization", CS_OPTION_TEXT, NULL, 0, 0, 0, "bootstrap: slug of the organization."},
    {"name", CS_OPTION_TEXT, NULL, 0, 0, 0, "bootstrap: name of the organization."},
    {"administrator", CS_OPTION_TEXT, "administrator", 0, 0, 0,
     "bootstrap: slug of the first administrator."},
    {"administrator_name", CS_OPTION_TEXT, "Administrator", 0, 0, 0,
     "bootstrap: name of the first administrator."},
    {"administrator_email", CS_OPTION_TEXT, NULL, 0, 0, 0,
     "bootstrap: e-mail address of the first administrator."},
    {"administrator_invitation", CS_OPTION_BOOLEAN, "true", 0, 0, 0,
     "bootstrap: e-mail an invitation to the first administrator."},
    {"user", CS_OPTION_TEXT, NULL, 0, 0, 0,
     "invite: slug of the user to invite. The link for choosing a password is printed instead of "
     "e-mailed. grant-instance-administrator and remove-instance-administrator: slug of the user."},
    {"token_file", CS_OPTION_PATH, NULL, 0, 0, 0,
     "bootstrap: file to which the administrator's API token is written (mode 0600)."},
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
