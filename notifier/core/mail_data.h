/* Defines the kinds of mail and the template data from which a mail is composed.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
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
    MAIL_CHANGES,     /* signing policies or certificates changed (change_text.h) */
    MAIL_TOKENS,      /* API tokens were created or rotated */
    MAIL_DRAFT,       /* a draft waits for administrators' signatures */
    MAIL_KINDS
};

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

/* One configuration change. A mail lists at most MAIL_CHANGES_LISTED of them. */
enum { MAIL_CHANGES_LISTED = 100 };
struct mail_change {
    const char *entity; /* "Signing policy" */
    const char *name;   /* "hello/release-signing" */
    const char *verb;   /* "created" */
    const char *page;   /* the path of the entity's page; NULL if it was deleted */
    struct mail_user by;
    int64_t at_ms;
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
    const char *page;    /* the path that the mail links to, or NULL */
    const struct mail_change *changes;
    size_t n_changes;
    size_t total_changes; /* including those that are not listed */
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
    bool registration; /* an invitation that confirms a self-registration */
    struct mail_user requester;
    const char *description;
    int64_t submitted_at_ms;
    int64_t expires_at_ms;
    const char *file_name;
    uint64_t size;
    const uint8_t *sha256;                         /* 32 bytes */
    const uint8_t *signed_sha256;                  /* 32 bytes, of the signed file */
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
