/* Every permission in one place: who may do what with what. Pure; the table is data, and
 * docs/reference/permissions.md is printed from it. SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "proto/config.pb-c.h"

#include <stdbool.h>
#include <stddef.h>

enum action {
    ACTION_READ, /* a request */
    ACTION_SUBMIT,
    ACTION_DECIDE,
    ACTION_CANCEL,
    ACTION_RESEND,
    ACTION_READ_PROJECT, /* how its files are signed */
    ACTION_READ_CONFIGURATION,
    ACTION_READ_PEOPLE,
    ACTION_CHANGE_ORGANIZATION,
    ACTION_CHANGE_PEOPLE,
    ACTION_GIVE_ROLES, /* and touch whoever has one */
    ACTION_CHANGE_CERTIFICATES,
    ACTION_CHANGE_PROJECTS,
    ACTION_CHANGE_ARTIFACT_CONFIGURATIONS,
    ACTION_CHANGE_POLICIES,
    ACTION_FREEZE,
    ACTION_THAW,
    ACTION_RESUME_KEYS,
    ACTIONS
};

/* What it is about; NULL where it does not matter. */
struct subject {
    const Cs__Config__SigningPolicy *policy;
    const Cs__Config__Project *project;
    const char *submitter_id; /* of the request */
};

bool authorize(const Cs__Config__User *who, enum action action, const struct subject *s);
bool authorize_has_role(const Cs__Config__User *who, const char *role);

/* The permission in words. */
const char *authorize_says(enum action action);
/* Who has it, one after the other from i = 0: a role's name, or what somebody is to the thing; NULL
 * past the last one. */
const char *authorize_whom(enum action action, size_t i);
bool authorize_people_only(enum action action);
