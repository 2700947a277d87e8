/* Formats the bundles for Kubernetes; see kubernetes.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "kubernetes.h"

#include "base/hex.h"
#include "base/mem.h"

#include <stdio.h>
#include <string.h>

enum { MAX_TEXT = 32 << 20 };

static enum cs_rc add_header(struct cs_buf *out, const char *kind, const char *prefix,
                             const char *name, struct cs_err *err)
{
    return cs_buf_addf(out, err,
                       "---\napiVersion: v1\nkind: %s\nmetadata:\n  name: %s-%s\n  labels:\n"
                       "    app.kubernetes.io/part-of: countersign\n",
                       kind, prefix, name);
}

static enum cs_rc add_base64(struct cs_buf *out, const char *name, struct cs_bytes content,
                             struct cs_err *err)
{
    CS_AUTO_STR text = cs_base64_encode(content.ptr, content.len);
    if (text == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    return cs_buf_addf(out, err, "  %s: \"%s\"\n", name, text);
}

static enum cs_rc format_secrets(const struct bundles *all, const char *prefix, struct cs_buf *out,
                                 struct cs_err *err)
{
    CS_TRY(cs_buf_add_str(out,
                          "# countersign setup generates this file. It holds private keys and "
                          "passwords: do not commit it.\n",
                          err));
    CS_TRY(add_header(out, "ConfigMap", prefix, "trust", err));
    CS_TRY(cs_buf_add_str(out, "binaryData:\n", err));
    CS_TRY(add_base64(out, "root.pub", all->root, err));
    CS_TRY(add_base64(out, "registry.bin", all->registry, err));
    CS_TRY(add_base64(out, "ca.pem", all->ca.certificate, err));
    for (size_t i = 0; i < all->n; i++) {
        const struct bundle *bundle = &all->items[i];
        CS_TRY(add_header(out, "Secret", prefix, bundle->role->name, err));
        CS_TRY(cs_buf_add_str(out, "type: Opaque\ndata:\n", err));
        for (size_t k = 0; k < bundle->n_secrets; k++)
            CS_TRY(add_base64(out, bundle->secrets[k].name, bundle->secrets[k].content, err));
    }
    return CS_OK;
}

/* Appends a role's options without those that depend on the pod, which the chart sets. */
static enum cs_rc add_role(const struct site *site, const struct bundle *bundle, int indent,
                           struct cs_buf *out, struct cs_err *err)
{
    static const char *const set_by_chart[] = {
        "listen",      "health.listen",    "log.listen",          "blob.spool",
        "keyd.socket", "keyd.worker_user", "keyd.state_directory"};
    struct settings settings = bundle->settings;
    for (size_t i = 0; i < sizeof(set_by_chart) / sizeof(set_by_chart[0]); i++)
        settings_set(&settings, set_by_chart[i], NULL);
    if (!site_has(site, "audit_log.url"))
        settings_set(&settings, "log.url", NULL);
    CS_TRY(cs_buf_addf(out, err, "%*s%s:\n", indent, "", role_kind_name(bundle->role->kind)));
    return settings_format(&settings, indent + 2, out, err);
}

static enum cs_rc add_pool(const struct site *site, const struct bundles *all, const char *pool,
                           struct cs_buf *out, struct cs_err *err)
{
    CS_TRY(cs_buf_addf(out, err, "  \"%s\":\n    partitions: %s\n", pool,
                       settings_get(&all->common, "topics.job_partitions")));
    for (size_t i = 0; i < all->n; i++) {
        if (strcmp(all->items[i].role->pool, pool) == 0)
            CS_TRY(add_role(site, &all->items[i], 4, out, err));
    }
    return CS_OK;
}

static enum cs_rc format_values(const struct site *site, const struct bundles *all,
                                const char *prefix, struct cs_buf *out, struct cs_err *err)
{
    CS_TRY(cs_buf_addf(out, err,
                       "# countersign setup generates and replaces this file. Put your own values "
                       "into a second file.\n"
                       "secretPrefix: \"%s\"\ntrust:\n  configMap: \"%s-trust\"\npublicUrl: ",
                       prefix, prefix));
    CS_TRY(cs_yaml_quote(settings_get(&all->common, "public_url"), out, err));
    CS_TRY(cs_buf_add_str(out, "\nconfig:\n  common:\n", err));
    CS_TRY(settings_format(&all->common, 4, out, err));
    for (size_t i = 0; i < all->n; i++) {
        if (!role_kind_has_pool(all->items[i].role->kind))
            CS_TRY(add_role(site, &all->items[i], 2, out, err));
    }
    CS_TRY(cs_buf_add_str(out, "pools:\n", err));
    for (size_t i = 0; i < all->n; i++) {
        if (all->items[i].role->kind == ROLE_SIGNER)
            CS_TRY(add_pool(site, all, all->items[i].role->pool, out, err));
    }
    return CS_OK;
}

enum cs_rc kubernetes_write(const struct site *site, const struct bundles *bundles,
                            const char *folder, struct cs_err *err)
{
    struct setup *s = site->setup;
    CS_AUTO_BUF secrets = CS_BUF_INIT(MAX_TEXT);
    CS_AUTO_BUF values = CS_BUF_INIT(MAX_TEXT);
    const char *prefix = site_text(site, "kubernetes.name", "countersign");
    const size_t before = s->changes;
    CS_TRY(format_secrets(bundles, prefix, &secrets, err));
    CS_TRY(format_values(site, bundles, prefix, &values, err));
    CS_TRY(setup_mkdir(s, folder, SETUP_MODE(0700), err));
    CS_TRY(setup_write(s, setup_text(s, "%s/secrets.yaml", folder), cs_buf_view(&secrets),
                       SETUP_MODE(0600), err));
    CS_TRY(setup_write(s, setup_text(s, "%s/values.yaml", folder), cs_buf_view(&values),
                       SETUP_MODE(0644), err));
    if (!s->dry_run)
        printf("%s: %s\n", folder,
               s->changes == before ? "unchanged" : "wrote secrets.yaml and values.yaml");
    return CS_OK;
}
