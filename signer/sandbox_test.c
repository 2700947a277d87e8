/* Runs a child program on a built-in sample; see sandbox_test.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sandbox_test.h"

#include "base/file.h"
#include "codec/field.h"
#include "crypto/hash.h"
#include "inspect/children.h"

#include "proto/signer_internal.pb-c.h"

#include <sys/mman.h>

enum { CHILD_TIMEOUT_MS = 20000, ARENA = 1 << 20 };

/* Uses a new fork server, as a job does after a child has crashed. */
static enum cs_rc run_child(const char *path, struct cs_err *err)
{
    static const char input[] = "Countersign self-test";
    const Cs__Signer__DigestRequest request = CS__SIGNER__DIGEST_REQUEST__INIT;
    struct ProtobufCMessage *answer = NULL;
    uint8_t sha256[CS_SHA256_SIZE];
    CS_CLEANUP(cs_fork_server_end) struct cs_fork_server nursery = {0};
    CS_AUTO(cs_arena) a = cs_arena_new(ARENA);
    CS_AUTO_FD in = memfd_create("self-test", MFD_CLOEXEC);
    if (a == NULL || in < 0)
        return cs_file_failed("sandbox.unavailable", "creating the test input", err);
    CS_TRY(cs_fd_write_all(in, input, sizeof(input), err));
    const struct child_question q = {.path = path,
                                     .nursery = &nursery,
                                     .verb = "self-test",
                                     .in = in,
                                     .out = -1,
                                     .message = &request.base,
                                     .answer = &cs__signer__digested_item__descriptor,
                                     .timeout_ms = CHILD_TIMEOUT_MS};
    CS_TRY(child_ask(&q, a, &answer, err));
    cs_sha256(input, sizeof(input), sha256);
    if (!cs_bytes_eq(cs_bytes(sha256, sizeof(sha256)),
                     cs_field_bytes(&((const Cs__Signer__DigestedItem *)answer)->sha256)))
        return cs_err_set(err, CS_RETRY, "it returned an incorrect digest");
    return CS_OK;
}

enum cs_rc sandbox_test(const char *path, struct cs_err *err)
{
    struct cs_err why = {0};
    if (run_child(path, &why) == CS_OK)
        return CS_OK;
    return cs_err_code(err, CS_RETRY, "sandbox.unavailable",
                       "%s fails the signer's self-test: %.150s. Check that it is "
                       "installed, and that the service may call seccomp, "
                       "landlock_create_ruleset and landlock_restrict_self",
                       path, why.msg);
}
