/* Controls the daemons through systemctl and polls their readiness; see units.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "units.h"

#include "adapter/curl/client.h"
#include "base/clock.h"
#include "base/str.h"
#include "child.h"

#include <stdio.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

enum { POLL_NS = 200000000, POLLS_PER_UNIT_CHECK = 10, PROBE_MS = 5000, MAX_REPORT = 1 << 16 };
enum { HTTP_OK = 200, MS_PER_S = 1000 };

/* --- systemctl -------------------------------------------------------------------------------- */

/* 'unit' may be NULL. */
static enum cs_rc systemctl(struct setup *s, const char *verb, const char *unit, struct cs_err *err)
{
    const char *argv[] = {s->systemctl, "--quiet", verb, unit, NULL};
    struct child_result result;
    if (s->dry_run) {
        printf("Would run systemctl %s%s%s\n", verb, unit == NULL ? "" : " ",
               unit == NULL ? "" : unit);
        return CS_OK;
    }
    CS_TRY(child_run(s, &(struct child){.argv = argv}, &result, err));
    if (result.status == 0)
        return CS_OK;
    if (unit == NULL)
        return cs_err_set(err, CS_INVALID, "'systemctl %s' failed; check that systemd is running",
                          verb);
    return cs_err_set(err, CS_INVALID,
                      "cannot %s %s; 'journalctl -u %s' shows the cause; fix it, and then run this "
                      "command again",
                      verb, unit, unit);
}

static bool has_failed(struct setup *s, const char *unit)
{
    const char *argv[] = {s->systemctl, "--quiet", "is-failed", unit, NULL};
    struct child_result result;
    return child_run(s, &(struct child){.argv = argv}, &result, NULL) == CS_OK &&
           result.status == 0;
}

/* --- readiness -------------------------------------------------------------------------------- */

/* Returns "" for a daemon without a health port. The key daemon has none, but its signer is ready
 * only if it answers. */
static enum cs_rc readiness_url(struct setup *s, const struct role *role, const char **out,
                                struct cs_err *err)
{
    struct settings options = {0};
    *out = "";
    if (role->kind == ROLE_KEYD || s->dry_run)
        return CS_OK;
    CS_TRY(settings_load(s,
                         setup_text(s, "%s" SETUP_CONFIG_DIRECTORY "/%s.yaml", s->root, role->name),
                         &options, err));
    const char *address = settings_get(&options, "health.listen");
    const char *port = strrchr(address, ':');
    if (port == NULL || strcmp(port, ":0") == 0)
        return CS_OK;
    if (cs_str_starts(address, "0.0.0.0:"))
        address = setup_text(s, "127.0.0.1%s", port);
    else if (cs_str_starts(address, "[::]:"))
        address = setup_text(s, "[::1]%s", port);
    *out = setup_text(s, "http://%s/readyz", address);
    return CS_OK;
}

static bool is_ready(const char *url, struct cs_buf *report)
{
    struct cs_curl_result result;
    const struct cs_curl_request request = {
        .url = url, .settings = {.no_proxy = true, .timeout_ms = PROBE_MS}, .response = report};
    return cs_curl_send_once(&request, &result) && result.status == HTTP_OK;
}

static enum cs_rc wait_until_ready(struct setup *s, const struct role *role, struct cs_err *err)
{
    CS_AUTO_BUF report = CS_BUF_INIT(MAX_REPORT);
    const char *unit = role_unit(s, role);
    const char *url = "";
    const int64_t deadline_ms = cs_monotonic_ms() + s->timeout_s * MS_PER_S;
    CS_TRY(readiness_url(s, role, &url, err));
    if (*url == '\0')
        return CS_OK;
    for (int polls = 1; !is_ready(url, &report); polls++) {
        const bool failed = polls % POLLS_PER_UNIT_CHECK == 0 && has_failed(s, unit);
        if (failed || cs_monotonic_ms() >= deadline_ms) {
            if (report.len > 0)
                fprintf(stderr, "%s reports:\n%.*s", url, (int)report.len,
                        (const char *)report.ptr);
            return cs_err_set(err, CS_INVALID,
                              "%s %s; 'countersign doctor' and 'journalctl -u %s' show the cause; "
                              "fix it, and then run this command again",
                              unit,
                              failed ? "has failed"
                                     : setup_text(s, "is not ready after %ld s", s->timeout_s),
                              unit);
        }
        nanosleep(&(struct timespec){.tv_nsec = POLL_NS}, NULL);
    }
    printf("%s is ready\n", unit);
    return CS_OK;
}

/* --- starting and restarting ------------------------------------------------------------------ */

static const char *outdated_marker(struct setup *s, const struct role *role)
{
    return setup_text(s, "%s/run/countersign-setup/%s.outdated", s->root, role->name);
}

enum cs_rc units_mark_outdated(struct setup *s, const struct role *role, struct cs_err *err)
{
    const char *path = outdated_marker(s, role);
    if (role->kind == ROLE_OPERATOR || s->systemctl == NULL || s->dry_run)
        return CS_OK;
    CS_TRY(setup_mkdir(s, setup_parent(s, path), SETUP_MODE(0755), err));
    return setup_write(s, path, cs_bytes_str("restart\n"), SETUP_MODE(0644), err);
}

/* Restarts all units or only the outdated ones, and starts the others if they are stopped. A
 * daemon that was not ready may depend on one that starts later, so it is awaited only at the
 * end. */
static enum cs_rc roll(struct setup *s, const struct roles *roles, bool all, bool wait,
                       struct cs_err *err)
{
    bool was_ready[ROLES_MAX] = {false};
    size_t daemons = 0;
    for (; daemons < roles->n && roles->items[daemons].kind != ROLE_OPERATOR; daemons++) {
        const char *url = "";
        CS_TRY(readiness_url(s, &roles->items[daemons], &url, err));
        was_ready[daemons] = wait && *url != '\0' && is_ready(url, NULL);
    }
    for (size_t i = 0; i < daemons; i++) {
        const struct role *role = &roles->items[i];
        const char *marker = outdated_marker(s, role);
        const bool restart = all || setup_exists(marker);
        CS_TRY(systemctl(s, restart ? "restart" : "start", role_unit(s, role), err));
        if (!s->dry_run)
            CS_TRY(setup_delete(s, marker, err));
        if (was_ready[i])
            CS_TRY(wait_until_ready(s, role, err));
    }
    for (size_t i = 0; wait && i < daemons; i++) {
        if (!was_ready[i])
            CS_TRY(wait_until_ready(s, &roles->items[i], err));
    }
    return CS_OK;
}

static bool controls_daemons(const struct setup *s, const struct roles *roles)
{
    return s->systemctl != NULL && roles->n > 0 && roles->items[0].kind != ROLE_OPERATOR;
}

enum cs_rc units_start(struct setup *s, const struct roles *roles, bool wait, struct cs_err *err)
{
    const bool has_gateway = roles_find(roles, "gateway") != NULL;
    if (!controls_daemons(s, roles))
        return CS_OK;
    CS_TRY(systemctl(s, "daemon-reload", NULL, err));
    for (size_t i = 0; i < roles->n && roles->items[i].kind != ROLE_OPERATOR; i++)
        CS_TRY(systemctl(s, "enable", role_unit(s, &roles->items[i]), err));
    CS_TRY(systemctl(s, "enable", "countersign.target", err));
    if (has_gateway)
        CS_TRY(systemctl(s, "enable", "countersign-purge.timer", err));
    CS_TRY(roll(s, roles, s->dry_run && s->changes > 0, wait, err));
    CS_TRY(systemctl(s, "start", "countersign.target", err));
    return has_gateway ? systemctl(s, "start", "countersign-purge.timer", err) : CS_OK;
}

enum cs_rc units_restart(struct setup *s, const struct roles *roles, struct cs_err *err)
{
    if (!controls_daemons(s, roles))
        return CS_OK;
    CS_TRY(systemctl(s, "daemon-reload", NULL, err));
    return roll(s, roles, true, true, err);
}
