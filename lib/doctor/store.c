/* Checks the artifact store; see checks.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "doctor/checks.h"

#include "connections/blob_store.h"
#include "trust/installation.h"

#include <errno.h>
#include <string.h>
#include <unistd.h>

static const char remedy[] = "Check the blob options, and the mount or the bucket's credentials.";

static enum cs_blob_access access_of(const char *daemon)
{
    if (strcmp(daemon, "gateway") == 0 || strcmp(daemon, "signer") == 0)
        return CS_BLOBS_FILES;
    return strcmp(daemon, "scheduler") == 0 ? CS_BLOBS_WRITE : CS_BLOBS_READ;
}

static enum cs_rc open_store(const struct cs_doctor *d, const struct cs_options *o,
                             struct cs_blobs **out, struct cs_err *err)
{
    const char *directory = cs_option_text(o, "blob.directory");
    /* Opening the store would create a missing directory. */
    if (cs_option_text(o, "blob.s3.url")[0] == '\0' && *directory != '\0' &&
        access(directory, R_OK | X_OK) != 0)
        return cs_err_set(err, CS_RETRY, "cannot open the artifact store %s: %s", directory,
                          strerror(errno));
    return cs_connection_blobs(o, access_of(cs_doctor_daemon(d)), out, err);
}

static void check_store(struct cs_doctor *d, const struct cs_options *o)
{
    CS_AUTO(cs_blobs) blobs = NULL;
    char installation[CS_INSTALLATION_ID_TEXT];
    struct cs_err err = {0};
    if (cs_installation_id(cs_option_text(o, "trust.root"), installation, &err) != CS_OK)
        cs_doctor_report(d, "store", CS_DOCTOR_SKIPPED, NULL, "trust.root cannot be read");
    else if (open_store(d, o, &blobs, &err) != CS_OK ||
             cs_blobs_check(blobs, installation, &err) != CS_OK)
        cs_doctor_fail(d, "store", &err,
                       strcmp(err.code, "blob.not_mounted") == 0
                           ? "In a new installation, start a gateway first; it marks the store."
                           : remedy);
    else
        cs_doctor_ok(d, "store", "%s belongs to this installation and passes the self-test",
                     cs_blobs_location(blobs));
}

const struct cs_doctor_check cs_check_store = {"store", remedy, check_store};
