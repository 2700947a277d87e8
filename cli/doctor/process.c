/* Runs a program and collects its output in memory files; see process.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "doctor/process.h"

#include "base/file.h"
#include "base/str.h"

#include <errno.h>
#include <fcntl.h>
#include <grp.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

/* The other user could otherwise use root's descriptors, or type into root's terminal. */
static bool switch_user(const struct passwd *user)
{
    return setsid() >= 0 && close_range(STDERR_FILENO + 1, ~0U, 0) == 0 && chdir("/") == 0 &&
           initgroups(user->pw_name, user->pw_gid) == 0 && setgid(user->pw_gid) == 0 &&
           setuid(user->pw_uid) == 0;
}

static void run_child(const char *const argv[], char *const environment[],
                      const struct passwd *user, const struct doctor_process *p)
{
    static char path[] = "PATH=/usr/local/bin:/usr/bin:/bin";
    char *const minimal[] = {path, NULL}; /* root's environment may hold an API token */
    union {
        const char *const *in;
        char *const *out; /* the prototype of execve predates const */
    } arguments = {.in = argv};
    const int input = open("/dev/null", O_RDONLY | O_CLOEXEC);
    if (input >= 0 && dup2(input, STDIN_FILENO) >= 0 && dup2(p->output, STDOUT_FILENO) >= 0 &&
        dup2(p->errors, STDERR_FILENO) >= 0 && (user == NULL || switch_user(user)))
        execve(argv[0], arguments.out, user == NULL ? environment : minimal);
    fprintf(stderr, "cannot run %s%s%s: %s", argv[0], user == NULL ? "" : " as ",
            user == NULL ? "" : user->pw_name, strerror(errno));
    _exit(1);
}

enum cs_rc doctor_process_start(const char *const argv[], char *const environment[],
                                const struct passwd *user, struct doctor_process *out,
                                struct cs_err *err)
{
    struct doctor_process p = {.output = memfd_create("output", MFD_CLOEXEC),
                               .errors = memfd_create("errors", MFD_CLOEXEC)};
    p.pid = p.output < 0 || p.errors < 0 ? -1 : fork();
    if (p.pid == 0)
        run_child(argv, environment, user, &p);
    if (p.pid < 0) {
        cs_err_set(err, CS_RETRY, "cannot start %s: %s", argv[0], strerror(errno));
        cs_close_fd(&p.output);
        cs_close_fd(&p.errors);
        return CS_RETRY;
    }
    *out = p;
    return CS_OK;
}

json_t *doctor_process_finish(struct doctor_process *p, struct cs_err *err)
{
    char text[sizeof(err->msg)] = "";
    int status = 0;
    while (waitpid(p->pid, &status, 0) < 0 && errno == EINTR)
        continue;
    json_t *document = lseek(p->output, 0, SEEK_SET) == 0 ? json_loadfd(p->output, 0, NULL) : NULL;
    if (!json_is_object(document)) {
        json_decref(CS_STEAL(document));
        if (pread(p->errors, text, sizeof(text) - 1, 0) <= 0)
            snprintf(text, sizeof(text), "the program printed no result (wait status %d)", status);
        for (char *c = strchr(text, '\n'); c != NULL; c = strchr(c, '\n'))
            *c = ' ';
        cs_utf8_mend(text);
        cs_err_set(err, CS_RETRY, "%s", text);
    }
    cs_close_fd(&p->output);
    cs_close_fd(&p->errors);
    return document;
}
