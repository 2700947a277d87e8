/* Defines the gateway's state for authentication.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include <semaphore.h>

/* The members of struct gateway that belong to auth/. */
struct gateway_auth {
    const struct cs_sessions *sessions;    /* NULL without Redis */
    struct sealing_keys *sealing_keys;     /* from accounts.key; NULL if users cannot sign in */
    struct oidc_providers *oidc_providers; /* identity providers for users */
    struct issuers *ci_issuers;            /* issuers of identity tokens for builds */
    sem_t password_slots;            /* limits concurrent password hashes, which take 64 MiB each */
    struct revocations *revocations; /* polls for revocations; NULL in a command */
    struct token_usage *token_usage; /* recent uses of API tokens */
    struct cs_periodic *token_usage_thread; /* runs token_usage_flush */
};
