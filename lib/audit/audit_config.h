/* Reconstructs the configuration from an audit log: every revision of every entity in log order,
 * and the name of each id.
 *
 * After audit_config_init, either call audit_config_read, or pass each leaf to
 * audit_config_add_leaf and then call audit_config_open.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "audit/reading/audit_index_read.h"
#include "audit/reading/audit_leaf_cache.h"

#include "proto/config.pb-c.h"

#include <jansson.h>

enum { AUDIT_CONFIG_NAME = 320 };

/* One record of cs.config: a change to an entity, or a trust registry. */
struct audit_revision {
    uint64_t leaf;
    int64_t offset;
    int64_t at_ms;
    int partition;
    const char *key; /* the record's key, which is the entity's id */
    /* Why the record is not trusted; NULL if it is valid. */
    const char *doubt;
    /* The record was lost with Kafka; 'doubt' is set too. */
    bool lost;
    const Cs__Config__ConfigChanged *change; /* NULL for a registry or an untrusted record */
    const ProtobufCMessage *body;            /* NULL if absent or unreadable */
    struct cs_bytes registry;                /* the registry's envelope */
    const struct audit_revision *before;     /* the entity's previous revision, or NULL */
};

/* All revisions. 'doubtful' is the number of records that failed verification. */
struct audit_config {
    struct audit_leaf_cache kept;
    const struct audit_trust *trust; /* borrowed */
    struct audit_revision *revisions;
    size_t n;
    size_t doubtful;
    json_t *names;          /* maps each id to its newest slug */
    bool missing;           /* some records of cs.config are missing */
    int64_t missing_offset; /* the first missing offset */
    int64_t next;
};

/* Initializes an empty configuration. Returns CS_NOMEM without memory. */
enum cs_rc audit_config_init(struct audit_config *c, struct cs_err *err) CS_MUST_CHECK;
/* Frees the configuration's contents. */
void audit_config_done(struct audit_config *c);
/* Copies the leaf if it belongs to cs.config, and ignores it otherwise. */
enum cs_rc audit_config_add_leaf(struct audit_config *c, const struct audit_leaf *l,
                                 struct cs_err *err) CS_MUST_CHECK;
/* Verifies the collected records with the newest registry and fills 'revisions'. Call it after
 * the last leaf. 'trust' is borrowed. Returns CS_NOT_FOUND ("audit.no_registry") if 'trust' has
 * no registry. */
enum cs_rc audit_config_open(struct audit_config *c, const struct audit_trust *trust,
                             struct cs_err *err) CS_MUST_CHECK;

/* Opens the log into 'o' and reads its configuration into 'c'. Uses the log's index, but reads
 * the whole log if that fails or if 'whole' is set. */
enum cs_rc audit_config_read(const struct audit_question *q, bool whole,
                             struct audit_report *report, struct audit_opened *o,
                             struct audit_config *c, struct cs_err *err) CS_MUST_CHECK;

/* Returns the kind of entity as a static string, such as "signing policy" or "registry". */
const char *audit_config_kind(const struct audit_revision *r);
/* Returns the entity's id, or "registry". The string is borrowed. */
const char *audit_config_id(const struct audit_revision *r);
/* Returns whether 'text' is the entity's id, its name, its slug in this revision, or its path.
 * The comparison ignores case. */
bool audit_config_matches(const struct audit_config *c, const struct audit_revision *r,
                          const char *text);
/* Writes the entity's display name: "project/policy", "user/token" or a slug. */
void audit_config_name(const struct audit_config *c, const struct audit_revision *r,
                       char out[AUDIT_CONFIG_NAME]);
/* Returns the newest revision of the entity that the freeze 'r' applies to, or NULL if 'r' is
 * not a freeze or its target is unknown. */
const struct audit_revision *audit_config_freeze_target(const struct audit_config *c,
                                                        const struct audit_revision *r);
/* Returns the slug for 'id', or 'id' itself if it is unknown. The string is borrowed. */
const char *audit_config_slug(const struct audit_config *c, const char *id);
/* Returns a text field of the revision's body, or "" if it has none. The string is borrowed. */
const char *audit_config_text(const struct audit_revision *r, const char *field);
