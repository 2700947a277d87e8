/* Finds the signing request that a file came from.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "core/file_verdict.h"
#include "gateway.h"

/* Searches the requests that the caller may read, and answers the call with the verdict. Needs
 * c->db. */
void lookup_answer(struct call *c, const struct file_digests *file);
