/* Describes the configurable fields of each kind of entity. This one table drives the reading and
 * writing of organization.yaml, the API and the web pages, and generates their reference
 * documentation.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include <stdbool.h>
#include <stddef.h>

/* The syntax of a field, and its C type in the entity's definition. */
enum cs_field_kind {
    CS_FIELD_TEXT,     /* const char * */
    CS_FIELD_PERSONAL, /* const char *: personal data, absent after a user is erased */
    CS_FIELD_SLUG,     /* const char *: a short name */
    CS_FIELD_XML,      /* const char * */
    CS_FIELD_TIME,     /* const char *: RFC 3339 */
    CS_FIELD_ZONE,     /* const char *: "Europe/Vienna" */
    CS_FIELD_BOOLEAN,  /* bool */
    CS_FIELD_NUMBER,   /* int64_t: at most 36500 */
    CS_FIELD_COUNT,    /* int64_t */
    CS_FIELD_DURATION, /* int64_t: seconds */
    CS_FIELD_SIZE,     /* int64_t: bytes */
    CS_FIELD_TEXTS,    /* struct cs_org_texts */
    CS_FIELD_OBJECTS   /* nested entities: a pointer to an array, and a count */
};

/* The bits of cs_field.flags. */
enum {
    CS_FIELD_REQUIRED = 1,  /* the entity is invalid without this field */
    CS_FIELD_FILE_ONLY = 2, /* names a file next to organization.yaml; not available in the API */
    CS_FIELD_SECRET = 4     /* write-only: never shown */
};

/* One field of an entity's definition. */
struct cs_field {
    const char *name; /* the YAML name, "approval-time"; the API uses "approvalTime" */
    enum cs_field_kind kind;
    unsigned flags;
    size_t at;                /* offset of the value in its struct (organization.h) */
    size_t count_at;          /* OBJECTS: offset of the count */
    const struct cs_kind *of; /* OBJECTS: the kind of the nested entities */
    const char *says;         /* one or two Markdown sentences for the reference */
};

/* One kind of entity. */
struct cs_kind {
    int kind;                      /* cs.config.EntityKind */
    int parent;                    /* the enclosing kind: organization, project or user */
    const char *path;              /* in the API's routes: "SigningPolicies" */
    const char *list;              /* in organization.yaml: "signing-policies" */
    const char *word;              /* in messages: "signing policy" */
    const char *id;                /* input for deriving IDs: "signing-policy" */
    size_t size;                   /* size of its definition struct */
    const struct cs_field *fields; /* terminated by a NULL name */
};

/* Returns the description of a cs.config.EntityKind, or NULL if the table has none. */
const struct cs_kind *cs_kind_of(int entity_kind);
/* Returns the kind whose API path segment is 'path', ignoring case, or NULL. */
const struct cs_kind *cs_kind_at(const char *path);
/* Returns kind number 'i', starting at 0, or NULL past the last one. */
const struct cs_kind *cs_kind_nth(size_t i);

/* Returns the field called 'name' in 'fields', or NULL. */
const struct cs_field *cs_field_find(const struct cs_field *fields, const char *name);
/* Returns the field whose value in 'definition' is at the address 'at', or NULL. */
const struct cs_field *cs_field_at(const struct cs_field *fields, const void *definition,
                                   const void *at);
