/* Shared sections of mails; see sections.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sections.h"

#include "base/clock.h"
#include "base/hex.h"
#include "proto/common.pb-c.h"
#include "proto/evidence.pb-c.h"
#include "summary/summary.h"

#include <inttypes.h>
#include <string.h>

enum { FILES_MAX = 5, ORIGIN_MAX = 20, VOTES_MAX = 50, SIGNERS_MAX = 5, VERSION_MAX = 12 };
enum { WARNINGS_MAX = 10 };

const char *section_moment(struct cs_arena *a, int64_t ms)
{
    char text[CS_TIME_TEXT];
    cs_time_format(ms, text);
    return cs_arena_printf(a, "%.10s %.5s UTC", text, text + 11);
}

static const char *size_text(struct cs_arena *a, uint64_t n)
{
    static const char *const units[] = {"KiB", "MiB", "GiB", "TiB"};
    if (n < 1024)
        return cs_arena_printf(a, "%" PRIu64 " bytes", n);
    double v = (double)n / 1024;
    size_t u = 0;
    while (v >= 1024 && u + 1 < sizeof(units) / sizeof(units[0])) {
        v /= 1024;
        u++;
    }
    return cs_arena_printf(a, "%.1f %s (%" PRIu64 " bytes)", v, units[u], n);
}

static void digest(struct document *d, const char *label, const uint8_t *bytes, size_t n)
{
    char hex[2 * 64 + 1];
    if (bytes == NULL || n == 0 || n > 64)
        return;
    cs_hex_encode(bytes, n, hex);
    document_add(d, BLOCK_DIGEST, label, cs_arena_strdup(d->arena, hex));
}

static void moment(struct document *d, const char *label, int64_t ms)
{
    if (ms != 0)
        document_add(d, BLOCK_FACT, label, section_moment(d->arena, ms));
}

void section_artifact(struct document *d, const struct mail_story *s)
{
    document_add(d, BLOCK_HEADING, "Signing request", "");
    document_fact(d, "Artifact", s->file_name);
    if (s->size != 0)
        document_add(d, BLOCK_FACT, "Size", size_text(d->arena, s->size));
    digest(d, "SHA-256", s->sha256, 32);
    digest(d, "Signed file SHA-256", s->signed_sha256, 32);
    const char *requester = document_user(d->arena, &s->requester, "");
    if (requester == NULL || requester[0] != '\0')
        document_add(d, s->requester.is_ci ? BLOCK_CI_USER : BLOCK_FACT, "Submitted by", requester);
    moment(d, "Submitted", s->submitted_at_ms);
    document_fact(d, "Organization", s->organization);
    document_fact(d, "Project", s->project);
    document_fact(d, "Signing policy", s->policy);
    if (s->description != NULL && s->description[0] != '\0')
        document_add(d, BLOCK_HEADING, "Description", "");
    document_quote(d, s->description, 500);
}

/* Whether to believe an existing signature; manifests of older versions say only if it was intact.
 */
static const char *standing(const Cs__Evidence__ExistingSigner *s)
{
    if (s->trust == CS__EVIDENCE__EXISTING_SIGNER__TRUST__NOT_JUDGED)
        return s->valid ? "valid" : "NOT valid";
    if (!s->valid)
        return "BROKEN";
    if (s->trust == CS__EVIDENCE__EXISTING_SIGNER__TRUST__TRUSTED)
        return "trusted";
    return s->root[0] != '\0' ? "intact, but NOT trusted" : "intact, but from an UNKNOWN issuer";
}

/* Under which root, and since when: a timestamp that does not count says nothing. */
static const char *signer_text(struct cs_arena *a, const Cs__Evidence__ExistingSigner *s)
{
    const bool judged = s->trust != CS__EVIDENCE__EXISTING_SIGNER__TRUST__NOT_JUDGED;
    const char *when = section_moment(a, s->timestamp_ms);
    const char *time = s->timestamp_ms == 0       ? "no timestamp"
                       : !judged                  ? cs_arena_printf(a, "timestamp %s", when)
                       : s->stamped_by[0] != '\0' ? cs_arena_printf(a, "signed on %s", when)
                                                  : "no trusted timestamp";
    return cs_arena_printf(a, "%s, issued by %s, %s%s%s, %s", document_clean(a, s->subject, 200),
                           document_clean(a, s->issuer, 200), standing(s),
                           s->root[0] != '\0' ? ", root certificate " : "",
                           document_clean(a, s->root, 200), time);
}

static void signers(struct document *d, const Cs__Evidence__ManifestItem *item)
{
    if (item->n_signers == 0)
        document_add(d, BLOCK_FACT, "Existing signature", "none");
    for (size_t i = 0; i < item->n_signers && i < SIGNERS_MAX; i++) {
        document_add(d, BLOCK_FACT, "Existing signature", signer_text(d->arena, item->signers[i]));
        document_fact(d, "Note", item->signers[i]->detail);
    }
    if (item->n_signers > SIGNERS_MAX)
        document_add(d, BLOCK_FACT, "Existing signature",
                     cs_arena_printf(d->arena, "and %zu more", item->n_signers - SIGNERS_MAX));
}

static void plan(struct document *d, const Cs__Evidence__ManifestItem *item)
{
    const Cs__Evidence__SigningOptions *o = item->signing;
    if (o == NULL) {
        document_add(d, BLOCK_FACT, "Will be signed", "no, inspected only");
        document_fact(d, "Signature handling", item->existing_signatures);
        return;
    }
    const bool told = item->existing_signatures[0] != '\0';
    const char *existing = told || item->n_signers == 0 ? ""
                           : o->append                  ? ", existing signatures are kept"
                                                        : ", existing signatures are replaced";
    document_add(d, BLOCK_FACT, "Will be signed",
                 cs_arena_printf(d->arena, "with %s (%s, %s%s)",
                                 document_clean(d->arena, o->certificate_name, 100),
                                 document_clean(d->arena, o->directive, 60),
                                 document_clean(d->arena, o->hash_algorithm, 20), existing));
    document_fact(d, "Signature handling", item->existing_signatures);
    document_fact(d, "Signature description", o->description);
    document_fact(d, "Description URL", o->description_url);
    for (size_t i = 0; i < item->n_appended; i++) {
        o = item->appended[i];
        document_add(d, BLOCK_FACT, "Additional signature",
                     cs_arena_printf(d->arena, "with %s (%s)",
                                     document_clean(d->arena, o->certificate_name, 100),
                                     document_clean(d->arena, o->hash_algorithm, 20)));
        document_fact(d, "Its description", o->description);
        document_fact(d, "Its URL", o->description_url);
    }
}

static void item_block(struct document *d, const Cs__Evidence__ManifestItem *item)
{
    document_add(d, BLOCK_ITEM, document_clean(d->arena, item->path, 300), "");
    for (size_t i = 0; i < item->n_version && i < VERSION_MAX; i++)
        document_fact(d, document_clean(d->arena, item->version[i]->key, 40),
                      item->version[i]->value);
    document_fact(d, "Architecture", item->machine);
    document_add(d, BLOCK_FACT, "Size", size_text(d->arena, item->size));
    digest(d, "SHA-256", item->sha256.data, item->sha256.len);
    signers(d, item);
    plan(d, item);
}

/* --- archives ------------------------------------------------------------------------------------
 */

/* "272 in bin/, 8 in tools/, 3 others"; each of 'words' takes a number and a name. */
static const char *counted(struct cs_arena *a, const struct cs_summary_counts *c,
                           const char *before, const char *none)
{
    const char *text = "";
    for (size_t i = 0; i < c->n && text != NULL; i++) {
        const char *name = c->at[i].name;
        text = cs_arena_printf(a, "%s%s%zu %s%s", text, i == 0 ? "" : ", ", c->at[i].n,
                               name[0] == '\0' ? none : before, document_clean(a, name, 60));
    }
    return c->others == 0 || text == NULL ? text
                                          : cs_arena_printf(a, "%s, %zu others", text, c->others);
}

/* "its company is X, that of the others Y"; nothing unless it is another one. */
static void odd_one(struct document *d, bool odd, const char *what, const char *own,
                    const char *others)
{
    if (odd)
        document_add(d, BLOCK_FACT, "Warning",
                     cs_arena_printf(d->arena, "its %s is %s, but the other files have %s", what,
                                     document_clean(d->arena, own, 60),
                                     document_clean(d->arena, others, 60)));
}

/* On lines of their own: whoever chose the file's name did not write them. */
static void one_file(struct document *d, const struct cs_summary *s,
                     const struct cs_summary_item *i)
{
    document_add(d, BLOCK_FACT, i->marks != 0 ? "Check file" : "File",
                 document_clean(d->arena, i->path, 120));
    if ((i->marks & CS_SUMMARY_REPLACED) != 0)
        document_add(d, BLOCK_FACT, "Warning",
                     cs_arena_printf(d->arena, "the existing signature by %s will be replaced",
                                     document_clean(d->arena, i->signer, 60)));
    odd_one(d, (i->marks & CS_SUMMARY_COMPANY) != 0, "company name", i->company, s->company);
    odd_one(d, (i->marks & CS_SUMMARY_PRODUCT) != 0, "product name", i->product, s->product);
}

/* All of a few, else what is odd. */
static void some_files(struct document *d, const struct cs_summary *s, enum cs_summary_group group,
                       const struct cs_summary_part *p)
{
    const struct cs_summary_item *files[FILES_MAX];
    const struct cs_summary_query w = {.group = (int)group, .change = -1};
    const size_t named = p->n <= FILES_MAX ? p->n : p->marked;
    cs_summary_find(s, &w, files, FILES_MAX);
    for (size_t i = 0; i < named && i < FILES_MAX; i++)
        one_file(d, s, files[i]);
    if (named > FILES_MAX)
        document_add(d, BLOCK_FACT, "Also check",
                     cs_arena_printf(d->arena, "%zu more with warnings", named - FILES_MAX));
}

static void one_group(struct document *d, const struct cs_summary *s, enum cs_summary_group group)
{
    static const char *const words[][2] = {
        [CS_SUMMARY_SIGNED] = {"file will be signed", "files will be signed"},
        [CS_SUMMARY_VERIFIED] = {"file already has a trusted signature",
                                 "files already have a trusted signature"},
        [CS_SUMMARY_ADDED] = {"detached signature will be added",
                              "detached signatures will be added"},
        [CS_SUMMARY_REPACKED] = {"nested archive will be repacked with its signed files",
                                 "nested archives will be repacked with their signed files"},
        [CS_SUMMARY_UPDATED] = {"list of hashes is updated", "lists of hashes are updated"},
        [CS_SUMMARY_KEPT] = {"file will not be changed", "files will not be changed"}};
    struct cs_summary_part p;
    if (cs_summary_part(s, group, d->arena, &p, NULL) != CS_OK) {
        d->overflow = true;
        return;
    }
    if (p.n == 0)
        return;
    document_add(d, BLOCK_ITEM,
                 cs_arena_printf(d->arena, "%zu %s", p.n, words[group][p.n == 1 ? 0 : 1]), "");
    if (p.n > FILES_MAX) {
        document_add(d, BLOCK_FACT, "Folders",
                     counted(d->arena, &p.folders, "in ", "at the top level"));
        document_add(d, BLOCK_FACT, "File types",
                     counted(d->arena, &p.kinds, ".", "without an extension"));
    }
    if (group == CS_SUMMARY_SIGNED && s->appended > 0)
        document_add(d, BLOCK_FACT, "Additional signatures",
                     cs_arena_printf(d->arena, "%zu", s->appended));
    if (group == CS_SUMMARY_VERIFIED)
        document_add(d, BLOCK_FACT, "Signed by",
                     counted(d->arena, &p.signers, "by ", "by an unnamed signer"));
    some_files(d, s, group, &p);
}

void section_warnings(struct document *d, const struct Cs__Evidence__ManifestItem *file)
{
    if (file == NULL || file->n_warnings == 0)
        return;
    const size_t shown = file->n_warnings < WARNINGS_MAX ? file->n_warnings : WARNINGS_MAX;
    const size_t more = file->n_warnings - shown + file->warnings_omitted;
    document_add(d, BLOCK_HEADING, "Warnings", "");
    for (size_t i = 0; i < shown; i++) {
        document_add(d, BLOCK_FACT, "File", document_clean(d->arena, file->warnings[i]->path, 120));
        document_add(d, BLOCK_FACT, "Warning",
                     document_clean(d->arena, file->warnings[i]->message, 600));
    }
    if (more > 0)
        document_addf(d, BLOCK_PARAGRAPH, "%zu more %s not shown in this e-mail.", more,
                      more == 1 ? "warning is" : "warnings are");
}

void section_contents(struct document *d, const struct Cs__Evidence__ManifestItem *file,
                      const struct cs_summary *inside)
{
    if (file == NULL)
        return;
    document_add(d, BLOCK_HEADING, "Contents", "");
    if (inside == NULL || file->signing != NULL)
        item_block(d, file);
    if (inside == NULL)
        return;
    document_addf(d, BLOCK_PARAGRAPH, "The artifact contains %zu file%s.",
                  inside->n + inside->unlisted, inside->n + inside->unlisted == 1 ? "" : "s");
    for (int g = 0; g < CS_SUMMARY_GROUPS; g++)
        one_group(d, inside, (enum cs_summary_group)g);
    if (inside->unlisted > 0) {
        document_addf(d, BLOCK_NOTICE, "%zu more files stay unchanged and are not listed.",
                      inside->unlisted);
        return;
    }
    document_add(d, BLOCK_NOTICE,
                 "The request page lists all files and the changes since the last signed release.",
                 "");
}

void section_certificate(struct document *d, const struct mail_certificate *c)
{
    if (c->name == NULL && c->subject == NULL)
        return;
    document_add(d, BLOCK_HEADING, "Signing certificate", "");
    document_fact(d, "Name", c->name);
    document_fact(d, "Subject", c->subject);
    document_fact(d, "Issuer", c->issuer);
    document_fact(d, "Key algorithm", c->key_type);
    moment(d, "Expires", c->not_after_ms);
}

void section_origin(struct document *d, struct Cs__Common__KeyValue *const *origin, size_t n,
                    const char *verified_by)
{
    const bool verified = verified_by != NULL && verified_by[0] != '\0';
    if (n == 0)
        return;
    document_add(d, BLOCK_HEADING, verified ? "Origin: verified" : "Origin: not verified", "");
    if (verified)
        document_fact(d, "Verified by", verified_by);
    for (size_t i = 0; i < n && i < ORIGIN_MAX; i++)
        document_fact(d, document_clean(d->arena, origin[i]->key, 60), origin[i]->value);
}

void section_votes(struct document *d, const struct mail_vote *votes, size_t n)
{
    if (n == 0)
        return;
    document_add(d, BLOCK_HEADING, "Decisions", "");
    for (size_t i = 0; i < n && i < VOTES_MAX; i++) {
        document_add(d, BLOCK_FACT, votes[i].denied ? "Denied by" : "Approved by",
                     cs_arena_printf(d->arena, "%s, %s",
                                     document_user(d->arena, &votes[i].approver, ""),
                                     section_moment(d->arena, votes[i].at_ms)));
        document_quote(d, votes[i].comment, 1000);
    }
}

void section_failure(struct document *d, const struct Cs__Common__Failure *f)
{
    if (f == NULL || (f->message[0] == '\0' && f->code[0] == '\0'))
        return;
    document_add(d, BLOCK_HEADING, "Reason", "");
    document_fact(d, "Message", f->message);
    document_fact(d, "Error code", f->code);
    for (size_t i = 0; i < f->n_details && i < 20; i++)
        document_fact(d, "Detail", f->details[i]);
}
