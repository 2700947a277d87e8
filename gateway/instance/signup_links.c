/* Creates, verifies and deletes first-run links and registration links; see signup_links.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "signup_links.h"

#include "auth/sealing_keys.h"
#include "base/clock.h"
#include "base/guard.h"
#include "base/hex.h"
#include "base/log.h"
#include "base/mem.h"
#include "base/str.h"
#include "crypto/hash.h"
#include "storage/instance_queries.h"
#include "store/schema.h"

#include <string.h>

/* A token is the link's id, a dot, and SECRET random bytes in base64url. */
enum { SECRET = 32, REGISTRATION_MS = 86400000, STARTUP_MS = 500, RETRY_MS = 10000 };
enum { SWEEP_MS = 3600000, ARENA = 16 << 20 };

/* The hash covers the whole row, so write access to the database cannot create or extend a link. */
static void hash_token(const struct call *c, const char *token, const struct signup_link *link,
                       uint8_t out[CS_SHA256_SIZE])
{
    char row[320];
    cs_ignore(cs_strf(row, sizeof(row), NULL, "%lld\n%.254s\n", (long long)link->expires_at_ms,
                      link->email == NULL ? "" : link->email),
              "it fits");
    const struct cs_bytes parts[] = {cs_bytes_str(row), cs_bytes_str(token)};
    sealing_keys_derive(c->g->auth.sealing_keys, "countersign/signup/v1", parts, 2, out);
}

static enum cs_rc require_table(struct call *c, struct cs_err *err)
{
    bool present = false;
    CS_TRY(cs_schema_has(c->db, CS_FEATURE_SIGNUP_LINKS, c->a, &present, err));
    return present ? CS_OK
                   : cs_err_set(err, CS_RETRY,
                                "the database lacks the table signup_links; an operator must run "
                                "'countersign-migrate up' and 'countersign-migrate grants'");
}

enum cs_rc signup_is_first_run(struct call *c, bool *out, struct cs_err *err)
{
    struct view_entity *all = NULL;
    size_t n = 0;
    bool any = false;
    CS_TRY(instance_query_any_organization(c->db, c->a, &any, err));
    if (!any) /* a restored database may lack an organization that cs.config has */
        CS_TRY(view_list(c->g->view, NULL, CS__CONFIG__ENTITY_KIND__ENTITY_ORGANIZATION, c->a, &all,
                         &n, err));
    *out = !any && n == 0;
    return CS_OK;
}

enum cs_rc signup_link_create(struct call *c, const char *email, struct signup_link *out,
                              struct cs_err *err)
{
    uint8_t random[SECRET];
    uint8_t hash[CS_SHA256_SIZE];
    bool first_run = false;
    const int64_t valid_ms = email == NULL
                                 ? cs_option_number(c->g->options, "accounts.invitation_time")
                                 : REGISTRATION_MS;
    struct signup_link link = {.email = email, .expires_at_ms = cs_now_ms() + valid_ms};
    CS_TRY(signup_is_first_run(c, &first_run, err));
    if (email == NULL && !first_run)
        return cs_err_code(err, CS_CONFLICT, "signup.done",
                           "the installation already has an organization; an instance "
                           "administrator creates further ones (see grant-instance-administrator)");
    CS_TRY(require_table(c, err));
    cs_uuid_random(link.id);
    cs_random(random, sizeof(random));
    CS_AUTO_STR secret = cs_base64url_encode(random, sizeof(random));
    const char *token = secret == NULL ? NULL : cs_arena_printf(c->a, "%s.%s", link.id, secret);
    link.url = token == NULL ? NULL : cs_arena_printf(c->a, "%s/setup#%s", c->g->public_url, token);
    if (link.url == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    hash_token(c, token, &link, hash);
    CS_TRY(cs_query_exec(
        c->db,
        CS_QUERY("INSERT INTO signup_links(link_id, token_hash, email, expires_at_ms) "
                 "VALUES(?,?,?,?)",
                 CS_VT(link.id), CS_VB(cs_bytes(hash, sizeof(hash))),
                 CS_VT(email == NULL ? "" : email), CS_VI(link.expires_at_ms)),
        err));
    *out = link;
    return CS_OK;
}

static enum cs_rc reject_link(struct cs_err *err)
{
    return cs_err_code(err, CS_DENIED, "signup.link",
                       "this link is invalid, has expired or was already used; sign in if your "
                       "organization exists, or request a new link");
}

enum cs_rc signup_link_verify(struct call *c, const char *token, struct signup_link *out,
                              struct cs_err *err)
{
    struct cs_rows rows;
    struct signup_link link = {0};
    uint8_t hash[CS_SHA256_SIZE];
    bool first_run = false;
    cs_str_cut(link.id, sizeof(link.id), token);
    if (!cs_uuid_valid(link.id))
        return reject_link(err);
    CS_TRY(require_table(c, err));
    CS_TRY(cs_query_rows(c->db,
                         CS_QUERY("SELECT token_hash, email, expires_at_ms FROM signup_links WHERE "
                                  "link_id=?",
                                  CS_VT(link.id)),
                         c->a, &rows, err));
    if (rows.rows != 1 || cs_cell(&rows, 0, 0).len != sizeof(hash))
        return reject_link(err);
    link.email = cs_cell(&rows, 0, 1).len == 0 ? NULL : cs_cell_text(&rows, 0, 1);
    link.expires_at_ms = cs_cell_int(&rows, 0, 2);
    hash_token(c, token, &link, hash);
    CS_TRY(signup_is_first_run(c, &first_run, err));
    const bool allowed = link.email == NULL
                             ? first_run
                             : cs_option_number(c->g->options, "registration.enabled") != 0;
    if (CS_GUARD("signup-link-secret") &&
        !cs_equal_secret(hash, cs_cell(&rows, 0, 0).ptr, sizeof(hash)))
        return reject_link(err);
    if ((CS_GUARD("signup-link-allowed") && !allowed) || cs_now_ms() >= link.expires_at_ms)
        return reject_link(err);
    *out = link;
    return CS_OK;
}

enum cs_rc signup_link_delete(struct call *c, const struct signup_link *link, struct cs_err *err)
{
    if (!CS_GUARD("signup-link-single-use"))
        return CS_OK;
    return cs_query_exec(
        c->db, CS_QUERY("DELETE FROM signup_links WHERE link_id=? OR email=''", CS_VT(link->id)),
        err);
}

static enum cs_rc log_first_run_link(struct call *c, struct cs_err *err)
{
    struct signup_link link = {0};
    bool first_run = false;
    CS_TRY(signup_is_first_run(c, &first_run, err));
    if (!first_run)
        return CS_OK;
    if (c->g->auth.sealing_keys == NULL) {
        cs_log_warn("setup.unavailable",
                    CS_KS("msg", "the installation has no organization; set accounts.key to get a "
                                 "first-run link, or run 'countersign-gateway bootstrap'"));
        return CS_OK;
    }
    if (signup_link_create(c, NULL, &link, err) != CS_OK) {
        cs_log_warn("setup.unavailable", CS_KERR(err));
        return err->rc;
    }
    cs_log_warn("setup.link", CS_KS("msg", "open this link to create the first organization"),
                CS_KS("link", link.url));
    return CS_OK;
}

static enum cs_rc maintain_links(struct call *c, struct cs_err *err)
{
    bool present = false;
    CS_TRY(dbpool_take(c->g->db, &c->db, err));
    if (!c->g->instance.first_run_checked)
        CS_TRY(log_first_run_link(c, err));
    c->g->instance.first_run_checked = true;
    CS_TRY(cs_schema_has(c->db, CS_FEATURE_SIGNUP_LINKS, c->a, &present, err));
    if (!present)
        return CS_OK;
    return cs_query_exec(
        c->db, CS_QUERY("DELETE FROM signup_links WHERE expires_at_ms<?", CS_VI(cs_now_ms())), err);
}

int64_t signup_links_tick(void *gateway)
{
    struct cs_err err = {0};
    struct call c = {.g = gateway};
    if (!view_complete(c.g->view))
        return STARTUP_MS;
    CS_AUTO(cs_arena) a = cs_arena_new(ARENA);
    c.a = a;
    const enum cs_rc rc = a == NULL ? CS_NOMEM : maintain_links(&c, &err);
    dbpool_release(c.g->db, &c.db);
    return rc == CS_OK ? SWEEP_MS : RETRY_MS;
}
