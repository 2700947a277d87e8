/* Hands a call to countersign-admin. SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/err.h"

/* That program replaces this one: the one in the same directory, else the one on the PATH. Returns
 * only when there is none, or it cannot be started; *err then says what 'what' needs. */
void handover(const char *what, char **argv, struct cs_err *err);
