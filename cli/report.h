/* What a command answers: text for people, with --json an object for programs; and its exit code.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "args.h"

#include <jansson.h>

/* CS_AUTO(json_t) j = NULL; */
static inline void json_t_freep(json_t **j)
{
    json_decref(*j);
    *j = NULL;
}

/* The call itself is wrong, whatever the gateway thinks: exit 64. CS_INVALID, code "usage". */
#define CLI_USAGE_CODE "usage"
#define cli_wrong(err, ...) cs_err_code(err, CS_INVALID, CLI_USAGE_CODE, __VA_ARGS__)
/* Waited as long as it was told to: exit 4. */
#define CLI_TIMEOUT_CODE "timeout"

/* Says "countersign: message" on stderr and, with --json, {"error":{code,message,exitStatus}} on
 * stdout; returns the exit code that fits the error's class. 'args' may be NULL (no --json). */
int cli_fail(const struct cli_args *args, const struct cs_err *err);
/* The same when a request was made, and goes on: its id stands beside "error". NULL: none. */
int cli_fail_of(const struct cli_args *args, const struct cs_err *err, const char *request_id);
/* The same while the arguments could not be read yet. */
int cli_fail_as(bool as_json, const struct cs_err *err);

bool cli_wants_json(const struct cli_args *args);
/* Prints and takes the document: the whole answer of a command that succeeded. */
void cli_answer(json_t *document);
/* A text member; "" when there is none. Borrowed from 'j'. */
const char *cli_member(const json_t *j, const char *name);
/* A path as a JSON string, whatever its bytes: what is not UTF-8 becomes '?'. The caller's. */
json_t *cli_text(const char *text);
/* Prints text from outside, such as a file name: nothing in it reaches the terminal as a command,
 * or hides or turns round what stands beside it. */
void cli_show(const char *text);
enum { CLI_USER_TEXT = 400 };
/* Formats a user of an API response as "slug (Name)", with "[CI] " in front for a CI user, and
 * returns 'out'. The name comes last, so it cannot imitate the marker or the slug. */
const char *cli_user_text(const json_t *user, char out[CLI_USER_TEXT]);
/* A line for people; nothing with --json. */
void cli_say(const struct cli_args *args, const char *fmt, ...) CS_PRINTF(2, 3);
