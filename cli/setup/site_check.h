/* Validates a parsed site.yaml before `setup init` changes anything.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "site.h"

/* Checks the required fields, their combinations and every file that they name. It has the
 * installed daemons check the entries of `options`. It prints each problem to standard error with
 * its line, and then returns CS_INVALID. */
enum cs_rc site_check(struct site *site, struct cs_err *err) CS_MUST_CHECK;
/* Works like site_check, but checks only the section `organization`, and reads no file. */
enum cs_rc site_check_organization(struct site *site, struct cs_err *err) CS_MUST_CHECK;
