/* Keeps encrypted PFX files in the artifact store until a signer has imported them. They are in the
 * folder 'drafts', which backups leave out. Each is named by the id of its key request.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "adapter/fsblob/fsblob.h"

/* Stores an upload durably. */
enum cs_rc cs_pfx_upload_put(struct cs_blobs *b, const char *key_id, struct cs_bytes envelope,
                             struct cs_err *err) CS_MUST_CHECK;
/* Appends an upload to 'out'. Returns CS_NOT_FOUND if it is not in the store. */
enum cs_rc cs_pfx_upload_get(struct cs_blobs *b, const char *key_id, struct cs_buf *out,
                             struct cs_err *err) CS_MUST_CHECK;
/* Deletes an upload if it exists. A failure is only logged, because the sweep tries again. */
void cs_pfx_upload_delete(struct cs_blobs *b, const char *key_id);
/* Deletes the uploads that were stored before 'before_ms'. */
void cs_pfx_uploads_sweep(struct cs_blobs *b, int64_t before_ms);
