/* Describes the TLS settings of a connection. It checks the PEM files, detects changes to them and
 * explains handshake errors; the adapters set up TLS itself.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/err.h"

#include <stdbool.h>
#include <stdint.h>

/* The TLS settings of one connection. The strings are borrowed paths; NULL or "" means not set. */
struct cs_tls {
    bool on;
    const char *ca_file;     /* CAs trusted for the peer's certificate; the system's if not set */
    const char *crl_file;    /* their CRLs; if set, a certificate whose CA has no CRL is rejected */
    const char *certificate; /* our own certificate, with its chain */
    const char *key;
};

/* Checks that every configured file is readable and that 'certificate' and 'key' are set together.
 * Returns CS_INVALID "tls.files" with the name of the option, which begins with 'prefix' (such as
 * "kafka." or "tsa.tls_"). */
enum cs_rc cs_tls_check(const struct cs_tls *t, const char *prefix,
                        struct cs_err *err) CS_MUST_CHECK;

/* A snapshot of the metadata of the four files, used to detect that they changed. */
struct cs_tls_stamp {
    int64_t of[4][3]; /* inode, size, modification time in nanoseconds; zeros if missing */
};
/* Takes a snapshot of the files of 't'. */
void cs_tls_stamp(const struct cs_tls *t, struct cs_tls_stamp *out);
/* Returns whether two snapshots are equal. */
bool cs_tls_same(const struct cs_tls_stamp *a, const struct cs_tls_stamp *b);

/* TLS settings that own their strings. */
struct cs_tls_copy {
    struct cs_tls tls;
    char *texts[4];
};
/* Copies 't' and its strings to 'out'; NULL strings become "". Returns CS_NOMEM on failure. */
enum cs_rc cs_tls_copy(const struct cs_tls *t, struct cs_tls_copy *out,
                       struct cs_err *err) CS_MUST_CHECK;
/* Frees the strings of a copy. */
void cs_tls_copy_done(struct cs_tls_copy *c);

/* Returns advice for the operator on a TLS library's error message, such as to renew a certificate.
 * The result is a static string, and is "" if the message is not recognized. */
const char *cs_tls_advice(const char *message);

/* Returns whether the n bytes at 'host' name this machine: localhost, 127.0.0.0/8 or ::1, with or
 * without brackets. */
bool cs_host_local(const char *host, size_t n);
/* Returns whether every host in a list of the form "host:port,host:port" is local. */
bool cs_hosts_local(const char *list);
/* Returns whether the host in "scheme://user@host:port/path" is local. */
bool cs_url_local(const char *url);

/* The value of an allow_plain option, which governs connections to other machines without TLS. */
enum cs_plain { CS_PLAIN_UNSET, CS_PLAIN_ALLOWED, CS_PLAIN_REFUSED };

/* Decides whether a connection without TLS may be used. If 'setting' refuses it, returns CS_INVALID
 * with 'code' and the formatted message. If the option is not set, allows it and logs the message
 * as a warning, once per process and option. 'option' is the option's name and must stay valid for
 * the life of the process. */
enum cs_rc cs_plain_link(enum cs_plain setting, const char *option, const char *code,
                         struct cs_err *err, const char *fmt, ...) CS_PRINTF(5, 6) CS_MUST_CHECK;
