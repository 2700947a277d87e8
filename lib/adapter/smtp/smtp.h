/* SMTP by libcurl behind port/mail.h. Nothing but this folder speaks SMTP.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/tls.h"
#include "port/mail.h"

/* How to obtain access tokens for XOAUTH2. A member is unset if it is NULL or empty. The grant is
 * a service account if its file is set, else a refresh token if that is set, else client
 * credentials. */
struct cs_smtp_oauth {
    const char *token_url; /* optional for a service account, whose file names it */
    const char *client_id;
    const char *client_secret;
    const char *refresh_token;
    const char *service_account_file; /* Google's JSON key file */
    const char
        *scope; /* unset: Gmail's for a service account, Microsoft's for client credentials */
    const char *ca_file; /* for the token endpoint; unset: the system's CAs */
};

struct cs_smtp_options {
    const char *url;      /* smtp://host:25, smtps://host:465; with a path, that is our name */
    const char *name;     /* ours, for the relay's EHLO: a host or an address; "": the machine's */
    const char *user;     /* "": no AUTH */
    const char *password; /* borrowed; kept as a copy until close */
    struct cs_tls tls;    /* the files; they are read again with each connection */
    /* smtp://: refuse a relay without STARTTLS. Without this, a relay on this machine may also have
     * any certificate; every other one is verified as ever. */
    bool require_tls;
    int timeout_ms;             /* of a whole mail */
    struct cs_smtp_oauth oauth; /* if any member is set, 'user' logs in with XOAUTH2 */
};

/* One thread. */
struct cs_smtp;

/* CS_INVALID ("mail.url") for anything but smtp:// and smtps://, and for a password that would
 * travel without TLS to another machine; ("tls.files"); ("mail.oauth"). Does not connect. */
enum cs_rc cs_smtp_open(const struct cs_smtp_options *o, struct cs_smtp **out,
                        struct cs_err *err) CS_MUST_CHECK;
void cs_smtp_close(struct cs_smtp *s);
void cs_smtp_freep(struct cs_smtp **s);
/* Connects to the relay and logs in, but sends no mail. Returns the errors of port/mail.h. */
enum cs_rc cs_smtp_probe(struct cs_smtp *s, struct cs_err *err) CS_MUST_CHECK;
/* Borrowed; valid until close. */
const struct cs_mail_port *cs_smtp_port(struct cs_smtp *s);
