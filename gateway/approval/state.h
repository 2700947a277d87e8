/* Defines the gateway's state for decisions on signing requests.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

/* The members of struct gateway that belong to approval/. */
struct gateway_approval {
    struct rate_limit *refusal_limit; /* limits the recorded refusals per link or token */
};
