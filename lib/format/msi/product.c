/* Reads the product's name, version and manufacturer from the Property table. They are only
 * displayed, so malformed data is ignored.
 * SPDX-License-Identifier: Apache-2.0 */
#include "database.h"

static const char *const columns[] = {"Property", "Value", NULL};

/* Pairs of the name that PE version resources use and the MSI property. */
static const struct cs_version_value values[] = {{"ProductName", "ProductName"},
                                                 {"ProductVersion", "ProductVersion"},
                                                 {"CompanyName", "Manufacturer"}};

static void add_property(const struct msi_database *db, struct cs_bytes text, const char *name,
                         struct cs_arena *a, struct cs_inspected *out)
{
    const char *value = text.len == 0 ? NULL : msi_text(a, db->texts.page, text);
    if (value != NULL && value[0] != '\0' && out->n_version < CS_MAX_VERSION_VALUES)
        out->version[out->n_version++] = (struct cs_version_value){name, value};
}

void msi_read_product(const struct cs_file_slice *f, const struct msi_layout *l, struct cs_arena *a,
                      struct cs_inspected *out)
{
    CS_CLEANUP(msi_database_done) struct msi_database db = {0};
    CS_CLEANUP(msi_rows_done) struct msi_rows rows = {0};
    if (msi_database_open(f, l, &db, NULL) != CS_OK ||
        msi_rows_read(&db, "Property", columns, &rows, NULL) != CS_OK)
        return;
    for (size_t i = 0; i < sizeof(values) / sizeof(values[0]); i++) {
        const struct cs_bytes wanted = cs_bytes_str(values[i].value);
        for (uint32_t row = 0; row < rows.n; row++) {
            if (cs_bytes_eq(msi_rows_text(&db, &rows, 0, row), wanted))
                add_property(&db, msi_rows_text(&db, &rows, 1, row), values[i].name, a, out);
        }
    }
}
