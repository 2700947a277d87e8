/* Fuzzes mail composition with hostile text in every field of a request. Neither part of the mail
 * may contain injected markup, control characters or lines. Run it with tests/fuzz/run.
 * SPDX-License-Identifier: Apache-2.0 */
#include "fuzz/fuzz.h"
#include "mail.h"

#include "proto/common.pb-c.h"

#include <assert.h>

enum { TEXTS = 12 };

static void check(const struct mail_content *c, char *const text[TEXTS])
{
    for (const char *p = c->subject; *p != '\0'; p++)
        assert((unsigned char)*p >= ' ' && *p != 0x7f);
    for (size_t i = 0; i < c->text.len; i++)
        assert(c->text.ptr[i] >= ' ' || c->text.ptr[i] == '\n');
    for (size_t i = 0; i < TEXTS; i++) {
        const size_t n = strlen(text[i]);
        if (n > 20 && strchr(text[i], '<') != NULL) /* longer than any tag of ours */
            assert(memmem(c->html.ptr, c->html.len, text[i], n) == NULL);
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static const uint8_t digest[32] = {1, 2, 3};
    char *text[TEXTS];
    struct cs_bytes in = cs_bytes(data + (size > 0), size - (size > 0));
    struct mail_content c = {0};
    CS_AUTO(cs_arena) a = cs_arena_new(MAIL_ARENA);
    for (size_t i = 0; i < TEXTS; i++)
        text[i] = fuzz_line(&in);
    Cs__Common__KeyValue origin = {.base =
                                       PROTOBUF_C_MESSAGE_INIT(&cs__common__key_value__descriptor),
                                   .key = text[8],
                                   .value = text[9]};
    Cs__Common__Failure failure = CS__COMMON__FAILURE__INIT;
    Cs__Common__KeyValue *origins[] = {&origin};
    const struct mail_vote vote = {.approver = {.name = text[10]}, .at_ms = 1, .comment = text[11]};
    failure.code = text[6];
    failure.message = text[7];
    const struct mail_story s = {
        .request_id = "99999999-9999-8999-8999-999999999999",
        .organization = text[0],
        .project = text[1],
        .policy = text[2],
        .requester = {.name = text[3], .slug = text[2], .is_ci = size % 2 == 0},
        .description = text[4],
        .file_name = text[5],
        .size = size,
        .sha256 = digest,
        .quorum = 1,
        .expires_at_ms = 1800000000000,
        .submitted_at_ms = 1700000000000,
        .failure = &failure,
        .origin = origins,
        .n_origin = 1,
        .votes = &vote,
        .n_votes = 1,
        .actor = {.name = text[10]}};
    const struct mail_order o = {.kind = (enum mail_kind)(size == 0 ? 0 : data[0] % 7),
                                 .recipient = text[3],
                                 .link = "https://sign.example.com/decide#token",
                                 .approve = "K7QF2M9D",
                                 .deny = "8H2WX4TZ"};
    if (a != NULL && mail_compose(&o, &s, a, &c, NULL) == CS_OK)
        check(&c, text);
    mail_content_done(&c);
    for (size_t i = 0; i < TEXTS; i++)
        free(text[i]);
    return 0;
}
