/* The options of the signer and of the key daemon service. docs/reference/configuration.md is
 * printed from them.
 * SPDX-License-Identifier: Apache-2.0 */
#include "options.h"

#include "key_store_options.h"

static const struct cs_option own[] = {
    {"pool", CS_OPTION_TEXT, "default", 0, 0, 0, "Signer pool whose jobs this signer processes."},
    {"lanes", CS_OPTION_TEXT, "fast,normal,bulk", 0, 0, 0,
     "Lanes that this signer serves, in order of preference. With an empty list, it only inspects "
     "artifacts."},
    {"inspections", CS_OPTION_BOOLEAN, "true", 0, 0, 0,
     "Whether this signer also inspects artifacts."},
    {"concurrency", CS_OPTION_INTEGER, "4", 1, 64, 0,
     "Maximum number of files that are processed at the same time. Hash requests have their own "
     "threads and do not count."},
    {"files.give_way", CS_OPTION_DURATION, "100ms", 0, 1000, 0,
     "Gives hash requests priority over files: file jobs leave one processor free while hash "
     "requests arrive, and two under continuous load. A file job still starts once per this "
     "interval. 0 disables the priority."},
    {"signer.trusted_roots", CS_OPTION_PATH, NULL, 0, 0, 0,
     "File or directory of root certificates (PEM or DER) for validating existing signatures. It "
     "is reloaded when it changes. Default: the system's roots."},
    {"retry.delay", CS_OPTION_DURATION, "1s", 100, 30000, 0,
     "Delay before the first retry of a job. The delay doubles with each retry, up to 30 s."},
    {"keyd.socket", CS_OPTION_PATH, NULL, 0, 0, 0,
     "Socket of the key daemon service. The signer then needs no PIN, and ignores keyd.key, "
     "keyd.state_directory, pkcs11.* and softkeys.*. If not set, the signer starts the key daemon "
     "under its own user."},
    {"keyd.processes", CS_OPTION_INTEGER, "1", 1, 16, 0,
     "Number of key daemons, each with its own HSM session. With more than one, HSM operations run "
     "in parallel, also for the files of one archive, and a large file does not block other jobs."},
    {"keyd.timeout", CS_OPTION_DURATION, "60s", 1000, 600000, 0,
     "Time limit for one signing operation in the key daemon and the HSM, excluding the time to "
     "read the artifact. After a timeout, the signer restarts the key daemon and retries the job."},
    {"tsa.urls", CS_OPTION_TEXT, NULL, 0, 0, CS_OPTION_REQUIRED,
     "URLs of timestamp authorities (RFC 3161), in order of preference, separated by spaces."},
    {"tsa.ca_file", CS_OPTION_PATH, NULL, 0, 0, CS_OPTION_REQUIRED,
     "PEM file of the root CAs that timestamps must chain to."},
    {"tsa.policy", CS_OPTION_TEXT, NULL, 0, 0, 0,
     "OID of the timestamp policy to request. Timestamps with another policy are rejected. If "
     "empty, the timestamp authority chooses."},
    {"tsa.tls_ca_file", CS_OPTION_PATH, NULL, 0, 0, 0,
     "PEM file of the CAs to trust for timestamp servers that use https. Default: the system's "
     "CAs."},
    {"tsa.tls_crl_file", CS_OPTION_PATH, NULL, 0, 0, 0,
     "PEM file of the certificate revocation lists (CRLs) of the CAs in tsa.tls_ca_file."},
    {"tsa.tls_certificate", CS_OPTION_PATH, NULL, 0, 0, 0,
     "PEM file of the client certificate, for timestamp servers that require one."},
    {"tsa.tls_key", CS_OPTION_PATH, NULL, 0, 0, 0,
     "PEM file of the private key for tsa.tls_certificate."},
    {"tsa.allow_plain", CS_OPTION_BOOLEAN, NULL, 0, 0, 0,
     "Whether to allow http to timestamp servers on other machines. If unset, the signer allows it "
     "and logs a warning. Timestamps are signed and verified in either case."},
    {"tsa.timeout", CS_OPTION_DURATION, "10s", 100, 120000, 0,
     "Time limit for a request to one timestamp authority."},
    {"tsa.parallel", CS_OPTION_INTEGER, "8", 1, 64, 0,
     "Maximum number of concurrent requests from this signer to one timestamp authority."},
    {"tsa.per_second", CS_OPTION_INTEGER, "0", 0, 10000, 0,
     "Maximum number of requests per second from this signer to one timestamp authority. 0 means "
     "no limit. If a public authority throttles requests, the signer uses the next one in "
     "tsa.urls."},
    {"tsa.intervals", CS_OPTION_TEXT, "", 0, 0, 0,
     "Minimum time between this signer's requests to individual timestamp authorities, such as "
     "http://timestamp.sectigo.com=15s. It replaces tsa.per_second for them. In between, the "
     "signer uses the next authority in tsa.urls, or waits."},
    {NULL, CS_OPTION_TEXT, NULL, 0, 0, 0, NULL}};

/* The process that starts key daemons reads these: the service, or a signer without keyd.socket. */
static const struct cs_option key_store[] = {
    {"keyd.key", CS_OPTION_PATH, NULL, 0, 0, 0,
     "Private key file of the key daemon (role keyd). Required, except by a signer that has "
     "keyd.socket."},
    {"keyd.state_directory", CS_OPTION_PATH, NULL, 0, 0, 0,
     "Writable directory in which the key daemon counts signatures for hourly limits and records a "
     "rejected PIN. Default: the directory of the PIN file."},
    PKCS11_TOKEN_OPTIONS,
    SOFTKEYS_OPTIONS(" (LABEL.pem)"),
    PKCS11_ACCESS_OPTIONS(" After an incorrect PIN, the signer does not try again until you run "
                          "'countersign keys resume' (or 'countersign-keys resume' on the "
                          "signer's machine).",
                          " Only the key daemon reads the file."),
    {NULL, CS_OPTION_TEXT, NULL, 0, 0, 0, NULL}};

static const struct cs_option service[] = {
    {"pool", CS_OPTION_TEXT, "default", 0, 0, 0, "Signer pool that this key daemon signs for."},
    {"keyd.socket", CS_OPTION_PATH, NULL, 0, 0, CS_OPTION_REQUIRED,
     "Unix socket on which the key daemon listens. Only the key daemon's user should be able to "
     "write to its directory."},
    {"keyd.worker_user", CS_OPTION_TEXT, NULL, 0, 0, CS_OPTION_REQUIRED,
     "Name or uid of the signer's user. The key daemon accepts requests from no other user."},
    {"keyd.spool", CS_OPTION_PATH, NULL, 0, 0, 0,
     "Directory for the key daemon's temporary copies of artifacts. Default: "
     "keyd.state_directory."},
    {"trust.root", CS_OPTION_PATH, NULL, 0, 0, CS_OPTION_REQUIRED,
     "The trust root file (root.pub)."},
    {"trust.registry", CS_OPTION_PATH, NULL, 0, 0, CS_OPTION_REQUIRED,
     "The trust registry file (registry.bin)."},
    {"service.instance", CS_OPTION_TEXT, NULL, 0, 0, CS_OPTION_UNIQUE,
     "Name of this instance; it need not be unique. If not set, the host name and process ID are "
     "used."},
    {NULL, CS_OPTION_TEXT, NULL, 0, 0, 0, NULL}};

const struct cs_option *const signer_options[] = {own,
                                                  key_store,
                                                  cs_options_common,
                                                  cs_options_kafka,
                                                  cs_options_topics,
                                                  cs_options_trust,
                                                  cs_options_blob,
                                                  NULL};

const struct cs_option *const keyd_service_options[] = {service, key_store, cs_options_common,
                                                        NULL};
