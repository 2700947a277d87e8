/* Verifies and decodes the few events that the auditor interprets: state changes of requests,
 * signing operations and trust registries. What the auditor appends to the log does not depend
 * on them.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "port/bus.h"
#include "trust/opener.h"

struct event_decoder;

/* Creates a decoder from the trust root and the trust registry. Newer registries are picked up
 * from the records. Can fail with CS_DENIED, CS_INVALID or CS_NOT_FOUND. */
enum cs_rc event_decoder_open(const char *root_path, const char *registry_path,
                              struct event_decoder **out, struct cs_err *err) CS_MUST_CHECK;
/* Makes the decoder use 'trust' if that is newer than its registry. */
enum cs_rc event_decoder_use(struct event_decoder *e, const struct cs_trust *trust,
                             struct cs_err *err) CS_MUST_CHECK;
/* Frees the decoder. Accepts NULL. */
void event_decoder_close(struct event_decoder *e);
/* Returns the highest version among the root-signed registries seen in records, or 0 if there
 * was none. */
uint64_t event_decoder_registry(const struct event_decoder *e);

/* Returns true and fills *out if the record is a verified RequestStateChanged, SigningStarted,
 * SignatureMade, KeyMaking or KeyMade event. A SignatureMade inside a SigningCompleted is also
 * returned. *out is valid until the next call. */
bool event_decoder_decode(struct event_decoder *e, const struct cs_record *r, struct cs_event *out);
