/* Receives trust registries from the worker. keyd has no Kafka client, and it does not trust the
 * worker: the reloader verifies the root key's signature and rejects an older version.
 * SPDX-License-Identifier: Apache-2.0 */
#include "keyd.h"

#include "base/str.h"
#include "codec/field.h"

#include <limits.h>

enum cs_rc keyd_registry_open(const struct keyd_options *o, struct cs_reloader **out,
                              struct cs_err *err)
{
    char saved[PATH_MAX];
    struct cs_reloader_options live = {.root_path = o->trust_root,
                                       .registry_path = o->trust_registry,
                                       .key_path = o->key_file,
                                       .role = CS_ROLE_KEYD,
                                       .pool = o->pool,
                                       .allow_unlisted_key = true};
    /* Without a saved copy, a worker could restart keyd and then withhold a revocation. */
    if (o->limits_file != NULL) {
        CS_TRY(cs_strf(saved, sizeof(saved), err, "%.*skeyd-registry.bin",
                       (int)(cs_path_name(o->limits_file) - o->limits_file), o->limits_file));
        live.saved_path = saved;
    }
    return cs_reloader_open(&live, out, err);
}

enum cs_rc keyd_registry_receive(struct keyd *k, const Cs__Signer__KeydRequest *q,
                                 struct cs_err *err)
{
    if (q->n_registries > 0)
        cs_reloader_poll_now(k->live); /* a registry that keyd's own file has needs no copy */
    for (size_t i = 0; i < q->n_registries; i++)
        cs_reloader_offer(k->live, cs_field_bytes(&q->registries[i]), "worker");
    if (!cs_reloader_key_is_listed(k->live))
        cs_reloader_poll_now(k->live);
    if (cs_reloader_key_is_listed(k->live))
        return CS_OK;
    return cs_err_code(err, CS_RETRY, "keyd.unlisted_key",
                       "the trust registry does not list the key daemon's key %.200s; run "
                       "'countersign trust publish', or install the correct key file",
                       k->o.key_file);
}
