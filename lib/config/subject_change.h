/* Detects that a certificate is replaced by one with another subject. Installed software treats
 * that as another publisher. SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/arena.h"

#include "proto/config.pb-c.h"

/* Returns the warning for replacing 'current' with 'next', allocated in 'a'. Returns NULL if their
 * subjects are equal, or if either has no readable certificate. */
const char *cs_subject_change_warning(const Cs__Config__Certificate *current,
                                      const Cs__Config__Certificate *next, struct cs_arena *a);
