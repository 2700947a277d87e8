/* Assigns and records the health ports; see health_ports.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "health_ports.h"

#include <stdlib.h>
#include <string.h>

enum { FIRST_SIGNER_PORT = 9103, SECOND_SIGNER_PORT = 9111, MAX_PORT = 65535 };

static const char *const fixed_ports[ROLE_KINDS] = {[ROLE_GATEWAY] = "9101",
                                                    [ROLE_SCHEDULER] = "9102",
                                                    [ROLE_NOTIFIER] = "9104",
                                                    [ROLE_AUDITOR] = "9105"};

/* Returns the port of "PORT" or "HOST:PORT", or 0 if the text has none. */
static long port_of(const char *address)
{
    char *end = NULL;
    const char *colon = strrchr(address, ':');
    const long port = strtol(colon == NULL ? address : colon + 1, &end, 10);
    return *end == '\0' && port > 0 && port <= MAX_PORT ? port : 0;
}

static long url_port(const struct site *site, const char *field)
{
    struct site_url url;
    return site_parse_url(site->setup, site_text(site, field, ""), &url) ? url.port : 0;
}

/* Returns whether site.yaml makes a daemon other than this signer listen on the port. */
static bool site_uses_port(const struct site *site, const struct role *signer, long port)
{
    for (size_t i = 0; i < site->n_options; i++) {
        const struct site_option *option = &site->options[i];
        const bool listens = strcmp(option->name, "health.listen") == 0 ||
                             strcmp(option->name, "log.listen") == 0 ||
                             strcmp(option->name, "listen") == 0;
        if (listens && option->value != NULL && strcmp(option->scope, signer->name) != 0 &&
            port_of(option->value) == port)
            return true;
    }
    return port == port_of(site_text(site, "https.listen", "")) ||
           port == url_port(site, "public_url") || port == url_port(site, "audit_log.url");
}

static bool is_recorded(const struct settings *recorded, long port)
{
    for (size_t i = 0; i < recorded->n; i++) {
        if (port_of(recorded->items[i].value) == port)
            return true;
    }
    return false;
}

static long free_port(const struct site *site, const struct role *signer,
                      const struct settings *recorded)
{
    long port = FIRST_SIGNER_PORT;
    while (is_recorded(recorded, port) || site_uses_port(site, signer, port))
        port = port == FIRST_SIGNER_PORT ? SECOND_SIGNER_PORT : port + 1;
    return port;
}

static enum cs_rc read_recorded(struct setup *s, const char *path, struct settings *out,
                                struct cs_err *err)
{
    if (setup_exists(path))
        CS_TRY(settings_read(s, path, out, err));
    for (size_t i = 0; i < out->n; i++) {
        const char *value = out->items[i].value;
        if (strchr(value, ':') != NULL || port_of(value) == 0)
            return cs_err_set(err, CS_INVALID,
                              "%s: the port of %s is '%s'; change it to a number from 1 to %d",
                              path, out->items[i].name, value, MAX_PORT);
    }
    return CS_OK;
}

enum cs_rc health_ports_assign(const struct site *site, const char *directory, struct settings *out,
                               struct cs_err *err)
{
    struct setup *s = site->setup;
    struct settings recorded = {0};
    struct cs_bytes text;
    const char *path = setup_text(s, "%s/health-ports.yaml", directory);
    CS_TRY(read_recorded(s, path, &recorded, err));
    for (size_t i = 0; i < site->roles.n; i++) {
        const struct role *role = &site->roles.items[i];
        if (role->kind == ROLE_SIGNER && *settings_get(&recorded, role->name) == '\0')
            settings_set(&recorded, role->name,
                         setup_text(s, "%ld", free_port(site, role, &recorded)));
    }
    CS_TRY(settings_file(s, &recorded, &text, err));
    CS_TRY(setup_write(s, path, text, SETUP_MODE(0644), err));
    *out = (struct settings){0};
    for (size_t i = 0; i < site->roles.n; i++) {
        const struct role *role = &site->roles.items[i];
        settings_set(out, role->name,
                     role->kind == ROLE_SIGNER ? settings_get(&recorded, role->name)
                                               : fixed_ports[role->kind]);
    }
    return CS_OK;
}
