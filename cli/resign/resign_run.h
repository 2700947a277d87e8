/* Submits the planned items of `resign`, waits for them to finish, and downloads the signed
 * files.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "resign_journal.h"
#include "resign_retry.h"

/* Everything needed to carry out a plan. */
struct resign_job {
    struct resign_client line;
    struct resign_journal *journal; /* this and the following members are borrowed */
    json_t *items;
    const char *description; /* shown to approvers; NULL for the default */
    const char *directory;   /* for the signed files; NULL to download none */
};

/* Submits the items that are due. Calling it again after a crash submits nothing twice. With
 * 'retry', also resubmits denied, canceled and failed items. A rejected file is recorded in its
 * item and does not stop the others. Returns CS_RETRY if the gateway is unavailable, and
 * CS_DENIED if the API token is no longer valid. */
enum cs_rc resign_submit(struct resign_job *job, bool retry, struct cs_err *err) CS_MUST_CHECK;

/* Updates the state of every item and downloads finished files. Unless 'seconds' is 0, waits
 * that long for all items to finish, and then returns CS_CONFLICT ("timeout"). */
enum cs_rc resign_follow(struct resign_job *job, long seconds, struct cs_err *err) CS_MUST_CHECK;

/* Returns whether the item is in a final state. */
bool resign_is_final(const json_t *item);
