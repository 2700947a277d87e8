/* Finds requests whose certificate has been revoked; see revoked_certificate.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "revoked_certificate.h"

#include "codec/message.h"

enum { MAX_PER_CERTIFICATE = 200 };

enum cs_rc revoked_certificate_list(struct batch *b, struct id_list *out, struct cs_err *err)
{
    struct cs_rows rows;
    const struct cs_value v[] = {CS_VI(CS__CONFIG__ENTITY_KIND__ENTITY_CERTIFICATE)};
    CS_TRY(cs_db_query(b->s->db,
                       "SELECT body FROM config_revisions WHERE is_head AND kind=? AND NOT deleted",
                       v, 1, b->a, &rows, err));
    *out = (struct id_list){.ids = cs_arena_alloc(b->a, (rows.rows + 1) * sizeof(*out->ids))};
    if (out->ids == NULL)
        return cs_err_set(err, CS_NOMEM, "no memory");
    for (size_t i = 0; i < rows.rows; i++) {
        ProtobufCMessage *m = NULL;
        if (cs_message_unpack(&cs__config__certificate__descriptor, cs_cell(&rows, i, 0), b->a, &m,
                              NULL) != CS_OK)
            continue; /* the code that needs this certificate reports the error */
        const Cs__Config__Certificate *c = (const Cs__Config__Certificate *)m;
        if (c->revoked_ms != 0)
            out->ids[out->n++] = c->id;
    }
    return CS_OK;
}

/* The query searches the encoded policy for the certificate's ID, which no other ID can equal. A
 * request in inspection is checked when the inspection ends, and one that is being signed is
 * left to its signer. */
enum cs_rc revoked_certificate_requests(struct batch *b, const struct id_list *r, int partition,
                                        struct id_list *out, struct cs_err *err)
{
    *out = (struct id_list){
        .ids = cs_arena_alloc(b->a, (r->n * MAX_PER_CERTIFICATE + 1) * sizeof(*out->ids))};
    if (out->ids == NULL)
        return cs_err_set(err, CS_NOMEM, "no memory");
    for (size_t i = 0; i < r->n; i++) {
        struct cs_rows rows;
        const struct cs_value v[] = {CS_VI(CS__EVENTS__STATE__STATE_AWAITING_APPROVAL),
                                     CS_VI(CS__EVENTS__STATE__STATE_QUEUED), CS_VI(partition),
                                     CS_VT(r->ids[i]), CS_VI(MAX_PER_CERTIFICATE)};
        CS_TRY(cs_db_query(b->s->db,
                           "SELECT r.request_id FROM requests r JOIN config_revisions c ON "
                           "c.entity_id=r.policy_id AND c.revision=r.policy_revision WHERE "
                           "r.state IN (?,?) AND r.partition_no=? AND "
                           "LOCATE(CAST(? AS BINARY), c.body)>0 LIMIT ?",
                           v, 5, b->a, &rows, err));
        for (size_t k = 0; k < rows.rows; k++)
            out->ids[out->n++] = cs_cell_text(&rows, k, 0);
        out->more = out->more || rows.rows == MAX_PER_CERTIFICATE;
    }
    return CS_OK;
}
