/* SMTP by libcurl: MIME, TLS, AUTH and time limits are its; classes of failure are ours.
 * SPDX-License-Identifier: Apache-2.0 */
#include "smtp.h"

#include "adapter/curl/handle.h"
#include "base/guard.h"
#include "base/mem.h"
#include "base/secret_file.h"
#include "base/str.h"
#include "header.h"
#include "model/address.h"
#include "oauth.h"
#include "reply.h"

#include <arpa/inet.h>
#include <curl/curl.h>
#include <string.h>

struct cs_smtp {
    struct cs_curl_handle handle;
    struct cs_mail_port port;
    char *url;
    char *user;
    char *password;
    struct cs_tls_copy tls;
    bool require_tls;
    long timeout_ms;
    struct smtp_oauth *oauth; /* NULL without OAuth */
    bool any_mechanism;       /* the relay offered neither PLAIN nor LOGIN */
    struct smtp_reply reply;  /* of the current attempt */
};

static enum cs_rc smtp_send(void *self, const struct cs_mail *mail, struct cs_err *err);

static enum cs_rc check_options(const struct cs_smtp_options *o, struct cs_err *err)
{
    const bool plain = cs_str_starts(o->url, "smtp://");
    if (!plain && !cs_str_starts(o->url, "smtps://"))
        return cs_err_code(
            err, CS_INVALID, "mail.url",
            "'%s' is not a valid mail relay URL; use smtp://HOST:PORT or smtps://HOST:PORT",
            o->url);
    if (plain && !o->require_tls && o->user[0] != '\0' && !cs_url_local(o->url))
        return cs_err_code(
            err, CS_INVALID, "mail.url",
            "the mail relay's password could be sent unencrypted; require TLS, or use smtps://");
    return cs_tls_check(&o->tls, "smtp.", err);
}

/* Where libcurl takes the name for EHLO from: the URL's path. An address stands in brackets there
 * (RFC 5321, 4.1.3). */
static enum cs_rc url_with_name(const struct cs_smtp_options *o, struct cs_buf *out,
                                struct cs_err *err)
{
    struct in_addr v4;
    const char *name = o->name == NULL ? "" : o->name;
    const char *path = strchr(strstr(o->url, "://") + 3, '/');
    const size_t n = path == NULL ? strlen(o->url) : (size_t)(path - o->url);
    if (name[0] == '\0' || (path != NULL && path[1] != '\0'))
        return cs_buf_addf(out, err, "%s", o->url);
    if (inet_pton(AF_INET, name, &v4) == 1)
        return cs_buf_addf(out, err, "%.*s/%%5B%s%%5D", (int)n, o->url, name);
    if (name[0] == '[')
        return cs_buf_addf(out, err, "%.*s/%%5BIPv6:%.*s%%5D", (int)n, o->url,
                           (int)strcspn(name + 1, "]"), name + 1);
    return cs_buf_addf(out, err, "%.*s/%s", (int)n, o->url, name);
}

enum cs_rc cs_smtp_open(const struct cs_smtp_options *o, struct cs_smtp **out, struct cs_err *err)
{
    CS_AUTO_BUF url = CS_BUF_INIT(4096);
    CS_TRY(check_options(o, err));
    CS_TRY(url_with_name(o, &url, err));
    CS_AUTO(cs_smtp) s = cs_calloc(1, sizeof(*s));
    if (s == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    s->port = (struct cs_mail_port){.self = s, .send = smtp_send};
    s->url = cs_strdup(cs_buf_cstr(&url));
    s->user = cs_strdup(o->user);
    s->password = cs_strdup(o->password);
    s->require_tls = o->require_tls;
    s->timeout_ms = o->timeout_ms;
    CS_TRY(cs_tls_copy(&o->tls, &s->tls, err));
    if (smtp_oauth_configured(&o->oauth))
        CS_TRY(smtp_oauth_open(o, &s->oauth, err));
    if (s->url == NULL || s->user == NULL || s->password == NULL ||
        !cs_curl_handle_init(&s->handle))
        return cs_err_set(err, CS_NOMEM, "out of memory");
    *out = CS_STEAL(s);
    return CS_OK;
}

void cs_smtp_close(struct cs_smtp *s)
{
    if (s == NULL)
        return;
    cs_curl_handle_done(&s->handle);
    cs_free(s->url);
    cs_free(s->user);
    cs_secret_free(s->password);
    smtp_oauth_close(s->oauth);
    cs_tls_copy_done(&s->tls);
    cs_free(s);
}

void cs_smtp_freep(struct cs_smtp **s)
{
    cs_smtp_close(*s);
    *s = NULL;
}

const struct cs_mail_port *cs_smtp_port(struct cs_smtp *s)
{
    return &s->port;
}

static void free_list(struct curl_slist **l)
{
    curl_slist_free_all(*l);
}

static void free_mime(curl_mime **m)
{
    curl_mime_free(*m);
}

static enum cs_rc append(struct curl_slist **list, struct cs_buf *line, struct cs_err *err)
{
    const char *text = cs_buf_cstr(line);
    struct curl_slist *grown = text == NULL ? NULL : curl_slist_append(*list, text);
    if (grown == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    *list = grown;
    line->len = 0;
    return CS_OK;
}

static enum cs_rc add_header(struct curl_slist **list, struct cs_buf *line, const char *name,
                             const char *value, struct cs_err *err)
{
    CS_TRY(cs_mail_header(line, name, value, err));
    return append(list, line, err);
}

static enum cs_rc add_id(struct curl_slist **list, struct cs_buf *line, const char *name,
                         const char *id, struct cs_err *err)
{
    if (!cs_mail_id_valid(id))
        return cs_err_code(err, CS_INVALID, "mail.header",
                           "the mail header %s is not a valid message ID", name);
    CS_TRY(cs_buf_addf(line, err, "%s: <%s>", name, id));
    return append(list, line, err);
}

static enum cs_rc headers(const struct cs_mail *m, struct curl_slist **list, struct cs_err *err)
{
    CS_AUTO_BUF line = CS_BUF_INIT(16384);
    char date[CS_MAIL_DATE];
    cs_mail_date(m->date_ms, date);
    CS_TRY(add_header(list, &line, "Date", date, err));
    CS_TRY(cs_mail_header_box(&line, "From", &m->from, err));
    CS_TRY(append(list, &line, err));
    CS_TRY(cs_mail_header_box(&line, "To", &m->to, err));
    CS_TRY(append(list, &line, err));
    CS_TRY(add_header(list, &line, "Subject", m->subject, err));
    CS_TRY(add_id(list, &line, "Message-ID", m->message_id, err));
    CS_TRY(add_id(list, &line, "In-Reply-To", m->thread_id, err));
    CS_TRY(add_id(list, &line, "References", m->thread_id, err));
    CS_TRY(add_header(list, &line, "X-Countersign-Delivery", m->delivery_id, err));
    /* RFC 3834: out-of-office programs do not answer these. */
    CS_TRY(add_header(list, &line, "Auto-Submitted", "auto-generated", err));
    CS_TRY(add_header(list, &line, "X-Auto-Response-Suppress", "All", err));
    /* libcurl replaces its multipart/mixed by this and adds the boundary. */
    return add_header(list, &line, "Content-Type", "multipart/alternative", err);
}

/* A text's canonical form (RFC 2046, 4.1.1): each line ends with CR LF. libcurl's encoder passes
 * those on as they are, and would write a lone LF as "=0A" (RFC 2045, 6.7, rule 4). */
static enum cs_rc canonical(struct cs_bytes text, struct cs_buf *out, struct cs_err *err)
{
    size_t from = 0;
    for (size_t i = 0; i < text.len; i++) {
        if (text.ptr[i] != '\n')
            continue;
        const size_t end = i > from && text.ptr[i - 1] == '\r' ? i - 1 : i;
        CS_TRY(cs_buf_add(out, text.ptr + from, end - from, err));
        CS_TRY(cs_buf_add(out, "\r\n", 2, err));
        from = i + 1;
    }
    return cs_buf_add(out, text.ptr + from, text.len - from, err);
}

static enum cs_rc add_part(curl_mime *mime, struct cs_bytes text, const char *type,
                           struct cs_err *err)
{
    CS_AUTO_BUF lines = CS_BUF_INIT(2 * text.len + 1);
    CS_TRY(canonical(text, &lines, err));
    curl_mimepart *part = curl_mime_addpart(mime);
    if (part == NULL || curl_mime_data(part, (const char *)lines.ptr, lines.len) != CURLE_OK ||
        curl_mime_type(part, type) != CURLE_OK ||
        curl_mime_encoder(part, "quoted-printable") != CURLE_OK)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    return CS_OK;
}

/* Plain text first, HTML last, as RFC 2046 orders alternatives. */
static enum cs_rc body(CURL *curl, const struct cs_mail *m, curl_mime **mime, struct cs_err *err)
{
    *mime = curl_mime_init(curl);
    if (*mime == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    CS_TRY(add_part(*mime, m->text, "text/plain; charset=utf-8", err));
    return add_part(*mime, m->html, "text/html; charset=utf-8", err);
}

/* libcurl ends the attempt without a command if it finds no mechanism that it may use. */
static bool no_common_mechanism(const struct cs_smtp *s, CURLcode code)
{
    return code == CURLE_LOGIN_DENIED && s->reply.step == SMTP_GREETING && s->reply.code == 250;
}

static enum cs_rc relay_rejected(const struct smtp_reply *r, struct cs_err *err)
{
    static const char *const subjects[] = {[SMTP_GREETING] = "the connection",
                                           [SMTP_LOGIN] = "the login",
                                           [SMTP_SENDER] = "the sender (smtp.from)",
                                           [SMTP_RECIPIENT] = "the message",
                                           [SMTP_MESSAGE] = "the message"};
    if (smtp_reply_is_bounce(r))
        return cs_err_code(err, CS_INVALID, "mail.bounced",
                           "the mail relay rejected the recipient: %s", r->text);
    const bool temporary = r->code < 500 || (r->code >= 502 && r->code <= 504);
    return cs_err_code(err, CS_RETRY, temporary ? "mail.later" : "mail.rejected",
                       "the mail relay did not accept %s: %s", subjects[r->step], r->text);
}

/* Classifies a failed attempt as port/mail.h describes. */
static enum cs_rc classify_failure(const struct cs_smtp *s, CURLcode code, struct cs_err *err)
{
    const struct smtp_reply *r = &s->reply;
    struct cs_curl_result result;
    cs_curl_handle_result(&s->handle, code, &result);
    if (cs_curl_tls_error(&result, "the mail relay (smtp.url)", CS_DENIED, err))
        return CS_DENIED;
    if (no_common_mechanism(s, code))
        return cs_err_code(err, CS_DENIED, "mail.login", "the mail relay does not offer %s: %s",
                           s->oauth != NULL ? "XOAUTH2" : "a login with a password", r->text);
    if (r->code / 100 != 4 && (code == CURLE_LOGIN_DENIED || r->code == 530 || r->code == 535))
        return cs_err_code(err, CS_DENIED, "mail.login",
                           "authentication with the mail relay failed: %s",
                           r->code != 0 ? r->text : result.detail);
    if (r->code >= 400)
        return relay_rejected(r, err);
    return cs_err_code(err, CS_RETRY, "mail.later", "the message was not delivered yet: %s%s",
                       result.detail, cs_curl_closed_hint(&result, &s->tls.tls));
}

/* NOLINTNEXTLINE(readability-non-const-parameter): libcurl defines the signature */
static int on_trace(CURL *curl, curl_infotype type, char *data, size_t size, void *reply)
{
    (void)curl;
    if (type == CURLINFO_HEADER_OUT)
        smtp_reply_sent(reply, cs_bytes(data, size));
    else if (type == CURLINFO_HEADER_IN)
        smtp_reply_received(reply, cs_bytes(data, size));
    return 0;
}

/* By default, libcurl picks GSSAPI or NTLM from Exchange's offer and tries nothing else. */
static void set_login(struct cs_smtp *s, const char *token)
{
    CURL *c = s->handle.curl;
    if (s->user[0] == '\0')
        return;
    curl_easy_setopt(c, CURLOPT_USERNAME, s->user);
    if (token != NULL) {
        curl_easy_setopt(c, CURLOPT_XOAUTH2_BEARER, token);
        curl_easy_setopt(c, CURLOPT_LOGIN_OPTIONS, "AUTH=XOAUTH2");
        return;
    }
    curl_easy_setopt(c, CURLOPT_PASSWORD, s->password);
    if (!s->any_mechanism)
        curl_easy_setopt(c, CURLOPT_LOGIN_OPTIONS, "AUTH=PLAIN;AUTH=LOGIN");
}

/* Where plain text would do, an unknown certificate is no reason to refuse: nobody listens on the
 * way to this machine. */
static bool any_certificate(const struct cs_smtp *s)
{
    return !s->require_tls && (cs_url_local(s->url) || !CS_GUARD("smtp-any-certificate"));
}

static enum cs_rc settings(struct cs_smtp *s, struct cs_err *err)
{
    CURL *c = s->handle.curl;
    const bool smtps = cs_str_starts(s->url, "smtps://");
    const struct cs_curl_settings connection = {.protocols = CS_CURL_MAIL,
                                                .tls = s->tls.tls,
                                                .skip_verify =
                                                    !CS_GUARD("smtp-verify") || any_certificate(s),
                                                .timeout_ms = s->timeout_ms,
                                                .connect_timeout_ms = s->timeout_ms / 2};
    const CURLcode code = cs_curl_handle_prepare(&s->handle, s->url, &connection);
    if (code != CURLE_OK)
        return classify_failure(s, code, err);
    curl_easy_setopt(c, CURLOPT_SERVER_RESPONSE_TIMEOUT, s->timeout_ms / 1000 + 1);
    curl_easy_setopt(c, CURLOPT_USE_SSL,
                     (long)(smtps || (s->require_tls && CS_GUARD("smtp-plain")) ? CURLUSESSL_ALL
                                                                                : CURLUSESSL_TRY));
    curl_easy_setopt(c, CURLOPT_DEBUGFUNCTION, on_trace);
    curl_easy_setopt(c, CURLOPT_DEBUGDATA, &s->reply);
    curl_easy_setopt(c, CURLOPT_VERBOSE, 1L);
    return CS_OK;
}

static enum cs_rc perform(struct cs_smtp *s, struct cs_err *err)
{
    const CURLcode code = curl_easy_perform(s->handle.curl);
    const enum cs_rc rc = code == CURLE_OK ? CS_OK : classify_failure(s, code, err);
    if (no_common_mechanism(s, code))
        s->any_mechanism = true;
    explicit_bzero(s->reply.secret, sizeof(s->reply.secret));
    curl_easy_reset(s->handle.curl); /* nothing of this mail is referred to any more */
    return rc;
}

/* Makes one attempt. 'token' is the access token, or NULL without OAuth. If 'm' is NULL, it only
 * connects and logs in. */
static enum cs_rc attempt(struct cs_smtp *s, const struct cs_mail *m, const char *token,
                          struct cs_err *err)
{
    CS_CLEANUP(free_list) struct curl_slist *lines = NULL;
    CS_CLEANUP(free_list) struct curl_slist *to = NULL;
    CS_CLEANUP(free_mime) curl_mime *mime = NULL;
    char from_address[CS_MAIL_ADDRESS];
    char to_address[CS_MAIL_ADDRESS];

    s->reply = (struct smtp_reply){.code = 0};
    CS_TRY(settings(s, err));
    set_login(s, token);
    if (m == NULL) {
        curl_easy_setopt(s->handle.curl, CURLOPT_CUSTOMREQUEST, "NOOP");
        curl_easy_setopt(s->handle.curl, CURLOPT_NOBODY, 1L);
        return perform(s, err);
    }
    CS_TRY(headers(m, &lines, err));
    CS_TRY(body(s->handle.curl, m, &mime, err));
    CS_TRY(cs_mail_address(m->from.address, from_address, err));
    CS_TRY(cs_mail_address(m->to.address, to_address, err));
    if ((to = curl_slist_append(NULL, to_address)) == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    curl_easy_setopt(s->handle.curl, CURLOPT_MAIL_FROM, from_address);
    curl_easy_setopt(s->handle.curl, CURLOPT_MAIL_RCPT, to);
    curl_easy_setopt(s->handle.curl, CURLOPT_HTTPHEADER, lines);
    curl_easy_setopt(s->handle.curl, CURLOPT_MIMEPOST, mime);
    return perform(s, err);
}

/* Relays close idle connections. Such a failure at MAIL FROM is safe to repeat at once. */
static enum cs_rc attempt_and_reconnect(struct cs_smtp *s, const struct cs_mail *m,
                                        const char *token, struct cs_err *err)
{
    const enum cs_rc rc = attempt(s, m, token, err);
    const struct smtp_reply *r = &s->reply;
    const bool stale = rc == CS_RETRY && !r->greeted && r->step == SMTP_SENDER && r->code < 500;
    return stale ? attempt(s, m, token, err) : rc;
}

static enum cs_rc send_with_password(struct cs_smtp *s, const struct cs_mail *m, struct cs_err *err)
{
    s->any_mechanism = false;
    const enum cs_rc rc = attempt_and_reconnect(s, m, NULL, err);
    return s->any_mechanism ? attempt(s, m, NULL, err) : rc;
}

/* A cached token may have been revoked, so its rejection is followed by an attempt with a new one.
 */
static enum cs_rc send_with_token(struct cs_smtp *s, const struct cs_mail *m, struct cs_err *err)
{
    enum cs_rc rc = CS_DENIED;
    for (bool cached = true; cached && rc == CS_DENIED;) {
        const char *token = NULL;
        CS_TRY(smtp_oauth_token(s->oauth, &token, &cached, err));
        rc = attempt_and_reconnect(s, m, token, err);
        if (rc == CS_DENIED)
            smtp_oauth_discard(s->oauth);
    }
    return rc;
}

enum cs_rc cs_smtp_probe(struct cs_smtp *s, struct cs_err *err)
{
    return s->oauth != NULL ? send_with_token(s, NULL, err) : send_with_password(s, NULL, err);
}

static enum cs_rc smtp_send(void *self, const struct cs_mail *mail, struct cs_err *err)
{
    struct cs_smtp *s = self;
    struct cs_err why = {0};
    char sender[CS_MAIL_ADDRESS];
    /* The mail must wait until an operator corrects the option. */
    if (cs_mail_address(mail->from.address, sender, &why) != CS_OK)
        return cs_err_code(err, CS_RETRY, "mail.rejected", "smtp.from: %s", why.msg);
    const enum cs_rc rc =
        s->oauth != NULL ? send_with_token(s, mail, &why) : send_with_password(s, mail, &why);
    if (rc != CS_OK && err != NULL)
        *err = why;
    return rc;
}
