/* Builds raw signatures: the signature over a file's hash, exactly as the key returned it.
 * SPDX-License-Identifier: Apache-2.0 */
#include "internal.h"

enum cs_rc cs_raw_to_be_signed(const struct cs_detached *in, struct cs_buf *out, struct cs_err *err)
{
    (void)out; /* the digest itself is signed */
    return detached_check(in, err);
}

enum cs_rc cs_raw_build(const struct cs_detached *in, struct cs_bytes signature,
                        struct cs_bytes token, struct cs_buf *out, struct cs_err *err)
{
    CS_TRY(detached_check(in, err));
    CS_TRY(detached_no_token(token, err));
    return cs_buf_add(out, signature.ptr, signature.len, err);
}
