/* Checks the dependencies that only the notifier has; see doctor.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "doctor.h"

#include "adapter/smtp/smtp.h"
#include "core/secrets.h"
#include "doctor/checks.h"
#include "mail/sender.h"

#include <sys/stat.h>

static const char relay_remedy[] =
    "Check that the mail relay runs, and check smtp.url, its TLS settings and the login.";

static void check_mail(struct cs_doctor *d, const struct cs_options *o)
{
    const char *url = cs_option_text(o, "smtp.url");
    const char *secret = cs_option_text(o, "secret_file");
    CS_AUTO(cs_smtp) smtp = NULL;
    struct cs_err err = {0};
    struct stat st;
    if (stat(secret, &st) == 0 && st.st_size != SECRETS_KEY)
        cs_doctor_report(d, "files", CS_DOCTOR_FAILED, "Copy the file of the other notifiers.",
                         "secret_file: %s has %lld bytes instead of %d", secret,
                         (long long)st.st_size, SECRETS_KEY);
    if (sender_open_smtp(o, "", &smtp, &err) != CS_OK || cs_smtp_probe(smtp, &err) != CS_OK)
        cs_doctor_fail(d, "mail", &err, relay_remedy);
    else
        cs_doctor_ok(d, "mail", "%s accepts the %s (no mail was sent)", url,
                     cs_option_text(o, "smtp.user")[0] == '\0' ? "connection" : "login");
}

static const struct cs_doctor_check mail = {"mail", relay_remedy, check_mail};

const struct cs_doctor_check *const notifier_doctor[] = {&cs_check_files,
                                                         &cs_check_registry,
                                                         &cs_check_kafka,
                                                         &cs_check_acls,
                                                         &cs_check_database,
                                                         &cs_check_store,
                                                         &mail,
                                                         &cs_check_public_url,
                                                         &cs_check_readiness,
                                                         NULL};
