/* Starts a key daemon process that serves one connection. The worker does this itself, unless
 * keyd.socket is set; then the key daemon service does it for each connection.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "keyd_state.h"
#include "sandbox/sandbox.h"

enum { KEYD_FLAGS = 48 };

/* What a key daemon process is started with. All members are borrowed. */
struct keyd_command {
    const char *path;        /* countersign-keyd */
    const char *const *argv; /* its flags, ended by NULL */
    const char *environment; /* pkcs11.environment, passed at descriptor 3; may be NULL */
    const char *init_args;   /* pkcs11.init_args, passed at descriptor 4; may be NULL */
};

/* A command with the memory that it refers to. It must not be copied. */
struct keyd_launch {
    struct keyd_command command;
    const char *argv[KEYD_FLAGS];
    size_t n_flags;
    char path[KEYD_PATH];
    char digest_path[KEYD_PATH];
    char resume_file[KEYD_PATH];
    char limits_file[KEYD_PATH];
};

/* Builds the command from the options. 'spool' is the directory for keyd's copies of artifacts.
 * The options and 'spool' must outlive *out. Returns CS_INVALID if the options name no service
 * key or not exactly one key store, and CS_NOT_FOUND if a program is not installed. */
enum cs_rc keyd_launch_prepare(const struct cs_options *o, const char *spool,
                               struct keyd_launch *out, struct cs_err *err) CS_MUST_CHECK;
/* Appends "name value" to the flags, unless the value is empty. Both are borrowed. Every local
 * user can read the flags, so none may hold a secret. */
void keyd_launch_add_flag(struct keyd_launch *l, const char *name, const char *value);

/* Starts the process with 'connection' as its descriptor 0. The caller keeps its own descriptor.
 * Returns CS_RETRY if the process cannot be created. */
enum cs_rc keyd_launch_spawn(const struct keyd_command *command, int connection,
                             struct cs_child *out, struct cs_err *err) CS_MUST_CHECK;
