/* Runs app package checks for the Python tests. CERT is a DER certificate.
 *   msix_tool subject CERT                  print the subject as a manifest must have it
 *   msix_tool publisher CERT PUBLISHER      check that PUBLISHER matches the subject
 *   msix_tool verify CERT SIGNED SUBMITTED  check that only a SHA-256 signature was added
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/file.h"
#include "digest/digest.h"
#include "format/msix/publisher.h"

#include <fcntl.h>
#include <stdio.h>
#include <string.h>

enum { ROOM = 1 << 16 };

static enum cs_rc verify(struct cs_bytes leaf, const char *signed_file, const char *submitted,
                         struct cs_err *err)
{
    const struct cs_second_item item = {.format = "msix-file", .algorithm = "sha256"};
    struct cs_second_digest is;
    CS_AUTO_FD after = open(signed_file, O_RDONLY | O_CLOEXEC);
    CS_AUTO_FD before = open(submitted, O_RDONLY | O_CLOEXEC);
    CS_TRY(cs_second_read(CS_WHOLE(before), &item, 1, NULL, &is, err));
    const struct cs_second_signature s = {.directive = "authenticode-sign",
                                          .algorithm = "sha256",
                                          .digest = cs_bytes(is.image, is.image_len),
                                          .leaf = leaf};
    const struct cs_second_claim claim = {
        .items = &item, .n = 1, .signatures = &s, .n_signatures = 1};
    return cs_second_verify(CS_WHOLE(after), CS_WHOLE(before), &claim, NULL, NULL, err);
}

static enum cs_rc run(int argc, char **argv, struct cs_err *err)
{
    CS_AUTO_BUF leaf = CS_BUF_INIT(ROOM);
    CS_AUTO_BUF subject = CS_BUF_INIT(ROOM);
    if (argc < 3)
        return cs_err_set(err, CS_INVALID, "read the head of msix_tool.c");
    CS_TRY(cs_file_read(argv[2], &leaf, err));
    if (argc == 5 && strcmp(argv[1], "verify") == 0)
        return verify(cs_buf_view(&leaf), argv[3], argv[4], err);
    if (argc == 4 && strcmp(argv[1], "publisher") == 0)
        return cs_msix_publisher_check(argv[3], cs_buf_view(&leaf), err);
    CS_TRY(cs_msix_subject(cs_buf_view(&leaf), &subject, err));
    printf("%.*s", (int)subject.len, (const char *)subject.ptr);
    return CS_OK;
}

int main(int argc, char **argv)
{
    struct cs_err err = {0};
    if (run(argc, argv, &err) == CS_OK)
        return 0;
    fprintf(stderr, "%s: %s\n", err.code, err.msg);
    return 1;
}
