/* Applies TLS settings to libcurl handles and explains TLS failures; see tls.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "adapter/curl/tls.h"

#include "base/guard.h"

#include <string.h>

static void set_path(CURL *c, CURLoption option, const char *path)
{
    if (path != NULL && *path != '\0')
        curl_easy_setopt(c, option, path);
}

static void set_minimum(CURL *c)
{
    const bool minimum = CS_GUARD("tls-minimum");
    curl_easy_setopt(c, CURLOPT_SSLVERSION,
                     (long)(minimum ? CURL_SSLVERSION_TLSv1_2 : CURL_SSLVERSION_TLSv1_0));
    if (!minimum) /* lower OpenSSL's own minimum as well */
        curl_easy_setopt(c, CURLOPT_SSL_CIPHER_LIST, "DEFAULT@SECLEVEL=0");
}

void cs_curl_tls(CURL *c, const struct cs_tls *t, bool verify)
{
    set_minimum(c);
    curl_easy_setopt(c, CURLOPT_SSL_VERIFYPEER, verify ? 1L : 0L);
    curl_easy_setopt(c, CURLOPT_SSL_VERIFYHOST, verify ? 2L : 0L);
    curl_easy_setopt(c, CURLOPT_CA_CACHE_TIMEOUT, 0L); /* the CA file may be replaced */
    set_path(c, CURLOPT_CAINFO, t->ca_file);
    if (verify)
        set_path(c, CURLOPT_CRLFILE, t->crl_file);
    set_path(c, CURLOPT_SSLCERT, t->certificate);
    set_path(c, CURLOPT_SSLKEY, t->key);
}

static bool is_tls_error(CURLcode code, const char *message)
{
    switch ((int)code) {
    case CURLE_SSL_CONNECT_ERROR:
    case CURLE_PEER_FAILED_VERIFICATION:
    case CURLE_SSL_CERTPROBLEM:
    case CURLE_SSL_CIPHER:
    case CURLE_SSL_CACERT_BADFILE:
    case CURLE_SSL_CRL_BADFILE:
    case CURLE_SSL_ISSUER_ERROR:
    case CURLE_SSL_INVALIDCERTSTATUS:
    case CURLE_SSL_CLIENTCERT:
    case CURLE_USE_SSL_FAILED:
        return true;
    default: /* TLS 1.3 reports a missing client certificate after the handshake, as an alert */
        return strstr(message, "alert") != NULL;
    }
}

bool cs_curl_refused(CURLcode code, const char *detail, const char *link, enum cs_rc rc,
                     struct cs_err *err)
{
    const char *message = detail[0] != '\0' ? detail : curl_easy_strerror(code);
    if (code == CURLE_OK || !is_tls_error(code, message))
        return false;
    const char *advice = cs_tls_advice(message);
    if (advice[0] == '\0' && code == CURLE_USE_SSL_FAILED)
        advice = "the server offers no TLS; this link is never used without";
    cs_err_code(err, rc, "tls.refused", "%s: no TLS link: %.200s%s%s", link, message,
                advice[0] == '\0' ? "" : "; what to do: ", advice);
    return true;
}

const char *cs_curl_cut(CURLcode code, const struct cs_tls *t)
{
    const bool cut =
        code == CURLE_RECV_ERROR || code == CURLE_SEND_ERROR || code == CURLE_GOT_NOTHING;
    if (!cut || (t->certificate != NULL && *t->certificate != '\0'))
        return "";
    return "; it hung up: if it wants a certificate of ours, set certificate and key of this link";
}
