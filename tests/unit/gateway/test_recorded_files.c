/* Tests that a request's manifest and the signer's blobs are joined file by file.
 * SPDX-License-Identifier: Apache-2.0 */
#include "harness/harness.h"

#include "adapter/fsblob/fsblob.h"
#include "base/hex.h"
#include "codec/message.h"
#include "verify/recorded_files.h"

#include "proto/envelope.pb-c.h"
#include "proto/evidence.pb-c.h"
#include "proto/files.pb-c.h"
#include "proto/results.pb-c.h"
#include "proto/signer_internal.pb-c.h"

#include <cmocka.h>

#define TEXT(text) cs_field_text(text)
#define DATA(text) cs_field_data(cs_bytes_str(text))
#define MANIFEST "01234567890123456789012345678901"

/* No option is set, so the gateway has no audit log to read. */
const char *__wrap_cs_option_text(const struct cs_options *options, const char *name);
const char *__wrap_cs_option_text(const struct cs_options *options, const char *name)
{
    (void)options, (void)name;
    return "";
}

static struct gateway gateway;
static struct cs_arena *arena;
static struct cs_err err;

static struct cs_bytes packed(const ProtobufCMessage *m)
{
    struct cs_bytes bytes;
    assert_ok(cs_message_pack(m, arena, &bytes, &err), &err);
    return bytes;
}

static void put(const char *name, const ProtobufCMessage *m)
{
    assert_ok(cs_blob_put(gateway.blobs, name, packed(m), NULL, &err), &err);
}

/* An archive with two programs and a text file. */
static void put_manifest(void)
{
    static const char *const ids[] = {"0", "1", "2", "3"};
    Cs__Evidence__SigningOptions signing = CS__EVIDENCE__SIGNING_OPTIONS__INIT;
    Cs__Evidence__Manifest m = CS__EVIDENCE__MANIFEST__INIT;
    Cs__Evidence__ManifestItem items[4];
    Cs__Evidence__ManifestItem *list[4];
    char name[80] = "manifests/";
    for (size_t i = 0; i < 4; i++) {
        cs__evidence__manifest_item__init(list[i] = &items[i]);
        items[i].item_id = TEXT(ids[i]);
        items[i].container = TEXT(i == 0 ? "" : "0");
        items[i].signing = i == 1 || i == 2 ? &signing : NULL;
    }
    m.items = list;
    m.n_items = 4;
    cs_hex_encode(MANIFEST, 32, name + 10);
    put(name, &m.base);
}

/* One batch with the signatures of both programs, as every release since archives stores it. */
static void put_signatures(void)
{
    Cs__Results__ItemSignature first = CS__RESULTS__ITEM_SIGNATURE__INIT;
    Cs__Results__ItemSignature second = CS__RESULTS__ITEM_SIGNATURE__INIT;
    Cs__Results__JobSignatures job = CS__RESULTS__JOB_SIGNATURES__INIT;
    Cs__Results__SignatureMade made = CS__RESULTS__SIGNATURE_MADE__INIT;
    Cs__Envelope__Envelope envelope = CS__ENVELOPE__ENVELOPE__INIT;
    Cs__Envelope__Signature seal = CS__ENVELOPE__SIGNATURE__INIT;
    Cs__Signer__KeydAnswer stored = CS__SIGNER__KEYD_ANSWER__INIT;
    first.item_id = TEXT("1");
    first.signature_sha256 = DATA("signature 1");
    second.item_id = TEXT("2");
    second.signature_sha256 = DATA("signature 2");
    job.request_id = TEXT("request");
    job.items = (Cs__Results__ItemSignature *[]){&first, &second};
    job.n_items = 2;
    made.jobs = (Cs__Results__JobSignatures *[]){&job};
    made.n_jobs = 1;
    seal.key_id = TEXT("0123456789abcdef");
    seal.sig = DATA(MANIFEST MANIFEST);
    seal.tree_size = 1;
    envelope.payload = cs_field_data(packed(&made.base));
    envelope.payload_type = TEXT("cs.results.SignatureMade");
    envelope.signatures = (Cs__Envelope__Signature *[]){&seal};
    envelope.n_signatures = 1;
    stored.made = cs_field_data(packed(&envelope.base));
    stored.digests = (ProtobufCBinaryData[]){DATA("digest 1"), DATA("digest 2")};
    stored.n_digests = 2;
    put("signatures/job-1", &stored.base);
}

static void put_signed_files(void)
{
    Cs__Files__SignedFile file = CS__FILES__SIGNED_FILE__INIT;
    Cs__Files__SignedFiles list = CS__FILES__SIGNED_FILES__INIT;
    file.item_id = TEXT("2");
    file.sha256 = DATA("signed 2");
    list.artifact_sha256 = DATA("signed archive");
    list.files = (Cs__Files__SignedFile *[]){&file};
    list.n_files = 1;
    put("signatures/job-files", &list.base);
}

static enum cs_rc load(struct recorded_files *out)
{
    Cs__Common__Artifact input = CS__COMMON__ARTIFACT__INIT;
    Cs__Common__Artifact output = CS__COMMON__ARTIFACT__INIT;
    Cs__Commands__RequestSubmitted request = CS__COMMANDS__REQUEST_SUBMITTED__INIT;
    Cs__Store__RequestRecord r = CS__STORE__REQUEST_RECORD__INIT;
    input.sha256 = DATA("archive");
    output.sha256 = DATA("signed archive");
    request.artifact = &input;
    r.request_id = TEXT("request");
    r.job_id = TEXT("job");
    r.state = CS__EVENTS__STATE__STATE_COMPLETED;
    r.manifest_sha256 = DATA(MANIFEST);
    r.signed_artifact = &output;
    const struct found_request f = {.r = &r, .request = &request};
    return recorded_files_load(&gateway, &f, arena, out, &err);
}

static void joins_manifest_signatures_and_signed_hashes(void **state)
{
    char directory[200];
    struct recorded_files files;
    (void)state;
    harness_tmpdir(directory, sizeof(directory));
    arena = cs_arena_new(1 << 20);
    assert_ok(cs_blobs_open(directory, &gateway.blobs, &err), &err);
    assert_int_equal(load(&files), CS_RETRY); /* an empty store may be an unmounted one */

    put_manifest();
    put_signatures();
    assert_ok(load(&files), &err);
    assert_int_equal(files.n, 4);
    assert_int_equal(files.of[0].role, FILE_CONTAINER);
    assert_true(cs_bytes_eq(files.of[0].signed_sha256, cs_bytes_str("signed archive")));
    assert_true(cs_bytes_eq(files.of[2].signatures->digest, cs_bytes_str("digest 2")));
    assert_true(cs_bytes_eq(files.of[2].signatures->sha256, cs_bytes_str("signature 2")));
    assert_int_equal(files.of[2].signed_sha256.len, 0);
    assert_int_equal(files.of[3].role, FILE_UNCHANGED);
    assert_null(files.of[3].signatures);

    put_signed_files();
    assert_ok(load(&files), &err);
    assert_true(cs_bytes_eq(files.of[2].signed_sha256, cs_bytes_str("signed 2")));
    cs_blobs_close(gateway.blobs);
    cs_arena_free(arena);
    harness_tmpdir_remove(directory);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(joins_manifest_signatures_and_signed_hashes)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
