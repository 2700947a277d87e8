/* Computes the state of freezes from config_revisions. Each revision's signature is verified,
 * and the revision is validated by the same rule that the scheduler uses to issue leases.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "mail/story.h"

/* One revision of a freeze, allocated in the reader's arena. */
struct freeze_revision {
    const Cs__Config__ConfigChanged *m;
    const Cs__Config__Freeze *f;
    struct cs_bytes envelope;
};

/* The state of a freeze after one of its revisions. */
struct freeze_state {
    bool frozen;
    /* The revision that last changed 'frozen'. Its 'f' is NULL if it was never frozen. */
    struct freeze_revision turned;
    /* The newest revision that froze; it gives the actor and the reason. */
    struct freeze_revision froze;
};

/* Computes the state of the freeze 'id' as of 'revision'. Pass INT64_MAX for the current state. */
enum cs_rc freeze_read(struct reader *r, const char *id, int64_t revision, struct freeze_state *out,
                       struct cs_err *err) CS_MUST_CHECK;
/* Finds a freeze that blocks the request, or will block it once it is approved. Sets out->f to
 * NULL if there is none. */
enum cs_rc freeze_of_request(struct reader *r, const struct story *s, struct freeze_revision *out,
                             struct cs_err *err) CS_MUST_CHECK;
/* Returns true if 'target', the target of a freeze, is this key digest in hexadecimal. */
bool freeze_is_key(const ProtobufCBinaryData *spki_sha256, const char *target);
/* Sets *out to the number of administrator signatures needed to thaw the freeze. */
enum cs_rc freeze_signatures(struct reader *r, const Cs__Config__Freeze *f, unsigned *out,
                             struct cs_err *err) CS_MUST_CHECK;
