/* Locates and checks the files in which the key daemon keeps its state: the counters for hourly
 * limits (.uses), the record of a rejected PIN (.refused) and an operator's resume (.resume).
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "service/options.h"

enum { KEYD_PATH = 600 };

/* Returns the file that holds the HSM token's PIN or the passphrase of the software keys, or ""
 * if the options name none. */
const char *keyd_pin_file(const struct cs_options *o);

/* Writes keyd.state_directory to 'out', or the PIN file's directory if that option is not set.
 * Returns CS_LIMIT if the path is too long. */
enum cs_rc keyd_state_directory(const struct cs_options *o, char out[KEYD_PATH],
                                struct cs_err *err) CS_MUST_CHECK;

/* Writes the path of a state file to 'out'. Its name is the PIN file's name followed by 'suffix'.
 * Returns CS_LIMIT if the path is too long. */
enum cs_rc keyd_state_path(const struct cs_options *o, const char *suffix, char out[KEYD_PATH],
                           struct cs_err *err) CS_MUST_CHECK;

/* Returns CS_RETRY "keyd.state_directory" unless this process may create files in the state
 * directory. */
enum cs_rc keyd_state_check(const struct cs_options *o, struct cs_err *err) CS_MUST_CHECK;
