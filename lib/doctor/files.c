/* Checks the configuration files and the files that they name; see checks.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "doctor/checks.h"

#include "base/file.h"

#include <errno.h>
#include <fcntl.h>
#include <openssl/pem.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

enum { WARNING_DAYS = 30, DAY_S = 86400 };

enum file_kind { OTHER_PATH, PUBLIC_FILE, SECRET, CERTIFICATE, AUTHORITIES, REVOCATION_LIST };

/* Options are named consistently, so a new option is checked without a change here. */
static enum file_kind kind_of(const struct cs_option *row)
{
    static const struct {
        const char *ending;
        enum file_kind kind;
    } kinds[] = {{"certificate", CERTIFICATE},
                 {"ca_file", AUTHORITIES},
                 {"crl_file", REVOCATION_LIST},
                 {"key", SECRET},
                 {"password_file", SECRET},
                 {"passphrase_file", SECRET},
                 {"pin_file", SECRET},
                 {"secret_file", SECRET},
                 {"credentials_file", SECRET},
                 {"account_file", SECRET},
                 {"refresh_token_file", SECRET},
                 {"environment_file", PUBLIC_FILE},
                 {"identity_token_file", PUBLIC_FILE},
                 {"providers", PUBLIC_FILE}};
    const size_t length = strlen(row->name);
    for (size_t i = 0; row->type == CS_OPTION_PATH && i < sizeof(kinds) / sizeof(kinds[0]); i++) {
        const size_t n = strlen(kinds[i].ending);
        if (length >= n && strcmp(row->name + length - n, kinds[i].ending) == 0)
            return kinds[i].kind;
    }
    return OTHER_PATH;
}

static void check_common_file(struct cs_doctor *d, const struct cs_options *o)
{
    const char *common = cs_options_common_file(o);
    const char *line = cs_options_unknown_common(o);
    if (*line == '\0')
        cs_doctor_ok(d, "configuration", "the options are valid%s%s",
                     *common == '\0' ? "" : ", including ", common);
    while (*line != '\0') {
        const size_t length = strcspn(line, "\n");
        cs_doctor_report(d, "configuration", CS_DOCTOR_FAILED, "Correct or remove the option.",
                         "%.*s", (int)length, line);
        line += length + (line[length] != '\0');
    }
}

/* Returns false if it reported a problem. */
static bool check_access(struct cs_doctor *d, const struct cs_option *row, const char *path)
{
    struct stat st;
    CS_AUTO_FD fd = open(path, O_RDONLY | O_CLOEXEC);
    if (fd < 0 || fstat(fd, &st) != 0) {
        cs_doctor_report(d, "files", CS_DOCTOR_FAILED,
                         "Correct the path, or the owner and mode of the file and its directories.",
                         "%s: user %u cannot read %s: %s", row->name, (unsigned)geteuid(), path,
                         strerror(errno));
        return false;
    }
    if (kind_of(row) != SECRET || (st.st_mode & S_IRWXO) == 0)
        return true;
    cs_doctor_report(d, "files", CS_DOCTOR_WARNING, "Run chmod o= on the file.",
                     "%s: the mode of %s (%03o) gives all users access", row->name, path,
                     (unsigned)st.st_mode & 0777U);
    return false;
}

static int64_t seconds_until(const ASN1_TIME *time)
{
    int days = 0;
    int seconds = 0;
    return ASN1_TIME_diff(&days, &seconds, NULL, time) == 1 ? (int64_t)days * DAY_S + seconds : 0;
}

/* Returns false if the file has no entry with an expiration. A chain expires with its first
 * certificate. A bundle of CAs may keep expired ones, so it expires with its last. */
static bool read_expiry(const char *path, enum file_kind kind, int64_t *out_s)
{
    BIO *file = BIO_new_file(path, "r");
    STACK_OF(X509_INFO) *all = file == NULL ? NULL : PEM_X509_INFO_read_bio(file, NULL, NULL, NULL);
    bool found = false;
    for (int i = 0; i < sk_X509_INFO_num(all); i++) {
        const X509_INFO *entry = sk_X509_INFO_value(all, i);
        const ASN1_TIME *end = NULL;
        if (kind == REVOCATION_LIST && entry->crl != NULL)
            end = X509_CRL_get0_nextUpdate(entry->crl);
        else if (kind != REVOCATION_LIST && entry->x509 != NULL)
            end = X509_get0_notAfter(entry->x509);
        if (end == NULL)
            continue;
        const int64_t left = seconds_until(end);
        if (!found || (kind == AUTHORITIES ? left > *out_s : left < *out_s))
            *out_s = left;
        found = true;
    }
    sk_X509_INFO_pop_free(all, X509_INFO_free);
    BIO_free(file);
    return found;
}

struct expiry_summary {
    const char *first; /* the option whose certificate expires first; NULL: there is none */
    int64_t first_s;
    bool reported;
};

/* Revocation lists are often valid for only a few days, so they cause no early warning. */
static void check_expiry(struct cs_doctor *d, const struct cs_option *row, const char *path,
                         struct expiry_summary *summary)
{
    const enum file_kind kind = kind_of(row);
    int64_t left_s = 0;
    const bool found = read_expiry(path, kind, &left_s);
    if (kind == REVOCATION_LIST && (!found || left_s > 0))
        return;
    if (found && left_s >= (int64_t)WARNING_DAYS * DAY_S) {
        if (summary->first == NULL || left_s < summary->first_s) {
            summary->first = row->name;
            summary->first_s = left_s;
        }
        return;
    }
    summary->reported = true;
    if (!found)
        cs_doctor_report(d, "certificates", CS_DOCTOR_FAILED, "Save the certificate in PEM format.",
                         "%s: %s contains no certificate", row->name, path);
    else if (left_s <= 0)
        cs_doctor_report(d, "certificates", CS_DOCTOR_FAILED,
                         "Replace the file with a current one.", "%s: %s expired %lld days ago",
                         row->name, path, (long long)(-left_s / DAY_S));
    else
        cs_doctor_report(d, "certificates", CS_DOCTOR_WARNING, "Renew the certificate.",
                         "%s: %s expires in %lld days", row->name, path,
                         (long long)(left_s / DAY_S));
}

static void check_files(struct cs_doctor *d, const struct cs_options *o)
{
    const struct cs_option *row = NULL;
    struct expiry_summary expiry = {0};
    size_t files = 0;
    size_t passed = 0;
    check_common_file(d, o);
    for (size_t i = 0; (row = cs_options_row(o, i)) != NULL; i++) {
        const enum file_kind kind = kind_of(row);
        const char *path = cs_option_text(o, row->name);
        if (kind == OTHER_PATH || *path == '\0' || (row->flags & CS_OPTION_FORMER) != 0)
            continue;
        files++;
        if (!check_access(d, row, path))
            continue;
        passed++;
        if (kind != SECRET && kind != PUBLIC_FILE)
            check_expiry(d, row, path, &expiry);
    }
    if (passed == files)
        cs_doctor_ok(d, "files", "user %u can read all key, password and certificate files (%zu)",
                     (unsigned)geteuid(), files);
    if (!expiry.reported && expiry.first != NULL)
        cs_doctor_ok(d, "certificates", "the next to expire is %s, in %lld days", expiry.first,
                     (long long)(expiry.first_s / DAY_S));
}

const struct cs_doctor_check cs_check_files = {
    "files", "Check that the volumes with the configuration and the secrets respond.", check_files};
