/* Starts child processes; see child.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "child.h"

#include "base/file.h"
#include "base/install_paths.h"
#include "base/str.h"

#include <ctype.h>
#include <errno.h>
#include <fcntl.h>
#include <grp.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

enum { MAX_OUTPUT = 1 << 16, CANNOT_START = 127, SIGNAL_BASE = 128 };

static const char *option_variable(struct setup *s, const char *name, const char *value)
{
    char upper[200];
    cs_str_cut(upper, sizeof(upper), name);
    for (char *c = upper; *c != '\0'; c++)
        *c = *c == '.' || *c == '-' ? '_' : (char)toupper((unsigned char)*c);
    return setup_text(s, "COUNTERSIGN_%s=%s", upper, value);
}

/* Returns NULL without memory. */
static const char **build_environment(struct setup *s, const struct settings *options)
{
    size_t inherited = 0;
    size_t n = 0;
    while (environ[inherited] != NULL)
        inherited++;
    const char **list = cs_arena_alloc(s->arena, (inherited + SETTINGS_MAX + 2) * sizeof(*list));
    if (list == NULL)
        return NULL;
    for (size_t i = 0; i < inherited; i++) {
        if (!cs_str_starts(environ[i], "COUNTERSIGN_"))
            list[n++] = environ[i];
    }
    if (options == NULL)
        return list;
    list[n++] = "COUNTERSIGN_COMMON_CONFIG="; /* the options are complete */
    for (size_t i = 0; i < options->n; i++)
        list[n++] = option_variable(s, options->items[i].name, options->items[i].value);
    return list;
}

static bool become(const char *user)
{
    uid_t uid = 0;
    gid_t gid = 0;
    if (!setup_find_user(user, &uid, &gid)) {
        errno = ENOENT;
        return false;
    }
    return initgroups(user, gid) == 0 && setgid(gid) == 0 && setuid(uid) == 0 && chdir("/") == 0;
}

_Noreturn static void execute(const struct child *child, const char **environment, int output)
{
    const union {
        const char *const *in;
        char *const *out;
    } argv = {.in = child->argv}, envp = {.in = environment};
    const int nothing = open("/dev/null", O_RDONLY | O_CLOEXEC);
    const bool redirected =
        nothing >= 0 && dup2(nothing, STDIN_FILENO) >= 0 &&
        (output < 0 || (dup2(output, STDOUT_FILENO) >= 0 && dup2(output, STDERR_FILENO) >= 0));
    /* A new session keeps a daemon's user away from the caller's terminal. */
    if (redirected && (child->user == NULL || (setsid() >= 0 && become(child->user))))
        execvpe(child->argv[0], argv.out, envp.out);
    dprintf(STDERR_FILENO, "countersign: cannot start %s%s%s: %s\n", child->argv[0],
            child->user == NULL ? "" : " as ", child->user == NULL ? "" : child->user,
            strerror(errno));
    _exit(CANNOT_START);
}

static enum cs_rc read_output(struct setup *s, int fd, const char **out, struct cs_err *err)
{
    const off_t size = lseek(fd, 0, SEEK_END);
    const size_t n = size < 0 ? 0 : size > MAX_OUTPUT ? MAX_OUTPUT : (size_t)size;
    char *text = cs_arena_alloc(s->arena, n + 1);
    if (text == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    CS_TRY(cs_fd_pread_full(fd, text, n, 0, err));
    *out = text;
    return CS_OK;
}

enum cs_rc child_run(struct setup *s, const struct child *child, struct child_result *out,
                     struct cs_err *err)
{
    int status = 0;
    const char **environment = build_environment(s, child->options);
    if (environment == NULL || s->out_of_memory)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    CS_AUTO_FD output = child->capture ? memfd_create("output", MFD_CLOEXEC) : -1;
    fflush(NULL);
    const pid_t pid = child->capture && output < 0 ? -1 : fork();
    if (pid < 0)
        return cs_err_set(err, CS_INVALID, "cannot start %s: %s", child->argv[0], strerror(errno));
    if (pid == 0)
        execute(child, environment, output);
    while (waitpid(pid, &status, 0) < 0) {
        if (errno != EINTR)
            return cs_err_set(err, CS_FATAL, "cannot wait for %s: %s", child->argv[0],
                              strerror(errno));
    }
    out->status = WIFEXITED(status) ? WEXITSTATUS(status) : SIGNAL_BASE + WTERMSIG(status);
    out->output = "";
    return child->capture ? read_output(s, output, &out->output, err) : CS_OK;
}

enum cs_rc child_find(struct setup *s, const char *name, const char **path, struct cs_err *err)
{
    char found[PATH_MAX];
    if (cs_install_program_path(name, found, sizeof(found), NULL) != CS_OK)
        return cs_err_set(err, CS_NOT_FOUND, "%s is not installed; install the package %s", name,
                          strcmp(name, "countersign-gateway") == 0 ? "countersign-server"
                                                                   : "countersign-admin");
    *path = setup_text(s, "%s", found);
    return setup_check_memory(s, err);
}
