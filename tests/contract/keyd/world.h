/* Declares the fixture of keyd's contract tests: a real keyd with a software key, and valid
 * evidence for signing with that key. Each test changes one thing in it.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "fake/bus_fake.h"
#include "unit/audit/story.h"

#include "worker/keyd_client.h"

#include "proto/leases.pb-c.h"

struct cs_softkeys;

enum { WORLD_FLAGS = 40, WORLD_PATH = 400 };

/* keyd, its key, and the evidence for one signing operation. */
struct world {
    char dir[256];
    char paths[8][WORLD_PATH];
    struct story *s;
    struct bus_fake bus;
    struct cs_publisher *publisher;
    struct cs_softkeys *soft;
    struct keyd_client *keyd;
    const char *argv[WORLD_FLAGS];
    int artifact;
    struct cs_bytes bundle;
    struct cs_bytes manifest;
    size_t taken_before;         /* events acknowledged when the signature arrived */
    Cs__Leases__Lease leases[2]; /* the leases sent with SIGN and with CONTINUE */
    enum story_role lessor;
    unsigned brought; /* leases sent during this operation */
    bool canceled;    /* report the job as canceled once a lease was fetched */
    bool kept;
    /* If 'module' is set, keyd uses its HSM token "hsm" instead of the software keys. */
    const char *module;
    const char *environment_file;
    const char *init_args;
    struct cs_reloader *live;        /* the worker's trust registries; may be NULL */
    keyd_lease_source *lease_source; /* replaces the fixture's own; may be NULL */
};

/* The cmocka setup and teardown functions. *state is a struct world. The setup does not start
 * keyd. */
int world_open(void **state);
int world_close(void **state);

/* The properties of a test certificate. */
struct world_certificate {
    long from_s; /* start of validity, in seconds from now */
    long until_s;
    const char *usage; /* extended key usage */
    bool alone;        /* issued by a public CA that is missing from the chain */
};
extern const struct world_certificate world_good;
/* Issues a certificate for the key, and puts it and its issuer into the certificate's chain. */
void world_certify(struct world *w, const struct world_certificate *c);

/* Produces the events of a request, and sets w->bundle and w->manifest to its evidence. */
void world_build_evidence(struct world *w, const struct story_request *r);
/* Writes the trust files and connects w->keyd to a new keyd. */
void world_start_keyd(struct world *w);
/* Connects w->keyd to a new keyd as world_start_keyd does, for a worker that passes on the trust
 * registries that the test offers to w->live. */
void world_start_keyd_with_feed(struct world *w);
/* Stores the path of 'name' in the fixture's directory in w->paths[i], and returns it. */
const char *world_path(struct world *w, size_t i, const char *name);
