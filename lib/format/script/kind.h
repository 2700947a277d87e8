/* Describes the script types that Windows can verify, and the syntax of each type's signature
 * block.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include <stdbool.h>

/* The signature syntax of one script type. */
struct cs_script_kind {
    const char *name;  /* format name, such as "ps1-file" */
    const char *begin; /* first line of the block; 'end' is the last */
    const char *end;
    const char *before; /* prefix of each base64 line; 'behind' is the suffix */
    const char *behind;
    /* the block precedes the last occurrence of this text; NULL if the block ends the file */
    const char *holder;
    bool host; /* run by Windows Script Host, not PowerShell */
};
/* The script types. */
enum cs_script { CS_SCRIPT_PS1, CS_SCRIPT_PS1XML, CS_SCRIPT_VBS, CS_SCRIPT_JS, CS_SCRIPT_WSF };
/* The syntax of each type, indexed by enum cs_script. */
extern const struct cs_script_kind cs_script_kinds[];
/* Returns the script type for the extension of 'file_name', ignoring case, or NULL. */
const struct cs_script_kind *cs_script_kind_of(const char *file_name);
