/* Starts a key daemon process; see keyd_launch.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "keyd_launch.h"

#include "base/file.h"
#include "base/log_format.h"
#include "inspect/children.h"

#include <assert.h>
#include <errno.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

void keyd_launch_add_flag(struct keyd_launch *l, const char *name, const char *value)
{
    assert(l->n_flags + 2 < KEYD_FLAGS);
    if (value[0] == '\0')
        return;
    l->argv[l->n_flags++] = name;
    l->argv[l->n_flags++] = value;
    l->argv[l->n_flags] = NULL;
}

static enum cs_rc check_options(const struct cs_options *o, struct cs_err *err)
{
    const bool soft = cs_option_text(o, "softkeys.directory")[0] != '\0';
    const bool token = cs_option_text(o, "pkcs11.module")[0] != '\0';
    const char *pin_file = cs_option_text(o, soft ? "softkeys.passphrase_file" : "pkcs11.pin_file");
    const char *variables = cs_option_text(o, "pkcs11.environment_file");
    if (cs_option_text(o, "keyd.key")[0] == '\0')
        return cs_err_set(err, CS_INVALID,
                          "missing required option keyd.key; a signer that connects to a key "
                          "daemon service needs keyd.socket instead");
    if (soft == token || (token && cs_option_text(o, "pkcs11.token")[0] == '\0') ||
        pin_file[0] == '\0')
        return cs_err_set(err, CS_INVALID,
                          "set either pkcs11.module, pkcs11.token and pkcs11.pin_file, or "
                          "softkeys.directory and softkeys.passphrase_file");
    if (token && variables[0] != '\0' && access(variables, R_OK) != 0)
        return cs_err_set(err, CS_INVALID, "pkcs11.environment_file %s cannot be read: %s",
                          variables, strerror(errno));
    return CS_OK;
}

enum cs_rc keyd_launch_prepare(const struct cs_options *o, const char *spool,
                               struct keyd_launch *out, struct cs_err *err)
{
    static const char *const same_name[] = {
        "--trust.root",       "--trust.registry",     "--keyd.key",      "--pool",
        "--service.instance", "--softkeys.directory", "--pkcs11.module", "--pkcs11.token"};
    CS_TRY(check_options(o, err));
    CS_TRY(child_path("countersign-keyd", out->path, KEYD_PATH, err));
    CS_TRY(child_path("countersign-digest", out->digest_path, KEYD_PATH, err));
    CS_TRY(keyd_state_path(o, ".resume", out->resume_file, err));
    CS_TRY(keyd_state_path(o, ".uses", out->limits_file, err));
    out->argv[0] = out->path;
    out->n_flags = 1;
    for (size_t i = 0; i < sizeof(same_name) / sizeof(same_name[0]); i++)
        keyd_launch_add_flag(out, same_name[i], cs_option_text(o, same_name[i] + 2));
    keyd_launch_add_flag(out, "--resume_file", out->resume_file);
    keyd_launch_add_flag(out, "--limits_file", out->limits_file);
    keyd_launch_add_flag(out, "--digest", out->digest_path);
    keyd_launch_add_flag(out, "--log.format", cs_log_format_name());
    keyd_launch_add_flag(out, "--room", spool);
    keyd_launch_add_flag(out, "--pin_file", keyd_pin_file(o));
    keyd_launch_add_flag(out, "--environment_file", cs_option_text(o, "pkcs11.environment_file"));
    out->command = (struct keyd_command){.path = out->path,
                                         .argv = out->argv,
                                         .environment = cs_option_text(o, "pkcs11.environment"),
                                         .init_args = cs_option_text(o, "pkcs11.init_args")};
    return CS_OK;
}

/* Creates a memory file that contains 'text', which may be NULL. The caller closes *fd. */
static enum cs_rc memory_file(const char *text, int *fd, struct cs_err *err)
{
    *fd = memfd_create("setting", MFD_CLOEXEC);
    if (*fd < 0)
        return cs_file_failed("keyd.gone", "the key daemon cannot be started: memfd_create", err);
    return text == NULL ? CS_OK : cs_fd_write_all(*fd, text, strlen(text), err);
}

enum cs_rc keyd_launch_spawn(const struct keyd_command *command, int connection,
                             struct cs_child *out, struct cs_err *err)
{
    CS_AUTO_FD environment = -1;
    CS_AUTO_FD init_args = -1;
    CS_TRY(memory_file(command->environment, &environment, err));
    CS_TRY(memory_file(command->init_args, &init_args, err));
    const int fds[] = {connection, STDERR_FILENO, STDERR_FILENO, environment, init_args};
    return cs_child_spawn(command->path, command->argv, fds, sizeof(fds) / sizeof(fds[0]), out,
                          err);
}
