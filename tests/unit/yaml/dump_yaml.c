/* Parses YAML files with the product's reader and prints one line for each: its tree as JSON, or "!
 * line:column: message".
 * SPDX-License-Identifier: Apache-2.0 */
#include "tree.h"

#include "base/file.h"

#include <stdio.h>

static void append_problem(void *ctx, size_t line, size_t column, const char *what)
{
    struct cs_buf *out = ctx;
    cs_ignore(
        cs_buf_addf(out, NULL, "%s%zu:%zu: %s", out->len == 0 ? "! " : "; ", line, column, what),
        "problems that do not fit are omitted");
}

int main(int argc, char **argv)
{
    for (int i = 1; i < argc; i++) {
        CS_AUTO(cs_arena) a = cs_arena_new(64 << 20);
        CS_AUTO_BUF file = CS_BUF_INIT(1 << 20);
        CS_AUTO_BUF out = CS_BUF_INIT(8 << 20);
        struct cs_yaml_problems problems = {.tell = append_problem, .ctx = &out};
        const struct cs_yaml *root = NULL;
        if (cs_file_read(argv[i], &file, NULL) != CS_OK)
            return 1;
        if (cs_yaml_read(cs_buf_view(&file), a, &root, &problems) == CS_OK)
            tree_print(root, &out);
        printf("%s\n", cs_buf_cstr(&out));
    }
    return 0;
}
