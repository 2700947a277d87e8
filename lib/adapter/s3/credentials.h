/* Supplies the access key for S3 requests, from a credentials file or from workload identity
 * (AssumeRoleWithWebIdentity). It never contacts an instance metadata service. Thread-safe.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "adapter/s3/sigv4.h"

#include <limits.h>
#include <pthread.h>

/* A source of access keys. Its owner fills the first group of members after the init function. */
struct cs_s3_credentials {
    char file[PATH_MAX]; /* "": use workload identity */
    char token_file[PATH_MAX];
    char role_arn[2048];
    char sts_url[512];
    struct cs_curl_settings connection;

    pthread_mutex_t renewal; /* held during a request to STS */
    pthread_mutex_t lock;    /* protects the members below */
    struct cs_s3_access_key key;
    int64_t renew_ms;   /* on the wall clock, which also advances during a suspension */
    int64_t expires_ms; /* 0: there is no key from STS */
    uint64_t renewals;  /* the number of finished requests to STS */
    struct cs_err failure;
};

/* Initializes the locks of 'c', which must be zeroed. */
void cs_s3_credentials_init(struct cs_s3_credentials *c);
/* Destroys the locks and overwrites the key. */
void cs_s3_credentials_done(struct cs_s3_credentials *c);

/* Copies the current key to *out. The file is read for every call, and a key from STS is renewed
 * after half of its lifetime. If that fails, the previous key is used while it is valid. Otherwise
 * the result is CS_RETRY ("s3.credentials" or "tls.refused"), or CS_DENIED if STS refuses. */
enum cs_rc cs_s3_credentials_get(struct cs_s3_credentials *c, struct cs_s3_access_key *out,
                                 struct cs_err *err) CS_MUST_CHECK;
/* Reports that the server does not accept 'key'. Returns true if the next call of
 * cs_s3_credentials_get can be expected to return another one. */
bool cs_s3_credentials_reject(struct cs_s3_credentials *c, const struct cs_s3_access_key *key);

/* Parses a file in AWS's shared credentials format. Uses the profile "default", or else the only
 * profile. Returns CS_INVALID with a message that never quotes the file. */
enum cs_rc cs_s3_parse_credentials(struct cs_bytes text, struct cs_s3_access_key *out,
                                   struct cs_err *err) CS_MUST_CHECK;
