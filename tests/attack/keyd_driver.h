/* This module runs the real countersign-keyd, with its key in SoftHSM2 behind the counting shim. It
 * lets a test send requests over keyd's socket as if the test were the worker.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/arena.h"
#include "crypto/sign.h"
#include "sandbox/sandbox.h"

struct keyd_driver {
    char dir[256];
    char conf[320];
    char counter[320];
    char fault[320];
    char pin[320];
    struct cs_child child;
    int sock;
    const char *environment;
    const struct cs_signing_key *lessor; /* signs a fresh lease for each request */
    const struct cs_bytes *lease;        /* shown instead, unless NULL */
};

/* A directory, and a token in it. */
void keyd_driver_open(struct keyd_driver *d);
void keyd_driver_close(struct keyd_driver *d);
/* Makes a P-256 key; its SubjectPublicKeyInfo, in the arena. */
struct cs_bytes keyd_driver_generate(struct keyd_driver *d, const char *label, struct cs_arena *a);
/* Starts the process. */
void keyd_driver_start(struct keyd_driver *d, const char *root_text, struct cs_bytes registry,
                       const struct cs_signing_key *service_key, const char *pool);

/* A lease, signed by the key; in the arena. */
struct cs_bytes keyd_driver_lease(const char *environment, const struct cs_signing_key *key,
                                  int64_t issued_at_ms, int64_t life_ms, struct cs_arena *a);

struct keyd_question {
    struct cs_bytes bundle;
    struct cs_bytes manifest;
    const char *request_id;
    const char *job_id;
    const char *item_id;
    int artifact; /* -1: none */
};
/* SIGN: keyd's own verdict. CS_OK: it would sign once it is told to go on. Fails the test when keyd
 * ends. */
enum cs_rc keyd_driver_sign(struct keyd_driver *d, const struct keyd_question *q,
                            struct cs_err *err);
/* CONTINUE: the key is used. */
enum cs_rc keyd_driver_continue(struct keyd_driver *d, const struct keyd_question *q,
                                struct cs_err *err);
/* ABANDON: it is not. */
void keyd_driver_abandon(struct keyd_driver *d, const struct keyd_question *q);
/* How often the token was used. */
unsigned long keyd_driver_uses(const struct keyd_driver *d);
