/* Sends the mails that are due.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/err.h"

#include <stdint.h>

struct cs_options;
struct cs_smtp;
struct notifier;
struct sender;

/* Creates a client for the mail relay of the smtp options. 'host' is the name for EHLO, or "" for
 * the machine's name. Returns the errors of cs_smtp_open(). */
enum cs_rc sender_open_smtp(const struct cs_options *o, const char *host, struct cs_smtp **out,
                            struct cs_err *err) CS_MUST_CHECK;
/* Creates the sender's state. Returns NULL if memory runs out. */
struct sender *sender_new(struct notifier *n);
/* Frees the state after its thread has stopped. Accepts NULL. */
void sender_free(struct sender *sender);
/* Sends one mail, if one is due. This is the function for cs_periodic_start(), and 'ctx' is the
 * sender. Returns the delay until the next call. */
int64_t sender_tick(void *ctx);
