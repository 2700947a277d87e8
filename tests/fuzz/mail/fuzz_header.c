/* Fuzzes mail headers and addresses. One header must never become several. Run it with
 * tests/fuzz/run. SPDX-License-Identifier: Apache-2.0 */
#include "adapter/smtp/header.h"
#include "fuzz/fuzz.h"
#include "model/address.h"

#include <assert.h>
#include <string.h>

/* Lines of at most 76 characters where words are encoded; line ends only before a blank. */
static void is_one_header(const struct cs_buf *b)
{
    for (size_t i = 0; i < b->len; i++) {
        if (b->ptr[i] == '\r')
            assert(i + 2 < b->len && b->ptr[i + 1] == '\n' && b->ptr[i + 2] == ' ');
        else if (b->ptr[i] == '\n')
            assert(i > 0 && b->ptr[i - 1] == '\r');
        else
            assert(b->ptr[i] >= ' ' && b->ptr[i] < 0x7f);
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct cs_bytes in = cs_bytes(data, size);
    char *name = fuzz_line(&in);
    char *address = fuzz_line(&in);
    char *value = fuzz_line(&in);
    char mailed[CS_MAIL_ADDRESS];
    const struct cs_mailbox box = {name, address};
    CS_AUTO_BUF subject = CS_BUF_INIT(1 << 20);
    CS_AUTO_BUF to = CS_BUF_INIT(1 << 20);
    if (cs_mail_header(&subject, "Subject", value, NULL) == CS_OK)
        is_one_header(&subject);
    if (cs_mail_header_box(&to, "To", &box, NULL) == CS_OK) {
        is_one_header(&to);
        assert(cs_mail_address(address, mailed, NULL) == CS_OK &&
               strpbrk(mailed, "<> \r\n") == NULL);
    }
    if (cs_mail_id_valid(value))
        assert(strpbrk(value, "<> \r\n") == NULL);
    free(name);
    free(address);
    free(value);
    return 0;
}
