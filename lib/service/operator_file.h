/* Lets several tools share operator.yaml, which has the operator's options for all of them.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "service/options.h"

enum { CS_OPERATOR_OPTIONS = 96 };

/* Fills 'out' with the options that operator.yaml may have and 'ours' lacks. A tool that lists
 * 'out' among its tables accepts these options and ignores them. */
void cs_operator_file_foreign(const struct cs_option *const ours[],
                              struct cs_option out[CS_OPERATOR_OPTIONS]);
