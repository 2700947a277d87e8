/* Derives the Idempotency-Key of a submission from its CI build. A job that is killed and rerun
 * within the same build then finds its earlier signing request.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/buf.h"

#include <stdbool.h>

enum { BUILD_FACTS = 8, IDEMPOTENCY_KEY_TEXT = 65 };

/* Identifies the running CI job. The facts are the same for every attempt of a job, and differ
 * between runs. */
struct ci_build {
    const char *system; /* such as "GitHub Actions" */
    const char *facts[BUILD_FACTS];
    size_t n;
};

/* Detects the CI job from environment variables. Returns false outside the supported CI systems.
 * 'variable' is getenv() or a test double. */
bool idempotency_find_build(char *(*variable)(const char *name), struct ci_build *out);

/* Writes the key as 64 hexadecimal digits. 'parts' holds everything that is submitted. 'again'
 * is the number of this build's earlier requests that ended without a result. */
void idempotency_key(const struct ci_build *b, const struct cs_bytes *parts, size_t n,
                     unsigned again, char out[IDEMPOTENCY_KEY_TEXT]);
