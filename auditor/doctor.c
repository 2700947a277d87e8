/* Checks the dependencies that only the auditor has; see doctor.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "doctor.h"

#include "base/str.h"
#include "doctor/checks.h"

#include <errno.h>
#include <limits.h>
#include <string.h>
#include <sys/statvfs.h>
#include <unistd.h>

enum { LOW_SPACE_MIB = 1024 };

static const char remedy[] = "Check log.directory, its mount and its owner.";

/* The auditor creates a missing log directory, so the nearest existing parent counts then. */
static void find_existing(char *path)
{
    while (access(path, F_OK) != 0 && errno == ENOENT) {
        char *slash = strrchr(path, '/');
        if (slash == NULL || slash == path) {
            memcpy(path, slash == NULL ? "." : "/", 2);
            return;
        }
        *slash = '\0';
    }
}

/* The log itself is not opened, because that needs the running auditor's lock. */
static void check_log_directory(struct cs_doctor *d, const struct cs_options *o)
{
    const char *directory = cs_option_text(o, "log.directory");
    char existing[PATH_MAX];
    struct statvfs volume;
    cs_str_cut(existing, sizeof(existing), directory);
    find_existing(existing);
    if (access(existing, R_OK | W_OK | X_OK) != 0 || statvfs(existing, &volume) != 0) {
        cs_doctor_report(d, "audit_log", CS_DOCTOR_FAILED, remedy, "cannot write to %s: %s",
                         existing, strerror(errno));
        return;
    }
    const unsigned long long free_mib = (unsigned long long)volume.f_bavail * volume.f_frsize >> 20;
    if (strcmp(existing, directory) != 0)
        cs_doctor_report(d, "audit_log", CS_DOCTOR_WARNING,
                         "Unless the installation is new, mount or restore it before the auditor "
                         "starts.",
                         "%s does not exist", directory);
    else
        cs_doctor_report(d, "audit_log",
                         free_mib == 0              ? CS_DOCTOR_FAILED
                         : free_mib < LOW_SPACE_MIB ? CS_DOCTOR_WARNING
                                                    : CS_DOCTOR_OK,
                         "Enlarge the volume.", "%s is writable and has %llu MiB free", directory,
                         free_mib);
}

static const struct cs_doctor_check log_directory = {"audit_log", remedy, check_log_directory};

const struct cs_doctor_check *const auditor_doctor[] = {
    &cs_check_files, &cs_check_registry, &cs_check_kafka,     &cs_check_acls,
    &cs_check_store, &log_directory,     &cs_check_readiness, NULL};
