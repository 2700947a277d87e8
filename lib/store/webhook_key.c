/* Creates and reads the key of webhook URLs; see webhook_key.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "store/webhook_key.h"

#include "base/hex.h"
#include "crypto/hash.h"

enum cs_rc cs_webhook_key_create(struct cs_db *db, struct cs_err *err)
{
    uint8_t key[CS_WEBHOOK_KEY_BYTES];
    char hex[2 * CS_WEBHOOK_KEY_BYTES + 1];
    cs_random(key, sizeof(key));
    cs_hex_encode(key, sizeof(key), hex);
    const struct cs_value v[] = {CS_VT(hex)};
    return cs_db_exec(db, "INSERT IGNORE INTO installation(name, value) VALUES('webhook_key',?)", v,
                      1, NULL, err);
}

enum cs_rc cs_webhook_key_read(struct cs_db *db, struct cs_arena *a,
                               uint8_t out[CS_WEBHOOK_KEY_BYTES], struct cs_err *err)
{
    struct cs_rows rows;
    CS_TRY(cs_db_query(db, "SELECT value FROM installation WHERE name='webhook_key'", NULL, 0, a,
                       &rows, err));
    if (rows.rows == 1 &&
        cs_hex_decode(cs_cell_text(&rows, 0, 0), out, CS_WEBHOOK_KEY_BYTES, NULL) == CS_OK)
        return CS_OK;
    return cs_err_code(err, CS_DENIED, "webhook.url_lost",
                       "the database has no valid key for webhook URLs, perhaps because it was "
                       "restored from an older backup; enter the URL again");
}

enum cs_rc cs_webhook_key_open_url(struct cs_db *db, const Cs__Config__Webhook *m,
                                   struct cs_arena *a, const char **out, struct cs_err *err)
{
    uint8_t key[CS_WEBHOOK_KEY_BYTES];
    if (m->sealed_url.len == 0) {
        *out = m->url;
        return CS_OK;
    }
    CS_TRY(cs_webhook_key_read(db, a, key, err));
    return cs_webhook_url_open(key, m, a, out, err);
}
