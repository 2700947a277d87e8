/* Fuzzes the verification of evidence bundles. The first byte selects raw bytes, changes to a valid
 * bundle, or changes to one of its signed events under the old signature. A chain that verifies
 * must state the same facts as the valid one. Run it with tests/fuzz/run.
 * SPDX-License-Identifier: Apache-2.0 */
#include "codec/message.h"
#include "evidence/evidence.h"
#include "fuzz/fuzz.h"
#include "unit/audit/story.h"

#include "proto/evidence.pb-c.h"

#include <assert.h>

#define REQUEST "99999999-9999-8999-8999-999999999999"

static struct story *story;
static struct cs_trust *trust;
static struct cs_bytes good;
static struct cs_bytes manifest;

static void make(void)
{
    const struct story_request r = {.id = REQUEST, .approvals = 1};
    ProtobufCMessage *m = NULL;
    story = story_new(1);
    story_sign(story, &r);
    for (size_t i = 0; i < story->n_blobs; i++) {
        const struct cs_bytes bytes = story->blobs[i].bytes;
        if (cs_message_unpack(&cs__evidence__evidence_bundle__descriptor, bytes, story->a, &m,
                              NULL) == CS_OK &&
            ((const Cs__Evidence__EvidenceBundle *)m)->policy.len > 0)
            good = bytes;
        else
            manifest = bytes;
    }
    assert(good.len > 0 && manifest.len > 0);
    assert(cs_trust_parse(cs_bytes_str(story->root_text), story->registry, &trust, NULL) == CS_OK);
}

static enum cs_rc verify(struct cs_bytes bundle, struct cs_authorized **out)
{
    struct cs_opener *opener = cs_opener_new(trust); /* remembers nothing of other inputs */
    const struct cs_evidence_question q = {.bundle = bundle,
                                           .manifest = manifest,
                                           .pool = "default",
                                           .request_id = REQUEST,
                                           .now_ms = story->now_ms};
    const enum cs_rc rc = cs_evidence_verify(opener, trust, &q, out, NULL);
    cs_opener_free(opener);
    return rc;
}

/* One of the signed envelopes inside, changed in place. */
static uint8_t *change_event(struct cs_bytes in, size_t *len, struct cs_arena *a)
{
    ProtobufCMessage *m = NULL;
    struct cs_bytes packed = {0};
    size_t n = 0;
    assert(cs_message_unpack(&cs__evidence__evidence_bundle__descriptor, good, a, &m, NULL) ==
           CS_OK);
    Cs__Evidence__EvidenceBundle *b = (Cs__Evidence__EvidenceBundle *)m;
    ProtobufCBinaryData *const parts[] = {&b->request, &b->policy, &b->certificate,
                                          &b->authorization};
    ProtobufCBinaryData *part = parts[in.len > 0 ? in.ptr[0] % 4 : 0];
    uint8_t *changed = fuzz_change(cs_bytes(part->data, part->len),
                                   cs_bytes(in.ptr + 1, in.len > 0 ? in.len - 1 : 0), &n);
    part->data = changed;
    part->len = n;
    assert(cs_message_pack(m, a, &packed, NULL) == CS_OK);
    uint8_t *out = malloc(packed.len + 1);
    assert(out != NULL);
    memcpy(out, packed.ptr, packed.len);
    *len = packed.len;
    free(changed);
    return out;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct cs_authorized *authorized = NULL;
    size_t n = size - 1;
    if (story == NULL)
        make();
    if (size == 0)
        return 0;
    CS_AUTO(cs_arena) a = cs_arena_new(4 << 20);
    const struct cs_bytes rest = cs_bytes(data + 1, size - 1);
    uint8_t *changed = data[0] % 3 == 1   ? fuzz_change(good, rest, &n)
                       : data[0] % 3 == 2 ? change_event(rest, &n, a)
                                          : NULL;
    if (verify(changed == NULL ? rest : cs_bytes(changed, n), &authorized) == CS_OK) {
        assert(strcmp(cs_authorized_request_id(authorized), REQUEST) == 0);
        assert(cs_authorized_approvals(authorized) >= 1);
    }
    cs_authorized_free(authorized);
    free(changed);
    return 0;
}
