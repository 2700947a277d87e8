/* Reads the attributes of an artifact configuration's XML element according to a table. An
 * attribute that contains ${name} is deferred until a request supplies its parameters. Only
 * lib/config uses this header.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "config/artifact/artifact.h"

#include <libxml/tree.h>

/* The syntax of an attribute, and the C type of the variable that receives it. */
enum attribute_kind {
    ATTRIBUTE_TEXT,    /* const char * */
    ATTRIBUTE_PATH,    /* const char *: a path pattern, relative to the enclosing element */
    ATTRIBUTE_OUTPUT,  /* const char *: the name of a new file */
    ATTRIBUTE_BOOLEAN, /* bool */
    ATTRIBUTE_MATCHES, /* unsigned: a number, or "unbounded" */
    ATTRIBUTE_WORD     /* const char *: one of 'words' */
};

/* One row of an attribute table. */
struct attribute {
    const char *name;
    enum attribute_kind kind;
    /* Receives the value, and is unchanged if the attribute is absent. Must point into the arena
     * unless 'fixed' is set, because a deferred attribute is written later. */
    void *out;
    const char *const *words; /* allowed values for ATTRIBUTE_WORD, terminated by NULL */
    bool fixed;               /* parameters are not substituted in this attribute */
};

/* A deferred attribute, whose 'text' contains a ${name} parameter. */
struct attribute_open {
    struct attribute_open *next;
    struct attribute is;
    const char *element;
    long line;
    const char *text;
};

/* The arena, the configuration being built, and the error of the current parse. */
struct reader {
    struct cs_arena *a;
    struct cs_artifact *out;
    struct cs_err *err;
};

/* Reads the 'count' attributes in 'want' from 'n'. An attribute that 'n' lacks is inherited from
 * 'outer', which may be NULL. An unknown attribute is an error that suggests the nearest known
 * name. Attributes with a namespace, such as xsi:schemaLocation, are ignored. */
enum cs_rc attributes_read(const struct reader *r, const xmlNode *n, const xmlNode *outer,
                           const struct attribute *want, size_t count) CS_MUST_CHECK;

/* Checks only that 'n' has no attributes other than those in 'want'. */
enum cs_rc attributes_known(const struct reader *r, const xmlNode *n, const struct attribute *want,
                            size_t count) CS_MUST_CHECK;

/* Parses 'text' and stores the value in is->out. Returns NULL on success, or a description of
 * the problem. */
const char *attribute_set(const struct attribute *is, const char *text, struct cs_arena *a);

/* Returns the parameter that <parameters> declares with the 'len' bytes of 'name', or NULL. */
const struct cs_parameter *attribute_parameter(const struct cs_artifact *c, const char *name,
                                               size_t len);

/* Sets r->err to CS_INVALID ("artifact_configuration.xml") with a message such as "line 5:
 * <pe-file>: WHAT", and returns CS_INVALID. */
enum cs_rc attribute_wrong(const struct reader *r, const xmlNode *n, const char *what);
