/* Finds the requests that wait for approval or for a signer although their certificate has been
 * revoked. The caller fails them at once, so that approvers do not decide in vain.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "txn/batch.h"

/* A list of certificate IDs or request IDs in the batch's arena. */
struct id_list {
    const char **ids;
    size_t n;
    bool more; /* the list may be incomplete */
};
/* Sets *out to the IDs of all revoked certificates. Returns CS_NOMEM or the database's error. */
enum cs_rc revoked_certificate_list(struct batch *b, struct id_list *out,
                                    struct cs_err *err) CS_MUST_CHECK;
/* Sets *out to the partition's requests that await approval or are queued and use one of the
 * certificates in 'r'. It lists at most 200 per certificate, and sets out->more if it reaches
 * that limit. Returns CS_NOMEM or the database's error. */
enum cs_rc revoked_certificate_requests(struct batch *b, const struct id_list *r, int partition,
                                        struct id_list *out, struct cs_err *err) CS_MUST_CHECK;
