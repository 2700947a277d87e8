/* Confines the calling process; see sandbox.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sandbox/sandbox.h"

#include "base/guard.h"
#include "internal.h"

#include <errno.h>
#include <fcntl.h>
#include <grp.h>
#include <linux/filter.h>
#include <linux/landlock.h>
#include <linux/seccomp.h>
#include <sched.h>
#include <seccomp.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <unistd.h>

enum { NOBODY = 65534, FILTER_STEPS = 256 };

/* A sanitizer needs address space that it never uses, and looks for leaks with calls that a
 * confined process may not make. Only builds for tests have one. */
#if defined(__SANITIZE_ADDRESS__)
const char *__asan_default_options(void);
const char *__asan_default_options(void)
{
    return "detect_leaks=0";
}
#endif
#if defined(__SANITIZE_ADDRESS__) || defined(__SANITIZE_THREAD__)
static rlim_t address_space(uint64_t memory_bytes)
{
    (void)memory_bytes;
    return RLIM_INFINITY;
}
#else
static rlim_t address_space(uint64_t memory_bytes)
{
    return memory_bytes;
}
#endif

static enum cs_rc fatal(struct cs_err *err, const char *what)
{
    return cs_err_code(err, CS_FATAL, "sandbox.enter", "%s: %s", what, strerror(errno));
}

static enum cs_rc set_limits(const struct cs_sandbox_limits *l, struct cs_err *err)
{
    const struct {
        int what;
        rlim_t value;
    } limits[] = {{RLIMIT_AS, address_space(l->memory_bytes)},
                  {RLIMIT_CPU, l->cpu_seconds},
                  {RLIMIT_FSIZE, l->file_bytes},
                  {RLIMIT_NPROC, 0},
                  {RLIMIT_NOFILE, 16},
                  {RLIMIT_CORE, 0}};
    for (size_t i = 0; i < sizeof(limits) / sizeof(limits[0]); i++) {
        const struct rlimit r = {limits[i].value, limits[i].value};
        /* NPROC 0 would make setuid itself fail for root on some kernels: it is set after it. */
        if (setrlimit((__rlimit_resource_t)limits[i].what, &r) != 0)
            return fatal(err, "setrlimit");
    }
    return CS_OK;
}

/* No network, no IPC with others: empty namespaces. Containers may forbid it; seccomp forbids the
 * calls all the same. */
void sandbox_leave_namespaces(void)
{
    static bool left;
    if (!left && geteuid() == 0 && CS_GUARD("sandbox-user"))
        left = unshare(CLONE_NEWNET | CLONE_NEWIPC) == 0;
}

/* Best effort as an ordinary user; as root both must work. */
static enum cs_rc drop_root(struct cs_err *err)
{
    if (geteuid() != 0)
        return CS_OK;
    sandbox_leave_namespaces();
    if (setgroups(0, NULL) != 0 || setresgid(NOBODY, NOBODY, NOBODY) != 0 ||
        setresuid(NOBODY, NOBODY, NOBODY) != 0)
        return fatal(err, "dropping root");
    return CS_OK;
}

/* The kernel's struct grows with its Landlock version; the headers we build with may be older. */
struct landlock_rules {
    uint64_t files;
    uint64_t net;    /* since version 4 */
    uint64_t scoped; /* since version 6 */
};

/* Landlock with no rule at all: no path can be opened, made or removed any more, no TCP port bound
 * or connected to, nobody outside signalled. Kernels before 5.13 lack it, later ones have more. */
static void forbid_paths(void)
{
    static const unsigned file_rights[] = {0, 13, 14, 15, 15, 16};
    const long version =
        syscall(SYS_landlock_create_ruleset, NULL, 0, LANDLOCK_CREATE_RULESET_VERSION);
    if (version < 1)
        return;
    const unsigned rights = file_rights[version > 5 ? 5 : version];
    const struct landlock_rules rules = {
        .files = (1ULL << rights) - 1, .net = version >= 4 ? 3 : 0, .scoped = version >= 6 ? 3 : 0};
    const size_t size = version >= 6 ? 24 : version >= 4 ? 16 : 8;
    const int fd = (int)syscall(SYS_landlock_create_ruleset, &rules, size, 0);
    if (fd < 0)
        return;
    syscall(SYS_landlock_restrict_self, fd, 0);
    close(fd);
}

static struct sock_filter steps[FILTER_STEPS];
static struct sock_fprog filter; /* without steps: not compiled yet */

/* A pipe holds all of it. Returns 0, or -errno. */
static int export_filter(scmp_filter_ctx ctx)
{
    int pair[2];
    if (pipe2(pair, O_CLOEXEC | O_NONBLOCK) != 0)
        return -errno;
    const int rc = seccomp_export_bpf(ctx, pair[1]);
    const ssize_t n = rc == 0 ? read(pair[0], steps, sizeof(steps)) : 0;
    close(pair[0]);
    close(pair[1]);
    if (n <= 0 || (size_t)n == sizeof(steps))
        return rc != 0 ? rc : -EMSGSIZE;
    filter = (struct sock_fprog){(unsigned short)((size_t)n / sizeof(steps[0])), steps};
    return 0;
}

int sandbox_compile_filter(void)
{
    static const int allowed[] = {
        SCMP_SYS(read),           SCMP_SYS(pread64),      SCMP_SYS(write),
        SCMP_SYS(pwrite64),       SCMP_SYS(readv),        SCMP_SYS(writev),
        SCMP_SYS(lseek),          SCMP_SYS(fstat),        SCMP_SYS(newfstatat),
        SCMP_SYS(close),          SCMP_SYS(brk),          SCMP_SYS(munmap),
        SCMP_SYS(mremap),         SCMP_SYS(madvise),      SCMP_SYS(futex),
        SCMP_SYS(ftruncate),      SCMP_SYS(rt_sigaction), SCMP_SYS(rt_sigreturn),
        SCMP_SYS(exit),           SCMP_SYS(exit_group),   SCMP_SYS(getrandom),
        SCMP_SYS(clock_gettime),  SCMP_SYS(gettimeofday), SCMP_SYS(time),
        SCMP_SYS(rt_sigprocmask), SCMP_SYS(getpid),       SCMP_SYS(gettid),
        SCMP_SYS(sched_yield)};
    scmp_filter_ctx ctx = seccomp_init(SCMP_ACT_KILL_PROCESS);
    /* As a tree: the kernel runs it once for every call that there is, when it is loaded. */
    int rc = ctx == NULL ? -ENOMEM : seccomp_attr_set(ctx, SCMP_FLTATR_CTL_OPTIMIZE, 2);
    for (size_t i = 0; rc == 0 && i < sizeof(allowed) / sizeof(allowed[0]); i++)
        rc = seccomp_rule_add(ctx, SCMP_ACT_ALLOW, allowed[i], 0);
#if defined(__SANITIZE_ADDRESS__) /* it asks before every function that does not return */
    if (rc == 0)
        rc = seccomp_rule_add(ctx, SCMP_ACT_ALLOW, SCMP_SYS(sigaltstack), 0);
#endif
    /* Memory may be mapped and protected, never as code. */
    if (rc == 0)
        rc = seccomp_rule_add(ctx, SCMP_ACT_ALLOW, SCMP_SYS(mmap), 1,
                              SCMP_A2(SCMP_CMP_MASKED_EQ, 4 /* PROT_EXEC */, 0));
    if (rc == 0)
        rc = seccomp_rule_add(ctx, SCMP_ACT_ALLOW, SCMP_SYS(mprotect), 1,
                              SCMP_A2(SCMP_CMP_MASKED_EQ, 4 /* PROT_EXEC */, 0));
    /* Libraries look for files that are not there, and qsort asks how much memory the machine has:
     * "no" is an answer they can live with. */
    if (rc == 0)
        rc = seccomp_rule_add(ctx, SCMP_ACT_ERRNO(EACCES), SCMP_SYS(openat), 0);
    if (rc == 0)
        rc = seccomp_rule_add(ctx, SCMP_ACT_ERRNO(EPERM), SCMP_SYS(sysinfo), 0);
    if (rc == 0)
        rc = export_filter(ctx);
    seccomp_release(ctx);
    return rc;
}

static enum cs_rc filter_calls(struct cs_err *err)
{
    errno = filter.len > 0 ? 0 : -sandbox_compile_filter();
    if (errno != 0 || prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &filter) != 0)
        return fatal(err, "seccomp");
    return CS_OK;
}

enum cs_rc cs_sandbox_enter(const struct cs_sandbox_limits *limits, struct cs_err *err)
{
    if (prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) != 0 || prctl(PR_SET_DUMPABLE, 0) != 0)
        return fatal(err, "prctl");
    if (CS_GUARD("sandbox-user"))
        CS_TRY(drop_root(err));
    if (CS_GUARD("sandbox-limits"))
        CS_TRY(set_limits(limits, err));
    if (CS_GUARD("sandbox-landlock"))
        forbid_paths();
    return CS_GUARD("sandbox-calls") ? filter_calls(err) : CS_OK;
}
