/* Passes a key job to keyd, which generates or imports the key and signs the resulting events.
 * SPDX-License-Identifier: Apache-2.0 */
#include "codec/envelope.h"
#include "codec/field.h"
#include "crypto/pfx_envelope.h"
#include "worker_context.h"

#include "proto/commands.pb-c.h"
#include "proto/jobs.pb-c.h"

#include <string.h>

/* keyd verifies the request, and that the upload belongs to it. */
static bool is_import(struct hand *h, const Cs__Jobs__KeyJob *job)
{
    ProtobufCMessage *m = NULL;
    return cs_envelope_stored(cs_field_bytes(&job->request),
                              &cs__commands__key_requested__descriptor, h->arena, &m,
                              NULL) == CS_OK &&
           ((const Cs__Commands__KeyRequested *)m)->pfx_sha256.len > 0;
}

/* The store may not be mounted yet, so the job waits for a missing upload until its deadline. */
static enum cs_rc load_upload(struct hand *h, const char *key_id, struct cs_buf *out,
                              struct cs_err *err)
{
    const enum cs_rc rc = cs_pfx_upload_get(h->w->blobs, key_id, out, err);
    if (rc != CS_NOT_FOUND)
        return rc;
    return cs_err_code(err, CS_RETRY, "pfx.missing",
                       "the signer cannot find the uploaded PFX file; check that its "
                       "artifact store is the one that the gateway uses");
}

enum cs_rc key_run(struct hand *h, const struct cs_event *e, struct cs_err *err)
{
    const Cs__Jobs__KeyJob *job = (const Cs__Jobs__KeyJob *)e->message;
    CS_AUTO_BUF upload = CS_BUF_INIT(CS_PFX_ENVELOPE_MAX + 1);
    if (strcmp(job->header->aggregate_id, job->key_id) != 0)
        return cs_err_code(err, CS_INVALID, "job.key",
                           "the job's header refers to a different key");
    const bool imports = is_import(h, job);
    if (imports)
        CS_TRY(load_upload(h, job->key_id, &upload, err));
    const struct keyd_wanted wanted = {.key_id = job->key_id,
                                       .job_id = job->job_id,
                                       .request = cs_field_bytes(&job->request),
                                       .encrypted_pfx = cs_buf_view(&upload)};
    CS_TRY(keyd_client_make(h->w->keyd, &wanted, err));
    if (imports)
        cs_pfx_upload_delete(h->w->blobs, job->key_id);
    return CS_OK;
}
