/* Tests that the confined parser suggests an artifact configuration for a sample file.
 * SPDX-License-Identifier: Apache-2.0 */
#include "harness/harness.h"

#include "base/file.h"
#include "codec/field.h"
#include "inspect/children.h"

#include "proto/jobs.pb-c.h"
#include "proto/signer_internal.pb-c.h"

#include <cmocka.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>

static const Cs__Signer__SuggestAnswer *suggest(const char *path, struct cs_arena *a)
{
    Cs__Jobs__InspectionJob job = CS__JOBS__INSPECTION_JOB__INIT;
    Cs__Common__Artifact artifact = CS__COMMON__ARTIFACT__INIT;
    CS_AUTO_FD in = open(path, O_RDONLY | O_CLOEXEC);
    FILE *room = tmpfile();
    ProtobufCMessage *m = NULL;
    struct cs_err err = {0};
    assert_non_null(room);
    artifact.file_name = cs_field_text("sample.exe");
    job.artifact = &artifact;
    const struct child_question q = {.path = CS_BINARY_DIR "/bin/countersign-parser",
                                     .verb = "suggest",
                                     .in = in,
                                     .out = in, /* the trusted roots, which "suggest" never reads */
                                     .room = fileno(room),
                                     .message = &job.base,
                                     .answer = &cs__signer__suggest_answer__descriptor,
                                     .timeout_ms = 120000};
    const enum cs_rc rc = child_ask(&q, a, &m, &err);
    fclose(room);
    if (rc != CS_OK)
        fail_msg("%s", err.msg);
    return (const Cs__Signer__SuggestAnswer *)m;
}

static void suggests_signing_a_program(void **state)
{
    (void)state;
    CS_AUTO(cs_arena) a = cs_arena_new(1 << 20);
    const Cs__Signer__SuggestAnswer *answer =
        suggest("/usr/lib/systemd/boot/efi/systemd-bootx64.efi", a);
    assert_null(answer->failure);
    const char *xml = cs_arena_strndup(a, (const char *)answer->configuration_xml.data,
                                       answer->configuration_xml.len);
    assert_non_null(strstr(xml, "<pe-file"));
    assert_non_null(strstr(xml, "<authenticode-sign"));
}

static void rejects_a_text_file(void **state)
{
    (void)state;
    CS_AUTO(cs_arena) a = cs_arena_new(1 << 20);
    const Cs__Signer__SuggestAnswer *answer = suggest(CS_SOURCE_DIR "/LICENSE", a);
    assert_non_null(answer->failure);
    assert_string_equal(answer->failure->code, "suggest.format");
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(suggests_signing_a_program),
                                       cmocka_unit_test(rejects_a_text_file)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
