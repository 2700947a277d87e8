/* Paths to routes: case-insensitive, trailing slash optional. Pure.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/uuid.h"

#include <stdbool.h>

enum route_id {
    ROUTE_NONE,
    ROUTE_HEALTHZ,
    ROUTE_OPENAPI, /* what this API is */
    ROUTE_SUBMIT,  /* .../SigningRequests, .../SigningRequests/SubmitWithArtifact */
    ROUTE_LIST,    /* GET .../SigningRequests */
    ROUTE_SIGN_HASH,
    ROUTE_GITHUB_SUBMIT, /* /Api/GitHub/{organization}/SigningRequests */
    ROUTE_REQUEST,       /* .../SigningRequests/{id} */
    ROUTE_STATUS,
    ROUTE_SIGNED,
    ROUTE_RECEIPT,
    ROUTE_UNSIGNED,
    ROUTE_SETTINGS, /* .../SigningRequests/{id}/BuildSettingsFile */
    ROUTE_REPEAT,   /* .../SigningRequests/Repeat */
    ROUTE_APPROVE,
    ROUTE_DENY,
    ROUTE_CANCEL,
    ROUTE_RESEND,
    ROUTE_KEYS_RESUME, /* .../Keys/{pool}/Resume */
    ROUTE_POLICIES,    /* .../Cryptoki/MySigningPolicies */
    ROUTE_CONFIGURATION,
    ROUTE_ENTITIES,   /* .../{Kind}: what json_fields.h knows, unless it has a route of its own */
    ROUTE_ENTITY,     /* .../{Kind}/{id} */
    ROUTE_KEYS,       /* .../Keys, .../Keys/{id}: made in a pool's token */
    ROUTE_DELIVERIES, /* .../Webhooks/{id}/Deliveries */
    ROUTE_TRIAL,      /* .../SigningPolicies/{id}/Trial */
    ROUTE_SAMPLE,     /* .../ArtifactConfigurations/Trial */
    ROUTE_DRAFTS,     /* .../Drafts, .../Drafts/{id}: what administrators have to sign */
    ROUTE_ACTIVITY,   /* .../{Kind}/{id}/Activity */
    ROUTE_CHANGES,    /* .../Activity: of everything */
    ROUTE_PROJECTS,
    ROUTE_SIGNING_POLICIES,
    ROUTE_USERS, /* .../Users, .../Users/{id} */
    ROUTE_INVITE,
    ROUTE_TOKENS,
    ROUTE_TOKEN_RENEW,
    ROUTE_FREEZES, /* .../Freezes */
    ROUTE_THAW,    /* .../Freezes/{id}/Thaw; the id stands in 'request' */
    ROUTE_DECIDE,  /* /Api/v1/Decisions */
    ROUTE_PREVIEW,
    ROUTE_SIGN_IN,  /* POST /Api/v1/Sessions */
    ROUTE_SESSIONS, /* GET, DELETE: all; .../Sessions/{id}: DELETE */
    ROUTE_ME,
    ROUTE_RENAME,      /* PUT .../Me */
    ROUTE_MY_SETTINGS, /* .../Me/Settings */
    ROUTE_PASSWORD,
    ROUTE_SECOND_FACTOR,
    ROUTE_SECOND_FACTOR_REMOVE,
    ROUTE_ACCOUNT_LINK, /* .../Accounts/Link */
    ROUTE_ACCOUNT_RESET,
    ROUTE_EXPECT,   /* .../SigningRequests/SubmitWithoutArtifact */
    ROUTE_LINKED,   /* .../SigningRequests/SubmitWithArtifactRetrievalLink */
    ROUTE_UPLOAD,   /* .../SigningRequests/{id}/UploadUnsignedArtifact */
    ROUTE_RESUBMIT, /* .../SigningRequests/Resubmit */
    ROUTE_CONTENTS, /* .../SigningRequests/{id}/Contents */
    ROUTE_TIMELINE,
    ROUTE_EVENTS,         /* state changes as they happen */
    ROUTE_PROVIDERS,      /* who people may sign in with */
    ROUTE_PROVIDER_BEGIN, /* .../Providers/{name}/SignIn */
    ROUTE_PROVIDER_END,   /* .../Providers/{name}/Callback */
    ROUTE_HANDOVER,       /* .../Sessions/Redeem */
    ROUTE_FILE            /* the web application's files */
};

enum { ROUTE_NAME = 64 };

struct route {
    enum route_id id;
    char organization[CS_UUID_TEXT]; /* "" where the path names none */
    char request[CS_UUID_TEXT];
    char pool[ROUTE_NAME];
    const struct cs_kind *kind; /* of the entity; NULL: the organisation itself, or none */
    bool wrong_method;          /* the path exists, but not for this method */
    bool bad_id;                /* an id in the path is not a UUID, a name no name */
};

/* 'path' is decoded, without the query. */
struct route route_find(const char *method, const char *path);

enum { ROUTE_METHODS = 40 };
/* What the path takes, for the header Allow: "GET, HEAD, POST". */
void route_methods(const char *path, char out[ROUTE_METHODS]);
