/* Parses, validates and saves CHANGES.json.
 * SPDX-License-Identifier: Apache-2.0 */
#include "change_file.h"

#include "base/file.h"
#include "base/hex.h"
#include "base/mem.h"
#include "base/uuid.h"
#include "codec/json_members.h"

#include "proto/config.pb-c.h"

#include <stdlib.h>
#include <string.h>

enum { MAX_BODY = 64 * 1024 };
static const char format_name[] = "countersign-changes-v1";

static enum cs_rc malformed(const char *what, size_t i, struct cs_err *err)
{
    return cs_err_code(
        err, CS_INVALID, "changes.malformed",
        "not a valid change file from 'countersign config apply --export': invalid %s %zu", what,
        i);
}

static enum cs_rc check_change(const json_t *c, size_t i, struct cs_err *err)
{
    const char *id = cs_json_string(c, "id");
    const json_t *signatures = json_object_get(c, "signatures");
    const json_t *s = NULL;
    size_t k = 0;
    if (id == NULL || !cs_uuid_valid(id) || !json_is_integer(json_object_get(c, "kind")) ||
        cs_json_integer(c, "revision") < 1 || cs_json_string(c, "body") == NULL ||
        (signatures != NULL && !json_is_array(signatures)))
        return malformed("change", i, err);
    if (json_array_size(signatures) > CHANGES_MAX_SIGNATURES)
        return cs_err_code(err, CS_LIMIT, "changes.malformed",
                           "change %zu has more than %d signatures", i, CHANGES_MAX_SIGNATURES);
    json_array_foreach(signatures, k, s)
    {
        const char *key_id = cs_json_string(s, "keyId");
        if (key_id == NULL || strlen(key_id) != CS_KEY_ID - 1 || cs_json_string(s, "sig") == NULL)
            return malformed("signature of change", i, err);
    }
    return CS_OK;
}

static enum cs_rc check(const json_t *j, struct cs_err *err)
{
    const char *format = cs_json_string(j, "format");
    const json_t *changes = json_object_get(j, "changes");
    const json_t *people = json_object_get(j, "people");
    const json_t *c = NULL;
    size_t i = 0;
    if (format == NULL || strcmp(format, format_name) != 0 ||
        cs_json_string(j, "organizationId") == NULL || !json_is_array(changes) ||
        !json_is_array(people))
        return malformed("format", 0, err);
    if (json_array_size(changes) > CHANGES_MAX || json_array_size(people) > CHANGES_MAX)
        return cs_err_code(err, CS_LIMIT, "changes.malformed",
                           "the change file has more than %d changes", CHANGES_MAX);
    json_array_foreach(changes, i, c) CS_TRY(check_change(c, i, err));
    json_array_foreach(people, i, c)
    {
        if (cs_json_string(c, "userId") == NULL || cs_json_string(c, "name") == NULL ||
            cs_json_string(c, "email") == NULL)
            return malformed("person", i, err);
    }
    return CS_OK;
}

enum cs_rc change_file_parse(struct cs_bytes text, json_t **out, struct cs_err *err)
{
    json_error_t e;
    json_t *j = json_loadb((const char *)text.ptr, text.len, JSON_REJECT_DUPLICATES, &e);
    if (j == NULL)
        return cs_err_code(err, CS_INVALID, "changes.malformed", "line %d: %s", e.line, e.text);
    const enum cs_rc rc = check(j, err);
    if (rc != CS_OK)
        json_decref(j);
    else
        *out = j;
    return rc;
}

enum cs_rc change_file_load(const char *path, json_t **out, struct cs_err *err)
{
    CS_AUTO_BUF text = CS_BUF_INIT(CHANGES_MAX_BYTES);
    CS_TRY(cs_file_read(path, &text, err));
    if (change_file_parse(cs_buf_view(&text), out, err) != CS_OK)
        return cs_err_wrap(err, "%s", path);
    return CS_OK;
}

enum cs_rc change_file_save(const char *path, const json_t *changes, struct cs_err *err)
{
    char *text = json_dumps(changes, JSON_INDENT(1));
    if (text == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    const enum cs_rc rc = cs_file_write_atomic(path, text, strlen(text), 0600, err);
    free(text);
    return rc;
}

json_t *change_file_new(const char *environment, const char *organization_id, json_t *changes,
                        json_t *people)
{
    return json_pack("{s:s,s:s,s:s,s:O,s:O}", "format", format_name, "environment", environment,
                     "organizationId", organization_id, "changes", changes, "people", people);
}

enum cs_rc change_file_body(const json_t *change, struct cs_arena *a, struct cs_bytes *out,
                            struct cs_err *err)
{
    CS_AUTO_BUF body = CS_BUF_INIT(MAX_BODY);
    const char *text = cs_json_string(change, "body");
    CS_TRY(cs_base64_decode(text, strlen(text), &body, err));
    const void *copy = cs_arena_memdup(a, body.ptr, body.len);
    if (copy == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    *out = cs_bytes(copy, body.len);
    return CS_OK;
}

bool change_file_is_policy(const json_t *change)
{
    return cs_json_integer(change, "kind") == CS__CONFIG__ENTITY_KIND__ENTITY_SIGNING_POLICY &&
           !cs_json_is_true(change, "deleted");
}

enum cs_rc change_file_add_signature(json_t *change, const char *key_id,
                                     const uint8_t sig[CS_ED25519_SIGNATURE], struct cs_err *err)
{
    json_t *list = json_object_get(change, "signatures");
    CS_AUTO_STR encoded = cs_base64_encode(sig, CS_ED25519_SIGNATURE);
    if (list == NULL) {
        list = json_array();
        json_object_set_new(change, "signatures", list);
    }
    for (size_t i = json_array_size(list); i > 0; i--) {
        const json_t *s = json_array_get(list, i - 1);
        if (strcmp(cs_json_string(s, "keyId"), key_id) == 0)
            json_array_remove(list, i - 1);
    }
    if (json_array_size(list) >= CHANGES_MAX_SIGNATURES)
        return cs_err_code(err, CS_LIMIT, "changes.signatures",
                           "a change cannot have more than %d signatures", CHANGES_MAX_SIGNATURES);
    json_t *one = encoded == NULL ? NULL : json_pack("{s:s,s:s}", "keyId", key_id, "sig", encoded);
    return one != NULL && json_array_append_new(list, one) == 0
               ? CS_OK
               : cs_err_set(err, CS_NOMEM, "out of memory");
}
