/* Describes configured certificates, and certificate files before they are configured; see
 * certificate_facts.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "certificate_facts.h"

#include "base/hex.h"
#include "codec/field.h"
#include "config/subject_change.h"
#include "core/authorize.h"
#include "crypto/certificate.h"
#include "crypto/chain.h"
#include "handlers.h"
#include "http/answer.h"
#include "http/json_fields.h"

/* Appends nothing if the certificate cannot be read. */
static void append_link(json_t *chain, struct cs_bytes der)
{
    struct cs_certificate_facts facts;
    char sha256[2 * sizeof(facts.sha256) + 1];
    if (cs_certificate_describe(der, &facts, NULL) != CS_OK)
        return;
    cs_hex_encode(facts.sha256, sizeof(facts.sha256), sha256);
    json_array_append_new(chain, json_pack("{s:s,s:s,s:o,s:s}", "subject", facts.subject, "issuer",
                                           facts.issuer, "notAfter",
                                           answer_time(facts.not_after_ms), "sha256", sha256));
}

void certificate_facts_add(struct call *c, const Cs__Config__Certificate *m, json_t *details)
{
    struct view_entity successor;
    json_t *chain = json_array();
    for (size_t i = 0; i < m->n_chain; i++)
        append_link(chain, cs_field_bytes(&m->chain[i]));
    json_object_set_new(details, "chain", chain);
    if (m->successor_id[0] == '\0' ||
        view_get(c->g->view, CS__CONFIG__ENTITY_KIND__ENTITY_CERTIFICATE, m->successor_id, false,
                 c->a, &successor, NULL) != CS_OK)
        return;
    const char *warning =
        cs_subject_change_warning(m, (const Cs__Config__Certificate *)successor.message, c->a);
    if (warning != NULL)
        answer_set(details, "successorWarning", warning);
}

void handle_certificate_preview(struct call *c)
{
    const struct subject nothing = {0};
    struct json_fields f = {.c = c};
    struct cs_chain chain = {0};
    struct cs_err why = {0};
    if (!authorize(c->who.user, ACTION_CHANGE_CERTIFICATES, &nothing)) {
        answer_forbidden(c);
        return;
    }
    const char *text = json_fields_text(&f, "chain", CS_CHAIN_MAX_FILE, true);
    if (text != NULL && cs_chain_read(cs_bytes_str(text), c->a, &chain, &why) != CS_OK)
        json_fields_error(&f, "chain", "%s", why.msg);
    if (!json_fields_finish(&f))
        return;
    json_t *links = json_array();
    for (size_t i = 0; i < chain.n; i++)
        append_link(links, chain.list[i]);
    answer_json(c, 200, json_pack("{s:o}", "chain", links));
}
