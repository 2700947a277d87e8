/* Writes the bundles to the setup directory; see bundle.h. A bundle has the layout of
 * /etc/countersign.
 * SPDX-License-Identifier: Apache-2.0 */
#include "bundle.h"

#include <stdio.h>
#include <string.h>

static enum cs_rc write_file(struct setup *s, const char *path, struct cs_bytes content,
                             mode_t mode, struct cs_err *err)
{
    CS_TRY(setup_mkdir(s, setup_parent(s, path), SETUP_MODE(0700), err));
    return setup_write(s, path, content, SETUP_MODE(mode), err);
}

static bool has_secret(const struct bundle *bundle, const char *name)
{
    for (size_t i = 0; i < bundle->n_secrets; i++) {
        if (strcmp(bundle->secrets[i].name, name) == 0)
            return true;
    }
    return false;
}

static enum cs_rc write_secrets(struct setup *s, const struct bundle *bundle, const char *folder,
                                struct cs_err *err)
{
    struct setup_names found;
    for (size_t i = 0; i < bundle->n_secrets; i++)
        CS_TRY(write_file(s, setup_text(s, "%s/%s", folder, bundle->secrets[i].name),
                          bundle->secrets[i].content, 0600, err));
    CS_TRY(setup_list(s, folder, &found, err));
    for (size_t i = 0; i < found.n; i++) {
        if (!has_secret(bundle, found.items[i]))
            CS_TRY(setup_delete(s, setup_text(s, "%s/%s", folder, found.items[i]), err));
    }
    return CS_OK;
}

static enum cs_rc write_bundle(struct setup *s, const struct bundles *all,
                               const struct bundle *bundle, const char *folder, struct cs_err *err)
{
    struct cs_bytes common;
    struct cs_bytes own;
    const char *role = bundle->role->name;
    CS_TRY(settings_file(s, &all->common, &common, err));
    CS_TRY(settings_file(s, &bundle->settings, &own, err));
    CS_TRY(write_file(s, setup_text(s, "%s/common.yaml", folder), common, 0644, err));
    CS_TRY(write_file(s, setup_text(s, "%s/%s.yaml", folder, role), own, 0644, err));
    CS_TRY(write_file(s, setup_text(s, "%s/trust/root.pub", folder), all->root, 0644, err));
    CS_TRY(write_file(s, setup_text(s, "%s/trust/registry.bin", folder), all->registry, 0644, err));
    CS_TRY(write_file(s, setup_text(s, "%s/tls/ca.pem", folder), all->ca.certificate, 0644, err));
    return write_secrets(s, bundle, setup_text(s, "%s/secrets/%s", folder, role), err);
}

enum cs_rc bundles_write(struct setup *s, const struct bundles *bundles, const char *directory,
                         struct cs_err *err)
{
    for (size_t i = 0; i < bundles->n; i++) {
        const char *folder =
            setup_text(s, "%s/bundles/%s", directory, bundles->items[i].role->name);
        const char *change = setup_exists(folder) ? "updated" : "created";
        const size_t before = s->changes;
        CS_TRY(write_bundle(s, bundles, &bundles->items[i], folder, err));
        if (!s->dry_run)
            printf("%s: %s\n", folder, s->changes == before ? "unchanged" : change);
    }
    return CS_OK;
}
