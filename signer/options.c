/* What can be set on a signer; docs/reference/configuration.md is printed from this.
 * SPDX-License-Identifier: Apache-2.0 */
#include "options.h"

static const struct cs_option own[] = {
    {"pool", CS_OPTION_TEXT, "default", 0, 0, 0, "The pool whose jobs this signer takes."},
    {"lanes", CS_OPTION_TEXT, "fast,normal,bulk", 0, 0, 0,
     "Lanes it serves, in order of preference; an empty list leaves inspections only."},
    {"inspections", CS_OPTION_BOOLEAN, "true", 0, 0, 0, "Whether it inspects artifacts too."},
    {"concurrency", CS_OPTION_INTEGER, "4", 1, 64, 0,
     "Files in hand at the same time. Hash requests do not count: they have threads of their own."},
    {"files.give_way", CS_OPTION_DURATION, "100ms", 0, 1000, 0,
     "While hash requests come, files leave one processor to them, and two when they come without "
     "a "
     "pause; but a file is begun this often. 0: files do not give way."},
    {"signer.trusted_roots", CS_OPTION_PATH, NULL, 0, 0, 0,
     "Whose existing signatures are trusted: a file or a folder of root certificates (PEM or DER), "
     "read again when it changes. The system's without it."},
    {"retry.delay", CS_OPTION_DURATION, "1s", 100, 30000, 0,
     "How long a job that has to wait waits the first time; twice as long each time after that, 30 "
     "s at most."},
    {"keyd.key", CS_OPTION_PATH, NULL, 0, 0, CS_OPTION_REQUIRED,
     "Private key file of the key daemon (role keyd), read by countersign-keyd only."},
    {"keyd.processes", CS_OPTION_INTEGER, "1", 1, 16, 0,
     "Key daemons of this signer, each with a session of its own: more than one keeps several "
     "operations of the token in flight, also for the files of one archive, and a long file holds "
     "up nobody else."},
    {"keyd.timeout", CS_OPTION_DURATION, "60s", 1000, 600000, 0,
     "How long the key daemon and its token may take for one use of a key (reading the artifact "
     "comes on top); then the daemon is ended and started again, and the job waits."},
    {"pkcs11.module", CS_OPTION_PATH, NULL, 0, 0, 0, "The token's PKCS #11 module."},
    {"pkcs11.token", CS_OPTION_TEXT, NULL, 0, 0, 0, "The token's label."},
    {"softkeys.directory", CS_OPTION_PATH, NULL, 0, 0, 0,
     "For trials, instead of a token: directory of encrypted key files (LABEL.pem)."},
    {"softkeys.passphrase_file", CS_OPTION_PATH, NULL, 0, 0, 0,
     "File with the passphrase that the key files are encrypted under."},
    {"pkcs11.pin_file", CS_OPTION_PATH, NULL, 0, 0, 0,
     "File with the token's PIN. After a wrong PIN nothing is tried again until "
     "'countersign keys resume' (or 'countersign-keys resume' beside it) says that it was "
     "corrected."},
    {"pkcs11.environment", CS_OPTION_TEXT, NULL, 0, 0, CS_OPTION_MASKED,
     "NAME=VALUE words that the module needs, such as SOFTHSM2_CONF=/etc/softhsm2.conf. Put "
     "secrets into pkcs11.environment_file."},
    {"pkcs11.environment_file", CS_OPTION_PATH, NULL, 0, 0, 0,
     "File with environment variables for the module, one NAME=VALUE per line. Values may contain "
     "blanks and override those of pkcs11.environment. Only the key daemon reads the file."},
    {"tsa.urls", CS_OPTION_TEXT, NULL, 0, 0, CS_OPTION_REQUIRED,
     "Timestamp authorities (RFC 3161), first choice first, separated by blanks."},
    {"tsa.ca_file", CS_OPTION_PATH, NULL, 0, 0, CS_OPTION_REQUIRED,
     "PEM file of the roots that timestamps must chain to."},
    {"tsa.policy", CS_OPTION_TEXT, NULL, 0, 0, 0,
     "Timestamp policy (an object id) that is asked for; answers under another one are refused. "
     "Empty: the authority's own."},
    {"tsa.tls_ca_file", CS_OPTION_PATH, NULL, 0, 0, 0,
     "PEM file of the authorities that the https servers' certificates may come from; the system's "
     "without it."},
    {"tsa.tls_crl_file", CS_OPTION_PATH, NULL, 0, 0, 0,
     "PEM file of those authorities' revocation lists."},
    {"tsa.tls_certificate", CS_OPTION_PATH, NULL, 0, 0, 0,
     "PEM file of our certificate, for a timestamp server that asks for one."},
    {"tsa.tls_key", CS_OPTION_PATH, NULL, 0, 0, 0, "PEM file of its private key."},
    {"tsa.allow_plain", CS_OPTION_BOOLEAN, NULL, 0, 0, 0,
     "http to other machines: true if that is meant, false refuses it. Unless it is set it is "
     "used, "
     "with a warning in the log. What comes back is signed and verified all the same."},
    {"tsa.timeout", CS_OPTION_DURATION, "10s", 100, 120000, 0,
     "How long one timestamp authority may take."},
    {"tsa.parallel", CS_OPTION_INTEGER, "8", 1, 64, 0,
     "Timestamps that this signer asks one authority for at the same time."},
    {"tsa.per_second", CS_OPTION_INTEGER, "0", 0, 10000, 0,
     "Timestamps that this signer asks one authority for in a second; 0: any number. Public "
     "authorities may throttle: then the next one of tsa.urls has to help out."},
    {NULL, CS_OPTION_TEXT, NULL, 0, 0, 0, NULL}};

const struct cs_option *const signer_options[] = {
    own, cs_options_common, cs_options_kafka, cs_options_topics, cs_options_trust, cs_options_blob,
    NULL};
