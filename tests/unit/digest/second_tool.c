/* Runs the independent verifier from the command line, for test_rules.py and the format tests.
 * Entry names are given in hexadecimal, and DER is the signing certificate.
 *
 * "read FILE FORMAT [NAME=FORMAT...]" prints the content digest of FILE with the named items. An
 * item in a nested cabinet is written as CABINET/NAME.
 *
 * "verify SIGNED SUBMITTED DER PROGRAM FILE OUTPUT" verifies an archive with a signature embedded
 * in PROGRAM and a raw signature of FILE in OUTPUT.
 *
 * "nested SIGNED SUBMITTED DER FORMAT PROGRAM [own]" verifies a signature in PROGRAM, which is
 * inside a container of FORMAT. With "own", the container is signed too.
 *
 * "levels SIGNED SUBMITTED DER FORMAT [IN:NAME=FORMAT...]" verifies a signature in every item. IN
 * is the index of the item's container.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/file.h"
#include "base/hex.h"
#include "digest/digest.h"

#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>

enum { MAX_ITEMS = 16, MAX_NAME = 4096 };

static enum cs_rc name_of(const char *hex, size_t digits, struct cs_bytes *out, struct cs_err *err)
{
    static uint8_t names[MAX_ITEMS][MAX_NAME];
    static size_t n;
    char text[2 * MAX_NAME + 1];
    if (n == MAX_ITEMS || digits >= sizeof(text))
        return cs_err_set(err, CS_LIMIT, "too many or too long names");
    memcpy(text, hex, digits);
    text[digits] = '\0';
    *out = cs_bytes(names[n], digits / 2);
    return cs_hex_decode(text, names[n++], digits / 2, err);
}

/* Finds or adds the item for a path of names. The intermediate items are cabinets. */
static enum cs_rc item_of(struct cs_second_item *items, size_t *n, const char *path, size_t *out,
                          struct cs_err *err)
{
    *out = 0;
    for (;;) {
        const size_t digits = strcspn(path, "/=");
        struct cs_second_item it = {.in = *out, .format = "cab-file"};
        size_t i = 1;
        CS_TRY(name_of(path, digits, &it.name, err));
        while (i < *n && (items[i].in != it.in || !cs_bytes_eq(items[i].name, it.name)))
            i++;
        if (i == MAX_ITEMS)
            return cs_err_set(err, CS_LIMIT, "too many items");
        if (i == *n)
            items[(*n)++] = it;
        *out = i;
        if (path[digits] != '/')
            return CS_OK;
        path += digits + 1;
    }
}

static enum cs_rc read_all(int argc, char **argv, struct cs_spool *room, struct cs_err *err)
{
    struct cs_second_item items[MAX_ITEMS] = {{.format = argv[3]}};
    struct cs_second_digest d[MAX_ITEMS];
    size_t n = 1;
    char hex[65];
    for (int i = 4; i < argc; i++) {
        size_t at = 0;
        CS_TRY(item_of(items, &n, argv[i], &at, err));
        items[at].format = strchr(argv[i], '=') + 1;
    }
    CS_AUTO_FD f = open(argv[2], O_RDONLY | O_CLOEXEC);
    CS_TRY(cs_second_read(CS_WHOLE(f), items, n, room, d, err));
    cs_hex_encode(d[0].content, sizeof(d[0].content), hex);
    puts(hex);
    return CS_OK;
}

static enum cs_rc verify(char **argv, struct cs_spool *room, struct cs_err *err)
{
    struct cs_second_item items[] = {{.format = "zip-file"},
                                     {.format = "pe-file", .algorithm = "sha256"},
                                     {.format = "file", .algorithm = "sha256"}};
    struct cs_second_digest d[3];
    CS_AUTO_BUF leaf = CS_BUF_INIT(1 << 16);
    CS_AUTO_FD f = open(argv[2], O_RDONLY | O_CLOEXEC);
    CS_AUTO_FD submitted = open(argv[3], O_RDONLY | O_CLOEXEC);
    CS_TRY(cs_file_read(argv[4], &leaf, err));
    CS_TRY(name_of(argv[5], strlen(argv[5]), &items[1].name, err));
    CS_TRY(name_of(argv[6], strlen(argv[6]), &items[2].name, err));
    CS_TRY(cs_second_read(CS_WHOLE(submitted), items, 3, room, d, err));
    const struct cs_second_signature signatures[] = {
        {.item = 1,
         .directive = "authenticode-sign",
         .algorithm = "sha256",
         .digest = cs_bytes(d[1].image, d[1].image_len),
         .leaf = cs_buf_view(&leaf)},
        {.item = 2,
         .directive = "create-raw-signature",
         .algorithm = "sha256",
         .digest = cs_bytes(d[2].image, d[2].image_len),
         .leaf = cs_buf_view(&leaf),
         .output = argv[7]}};
    const struct cs_second_claim claim = {
        .items = items, .n = 3, .signatures = signatures, .n_signatures = 2};
    return cs_second_verify(CS_WHOLE(f), CS_WHOLE(submitted), &claim, room, NULL, err);
}

static enum cs_rc nested(char **argv, bool own, struct cs_spool *room, struct cs_err *err)
{
    struct cs_second_item items[MAX_ITEMS] = {
        {.format = argv[5], .algorithm = own ? "sha256" : NULL}};
    struct cs_second_digest d[MAX_ITEMS];
    size_t n = 1;
    size_t program = 0;
    CS_AUTO_BUF leaf = CS_BUF_INIT(1 << 16);
    CS_AUTO_FD f = open(argv[2], O_RDONLY | O_CLOEXEC);
    CS_AUTO_FD submitted = open(argv[3], O_RDONLY | O_CLOEXEC);
    CS_TRY(cs_file_read(argv[4], &leaf, err));
    CS_TRY(item_of(items, &n, argv[6], &program, err));
    items[program].format = "pe-file";
    items[program].algorithm = "sha256";
    CS_TRY(cs_second_read(CS_WHOLE(f), items, n, room, d, err));
    struct cs_second_signature signatures[2];
    for (size_t i = 0; i < 2; i++) {
        const size_t item = i == 0 ? program : 0;
        signatures[i] =
            (struct cs_second_signature){.item = item,
                                         .directive = "authenticode-sign",
                                         .algorithm = "sha256",
                                         .digest = cs_bytes(d[item].image, d[item].image_len),
                                         .leaf = cs_buf_view(&leaf)};
    }
    const struct cs_second_claim claim = {
        .items = items, .n = n, .signatures = signatures, .n_signatures = own ? 2 : 1};
    return cs_second_verify(CS_WHOLE(f), CS_WHOLE(submitted), &claim, room, NULL, err);
}

static enum cs_rc levels(int argc, char **argv, struct cs_spool *room, struct cs_err *err)
{
    struct cs_second_item items[MAX_ITEMS] = {{.format = argv[5], .algorithm = "sha256"}};
    struct cs_second_digest d[MAX_ITEMS];
    struct cs_second_signature signatures[MAX_ITEMS];
    CS_AUTO_BUF leaf = CS_BUF_INIT(1 << 16);
    CS_AUTO_FD f = open(argv[2], O_RDONLY | O_CLOEXEC);
    CS_AUTO_FD submitted = open(argv[3], O_RDONLY | O_CLOEXEC);
    size_t n = 1;
    for (int i = 6; i < argc && n < MAX_ITEMS; i++) {
        char *name = NULL;
        items[n].in = strtoul(argv[i], &name, 10);
        const size_t digits = strcspn(name + 1, "=");
        items[n].format = name + digits + 2;
        items[n].algorithm = "sha256";
        CS_TRY(name_of(name + 1, digits, &items[n++].name, err));
    }
    CS_TRY(cs_file_read(argv[4], &leaf, err));
    CS_TRY(cs_second_read(CS_WHOLE(f), items, n, room, d, err));
    for (size_t i = 0; i < n; i++)
        signatures[i] = (struct cs_second_signature){.item = i,
                                                     .directive = "authenticode-sign",
                                                     .algorithm = "sha256",
                                                     .digest = cs_bytes(d[i].image, d[i].image_len),
                                                     .leaf = cs_buf_view(&leaf)};
    const struct cs_second_claim claim = {
        .items = items, .n = n, .signatures = signatures, .n_signatures = n};
    return cs_second_verify(CS_WHOLE(f), CS_WHOLE(submitted), &claim, room, NULL, err);
}

int main(int argc, char **argv)
{
    struct cs_err err = {0};
    CS_AUTO_FD fd = memfd_create("room", MFD_CLOEXEC);
    struct cs_spool room = {.fd = fd};
    enum cs_rc rc = CS_UNSUPPORTED;
    if (argc >= 4 && strcmp(argv[1], "read") == 0)
        rc = read_all(argc, argv, &room, &err);
    else if (argc == 8 && strcmp(argv[1], "verify") == 0)
        rc = verify(argv, &room, &err);
    else if (argc >= 7 && strcmp(argv[1], "nested") == 0)
        rc = nested(argv, argc > 7, &room, &err);
    else if (argc >= 6 && strcmp(argv[1], "levels") == 0)
        rc = levels(argc, argv, &room, &err);
    if (rc != CS_OK)
        fprintf(stderr, "%s %s\n", err.code, err.msg);
    return rc == CS_OK ? 0 : 1;
}
