/* Lists the signatures of a file one by one, so that the lists before and after signing can be
 * compared. Internal to lib/digest.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "walk.h"

/* The maximum number of elements in a list. */
enum { SECOND_MAX_LISTED = 256 };
/* One element of a file's signature area: a signature, a nested signature, or other data. */
struct second_listed {
    struct pkcs7_st *p7; /* NULL if the element is not a parsable signature */
    bool nested;
    bool der;       /* it is encoded in canonical DER */
    bool alone;     /* only padding follows it, and any header before it is as expected */
    uint8_t id[32]; /* a hash that identifies it; changes to nested signatures do not affect it */
};
/* All elements of a file's signature area. Start with a zeroed struct. */
struct second_list {
    struct second_listed at[SECOND_MAX_LISTED];
    size_t n;
    bool more;     /* zeros follow the last entry */
    bool firmware; /* firmware expects further signatures after the first; Windows, nested in it */
};
/* Frees the signatures in the list. */
void second_list_done(struct second_list *l);
/* Appends the SignedData in the n bytes at 'p', and each signature nested in it. Up to 7 zero bytes
 * of padding may follow it. Unparsable data is listed with a NULL p7. Returns CS_DENIED
 * "digest.signature" if the list is full or a nested signature is malformed. */
enum cs_rc second_list_add(struct second_list *l, const uint8_t *p, size_t n,
                           struct cs_err *err) CS_MUST_CHECK;
/* Appends data that is not a signature. Fails like second_list_add() if the list is full. */
enum cs_rc second_list_add_other(struct second_list *l, const uint8_t *p, size_t n,
                                 struct cs_err *err) CS_MUST_CHECK;
