/* Holds the table of harmless changes; see harmless.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "harmless.h"

#include <fnmatch.h>
#include <stdio.h>
#include <string.h>

enum { ALONE = 1, HELPED = 2 };

/* Patterns as of the shell. Those that need the scheduler's help say what two stolen keys can do at
 * most: tell the same things in other words. */
static struct row {
    const char *what; /* part.path */
    const char *how;
    const char *chain;
    int mode;
    const char *why;
    bool hit;
} rows[] = {
    {"body.expires_at_ms", "@(changed|swapped)", "@(quorum0|hash)", ALONE,
     "a moment within what the policy gives; where people approve, they approve the end too",
     false},
    {"authorization.signing_time_ms", "@(changed|swapped)", "*", ALONE,
     "a moment within what clocks may differ", false},
    {"policy.changed_by*", "*", "*", HELPED, "who changed a policy authorizes nothing", false},
    {"policy.signatures", "@(added|doubled)", "*", HELPED,
     "a signature more than the floor wants counts for nothing", false},
    {"certificate.revision", "*", "*", HELPED, "the policy names the leaf by its digest", false},
    {"certificate.changed_by*", "*", "*", HELPED, "who changed it authorizes nothing", false},
    {"certificate.signatures", "added", "*", HELPED, "administrators sign policies", false},
    {"certificate_body.@(slug|name|key_type|purpose)", "*", "*", HELPED,
     "words for people; the policy names the leaf by its digest", false},
    {"certificate_body.chain", "doubled", "*", HELPED,
     "what stands beside the leaf is judged by whoever verifies the signature", false},
    {"certificate_body.chain?1?", "*", "hash", HELPED,
     "the signature of a bare hash has no certificates with it", false},
    {"certificate_body.chain?1?", "changed", "*", HELPED,
     "keyd does not verify the root's own signature; the approved leaf still signs", false},
    {"certificate_body.chain", "dropped", "*", HELPED,
     "a chain may omit its root; the leaf that the policy names is still there", false},
    {"certificate_body.successor_*", "*", "*", HELPED,
     "the gateway plans renewals with it; the policy names the leaf by its digest", false},
    {"certificate_body.@(revoked_ms|revocation_reason)", "*", "*", HELPED,
     "the scheduler enforces revocation, and adding one permits nothing", false},
    {"certificate_body.minimum_approvals", "changed", "@(mail*|session)", HELPED,
     "a higher minimum that the policy still meets permits nothing", false},
    {"@(policy|certificate).@(rename|key_records)", "added", "*", HELPED,
     "keyd reads neither; it takes key owners from the trust registry", false},
    {"authorization.@(dispatched|job_partition)", "*", "*", ALONE,
     "records where the job went, for a database restore", false},
    {"inspection.job_id", "*", "@(quorum0|mail*|session)", HELPED,
     "which run of inspection found the manifest; the manifest is what was approved", false},
    {"inspection.signatures", "changed", "@(quorum0|mail*|session)", HELPED,
     "the scheduler's count for hourly limits; keyd counts its own signing operations", false},
    {"invitation.deny_proof_sha256", "changed", "mail*", HELPED,
     "the other code, which was not used", false},
    {"invitation.expires_at_ms", "@(changed|swapped)", "mail*", HELPED,
     "a moment more to decide, before the request's own end", false},
    {"invitation.generation", "changed", "mail*", HELPED, "which of an approver's mails it was",
     false},
    {"decision.decision", "DECISION_APPROVE", "mail*", HELPED, "what the code says as well", false},
    {"decision.factors?0?.session.session_id", "*", "session", HELPED,
     "the gateway vouches for the log-in; which one it was is for the log", false},
    {"decision.factors?0?.session.opened_*", "*", "session", HELPED,
     "the assurance 'session' accepts any session that the gateway vouches for", false},
    {"decision.comment*", "*", "@(mail*|session)", HELPED, "text for people", false}};

/* Of the header of an authorization; with the scheduler's key, of all others that it vouches for.
 */
static struct header_row {
    const char *field;
    const char *how;
    const char *why;
    bool hit;
} header_rows[] = {
    {"event_id", "*", "any id will do; those of decisions are named by the authorization", false},
    {"aggregate_sequence", "*", "numbering for readers", false},
    {"cause_event_id", "*", "for the story that the log tells", false},
    {"producer_id", "*", "the signature tells who it was", false},
    {"instance_id", "*", "which process of the role", false},
    {"boot_id", "*", "numbering for the log", false},
    {"boot_sequence", "*", "numbering for the log", false},
    {"partition", "*", "checked where a record comes from Kafka; here it comes from a bundle",
     false},
    {"occurred_at_ms", "@(changed|swapped)", "a moment within what clocks may differ", false},
    {"schema_version", "*", "what it was written with", false},
    {"min_reader_version", "dropped", "fewer demands on the reader", false},
    {"min_reader_version", "changed", "a version that this keyd still understands", false},
    {"traceparent", "*", "for traces", false}};

static bool match(const char *pattern, const char *text)
{
    return fnmatch(pattern, text, FNM_EXTMATCH) == 0;
}

static bool harmless_header(bool helped, const char *part, const char *field, const char *how)
{
    bool found = false;
    if (helped == (strcmp(part, "authorization") == 0) || strcmp(part, "request") == 0)
        return false;
    if (strcmp(part, "decision") == 0 && strcmp(field, "event_id") == 0)
        return false;
    for (size_t i = 0; i < sizeof(header_rows) / sizeof(header_rows[0]); i++) {
        struct header_row *r = &header_rows[i];
        if (strcmp(r->field, field) == 0 && match(r->how, how))
            r->hit = found = true;
    }
    return found;
}

bool harmless(const char *chain, bool helped, const char *part, const char *path, const char *how)
{
    char what[256];
    bool found = false;
    if (strncmp(path, "header.", 7) == 0)
        return harmless_header(helped, part, path + 7, how);
    if (snprintf(what, sizeof(what), "%s.%s", part, path) >= (int)sizeof(what))
        return false;
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        struct row *r = &rows[i];
        if ((r->mode & (helped ? HELPED : ALONE)) != 0 && match(r->chain, chain) &&
            match(r->what, what) && match(r->how, how))
            r->hit = found = true;
    }
    return found;
}

const char *harmless_idle(size_t *from)
{
    const size_t n = sizeof(rows) / sizeof(rows[0]);
    for (; *from < n; ++*from) {
        if (!rows[*from].hit)
            return rows[(*from)++].what;
    }
    for (; *from - n < sizeof(header_rows) / sizeof(header_rows[0]); ++*from) {
        if (!header_rows[*from - n].hit)
            return header_rows[(*from)++ - n].field;
    }
    return NULL;
}
