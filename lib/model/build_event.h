/* Classifies the events that start a CI run: GitHub's event_name and GitLab's pipeline_source.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include <stdbool.h>

/* The events that a trust rule permits by default. Only a user with write access to the repository
 * can cause them. */
#define CS_GITHUB_DEFAULT_EVENTS "push,release,workflow_dispatch,schedule"
#define CS_GITLAB_DEFAULT_EVENTS "push,web,api,schedule"

/* Returns whether 'list', which is separated by commas, contains 'event'. */
bool cs_build_event_listed(const char *list, const char *event);
/* Returns whether the event belongs to a pull or merge request. No trust rule can permit it. */
bool cs_build_event_is_pull_request(const char *event);
