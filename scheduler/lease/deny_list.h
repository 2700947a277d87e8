/* Tracks the freezes, revoked API tokens and revoked policy revisions on cs.config, separately for
 * each organization. It does no I/O and no locking.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "evidence/scope.h"
#include "trust/trust.h"

#include "proto/config.pb-c.h"

struct deny_list;

enum restriction_kind {
    RESTRICTION_FREEZE,
    RESTRICTION_TOKEN,    /* a revoked API token */
    RESTRICTION_POLICY,   /* the revisions of a policy below 'below' are revoked */
    RESTRICTION_MISPLACED /* the revision 'misplaced' of a policy never took effect */
};

/* The target of a freeze, who ordered it, and why. */
struct freeze_details {
    char kind[16];
    char target[CS_SCOPE_KEY_TEXT];
    char by[61];      /* keyd reports at most 60 bytes */
    char reason[301]; /* and at most 300 bytes */
};

/* A freeze or revocation that is in force. */
struct restriction {
    struct restriction *next; /* of the same organization */
    enum restriction_kind kind;
    char id[CS_UUID_TEXT]; /* of the freeze, API token or policy */
    uint64_t below;
    uint64_t misplaced;
    struct freeze_details *freeze;
};

/* The restrictions of one organization. They never apply to another organization. */
struct restriction_list {
    struct restriction_list *next;
    char organization_id[CS_UUID_TEXT];
    struct restriction *first;
    size_t count;
    size_t lease_bytes; /* an upper bound for their encoded size in a lease */
};

/* Returns an empty deny list, or NULL if memory runs out. */
struct deny_list *deny_list_new(void);
/* Frees the deny list, which may be NULL. */
void deny_list_free(struct deny_list *s);
/* Frees *s and sets it to NULL, for use as a cleanup function. */
void deny_list_freep(struct deny_list **s);

/* Applies one revision from cs.config. Older and repeated revisions change nothing.
 *
 * Returns CS_DENIED "freeze.signatures" for a thaw of a protected key that lacks two
 * administrators' signatures; the freeze then stays. Returns CS_DENIED "policy.misplaced" for a
 * policy revision that does not follow its predecessor, and denies that revision. Returns
 * CS_INVALID "freeze.malformed" or "message.malformed" if the body is unreadable. */
enum cs_rc deny_list_apply(struct deny_list *s, const struct cs_trust *trust,
                           const Cs__Config__ConfigChanged *m, struct cs_err *err) CS_MUST_CHECK;

/* Returns the first of the organizations' lists, or NULL. The lists are valid until the next
 * deny_list_apply. */
const struct restriction_list *deny_list_organizations(const struct deny_list *s);

/* Returns a restriction that covers the scope, or NULL if signing is allowed. A revocation takes
 * precedence over a freeze. The result is valid until the next deny_list_apply. */
const struct restriction *deny_list_find(const struct deny_list *s, const struct cs_scope *scope);
