/* Parses S3 and STS responses with libxml2; see response.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "adapter/s3/response.h"

#include "base/clock.h"
#include "base/str.h"

#include <libxml/parser.h>
#include <pthread.h>
#include <string.h>
#include <time.h>

bool cs_s3_is_header_safe(const char *text)
{
    while (*text > ' ' && *text <= '~')
        text++;
    return *text == '\0';
}

/* Parses the digits at *text and moves past them. The character 'end' must follow. */
static bool read_number(const char **text, char end, uint64_t *out)
{
    const size_t digits = strspn(*text, "0123456789");
    if (digits == 0 || digits > 18 || (*text)[digits] != end)
        return false;
    *out = 0;
    for (size_t i = 0; i < digits; i++)
        *out = *out * 10 + (uint64_t)((*text)[i] - '0');
    *text += digits + (end == '\0' ? 0 : 1);
    return true;
}

bool cs_s3_parse_content_range(const char *text, uint64_t *first, uint64_t *total)
{
    uint64_t last = 0;
    if (!cs_str_starts(text, "bytes "))
        return false;
    text += strlen("bytes ");
    return read_number(&text, '-', first) && read_number(&text, '/', &last) &&
           read_number(&text, '\0', total) && *first <= last && last < *total;
}

int64_t cs_s3_parse_http_date(const char *text)
{
    struct tm utc = {0};
    if (strptime(text, "%a, %d %b %Y %H:%M:%S GMT", &utc) == NULL)
        return 0;
    return (int64_t)timegm(&utc) * 1000;
}

/* --- XML -------------------------------------------------------------------------------------- */

static enum cs_rc malformed(const char *element, struct cs_err *err)
{
    return cs_err_code(err, CS_RETRY, "s3.unavailable",
                       "the server's response has no valid %s element", element);
}

static void stop_at_doctype(void *ctx, const xmlChar *name, const xmlChar *external,
                            const xmlChar *system)
{
    (void)name;
    (void)external;
    (void)system;
    ((xmlParserCtxtPtr)ctx)->wellFormed = 0;
    xmlStopParser(ctx);
}

static void free_document(xmlDocPtr *doc)
{
    xmlFreeDoc(*doc);
}
#define AUTO_DOCUMENT CS_CLEANUP(free_document) xmlDocPtr

/* Returns NULL unless 'xml' is well-formed UTF-8 and has no DOCTYPE. */
static xmlDocPtr read_document(struct cs_bytes xml)
{
    static pthread_once_t once = PTHREAD_ONCE_INIT;
    pthread_once(&once, xmlInitParser);
    /* During a slow operation, servers send white space ahead of the XML declaration. */
    while (xml.len > 0 && xml.ptr[0] != '\0' && strchr(" \t\r\n", xml.ptr[0]) != NULL)
        xml = cs_bytes(xml.ptr + 1, xml.len - 1);
    xmlParserCtxtPtr parser =
        xml.len == 0 || xml.len > CS_S3_MAX_RESPONSE ? NULL : xmlNewParserCtxt();
    if (parser == NULL)
        return NULL;
    parser->sax->internalSubset = stop_at_doctype;
    xmlDocPtr doc = xmlCtxtReadMemory(parser, (const char *)xml.ptr, (int)xml.len, NULL, "UTF-8",
                                      XML_PARSE_NONET | XML_PARSE_NOERROR | XML_PARSE_NOWARNING |
                                          XML_PARSE_NOCDATA | XML_PARSE_IGNORE_ENC);
    xmlFreeParserCtxt(parser);
    return doc;
}

static bool is_element(const xmlNode *node, const char *name)
{
    return node != NULL && node->type == XML_ELEMENT_NODE &&
           strcmp((const char *)node->name, name) == 0;
}

static const xmlNode *find_child(const xmlNode *parent, const char *name)
{
    const xmlNode *child = parent == NULL ? NULL : parent->children;
    while (child != NULL && !is_element(child, name))
        child = child->next;
    return child;
}

/* Returns the text of the child 'name', or "" if the child is missing or holds anything else. */
static const char *child_text(const xmlNode *parent, const char *name)
{
    const xmlNode *child = find_child(parent, name);
    const xmlNode *text = child == NULL ? NULL : child->children;
    if (text == NULL || text->type != XML_TEXT_NODE || text->next != NULL || text->content == NULL)
        return "";
    return (const char *)text->content;
}

static enum cs_rc copy_text(const xmlNode *parent, const char *name, char *out, size_t size,
                            struct cs_err *err)
{
    return cs_str_cut(out, size, child_text(parent, name)) && out[0] != '\0' ? CS_OK
                                                                             : malformed(name, err);
}

static enum cs_rc copy_token(const xmlNode *parent, const char *name, char *out, size_t size,
                             struct cs_err *err)
{
    CS_TRY(copy_text(parent, name, out, size, err));
    return cs_s3_is_header_safe(out) ? CS_OK : malformed(name, err);
}

static enum cs_rc read_time(const xmlNode *parent, const char *name, int64_t *ms,
                            struct cs_err *err)
{
    return cs_time_parse(child_text(parent, name), ms, NULL) == CS_OK ? CS_OK
                                                                      : malformed(name, err);
}

/* The text goes into logs and onto terminals, so anything but printable ASCII is replaced. */
static void copy_printable(const xmlNode *parent, const char *name, char *out, size_t size)
{
    cs_str_cut(out, size, child_text(parent, name));
    for (char *c = out; *c != '\0'; c++) {
        if (*c < ' ' || *c > '~')
            *c = '?';
    }
}

bool cs_s3_parse_error(struct cs_bytes xml, struct cs_s3_server_error *out)
{
    AUTO_DOCUMENT doc = read_document(xml);
    const xmlNode *error = xmlDocGetRootElement(doc);
    if (is_element(error, "ErrorResponse"))
        error = find_child(error, "Error");
    *out = (struct cs_s3_server_error){0};
    if (!is_element(error, "Error"))
        return false;
    copy_printable(error, "Code", out->code, sizeof(out->code));
    copy_printable(error, "Message", out->message, sizeof(out->message));
    copy_printable(error, "Region", out->region, sizeof(out->region));
    return true;
}

enum cs_rc cs_s3_parse_value(struct cs_bytes xml, const char *name, char *out, size_t size,
                             struct cs_err *err)
{
    AUTO_DOCUMENT doc = read_document(xml);
    return copy_token(xmlDocGetRootElement(doc), name, out, size, err);
}

enum cs_rc cs_s3_parse_session(struct cs_bytes xml, struct cs_s3_access_key *key,
                               int64_t *expires_ms, struct cs_err *err)
{
    AUTO_DOCUMENT doc = read_document(xml);
    const xmlNode *node = find_child(
        find_child(xmlDocGetRootElement(doc), "AssumeRoleWithWebIdentityResult"), "Credentials");
    CS_TRY(copy_token(node, "AccessKeyId", key->id, sizeof(key->id), err));
    CS_TRY(copy_token(node, "SecretAccessKey", key->secret, sizeof(key->secret), err));
    CS_TRY(copy_token(node, "SessionToken", key->session_token, sizeof(key->session_token), err));
    return read_time(node, "Expiration", expires_ms, err);
}

static enum cs_rc read_entry(const xmlNode *node, cs_s3_visitor *visit, void *ctx,
                             struct cs_err *err)
{
    char key[CS_S3_KEY_SIZE];
    struct cs_s3_entry entry = {.key = key, .is_folder = is_element(node, "CommonPrefixes")};
    CS_TRY(copy_text(node, entry.is_folder ? "Prefix" : "Key", key, sizeof(key), err));
    if (!entry.is_folder) {
        const char *size = child_text(node, "Size");
        if (!read_number(&size, '\0', &entry.info.size))
            return malformed("Size", err);
        CS_TRY(read_time(node, "LastModified", &entry.info.modified_ms, err));
        copy_printable(node, "ETag", entry.info.etag, sizeof(entry.info.etag));
    }
    return visit(ctx, &entry, err);
}

/* A page that does not state whether it is the last one must not pass for a complete listing. */
static enum cs_rc read_truncated(const xmlNode *root, const char *root_name,
                                 struct cs_s3_page *next, struct cs_err *err)
{
    if (!is_element(root, root_name))
        return malformed(root_name, err);
    const char *truncated = child_text(root, "IsTruncated");
    *next = (struct cs_s3_page){.truncated = strcmp(truncated, "true") == 0};
    return next->truncated || strcmp(truncated, "false") == 0 ? CS_OK
                                                              : malformed("IsTruncated", err);
}

enum cs_rc cs_s3_parse_objects(struct cs_bytes xml, cs_s3_visitor *visit, void *ctx,
                               struct cs_s3_page *next, struct cs_err *err)
{
    AUTO_DOCUMENT doc = read_document(xml);
    const xmlNode *root = xmlDocGetRootElement(doc);
    CS_TRY(read_truncated(root, "ListBucketResult", next, err));
    if (next->truncated)
        CS_TRY(copy_text(root, "NextContinuationToken", next->token, sizeof(next->token), err));
    for (const xmlNode *node = root->children; node != NULL; node = node->next) {
        if (is_element(node, "Contents") || is_element(node, "CommonPrefixes"))
            CS_TRY(read_entry(node, visit, ctx, err));
    }
    return CS_OK;
}

enum cs_rc cs_s3_parse_uploads(struct cs_bytes xml, cs_s3_upload_visitor *visit, void *ctx,
                               struct cs_s3_page *next, struct cs_err *err)
{
    AUTO_DOCUMENT doc = read_document(xml);
    const xmlNode *root = xmlDocGetRootElement(doc);
    CS_TRY(read_truncated(root, "ListMultipartUploadsResult", next, err));
    if (next->truncated) {
        cs_str_cut(next->key, sizeof(next->key), child_text(root, "NextKeyMarker"));
        CS_TRY(copy_token(root, "NextUploadIdMarker", next->token, sizeof(next->token), err));
    }
    for (const xmlNode *node = root->children; node != NULL; node = node->next) {
        if (!is_element(node, "Upload"))
            continue;
        struct cs_s3_upload upload = {0};
        CS_TRY(copy_text(node, "Key", upload.key, sizeof(upload.key), err));
        CS_TRY(copy_token(node, "UploadId", upload.id, sizeof(upload.id), err));
        if (find_child(node, "Initiated") != NULL)
            CS_TRY(read_time(node, "Initiated", &upload.began_ms, err));
        CS_TRY(visit(ctx, &upload, err));
    }
    return CS_OK;
}
