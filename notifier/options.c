/* What can be set on a notifier; docs/reference/configuration.md is printed from this.
 * SPDX-License-Identifier: Apache-2.0 */
#include "notifier.h"

static const struct cs_option own[] = {
    {"smtp.url", CS_OPTION_TEXT, NULL, 0, 0, CS_OPTION_REQUIRED,
     "The mail relay: smtp://host:25 (with STARTTLS) or smtps://host:465."},
    {"smtp.user", CS_OPTION_TEXT, NULL, 0, 0, 0, "User name at the relay."},
    {"smtp.password", CS_OPTION_TEXT, NULL, 0, 0, CS_OPTION_SECRET, "Password at the relay."},
    {"smtp.ca_file", CS_OPTION_PATH, NULL, 0, 0, 0,
     "PEM file of the authorities that the relay's certificate may come from."},
    {"smtp.crl_file", CS_OPTION_PATH, NULL, 0, 0, 0,
     "PEM file of those authorities' revocation lists."},
    {"smtp.certificate", CS_OPTION_PATH, NULL, 0, 0, 0,
     "PEM file of our certificate, for a relay that asks for one."},
    {"smtp.key", CS_OPTION_PATH, NULL, 0, 0, 0, "PEM file of its private key."},
    {"smtp.allow_plain", CS_OPTION_BOOLEAN, "false", 0, 0, 0,
     "Development only: a relay without TLS, or one on this machine whatever its certificate is. "
     "The "
     "codes in the mails are readable on the way."},
    {"smtp.from", CS_OPTION_TEXT, NULL, 0, 0, CS_OPTION_REQUIRED,
     "Sender of the mails, like Countersign <countersign@example.com>."},
    {"secret_file", CS_OPTION_PATH, NULL, 0, 0, CS_OPTION_REQUIRED,
     "32 secret bytes that tokens and codes are derived from (notifier.secret)."},
    {"public_url", CS_OPTION_TEXT, NULL, 0, 0, CS_OPTION_REQUIRED,
     "How people reach the gateway; the links in the mails are made from it, and its host is our "
     "name "
     "for the relay (EHLO)."},
    {"notices.after", CS_OPTION_DURATION, "1h", 100, INT64_C(604800000), 0,
     "How long requests wait for something that somebody has to mend before administrators are "
     "mailed."},
    {"webhook.networks", CS_OPTION_TEXT, "", 0, 0, 0,
     "Networks that webhooks may reach although their addresses are not public, like 10.1.0.0/16, "
     "fd12::/32."},
    {"webhook.ca_file", CS_OPTION_PATH, NULL, 0, 0, 0,
     "PEM file of authorities that receivers' certificates may come from, beside the system's."},
    {"webhook.timeout", CS_OPTION_DURATION, "15s", 100, 30000, 0,
     "How long one attempt to send a webhook may take."},
    {"webhook.allow_plain", CS_OPTION_BOOLEAN, "false", 0, 0, 0,
     "Development only: webhooks to http:// addresses of this machine, where webhook.networks has "
     "them."},
    {NULL, CS_OPTION_TEXT, NULL, 0, 0, 0, NULL}};

const struct cs_option *const notifier_options[] = {own,
                                                    cs_options_common,
                                                    cs_options_kafka,
                                                    cs_options_topics,
                                                    cs_options_mariadb,
                                                    cs_options_trust,
                                                    cs_options_blob,
                                                    NULL};
