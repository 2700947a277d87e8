/* The mails: what each kind says about a request. Pure; all text is borrowed for the call.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/arena.h"
#include "base/buf.h"

#include <stdint.h>

struct Cs__Evidence__ManifestItem;
struct Cs__Common__Failure;
struct Cs__Common__KeyValue;
struct cs_summary;

enum mail_kind {
    MAIL_APPROVAL,
    MAIL_REMINDER,
    MAIL_DECIDED,
    MAIL_SIGNED,
    MAIL_FAILED,
    MAIL_EXPIRED,
    MAIL_CANCELED,
    MAIL_INVITED, /* to sign in: about no request */
    MAIL_RESET,   /* a password was forgotten */
    MAIL_HELD,    /* to whoever submitted what a freeze holds (freeze_text.h) */
    /* For administrators (alert_text.h): */
    MAIL_EXPIRING, /* a certificate */
    MAIL_ROLES,    /* of somebody */
    MAIL_STUCK,    /* requests wait for somebody to do something */
    MAIL_FROZEN,   /* signing is stopped (freeze_text.h) */
    MAIL_THAWED,
    MAIL_QUARANTINED, /* a record that nobody can take */
    MAIL_SIGNINS,     /* somebody guesses passwords */
    MAIL_ALARM,       /* of an auditor */
    MAIL_KEY_OWNER,   /* a certificate's key needs an assignment */
    MAIL_KINDS
};
/* "approval", ...: as in deliveries.kind and DeliveryReported.kind. */
const char *mail_kind_name(enum mail_kind kind);
/* false when there is no such kind. */
bool mail_kind_parse(const char *name, enum mail_kind *out);

struct mail_certificate {
    const char *name;
    const char *subject;
    const char *issuer;
    const char *key_type;
    int64_t not_after_ms;
};

/* A user in a mail. Users choose their names, so mails show the slug too. Texts may be NULL. */
struct mail_user {
    const char *name;
    const char *slug;
    bool is_ci;
};

/* One decision that was made; what decided mails tell. */
struct mail_vote {
    struct mail_user approver;
    bool denied;
    int64_t at_ms;
    const char *comment;
};

/* What administrators are told. */
struct mail_notice {
    int64_t now_ms;
    const char *person; /* whose roles changed, or whose account is tried; the service that put a
                           record aside */
    const char *person_slug; /* NULL if 'person' is not a user */
    const char *const *list; /* policies that use a certificate; roles that were given */
    size_t n_list;
    const char *const *gone; /* roles that were taken */
    size_t n_gone;
    size_t waiting; /* requests */
    size_t tries;
    int64_t since_ms;
    const char *code;
    const char *message; /* why they wait; where the record lies; where the tries came from */
};

/* A file that a freeze holds. */
struct mail_held {
    const char *request_id;
    const char *file;
    const char *policy;      /* "Hello / Release signing" */
    struct mail_user sender; /* empty if it is the recipient */
    int64_t expires_at_ms;
};

/* A freeze. */
struct mail_stop {
    const char *what;    /* "the signing policy Hello / Release signing" */
    const char *command; /* how the command line names it: "policy hello/release-signing" */
    const char *by;      /* as pages and the command line say it: a slug */
    const char *name;    /* the same person's name; "": not known */
    const char *reason;
    int64_t at_ms;
    const char *thawed_by; /* NULL: it is frozen */
    const char *thawed_name;
    const char *thawed_reason;
    int64_t thawed_ms;
    unsigned signatures;         /* administrators' own keys that a thaw takes; 0: none */
    const char *const *policies; /* that stand still */
    size_t n_policies;
    size_t waiting; /* requests; of MAIL_HELD: files */
    const struct mail_held *files;
    size_t n_files;
};

/* What is known about the request; NULL, 0 and "" where it is not. */
struct mail_story {
    const char *request_id;
    const char *organization;
    const char *project;
    const char *policy;
    uint32_t quorum;
    struct mail_user requester;
    const char *description;
    int64_t submitted_at_ms;
    int64_t expires_at_ms;
    const char *file_name;
    uint64_t size;
    const uint8_t *sha256;                         /* 32 bytes */
    const struct Cs__Evidence__ManifestItem *file; /* what inspection found in it */
    const struct cs_summary *inside;               /* of an archive, else NULL */
    struct mail_certificate certificate;
    struct Cs__Common__KeyValue *const *origin;
    size_t n_origin;
    const char *origin_verified_by; /* NULL or "": nobody */
    const struct mail_vote *votes;
    size_t n_votes;
    const struct Cs__Common__Failure *failure;
    struct mail_user actor;           /* who denied, canceled, invited, or changed roles */
    const struct mail_notice *notice; /* of its kinds */
    const struct mail_stop *stop; /* the freeze that the mail is about, or that holds the request */
};

/* One mail to one person. The codes are of approval and reminder only. The link is the page where
 * people decide, choose a password, or look at what became of a request: the last only for those
 * who can sign in. */
struct mail_order {
    enum mail_kind kind;
    bool again; /* sent once more because an operator asked, or after five wrong codes */
    const char *recipient;
    const char *link;
    const char *approve; /* 8 characters */
    const char *deny;
    struct mail_user stands_in_for; /* an absent approver; empty if there is none */
    int64_t away_until_ms;
};

struct mail_content {
    const char *subject; /* in the arena; one line, no control characters */
    struct cs_buf text;
    struct cs_buf html;
};
/* Large enough for the worst manifest, so that no artifact can keep its mail from being sent. */
enum { MAIL_ARENA = 4 << 20, MAIL_PART_MAX = 4 << 20 };

void mail_content_done(struct mail_content *c);

/* Fills *out (zeroed by the caller, released with mail_content_done); 'a' has room for MAIL_ARENA.
 * CS_NOMEM, CS_LIMIT; CS_INVALID when an approval mail lacks its link or codes. */
enum cs_rc mail_compose(const struct mail_order *o, const struct mail_story *s, struct cs_arena *a,
                        struct mail_content *out, struct cs_err *err) CS_MUST_CHECK;
