/* Copies bundles into place and prepares what their daemons need on the host; see install.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "install.h"

#include "admin/trust_store.h"
#include "base/str.h"
#include "settings.h"
#include "units.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { FIRST_UNPRIVILEGED_PORT = 1024 };

/* The installation of one bundle. */
struct job {
    struct setup *setup;
    const char *from; /* the bundle */
    const char *to;   /* /etc/countersign, below --root */
    struct role role;
    bool set_owner; /* false with --root, where everything belongs to the caller */
    uid_t uid;      /* of the role's user */
    gid_t gid;
};

static const char *source(const struct job *job, const char *name)
{
    return setup_text(job->setup, "%s/%s", job->from, name);
}

static const char *target(const struct job *job, const char *name)
{
    return setup_text(job->setup, "%s/%s", job->to, name);
}

static const char *secret_name(const struct job *job, const char *file)
{
    return setup_text(job->setup, "secrets/%s/%s", job->role.name, file);
}

/* --- checks ----------------------------------------------------------------------------------- */

static enum cs_rc find_owner(struct job *job, struct cs_err *err)
{
    job->set_owner = *job->setup->root == '\0';
    if (!job->set_owner || job->role.kind == ROLE_OPERATOR)
        return CS_OK;
    const char *user = role_program(job->setup, &job->role);
    if (!setup_find_user(user, &job->uid, &job->gid))
        return cs_err_set(
            err, CS_NOT_FOUND, "the user %s does not exist; install the package %s first", user,
            role_kind_has_pool(job->role.kind) ? "countersign-signer" : "countersign-server");
    return CS_OK;
}

enum cs_rc install_check_host(struct setup *s, const struct roles *roles, struct cs_err *err)
{
    if (*s->root == '\0' && !s->dry_run && geteuid() != 0)
        return cs_err_set(err, CS_INVALID,
                          "only root can install to " SETUP_CONFIG_DIRECTORY
                          "; run this command with sudo");
    for (size_t i = 0; i < roles->n; i++)
        CS_TRY(find_owner(&(struct job){.setup = s, .role = roles->items[i]}, err));
    return CS_OK;
}

static enum cs_rc open_bundle(struct job *job, struct cs_err *err)
{
    struct roles found;
    CS_TRY(roles_in_directory(job->setup, job->from, &found, err));
    if (found.n != 1)
        return cs_err_set(err, CS_INVALID,
                          "%s is not a bundle; name the directories that 'setup init' creates, "
                          "such as DIRECTORY/bundles/gateway",
                          job->from);
    job->role = found.items[0];
    const char *const needed[] = {"common.yaml", "trust/root.pub", "trust/registry.bin",
                                  "tls/ca.pem", secret_name(job, "")};
    for (size_t i = 0; i < sizeof(needed) / sizeof(needed[0]); i++) {
        if (!setup_exists(source(job, needed[i])))
            return cs_err_set(err, CS_INVALID, "%s is missing; copy the whole bundle again",
                              source(job, needed[i]));
    }
    return CS_OK;
}

/* Sets *differs if 'other' exists and has another content than the bundle's file 'name'. */
static enum cs_rc compare(const struct job *job, const char *name, const char *other, bool *differs,
                          struct cs_err *err)
{
    struct cs_bytes content;
    *differs = false;
    if (!setup_exists(source(job, name)) || !setup_exists(other))
        return CS_OK;
    CS_TRY(setup_read(job->setup, source(job, name), &content, err));
    *differs = !setup_has_content(other, content);
    return CS_OK;
}

static enum cs_rc check_installation(const struct job *job, const struct job *first,
                                     struct cs_err *err)
{
    bool differs = false;
    CS_TRY(compare(job, "trust/root.pub", target(job, "trust/root.pub"), &differs, err));
    if (differs)
        return cs_err_set(err, CS_INVALID,
                          "%s has another root key than %s; use this installation's setup "
                          "directory, or move %s away to start a new installation",
                          job->from, job->to, job->to);
    CS_TRY(compare(job, "trust/root.pub", source(first, "trust/root.pub"), &differs, err));
    if (!differs)
        CS_TRY(compare(job, "common.yaml", source(first, "common.yaml"), &differs, err));
    if (differs)
        return cs_err_set(err, CS_INVALID,
                          "%s and %s do not come from the same run of 'setup init'; copy both "
                          "again, and leave out the bundles of removed pools",
                          first->from, job->from);
    return CS_OK;
}

static enum cs_rc check_generated(const struct job *job, const char *name, struct cs_err *err)
{
    struct cs_bytes content;
    if (!setup_exists(target(job, name)))
        return CS_OK;
    CS_TRY(setup_read(job->setup, target(job, name), &content, err));
    if (cs_str_starts((const char *)content.ptr, SETTINGS_HEADER))
        return CS_OK;
    return cs_err_set(err, CS_INVALID,
                      "%s was not written by setup; move its options to site.yaml, and then move "
                      "the file away; nothing was changed",
                      target(job, name));
}

/* The loss of one of these files locks users out or makes signing keys unreadable. */
static enum cs_rc check_keys(const struct job *job, struct cs_err *err)
{
    static const char *const keys[] = {"service.key", "accounts.key", "notifier.secret", "pin"};
    for (size_t i = 0; i < sizeof(keys) / sizeof(keys[0]); i++) {
        bool differs = false;
        const char *name = secret_name(job, keys[i]);
        CS_TRY(compare(job, name, target(job, name), &differs, err));
        if (differs)
            return cs_err_set(err, CS_INVALID,
                              "%s differs from the bundle's; if you changed it on purpose, run "
                              "'countersign setup install --replace-keys %s'; nothing was changed",
                              target(job, name), job->from);
    }
    return CS_OK;
}

/* --- files ------------------------------------------------------------------------------------ */

static enum cs_rc write_public(const struct job *job, const char *name, struct cs_bytes content,
                               struct cs_err *err)
{
    const char *path = target(job, name);
    CS_TRY(setup_mkdir(job->setup, setup_parent(job->setup, path), SETUP_MODE(0755), err));
    return setup_write(job->setup, path, content, SETUP_MODE(0644), err);
}

static enum cs_rc copy_public(const struct job *job, const char *name, struct cs_err *err)
{
    struct cs_bytes content;
    CS_TRY(setup_read(job->setup, source(job, name), &content, err));
    return write_public(job, name, content, err);
}

static void relocate(struct setup *s, struct settings *options)
{
    const char *const folders[] = {
        SETUP_CONFIG_DIRECTORY, SETUP_STATE_DIRECTORY,
        setup_text(s, "/run/countersign-keyd-%s", settings_get(options, "pool"))};
    for (size_t i = 0; i < sizeof(folders) / sizeof(folders[0]); i++)
        settings_relocate(s, options, folders[i], setup_text(s, "%s%s", s->root, folders[i]));
    if (*settings_get(options, "keyd.worker_user") != '\0')
        settings_set(options, "keyd.worker_user", setup_text(s, "%u", (unsigned)geteuid()));
}

/* Also adds the file's options to *all. */
static enum cs_rc copy_config(const struct job *job, const char *name, struct setup_access access,
                              struct settings *all, struct cs_err *err)
{
    struct setup *s = job->setup;
    struct settings options = {0};
    struct cs_bytes content;
    CS_TRY(settings_read(s, source(job, name), &options, err));
    settings_use_own_prefix(s, &options);
    if (*s->root != '\0')
        relocate(s, &options);
    for (size_t i = 0; i < options.n; i++)
        settings_set(all, options.items[i].name, options.items[i].value);
    CS_TRY(settings_file(s, &options, &content, err));
    return setup_write(s, target(job, name), content, access, err);
}

static enum cs_rc registry_version(const char *directory, uint64_t *out, struct cs_err *err)
{
    struct trust_store store = {.lock_fd = -1};
    const enum cs_rc rc = trust_store_open(&store, directory, NULL, err);
    *out = store.registry.version;
    trust_store_done(&store);
    return rc;
}

/* Daemons refuse to start with a registry that is older than one they have used. */
static enum cs_rc copy_registry(const struct job *job, struct cs_err *err)
{
    uint64_t offered = 0;
    uint64_t installed = 0;
    CS_TRY(registry_version(source(job, "trust"), &offered, err));
    if (registry_version(target(job, "trust"), &installed, NULL) == CS_OK && installed > offered)
        return CS_OK;
    return copy_public(job, "trust/registry.bin", err);
}

static enum cs_rc copy_secrets(const struct job *job, struct cs_err *err)
{
    struct setup *s = job->setup;
    struct setup_names files;
    const bool by_group = job->set_owner && job->role.kind != ROLE_OPERATOR;
    const struct setup_access folder = {by_group ? 0750 : 0700, job->set_owner, 0, job->gid};
    const struct setup_access file = {by_group ? 0440 : 0400, job->set_owner, 0, job->gid};
    const char *name = setup_text(s, "secrets/%s", job->role.name);
    CS_TRY(setup_mkdir(s, target(job, name), folder, err));
    CS_TRY(setup_set_access(s, target(job, name), folder, err));
    CS_TRY(setup_list(s, source(job, name), &files, err));
    for (size_t i = 0; i < files.n; i++) {
        struct cs_bytes content;
        const char *secret = secret_name(job, files.items[i]);
        CS_TRY(setup_read(s, source(job, secret), &content, err));
        CS_TRY(setup_write(s, target(job, secret), content, file, err));
    }
    return CS_OK;
}

/* --- directories and drop-ins ----------------------------------------------------------------- */

/* A new ext4 volume has the directory lost+found. */
static bool is_empty_volume(const struct setup_names *files)
{
    return files->n == 0 || (files->n == 1 && strcmp(files->items[0], "lost+found") == 0);
}

/* A store that already holds files keeps its permissions. */
static enum cs_rc create_store(const struct job *job, const char *path, struct cs_err *err)
{
    struct setup *s = job->setup;
    struct setup_names files;
    struct setup_access access = {.mode = 02770, .set_owner = job->set_owner};
    if (job->set_owner && !setup_find_group("countersign", &access.gid))
        return cs_err_set(err, CS_NOT_FOUND,
                          "the group countersign does not exist; reinstall the packages");
    CS_TRY(setup_mkdir(s, path, access, err));
    /* The dot resolves a symbolic link to another disk. */
    if (setup_list(s, path, &files, NULL) == CS_OK && is_empty_volume(&files))
        return setup_set_access(s, setup_text(s, "%s/.", path), access, err);
    return CS_OK;
}

static const char *const own_folders[] = {"blob.spool", "log.directory", "softkeys.directory",
                                          "keyd.state_directory", "keyd.spool"};
enum { OWN_FOLDERS = sizeof(own_folders) / sizeof(own_folders[0]) };

static enum cs_rc create_folders(const struct job *job, const struct settings *options,
                                 struct cs_err *err)
{
    struct setup *s = job->setup;
    const struct setup_access own = {0700, job->set_owner, job->uid, job->gid};
    CS_TRY(setup_mkdir(s, setup_text(s, "%s" SETUP_STATE_DIRECTORY "/%s", s->root, job->role.name),
                       own, err));
    for (size_t i = 0; i < OWN_FOLDERS; i++) {
        if (settings_get(options, own_folders[i])[0] == '/')
            CS_TRY(setup_mkdir(s, settings_get(options, own_folders[i]), own, err));
    }
    const char *store = settings_get(options, "blob.directory");
    if (job->role.kind == ROLE_KEYD) /* the unit creates this one */
        return job->set_owner
                   ? CS_OK
                   : setup_mkdir(s, setup_parent(s, settings_get(options, "keyd.socket")),
                                 SETUP_MODE(0755), err);
    return *store == '\0' || job->role.kind == ROLE_OPERATOR ? CS_OK
                                                             : create_store(job, store, err);
}

/* Returns a unit setting that makes 'path' writable, or "" if the packaged unit already does. */
static const char *writable(const struct job *job, const char *path)
{
    struct setup *s = job->setup;
    const char *state = setup_text(s, "%s" SETUP_STATE_DIRECTORY, s->root);
    const char *folder = setup_text(s, "%s/", path);
    const char *quoted = "";
    if (*path != '/' || cs_str_starts(folder, setup_text(s, "%s/artifacts/", state)) ||
        cs_str_starts(folder, setup_text(s, "%s/%s/", state, job->role.name)))
        return "";
    for (const char *c = path; *c != '\0'; c++) {
        const char *escape = *c == '"' || *c == '\\' ? "\\" : "";
        quoted = setup_text(s, "%s%s%c", quoted, *c == '%' ? "%" : escape, *c);
    }
    return setup_text(s, "[Unit]\nRequiresMountsFor=\"%s\"\n[Service]\nReadWritePaths=\"%s\"\n",
                      quoted, quoted);
}

static bool is_privileged(const char *address)
{
    const char *colon = strrchr(address, ':');
    const long port = colon == NULL ? 0 : strtol(colon + 1, NULL, 10);
    return port > 0 && port < FIRST_UNPRIVILEGED_PORT;
}

static enum cs_rc write_drop_in(struct setup *s, const char *unit, const char *lines,
                                struct cs_err *err)
{
    const char *path = setup_text(s, "%s/etc/systemd/system/%s.d/50-setup.conf", s->root, unit);
    if (*lines == '\0')
        return setup_delete(s, path, err);
    CS_TRY(setup_mkdir(s, setup_parent(s, path), SETUP_MODE(0755), err));
    const char *text = setup_text(s, SETTINGS_HEADER "\n%s", lines);
    return setup_write(s, path, cs_bytes_str(text), SETUP_MODE(0644), err);
}

/* The packaged units have no capabilities, and can write only to their default folders. */
static enum cs_rc write_drop_ins(const struct job *job, const struct settings *options,
                                 struct cs_err *err)
{
    struct setup *s = job->setup;
    const enum role_kind kind = job->role.kind;
    if (kind == ROLE_OPERATOR)
        return CS_OK;
    const char *lines =
        kind == ROLE_KEYD ? "" : writable(job, settings_get(options, "blob.directory"));
    for (size_t i = 0; i < OWN_FOLDERS; i++)
        lines = setup_text(s, "%s%s", lines, writable(job, settings_get(options, own_folders[i])));
    if (kind == ROLE_GATEWAY)
        CS_TRY(write_drop_in(s, "countersign-purge.service", lines, err));
    if ((kind == ROLE_GATEWAY && is_privileged(settings_get(options, "listen"))) ||
        (kind == ROLE_AUDITOR && is_privileged(settings_get(options, "log.listen"))))
        lines = setup_text(s,
                           "%s[Service]\nCapabilityBoundingSet=CAP_NET_BIND_SERVICE\n"
                           "AmbientCapabilities=CAP_NET_BIND_SERVICE\n",
                           lines);
    return write_drop_in(s, role_unit(s, &job->role), lines, err);
}

/* --- bundles ---------------------------------------------------------------------------------- */

static enum cs_rc mark_all_outdated(const struct job *job, struct cs_err *err)
{
    struct roles installed;
    CS_TRY(roles_in_directory(job->setup, job->to, &installed, err));
    for (size_t i = 0; i < installed.n; i++)
        CS_TRY(units_mark_outdated(job->setup, &installed.items[i], err));
    return CS_OK;
}

/* The registry comes before the keys that it lists. A new one alone needs no restart. */
static enum cs_rc install_shared(const struct job *job, struct settings *common, struct cs_err *err)
{
    struct setup *s = job->setup;
    CS_TRY(copy_public(job, "trust/root.pub", err));
    const size_t before = s->changes;
    CS_TRY(copy_public(job, "tls/ca.pem", err));
    CS_TRY(copy_config(job, "common.yaml", SETUP_MODE(0644), common, err));
    return s->changes == before ? CS_OK : mark_all_outdated(job, err);
}

static enum cs_rc install_role(const struct job *job, const struct settings *common,
                               struct cs_err *err)
{
    struct setup *s = job->setup;
    struct settings options = *common;
    const size_t before = s->changes;
    /* pkcs11.init_args and pkcs11.environment can hold HSM credentials. */
    const struct setup_access access =
        job->role.kind == ROLE_KEYD ? (struct setup_access){0640, job->set_owner, 0, job->gid}
                                    : SETUP_MODE(0644);
    enum cs_rc rc = copy_secrets(job, err);
    if (rc == CS_OK)
        rc = copy_config(job, setup_text(s, "%s.yaml", job->role.name), access, &options, err);
    if (rc == CS_OK)
        rc = create_folders(job, &options, err);
    if (rc == CS_OK)
        rc = write_drop_ins(job, &options, err);
    const bool changed = s->changes != before;
    if (rc == CS_OK && !s->dry_run)
        printf("%s: %s in %s\n", job->role.name, changed ? "installed" : "unchanged", job->to);
    if (changed)
        CS_TRY(units_mark_outdated(s, &job->role, rc == CS_OK ? err : NULL));
    return rc;
}

enum cs_rc install_bundles(struct setup *s, const struct setup_names *folders, bool replace_keys,
                           struct roles *out, struct cs_err *err)
{
    struct settings common = {0};
    struct job *jobs = cs_arena_alloc(s->arena, (folders->n + 1) * sizeof(*jobs));
    if (jobs == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    out->n = 0;
    for (size_t i = 0; i < folders->n; i++) {
        jobs[i] = (struct job){.setup = s,
                               .from = folders->items[i],
                               .to = setup_text(s, "%s" SETUP_CONFIG_DIRECTORY, s->root)};
        CS_TRY(open_bundle(&jobs[i], err));
        if (roles_find(out, jobs[i].role.name) != NULL)
            return cs_err_set(err, CS_INVALID, "two bundles have the role %s; name only one",
                              jobs[i].role.name);
        CS_TRY(roles_add(out, &jobs[i].role, err));
    }
    CS_TRY(install_check_host(s, out, err));
    for (size_t i = 0; i < folders->n; i++) {
        uint64_t version = 0;
        CS_TRY(find_owner(&jobs[i], err));
        CS_TRY(registry_version(source(&jobs[i], "trust"), &version, err));
        CS_TRY(check_installation(&jobs[i], &jobs[0], err));
        CS_TRY(check_generated(&jobs[i], "common.yaml", err));
        CS_TRY(check_generated(&jobs[i], setup_text(s, "%s.yaml", jobs[i].role.name), err));
        if (!replace_keys)
            CS_TRY(check_keys(&jobs[i], err));
    }
    CS_TRY(install_shared(&jobs[0], &common, err));
    for (size_t i = 0; i < (s->dry_run ? 1 : folders->n); i++)
        CS_TRY(copy_registry(&jobs[i], err));
    for (size_t i = 0; i < folders->n; i++)
        CS_TRY(install_role(&jobs[i], &common, err));
    return CS_OK;
}
