/* Handles self-registration. It only mails a link: the organization is created when the link is
 * used (signup.c), so an unconfirmed address occupies no slug.
 * SPDX-License-Identifier: Apache-2.0 */
#include "auth/password_links.h"
#include "base/guard.h"
#include "base/str.h"
#include "crypto/hash.h"
#include "crypto/mail_identity.h"
#include "handlers.h"
#include "http/access_log.h"
#include "http/answer.h"
#include "http/json_fields.h"
#include "model/address.h"
#include "port/cache.h"
#include "signup_links.h"

#include <string.h>

enum { HOUR_MS = 3600000, PER_CLIENT = 10, PER_MAILBOX = 3 };

/* Counts one registration. Returns CS_LIMIT if that exceeds 'limit' in an hour. */
static enum cs_rc count(const struct cs_cache *cache, const char *kind, const char *subject,
                        int64_t limit, struct cs_err *err)
{
    char key[CS_CACHE_KEY];
    char hex[2 * CS_SHA256_SIZE + 1];
    int64_t n = 0;
    cs_sha256_hex(subject, strlen(subject), hex);
    CS_TRY(cs_strf(key, sizeof(key), err, "registrations:%s:%s", kind, hex));
    if (cache == NULL || cache->count(cache->self, key, HOUR_MS, &n, NULL) != CS_OK)
        return cs_err_code(err, CS_RETRY, "session.store",
                           "registration is unavailable because Redis cannot be reached");
    return n <= limit ? CS_OK
                      : cs_err_code(err, CS_LIMIT, "registration.too_many",
                                    "too many registrations; try again in an hour");
}

/* The total is counted last, so that one client's rejected calls do not use it up. */
static enum cs_rc check_limits(struct call *c, const char *address, struct cs_err *err)
{
    char client[CALLER_ADDRESS];
    char mailbox[CS_ADDRESS_TEXT];
    access_client(c, client);
    CS_TRY(cs_address_plain(address, mailbox, err));
    CS_TRY(count(c->g->cache, "client", client, PER_CLIENT, err));
    if (CS_GUARD("registration-mailbox-limit"))
        CS_TRY(count(c->g->cache, "mailbox", mailbox, PER_MAILBOX, err));
    return count(c->g->cache, "all", "", cs_option_number(c->g->options, "registration.per_hour"),
                 err);
}

static enum cs_rc send_link(struct call *c, const char *address, struct cs_err *err)
{
    struct signup_link link = {0};
    bool first_run = false;
    CS_TRY(signup_is_first_run(c, &first_run, err));
    if (CS_GUARD("registration-after-first-run") && first_run)
        return cs_err_code(err, CS_CONFLICT, "registration.first_run",
                           "registration opens after the operator creates the first organization");
    CS_TRY(check_limits(c, address, err));
    CS_TRY(signup_link_create(c, address, &link, err));
    return password_link_send_registration(c, link.id, link.url, link.expires_at_ms, err);
}

void handle_registration(struct call *c)
{
    struct cs_err err = {0};
    struct json_fields f = {.c = c};
    char ascii[CS_MAIL_ADDRESS];
    if (CS_GUARD("registration-enabled") &&
        cs_option_number(c->g->options, "registration.enabled") == 0) {
        answer_problem(c, 403, "registration.off", NULL,
                       "self-registration is disabled; ask an instance administrator to create "
                       "your organization");
        return;
    }
    const char *address = json_fields_text(&f, "address", CS_MAIL_ADDRESS - 1, true);
    if (address != NULL && cs_mail_address(address, ascii, &err) != CS_OK)
        json_fields_error(&f, "address", "%s", err.msg);
    if (!json_fields_finish(&f) || address == NULL)
        return;
    if (send_link(c, address, &err) == CS_OK) {
        answer_json(c, 202, json_object());
    } else if (strcmp(err.code, "registration.too_many") == 0) {
        http_reply_header(c->http, "Retry-After", "3600");
        answer_problem(c, 429, err.code, NULL, "%s", err.msg);
    } else {
        answer_error(c, &err);
    }
}
