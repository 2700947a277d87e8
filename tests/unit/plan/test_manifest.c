/* Tests the manifest of a single PE file, including restrictions and the verification of existing
 * signatures before signing.
 * SPDX-License-Identifier: Apache-2.0 */
#include "codec/field.h"
#include "harness/harness.h"
#include "unit/format/signing.h"

#include "base/clock.h"
#include "base/file.h"
#include "codec/message.h"
#include "format/format.h"
#include "plan/plan.h"

#include "proto/evidence.pb-c.h"

#include <cmocka.h>
#include <fcntl.h>
#include <openssl/x509.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

static const char real_pe[] = "/usr/lib/systemd/boot/efi/systemd-bootx64.efi";

#define CONFIGURATION(attributes, directives)                                                      \
    "<artifact-configuration xmlns=\"http://signpath.io/artifact-configuration/v1\">"              \
    "<parameters><parameter name=\"v\" default-value=\"1\"/></parameters>"                         \
    "<pe-file " attributes ">" directives "</pe-file></artifact-configuration>"

static enum cs_rc make_under(const struct cs_roots *roots, const char *path, const char *xml,
                             const char *v, struct cs_arena *a, const Cs__Evidence__Manifest **out,
                             struct cs_err *err)
{
    union {
        const char *in;
        uint8_t *out;
    } u = {.in = xml};
    Cs__Jobs__InspectionJob job = CS__JOBS__INSPECTION_JOB__INIT;
    Cs__Common__Artifact artifact = CS__COMMON__ARTIFACT__INIT;
    Cs__Common__KeyValue parameter = CS__COMMON__KEY_VALUE__INIT;
    Cs__Common__KeyValue *parameters[] = {&parameter};
    struct cs_bytes bytes = {0};
    struct ProtobufCMessage *m = NULL;
    CS_AUTO_FD fd = open(path, O_RDONLY);
    assert_true(fd >= 0);
    parameter.key = cs_field_text("v");
    parameter.value = cs_field_text(v);
    artifact.file_name = cs_field_text("boot.efi");
    job.artifact = &artifact;
    job.request_id = cs_field_text("r-1");
    job.configuration_xml = (ProtobufCBinaryData){.data = u.out, .len = strlen(xml)};
    job.certificate_id = cs_field_text("cert-1");
    job.certificate_name = cs_field_text("Release");
    job.parameters = parameters;
    job.n_parameters = v == NULL ? 0 : 1;
    const struct cs_plan plan = {
        .artifact = CS_WHOLE(fd), .job = &job, .roots = roots, .room = CS_SPOOL(-1)};
    const enum cs_rc rc = cs_plan_make(&plan, a, &bytes, err);
    if (rc == CS_OK) {
        assert_ok(cs_message_unpack(&cs__evidence__manifest__descriptor, bytes, a, &m, err), err);
        *out = (const Cs__Evidence__Manifest *)m;
    }
    return rc;
}

static enum cs_rc make(const char *path, const char *xml, const char *v, struct cs_arena *a,
                       const Cs__Evidence__Manifest **out, struct cs_err *err)
{
    return make_under(NULL, path, xml, v, a, out, err);
}

static void manifest_has_signing_options(void **state)
{
    (void)state;
    struct cs_err err = {0};
    const Cs__Evidence__Manifest *m = NULL;
    CS_AUTO(cs_arena) a = cs_arena_new(1 << 20);
    assert_ok(make(real_pe,
                   CONFIGURATION("", "<authenticode-sign hash-algorithm=\"sha384\" "
                                     "description=\"Boot ${v}\" description-url=\"https://e.org\" "
                                     "append=\"true\"/>"),
                   "7", a, &m, &err),
              &err);
    assert_int_equal(m->n_items, 1);
    const Cs__Evidence__ManifestItem *it = m->items[0];
    assert_string_equal(it->path, "boot.efi");
    assert_string_equal(it->machine, "x86-64");
    assert_int_equal(it->n_digests, 1);
    assert_string_equal(it->digests[0]->algorithm, "sha384");
    assert_int_equal(it->digests[0]->digest.len, 48);
    assert_string_equal(it->signing->description, "Boot 7");
    assert_string_equal(it->signing->description_url, "https://e.org");
    assert_true(it->signing->append);
    assert_string_equal(it->signing->certificate_id, "cert-1");
}

static void description_defaults_to_file_name(void **state)
{
    (void)state;
    struct cs_err err = {0};
    const Cs__Evidence__Manifest *m = NULL;
    CS_AUTO(cs_arena) a = cs_arena_new(1 << 20);
    assert_ok(make(real_pe, CONFIGURATION("", "<authenticode-sign/>"), NULL, a, &m, &err), &err);
    assert_string_equal(m->items[0]->signing->description, "boot.efi");
    assert_string_equal(m->items[0]->digests[0]->algorithm, "sha256");
}

/* systemd-boot has no version resource, so every restriction fails. */
static void rejects_restriction_mismatch(void **state)
{
    (void)state;
    static const char *const rows[][2] = {
        {CONFIGURATION("product-name=\"Boot\"", "<authenticode-sign/>"), "product-name=\"Boot\""},
        {CONFIGURATION("product-version=\"1.${v}\"", "<authenticode-sign/>"),
         "product-version=\"1.9\""},
        {CONFIGURATION("file-version=\"2\"", "<authenticode-sign/>"), "file-version=\"2\""},
        {CONFIGURATION("company-name=\"C\"", "<authenticode-sign/>"), "company-name=\"C\""},
        {CONFIGURATION("copyright=\"me\"", "<authenticode-sign/>"), "copyright=\"me\""},
        {CONFIGURATION("original-filename=\"x.exe\"", "<authenticode-sign/>"),
         "original-filename=\"x.exe\""},
    };
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        struct cs_err err = {0};
        const Cs__Evidence__Manifest *m = NULL;
        CS_AUTO(cs_arena) a = cs_arena_new(1 << 20);
        assert_rc(CS_INVALID, make(real_pe, rows[i][0], "9", a, &m, &err));
        assert_string_equal(err.code, "restriction.mismatch");
        if (strstr(err.msg, rows[i][1]) == NULL || strstr(err.msg, "the file has none") == NULL)
            fail_msg("%s: %s", rows[i][1], err.msg);
    }
}

static void root_path_must_match_file_name(void **state)
{
    (void)state;
    struct cs_err err = {0};
    const Cs__Evidence__Manifest *m = NULL;
    CS_AUTO(cs_arena) a = cs_arena_new(1 << 20);
    assert_ok(
        make(real_pe, CONFIGURATION("path=\"BOOT.*\"", "<authenticode-sign/>"), NULL, a, &m, &err),
        &err);
    assert_rc(CS_INVALID, make(real_pe, CONFIGURATION("path=\"*.exe\"", "<authenticode-sign/>"),
                               NULL, a, &m, &err));
    assert_string_equal(err.code, "artifact_configuration.no_match");
}

#define VERIFY_FIRST CONFIGURATION("", "<authenticode-verify/><authenticode-sign/>")

/* The self-signed certificate of these tests is its own root. */
static struct cs_roots own_root(const struct ctx *c)
{
    static struct cs_root root;
    static unsigned char subject[100];
    const unsigned char *p = c->cert[0];
    unsigned char *to = subject;
    X509 *x = d2i_X509(NULL, &p, (long)c->cert_len[0]);
    assert_in_range(i2d_X509_NAME(X509_get_subject_name(x), NULL), 1, sizeof(subject));
    root.certificate = cs_bytes(c->cert[0], c->cert_len[0]);
    root.subject = cs_bytes(subject, (size_t)i2d_X509_NAME(X509_get_subject_name(x), &to));
    X509_free(x);
    return (struct cs_roots){.code = &root, .n_code = 1, .now_ms = cs_now_ms()};
}

static void verify_requires_valid_signature(void **state)
{
    const struct ctx *c = *state;
    const struct cs_roots roots = own_root(c);
    struct cs_err err = {0};
    const Cs__Evidence__Manifest *m = NULL;
    struct cs_format_digest digest;
    char once[300];
    char bad[300];
    CS_AUTO_BUF bytes = CS_BUF_INIT(64 << 20);
    CS_AUTO(cs_arena) a = cs_arena_new(1 << 20);
    path_in(c, "once.efi", once);
    path_in(c, "bad.efi", bad);
    assert_rc(CS_INVALID, make_under(&roots, real_pe, VERIFY_FIRST, NULL, a, &m, &err));
    assert_string_equal(err.code, "signature.missing");
    sign_file(c, real_pe, once, &(struct job){0, "sha256", false}, &digest);
    assert_ok(make_under(&roots, once, VERIFY_FIRST, NULL, a, &m, &err), &err);
    assert_int_equal(m->items[0]->n_signers, 1);
    assert_true(m->items[0]->signers[0]->valid);
    assert_memory_equal(m->items[0]->digests[0]->digest.data, digest.bytes, 32);
    assert_ok(cs_file_read(once, &bytes, &err), &err);
    bytes.ptr[4096] ^= 1;
    assert_ok(cs_file_write_atomic(bad, bytes.ptr, bytes.len, 0600, &err), &err);
    assert_rc(CS_INVALID, make_under(&roots, bad, VERIFY_FIRST, NULL, a, &m, &err));
    assert_string_equal(err.code, "signature.invalid");
    assert_non_null(strstr(err.msg, "CN=Countersign test"));
    /* Without authenticode-verify, the broken signature is only reported. */
    assert_ok(make(bad, CONFIGURATION("", "<authenticode-sign/>"), NULL, a, &m, &err), &err);
    assert_false(m->items[0]->signers[0]->valid);
}

/* The name alone proves nothing, because anyone can create a certificate with any subject. */
static void verify_requires_trusted_root(void **state)
{
    const struct ctx *c = *state;
    const struct cs_roots roots = own_root(c);
    struct cs_err err = {0};
    const Cs__Evidence__Manifest *m = NULL;
    struct cs_format_digest digest;
    char path[300];
    CS_AUTO(cs_arena) a = cs_arena_new(1 << 20);
    path_in(c, "by-another.efi", path);
    sign_file(c, real_pe, path, &(struct job){1, "sha256", false}, &digest);
    assert_rc(CS_INVALID, make_under(&roots, path, VERIFY_FIRST, NULL, a, &m, &err));
    assert_string_equal(err.code, "signature.not_trusted");
    assert_non_null(strstr(err.msg, "CN=Countersign test is intact, but not trusted"));
    assert_non_null(strstr(err.msg, "signer.trusted_roots"));
    const char sign_only[] = CONFIGURATION("", "<authenticode-sign/>");
    assert_ok(make_under(&roots, path, sign_only, NULL, a, &m, &err), &err);
    const Cs__Evidence__ExistingSigner *s = m->items[0]->signers[0];
    assert_true(s->valid);
    assert_int_equal(s->trust, CS__EVIDENCE__EXISTING_SIGNER__TRUST__NOT_TRUSTED);
    assert_string_equal(s->root, "");
    assert_string_equal(s->hash, "sha256");
    path_in(c, "by-us.efi", path);
    sign_file(c, real_pe, path, &(struct job){0, "sha256", false}, &digest);
    assert_ok(make_under(&roots, path, sign_only, NULL, a, &m, &err), &err);
    assert_int_equal(m->items[0]->signers[0]->trust, CS__EVIDENCE__EXISTING_SIGNER__TRUST__TRUSTED);
    assert_string_equal(m->items[0]->signers[0]->root, "CN=Countersign test");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(manifest_has_signing_options),
        cmocka_unit_test(description_defaults_to_file_name),
        cmocka_unit_test(rejects_restriction_mismatch),
        cmocka_unit_test(root_path_must_match_file_name),
        cmocka_unit_test(verify_requires_valid_signature),
        cmocka_unit_test(verify_requires_trusted_root),
    };
    return cmocka_run_group_tests(tests, signing_setup, signing_teardown);
}
