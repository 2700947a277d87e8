/* Selects and opens the artifact store's adapter; see blob_store.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "connections/blob_store.h"

#include "adapter/fsblob/fsblob.h"
#include "adapter/s3blob/s3blob.h"
#include "trust/installation.h"

struct cs_s3_settings cs_connection_s3(const struct cs_options *o)
{
    return (struct cs_s3_settings){
        .url = cs_option_text(o, "blob.s3.url"),
        .bucket = cs_option_text(o, "blob.s3.bucket"),
        .prefix = cs_option_text(o, "blob.s3.prefix"),
        .region = cs_option_text(o, "blob.s3.region"),
        .path_style = cs_option_number(o, "blob.s3.path_style") != 0,
        .ca_file = cs_option_text(o, "blob.s3.ca_file"),
        .allow_plain = cs_option_number(o, "blob.s3.allow_plain") != 0,
        .credentials_file = cs_option_text(o, "blob.s3.credentials_file"),
        .role_arn = cs_option_text(o, "blob.s3.role_arn"),
        .web_identity_token_file = cs_option_text(o, "blob.s3.web_identity_token_file"),
        .sts_url = cs_option_text(o, "blob.s3.sts_url")};
}

static enum cs_rc open_s3(const struct cs_options *o, enum cs_blob_access access,
                          struct cs_blobs **out, struct cs_err *err)
{
    char installation[CS_INSTALLATION_ID_TEXT];
    const bool uses_spool = access == CS_BLOBS_FILES || access == CS_BLOBS_SIGNATURES;
    const struct cs_s3blob_options options = {.s3 = cs_connection_s3(o),
                                              .installation = installation,
                                              .spool =
                                                  uses_spool ? cs_option_text(o, "blob.spool") : "",
                                              .read_only = access == CS_BLOBS_READ,
                                              .reserves = access == CS_BLOBS_SIGNATURES};
    if (uses_spool && options.spool[0] == '\0')
        return cs_err_code(err, CS_INVALID, "blob.options",
                           "blob.s3.url requires blob.spool; set it to a local directory with room "
                           "for several copies of the largest artifact");
    CS_TRY(cs_installation_id(cs_option_text(o, "trust.root"), installation, err));
    return cs_s3blob_open(&options, out, err);
}

enum cs_rc cs_connection_blobs(const struct cs_options *o, enum cs_blob_access access,
                               struct cs_blobs **out, struct cs_err *err)
{
    const char *directory = cs_option_text(o, "blob.directory");
    if (cs_option_text(o, "blob.s3.url")[0] != '\0')
        return open_s3(o, access, out, err);
    if (directory[0] == '\0')
        return cs_err_code(err, CS_INVALID, "blob.options",
                           "no artifact store is configured; set blob.directory or blob.s3.url");
    return access == CS_BLOBS_SIGNATURES ? cs_blobs_attach(directory, out, err)
                                         : cs_blobs_open(directory, out, err);
}
