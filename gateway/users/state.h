/* Defines the gateway's state for personal data.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

/* The members of struct gateway that belong to users/. */
struct gateway_users {
    struct person_keys *person_keys; /* encrypt users' personal texts; NULL in a command */
};
