/* The configuration in memory: the newest revision of every entity, as cs.config told it. Readers
 * get copies in their own arena. Thread-safe.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/arena.h"
#include "base/buf.h"
#include "base/uuid.h"
#include "trust/trust.h"

#include "proto/config.pb-c.h"

#include <stdbool.h>

struct view;

struct view *view_new(void);
void view_free(struct view *v);

/* Newer revisions replace older ones; older ones and repeats are ignored. A freeze or a thaw that
 * does not count (evidence/freeze.h) is refused: what the gateway shows is what holds. */
enum cs_rc view_apply(struct view *v, const struct cs_trust *trust,
                      const Cs__Config__ConfigChanged *m, struct cs_err *err) CS_MUST_CHECK;
/* The newest revision of an entity that was heard of, on cs.config or by view_foretell; UINT64_MAX
 * for one that cs.config never told of. */
uint64_t view_known(struct view *v, const char *id);
/* A revision that cs.config does not have yet, and whether it ends the entity: then nobody acts by
 * it any more. Nothing else changes before cs.config says so. */
void view_foretell(struct view *v, const char *id, uint64_t revision, bool ends);
/* Takes over everything that 'fresh' was told, and frees it: the same events, judged by the
 * registry of now. */
void view_replace(struct view *v, struct view *fresh);
/* All of the past was read. */
void view_set_complete(struct view *v);
bool view_complete(struct view *v);
/* Waits until the entity has that revision; false after timeout_ms. */
bool view_wait(struct view *v, const char *entity_id, uint64_t revision, int timeout_ms);

struct view_entity {
    Cs__Config__EntityKind kind;
    char id[CS_UUID_TEXT];
    char organization[CS_UUID_TEXT];
    char parent[CS_UUID_TEXT]; /* project; user of a token; "" */
    char slug[101];
    uint64_t revision;
    bool deleted;
    bool ends;            /* by a revision that is on its way to cs.config */
    unsigned unsigned_by; /* of a signing policy: so many administrators have to sign it before it
                           * binds anybody */
    struct cs_bytes body;
    const ProtobufCMessage *message; /* the parsed body */
    /* Of a signing policy: the last revision that administrators signed, however many had to; 0:
     * none. Its body is here unless it is the newest one. */
    uint64_t signed_revision;
    struct cs_bytes signed_body;
};

/* CS_NOT_FOUND when there is none, or it was deleted (unless 'deleted_too'). */
enum cs_rc view_get(struct view *v, Cs__Config__EntityKind kind, const char *id, bool deleted_too,
                    struct cs_arena *a, struct view_entity *out, struct cs_err *err) CS_MUST_CHECK;
/* Copies the id of the organization that has this entity, deleted or not, to 'out'. Returns false
 * if no entity has this id. */
bool view_organization_of(struct view *v, const char *id, char out[CS_UUID_TEXT]);
/* Finds an entity by its slug below a parent (organization, project or user). An entity that
 * belongs to another organization than its parent is never returned. */
enum cs_rc view_find(struct view *v, Cs__Config__EntityKind kind, const char *parent,
                     const char *slug, struct cs_arena *a, struct view_entity *out,
                     struct cs_err *err) CS_MUST_CHECK;
enum cs_rc view_token(struct view *v, struct cs_bytes sha256, struct cs_arena *a,
                      struct view_entity *out, struct cs_err *err) CS_MUST_CHECK;
/* All of an organisation (NULL: of all of them; and kind, unless ENTITY_UNSPECIFIED), in the arena.
 */
enum cs_rc view_list(struct view *v, const char *organization, Cs__Config__EntityKind kind,
                     struct cs_arena *a, struct view_entity **out, size_t *n,
                     struct cs_err *err) CS_MUST_CHECK;
/* Lists an organization's entities like view_list, but without its freezes and revoked API tokens.
 * Those accumulate without limit, and no other entity refers to them. */
enum cs_rc view_list_editable(struct view *v, const char *organization, struct cs_arena *a,
                              struct view_entity **out, size_t *n,
                              struct cs_err *err) CS_MUST_CHECK;

/* How many administrators' own keys must have signed a thaw of this. */
unsigned view_thaw_signatures(struct view *v, const struct cs_trust *trust,
                              const Cs__Config__Freeze *f);

/* The message type of a kind's body; NULL for an unknown kind. */
const ProtobufCMessageDescriptor *view_descriptor(Cs__Config__EntityKind kind);
/* Slug and parent of a parsed body. */
const char *view_slug(const struct view_entity *e);
const char *view_parent(const struct view_entity *e);
