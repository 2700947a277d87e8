/* The option tables of the worker and of the key daemon service.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "service/options.h"

extern const struct cs_option *const signer_options[];
extern const struct cs_option *const keyd_service_options[];
