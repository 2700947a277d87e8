/* Prints the warnings of an inspection; see warnings.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "warnings.h"

#include "codec/json_members.h"
#include "output.h"

#include <stdio.h>

void cli_print_warnings(const json_t *document)
{
    const json_t *list = json_object_get(document, "warnings");
    const long long omitted = cs_json_integer(document, "warningsOmitted");
    for (size_t i = 0; i < json_array_size(list); i++) {
        const json_t *w = json_array_get(list, i);
        char path[1024];
        char message[2048];
        char code[128];
        fprintf(stderr, "Warning: %s: %s (%s)\n",
                cli_escape(cli_member(w, "path"), path, sizeof(path)),
                cli_escape(cli_member(w, "message"), message, sizeof(message)),
                cli_escape(cli_member(w, "code"), code, sizeof(code)));
    }
    if (omitted > 0)
        fprintf(stderr, "Warning: %lld more %s not shown\n", omitted,
                omitted == 1 ? "warning is" : "warnings are");
}
