/* Sets and reads cookies that the browser returns only to this host and hides from scripts.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "gateway.h"

enum { COOKIE_DELETE = -1, COOKIE_SESSION = 0 }; /* delete now; keep until the browser closes */

/* Adds a Set-Cookie header to the call's response. 'seconds' is the lifetime, or one of the
 * constants above. */
void cookie_set(struct call *c, const char *name, const char *value, int seconds);
/* Returns the value of the named cookie in the call's arena, or NULL if the client did not send
 * it. */
const char *cookie_get(struct call *c, const char *name);
