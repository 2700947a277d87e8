/* Edits [Content_Types].xml to declare the signature and the code integrity catalog. All other text
 * is preserved.
 * SPDX-License-Identifier: Apache-2.0 */
#include "contents.h"
#include "msix.h"

#include <string.h>

#define SIGNATURE "PartName=\"/AppxSignature.p7x\""
#define CATALOG "PartName=\"/" CS_MSIX_CATALOG "\""
static const char signature_type[] =
    "<Override " SIGNATURE " ContentType=\"application/vnd.ms-appx.signature\"/>";
static const char catalog_type[] =
    "<Override " CATALOG " ContentType=\"application/vnd.ms-pkiseccat\"/>";
static const char root_end[] = "</Types>";

bool msix_types_have_signature(struct cs_bytes text)
{
    return text.len > 0 && memmem(text.ptr, text.len, SIGNATURE, sizeof(SIGNATURE) - 1) != NULL;
}

/* Returns whether the text has only white space, comments and processing instructions. */
static bool is_epilog(const char *at)
{
    while (*(at += strspn(at, " \t\r\n")) != '\0') {
        const bool comment = strncmp(at, "<!--", 4) == 0;
        const char *close = comment ? "-->" : "?>";
        const char *end = comment || strncmp(at, "<?", 2) == 0 ? strstr(at + 2, close) : NULL;
        if (end == NULL)
            return false;
        at = end + strlen(close);
    }
    return true;
}

static enum cs_rc insert_type(struct cs_buf *text, const char *type, struct cs_err *err)
{
    const size_t n = strlen(type);
    const char *all = cs_buf_cstr(text);
    const char *end = NULL;
    for (const char *at = all; at != NULL && (at = strstr(at, root_end)) != NULL; at++)
        end = at;
    if (end == NULL || strlen(all) != text->len || !is_epilog(end + strlen(root_end)))
        return cs_err_code(err, CS_INVALID, "msix.content_types",
                           "[Content_Types].xml cannot be updated because it is not UTF-8 text "
                           "that ends with </Types>; rebuild the package with makeappx");
    const size_t at = (size_t)(end - all);
    CS_TRY(cs_buf_reserve(text, n, err));
    memmove(text->ptr + at + n, text->ptr + at, text->len - at);
    memcpy(text->ptr + at, type, n);
    text->len += n;
    return CS_OK;
}

enum cs_rc msix_types_add_signature(struct cs_buf *text, struct cs_err *err)
{
    return msix_types_have_signature(cs_buf_view(text)) ? CS_OK
                                                        : insert_type(text, signature_type, err);
}

/* Returns the tag that declares the catalog's content type; len is 0 if there is none. */
static struct cs_bytes find_catalog_type(struct cs_bytes text)
{
    const uint8_t *named = memmem(text.ptr, text.len, CATALOG, sizeof(CATALOG) - 1);
    const uint8_t *from = named == NULL ? NULL : memrchr(text.ptr, '<', (size_t)(named - text.ptr));
    const uint8_t *to =
        from == NULL ? NULL : memchr(named, '>', (size_t)(text.ptr + text.len - named));
    return cs_bytes(from, to == NULL ? 0 : (size_t)(to - from) + 1);
}

enum cs_rc msix_types_remove_catalog(struct cs_buf *text, struct cs_err *err)
{
    const struct cs_bytes type = find_catalog_type(cs_buf_view(text));
    if (type.len == 0)
        return CS_OK;
    const size_t at = (size_t)(type.ptr - text->ptr);
    const bool separate = memchr(type.ptr + 1, '<', type.len - 1) == NULL &&
                          memchr(type.ptr, '>', type.len - 1) == NULL &&
                          !msix_types_have_signature(type);
    text->len -= type.len;
    memmove(text->ptr + at, text->ptr + at + type.len, text->len - at);
    return separate && text->len > 0 && find_catalog_type(cs_buf_view(text)).len == 0
               ? CS_OK
               : cs_err_code(err, CS_INVALID, "msix.content_types",
                             "[Content_Types].xml must have exactly one separate element for "
                             "CodeIntegrity.cat; rebuild the package with makeappx");
}

enum cs_rc msix_types_add_catalog(struct cs_buf *text, struct cs_err *err)
{
    CS_TRY(msix_types_remove_catalog(text, err));
    CS_TRY(msix_types_add_signature(text, err));
    return insert_type(text, catalog_type, err);
}
