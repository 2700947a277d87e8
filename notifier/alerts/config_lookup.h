/* Reads the parts of the configuration that alerts describe.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "mail/story.h"

/* Returns true if notice_policies() should list the policy. */
typedef bool policy_filter(const Cs__Config__SigningPolicy *p, const void *ctx);
/* A list of display names. */
struct notice_names {
    const char **at;
    size_t n;
};
/* Lists the organization's current signing policies that pass the filter, by names such as
 * "Hello / Release signing". The list is in the reader's arena. */
enum cs_rc notice_policies(struct reader *r, const char *organization_id, policy_filter *is_meant,
                           const void *ctx, struct notice_names *out,
                           struct cs_err *err) CS_MUST_CHECK;
/* A policy_filter that selects the policies using the certificate whose id is 'ctx'. */
bool notice_uses_certificate(const Cs__Config__SigningPolicy *p, const void *ctx);
/* Sets *out to the user's last revision before 'revision', or to NULL if there is none. */
enum cs_rc notice_user_before(struct reader *r, const char *user_id, uint64_t revision,
                              const Cs__Config__User **out, struct cs_err *err) CS_MUST_CHECK;
