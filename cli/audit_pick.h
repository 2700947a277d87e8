/* Some leaves of a log without reading the others: found by the log's own index, each one proved
 * under the signed checkpoint. What the index leaves out is not noticed here: whoever picks checks
 * that his records are complete. SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "audit_open.h"

struct audit_pick;

/* Opens the log for picking: *o as audit_open leaves it, but without having read anything except
 * registries. CS_NOT_FOUND: the log has no index, or one that ends long before it. CS_DENIED: what
 * it gives is not what its checkpoint signs. Whatever it answers, reading the whole log may still
 * do. */
enum cs_rc audit_pick_open(const struct audit_question *q, struct audit_opened *o,
                           struct audit_pick **out, struct cs_err *err) CS_MUST_CHECK;
void audit_pick_close(struct audit_pick *p);
void audit_pick_freep(struct audit_pick **p);

/* Tells the leaves whose record has that key or tells of its uses, oldest first; of the topic
 * "cs.config" its name gives all. The same answers, and what fn says. */
enum cs_rc audit_pick(struct audit_pick *p, const char *key, void *self,
                      enum cs_rc (*fn)(void *self, const struct audit_leaf *l, struct cs_err *err),
                      struct cs_err *err) CS_MUST_CHECK;

/* Says on stderr that everything is read now, and why; nothing when there was no log to be read. */
void audit_pick_gave_up(const struct audit_opened *o, const char *why);
