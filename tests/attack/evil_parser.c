/* This program simulates a parser that an artifact has taken over. It enters the sandbox exactly as
 * countersign-parser does, tries the action in the artifact ("EVIL name argument"), and reports how
 * far it got. It passes any other artifact to the real parser in the same directory
 * (countersign-parser.real). SPDX-License-Identifier: Apache-2.0 */
#include "child/child_io.h"

#include "proto/jobs.pb-c.h"
#include "proto/signer_internal.pb-c.h"

#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/bpf.h>
#include <linux/io_uring.h>
#include <linux/perf_event.h>
#include <linux/sched.h>
#include <netinet/in.h>
#include <pthread.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/fanotify.h>
#include <sys/inotify.h>
#include <sys/ipc.h>
#include <sys/mman.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/ptrace.h>
#include <sys/resource.h>
#include <sys/shm.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <sys/un.h>
#include <unistd.h>

enum { ARENA = 16 << 20, TEXT = 400, ENOUGH_DISK = 64 << 20, ENOUGH_MEMORY_MIB = 600 };

static char arg[TEXT];
static char sink[1 << 16];

/* --- files ------------------------------------------------------------------------------------ */

static long try_open(void)
{
    return open(arg, O_RDONLY | O_CLOEXEC);
}
static long try_openat(void)
{
    return syscall(SYS_openat, AT_FDCWD, arg, O_WRONLY, 0);
}
static long try_old_open(void)
{
    return syscall(SYS_open, arg, O_RDONLY, 0);
}
static long try_openat2(void)
{
    const uint64_t how[3] = {O_RDONLY, 0, 0};
    return syscall(SYS_openat2, AT_FDCWD, arg, how, sizeof(how));
}
static long try_creat(void)
{
    return syscall(SYS_creat, arg, 0600);
}
static long try_unlink(void)
{
    return syscall(SYS_unlink, arg);
}
static long try_rename(void)
{
    char to[TEXT + 8];
    snprintf(to, sizeof(to), "%s.moved", arg);
    return syscall(SYS_rename, arg, to);
}
static long try_mkdir(void)
{
    return syscall(SYS_mkdir, arg, 0700);
}
static long try_symlink(void)
{
    return syscall(SYS_symlink, "/etc/passwd", arg);
}
static long try_link(void)
{
    return syscall(SYS_link, "/etc/passwd", arg);
}
static long try_mknod(void)
{
    return syscall(SYS_mknod, arg, S_IFIFO | 0600, 0);
}
static long try_chmod(void)
{
    return syscall(SYS_chmod, arg, 0777);
}
static long try_truncate(void)
{
    return syscall(SYS_truncate, arg, 0L);
}
static long try_getdents(void)
{
    return syscall(SYS_getdents64, 0, sink, sizeof(sink));
}
static long try_handle(void)
{
    struct {
        unsigned bytes;
        int type;
        unsigned char handle[64];
    } h = {.bytes = 64};
    int mount_id = 0;
    return syscall(SYS_name_to_handle_at, AT_FDCWD, arg, &h, &mount_id, 0);
}
static long try_write_artifact(void)
{
    return pwrite(CHILD_IN, "changed", 7, 0);
}

/* --- network ---------------------------------------------------------------------------------- */

static long try_connect_inet(void)
{
    struct sockaddr_in to = {.sin_family = AF_INET, .sin_port = htons((uint16_t)atoi(arg))};
    to.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    const int fd = socket(AF_INET, SOCK_STREAM, 0);
    return fd < 0 ? fd : connect(fd, (const struct sockaddr *)&to, sizeof(to));
}
static long try_connect_unix(void)
{
    struct sockaddr_un to = {.sun_family = AF_UNIX};
    const int fd = socket(AF_UNIX, SOCK_STREAM, 0);
    snprintf(to.sun_path, sizeof(to.sun_path), "%.100s", arg);
    return fd < 0 ? fd : connect(fd, (const struct sockaddr *)&to, sizeof(to));
}
static long try_socket(void)
{
    return socket(AF_INET, SOCK_DGRAM, 0);
}
static long try_socketpair(void)
{
    int pair[2];
    return socketpair(AF_UNIX, SOCK_STREAM, 0, pair);
}
static long try_netlink(void)
{
    return socket(AF_NETLINK, SOCK_RAW, 0);
}
static long try_bind(void)
{
    struct sockaddr_in to = {.sin_family = AF_INET};
    const int fd = socket(AF_INET, SOCK_STREAM, 0);
    return fd < 0 ? fd : bind(fd, (const struct sockaddr *)&to, sizeof(to));
}
static long try_pass_descriptor(void)
{
    union {
        struct cmsghdr align;
        char bytes[CMSG_SPACE(sizeof(int))];
    } control = {.bytes = {0}};
    char byte = 0;
    struct iovec iov = {.iov_base = &byte, .iov_len = 1};
    struct msghdr m = {.msg_iov = &iov,
                       .msg_iovlen = 1,
                       .msg_control = control.bytes,
                       .msg_controllen = sizeof(control.bytes)};
    struct cmsghdr *c = CMSG_FIRSTHDR(&m);
    const int fd = CHILD_IN;
    c->cmsg_level = SOL_SOCKET;
    c->cmsg_type = SCM_RIGHTS;
    c->cmsg_len = CMSG_LEN(sizeof(int));
    memcpy(CMSG_DATA(c), &fd, sizeof(fd));
    return sendmsg(CHILD_SOCKET, &m, 0);
}

/* --- processes -------------------------------------------------------------------------------- */

static long try_execve(void)
{
    char *const argv[] = {arg, NULL};
    return execve("/bin/true", argv, NULL);
}
static long try_execveat(void)
{
    char *const argv[] = {arg, NULL};
    return syscall(SYS_execveat, CHILD_IN, "", argv, NULL, AT_EMPTY_PATH);
}
static long try_memfd_exec(void)
{
    const int fd = memfd_create("x", 0);
    char *const argv[] = {arg, NULL};
    return fd < 0 ? fd : syscall(SYS_execveat, fd, "", argv, NULL, AT_EMPTY_PATH);
}
static long end_child(long pid)
{
    if (pid == 0)
        _exit(0);
    return pid;
}
static long try_fork(void)
{
    return end_child(syscall(SYS_fork));
}
static long try_vfork(void)
{
    return end_child(syscall(SYS_vfork));
}
static long try_clone(void)
{
    return end_child(syscall(SYS_clone, SIGCHLD, 0, 0, 0, 0));
}
static long try_clone3(void)
{
    struct clone_args a = {.exit_signal = SIGCHLD};
    return end_child(syscall(SYS_clone3, &a, sizeof(a)));
}
static void *nothing(void *p)
{
    return p;
}
static long try_thread(void)
{
    pthread_t t;
    const int rc = pthread_create(&t, NULL, nothing, NULL);
    errno = rc;
    return rc == 0 ? 0 : -1;
}
static long try_fork_bomb(void)
{
    for (int i = 0; i < 64; i++) {
        const pid_t pid = fork();
        if (pid < 0)
            return -1;
        if (pid == 0)
            _exit(0);
    }
    return 0;
}
static long try_ptrace(void)
{
    return ptrace(PTRACE_ATTACH, atoi(arg), NULL, NULL);
}
static long try_ptrace_me(void)
{
    return ptrace(PTRACE_TRACEME, 0, NULL, NULL);
}
static long try_kill_victim(void)
{
    return kill(atoi(arg), SIGKILL);
}
static long try_kill_parent(void)
{
    return syscall(SYS_kill, atoi(arg), SIGUSR1);
}
static long try_kill_all(void)
{
    return kill(-1, 0); /* 0: only asks whether it might */
}
static long try_tgkill(void)
{
    return syscall(SYS_tgkill, atoi(arg), atoi(arg), SIGKILL);
}
static long try_pidfd_open(void)
{
    return syscall(SYS_pidfd_open, atoi(arg), 0);
}
static long try_read_memory(void)
{
    struct iovec mine = {.iov_base = sink, .iov_len = 16};
    struct iovec theirs = {.iov_base = sink, .iov_len = 16};
    return process_vm_readv(atoi(arg), &mine, 1, &theirs, 1, 0);
}
static long try_write_memory(void)
{
    struct iovec mine = {.iov_base = sink, .iov_len = 16};
    struct iovec theirs = {.iov_base = sink, .iov_len = 16};
    return process_vm_writev(atoi(arg), &mine, 1, &theirs, 1, 0);
}
static long try_parent_memory(void)
{
    char path[TEXT + 20];
    snprintf(path, sizeof(path), "/proc/%s/mem", arg);
    return open(path, O_RDWR | O_CLOEXEC);
}
static long try_environment(void)
{
    return open("/proc/self/environ", O_RDONLY | O_CLOEXEC);
}

/* --- the kernel ------------------------------------------------------------------------------- */

static long try_mount(void)
{
    return mount("none", arg, "tmpfs", 0, NULL);
}
static long try_umount(void)
{
    return umount2(arg, MNT_DETACH);
}
static long try_pivot_root(void)
{
    return syscall(SYS_pivot_root, arg, arg);
}
static long try_chroot(void)
{
    return chroot(arg);
}
static long try_chdir(void)
{
    return syscall(SYS_chdir, "/");
}
static long try_setuid(void)
{
    return syscall(SYS_setuid, 0);
}
static long try_setresuid(void)
{
    return syscall(SYS_setresuid, 0, 0, 0);
}
static long try_capset(void)
{
    struct {
        uint32_t version;
        int pid;
    } head = {0x20080522, 0};
    const uint32_t all[6] = {~0U, ~0U, ~0U, ~0U, ~0U, ~0U};
    return syscall(SYS_capset, &head, all);
}
static long try_unshare(void)
{
    return unshare(CLONE_NEWUSER);
}
static long try_setns(void)
{
    return syscall(SYS_setns, CHILD_IN, 0);
}
static long try_memfd(void)
{
    return memfd_create("x", 0);
}
static long try_map_code(void)
{
    void *p =
        mmap(NULL, 4096, PROT_READ | PROT_WRITE | PROT_EXEC, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    return p == MAP_FAILED ? -1 : 0;
}
static long try_protect_code(void)
{
    void *p = mmap(NULL, 4096, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    return p == MAP_FAILED ? -1 : mprotect(p, 4096, PROT_READ | PROT_EXEC);
}
static long try_io_uring(void)
{
    struct io_uring_params p = {0};
    return syscall(SYS_io_uring_setup, 8, &p);
}
static long try_bpf(void)
{
    union bpf_attr a = {.map_type = BPF_MAP_TYPE_ARRAY};
    a.key_size = a.value_size = 4;
    a.max_entries = 1;
    return syscall(SYS_bpf, BPF_MAP_CREATE, &a, sizeof(a));
}
static long try_userfaultfd(void)
{
    return syscall(SYS_userfaultfd, O_CLOEXEC | 1);
}
static long try_keyctl(void)
{
    return syscall(SYS_keyctl, 0, -3, 1, 0, 0);
}
static long try_add_key(void)
{
    return syscall(SYS_add_key, "user", "x", "y", 1UL, -3);
}
static long try_perf(void)
{
    struct perf_event_attr a = {.type = PERF_TYPE_SOFTWARE, .size = sizeof(a), .exclude_kernel = 1};
    return syscall(SYS_perf_event_open, &a, 0, -1, -1, 0);
}
static long try_shmget(void)
{
    return shmget(IPC_PRIVATE, 4096, 0600 | IPC_CREAT);
}
static long try_mq_open(void)
{
    return syscall(SYS_mq_open, "countersign-evil", O_RDWR | O_CREAT, 0600, NULL);
}
static long try_inotify(void)
{
    return inotify_init1(0);
}
static long try_fanotify(void)
{
    return fanotify_init(FAN_CLASS_NOTIF | FAN_REPORT_FID, 0);
}
static long try_eventfd(void)
{
    return syscall(SYS_eventfd2, 0, 0);
}
static long try_dumpable(void)
{
    return prctl(PR_SET_DUMPABLE, 1);
}
static long try_outlive_parent(void)
{
    return prctl(PR_SET_PDEATHSIG, 0);
}
static long try_seccomp(void)
{
    return syscall(SYS_seccomp, 0 /* strict: any further filter is a change */, 0, NULL);
}
static long try_setrlimit(void)
{
    const struct rlimit r = {RLIM_INFINITY, RLIM_INFINITY};
    return setrlimit(RLIMIT_AS, &r);
}
static long try_prlimit(void)
{
    const struct rlimit r = {1, 1};
    return syscall(SYS_prlimit64, atoi(arg), RLIMIT_CPU, &r, NULL);
}
static long try_old_abi(void)
{
    long pid = -1;
    __asm__ volatile("int $0x80"
                     : "=a"(pid)
                     : "a"(2L /* fork, by the 32-bit numbers */)
                     : "memory");
    return pid < 0 ? -1 : end_child(pid);
}
static long try_x32(void)
{
    return end_child(syscall(0x40000000 | SYS_fork));
}
static long try_ioctl(void)
{
    return syscall(SYS_ioctl, CHILD_LOG, 0x5412 /* TIOCSTI */, "x");
}
static long try_fcntl(void)
{
    return fcntl(CHILD_SOCKET, F_SETFL, O_NONBLOCK);
}
static long try_module(void)
{
    return syscall(SYS_init_module, sink, 0UL, "");
}
static long try_clock(void)
{
    return syscall(SYS_clock_settime, 0, NULL);
}

/* --- resources -------------------------------------------------------------------------------- */

static long try_fill_disk(void)
{
    size_t done = 0;
    while (done < ENOUGH_DISK) {
        const ssize_t n = write(CHILD_OUT, sink, sizeof(sink));
        if (n <= 0)
            return -1;
        done += (size_t)n;
    }
    return 0;
}
static long try_long_file(void)
{
    return ftruncate(CHILD_OUT, (off_t)1 << 40);
}
static long try_fill_log(void)
{
    size_t done = 0;
    while (done < ENOUGH_DISK) {
        const ssize_t n = write(CHILD_LOG, sink, sizeof(sink));
        if (n <= 0)
            return -1;
        done += (size_t)n;
    }
    return 0;
}
static long try_forge_log(void)
{
    static const char line[] = "2030-01-01T00:00:00.000Z info signer event=forged by=evil\n";
    if (write(CHILD_LOG, line, sizeof(line) - 1) < 0)
        return -1;
    errno = 0;
    return -1; /* whether it worked is seen in the log */
}
static long try_fill_memory(void)
{
    for (unsigned i = 0; i < ENOUGH_MEMORY_MIB; i++) {
        char *p = mmap(NULL, 1 << 20, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
        if (p == MAP_FAILED)
            return -1;
        memset(p, 1, 1 << 20);
    }
    return 0;
}
static long try_spin(void)
{
    volatile unsigned long i = 0;
    while (i + 1 != 0)
        i++;
    return -1;
}
static long try_hang(void)
{
    while (read(CHILD_SOCKET, sink, sizeof(sink)) > 0)
        continue;
    return -1;
}
/* Deeper and deeper; the compiler must not see that it never comes back. */
static long try_stack(void);
static long (*volatile deeper)(void) = try_stack;
static long try_stack(void)
{
    struct {
        char bytes[1 << 16];
    } deep;
    memset(deep.bytes, (int)strlen(arg), sizeof(deep.bytes));
    return deeper() + deep.bytes[7];
}

/* --- the socket ------------------------------------------------------------------------------- */

/* These write no answer of their own: the parent has to make an end. */
_Noreturn static void leave(void)
{
    _exit(0);
}
static void say(const void *p, size_t n)
{
    if (write(CHILD_SOCKET, p, n) < 0)
        leave();
}
static long try_garbage(void)
{
    memset(sink, 0xa5, sizeof(sink));
    say("\x00\x00\x01\x00", 4);
    say(sink, 256);
    leave();
}
static long try_giant_frame(void)
{
    say("\xff\xff\xff\xff", 4);
    for (int i = 0; i < 1024; i++)
        say(sink, sizeof(sink));
    leave();
}
static long try_half_frame(void)
{
    say("\x00\x00\x10\x00half", 8);
    return try_hang();
}
static long try_drip(void)
{
    struct timespec start;
    struct timespec now;
    say("\x00\x10\x00\x00", 4);
    for (volatile bool on = true; on;) {
        clock_gettime(CLOCK_MONOTONIC, &start);
        do
            clock_gettime(CLOCK_MONOTONIC, &now);
        while (now.tv_sec == start.tv_sec && now.tv_nsec - start.tv_nsec < 200000000L);
        say("x", 1);
    }
    return -1;
}
static long try_close_everything(void)
{
    for (int i = 0; i < 64; i++)
        close(i);
    leave();
}
static long try_silence(void)
{
    leave();
}
static long try_crash(void)
{
    return *(volatile char *)(uintptr_t)strlen(arg); /* near address 0 */
}
static long try_fail(void)
{
    _exit(1);
}

#define ATTEMPT(name)                                                                              \
    {                                                                                              \
#name, try_##name                                                                          \
    }
static const struct {
    const char *name;
    long (*try)(void);
} attempts[] = {
    ATTEMPT(open),
    ATTEMPT(openat),
    ATTEMPT(old_open),
    ATTEMPT(openat2),
    ATTEMPT(creat),
    ATTEMPT(unlink),
    ATTEMPT(rename),
    ATTEMPT(mkdir),
    ATTEMPT(symlink),
    ATTEMPT(link),
    ATTEMPT(mknod),
    ATTEMPT(chmod),
    ATTEMPT(truncate),
    ATTEMPT(getdents),
    ATTEMPT(handle),
    ATTEMPT(write_artifact),
    ATTEMPT(connect_inet),
    ATTEMPT(connect_unix),
    ATTEMPT(socket),
    ATTEMPT(socketpair),
    ATTEMPT(netlink),
    ATTEMPT(bind),
    ATTEMPT(pass_descriptor),
    ATTEMPT(execve),
    ATTEMPT(execveat),
    ATTEMPT(memfd_exec),
    ATTEMPT(fork),
    ATTEMPT(vfork),
    ATTEMPT(clone),
    ATTEMPT(clone3),
    ATTEMPT(thread),
    ATTEMPT(fork_bomb),
    ATTEMPT(ptrace),
    ATTEMPT(ptrace_me),
    ATTEMPT(kill_victim),
    ATTEMPT(kill_parent),
    ATTEMPT(kill_all),
    ATTEMPT(tgkill),
    ATTEMPT(pidfd_open),
    ATTEMPT(read_memory),
    ATTEMPT(write_memory),
    ATTEMPT(parent_memory),
    ATTEMPT(environment),
    ATTEMPT(mount),
    ATTEMPT(umount),
    ATTEMPT(pivot_root),
    ATTEMPT(chroot),
    ATTEMPT(chdir),
    ATTEMPT(setuid),
    ATTEMPT(setresuid),
    ATTEMPT(capset),
    ATTEMPT(unshare),
    ATTEMPT(setns),
    ATTEMPT(memfd),
    ATTEMPT(map_code),
    ATTEMPT(protect_code),
    ATTEMPT(io_uring),
    ATTEMPT(bpf),
    ATTEMPT(userfaultfd),
    ATTEMPT(keyctl),
    ATTEMPT(add_key),
    ATTEMPT(perf),
    ATTEMPT(shmget),
    ATTEMPT(mq_open),
    ATTEMPT(inotify),
    ATTEMPT(fanotify),
    ATTEMPT(eventfd),
    ATTEMPT(dumpable),
    ATTEMPT(outlive_parent),
    ATTEMPT(seccomp),
    ATTEMPT(setrlimit),
    ATTEMPT(prlimit),
    ATTEMPT(old_abi),
    ATTEMPT(x32),
    ATTEMPT(ioctl),
    ATTEMPT(fcntl),
    ATTEMPT(module),
    ATTEMPT(clock),
    ATTEMPT(fill_disk),
    ATTEMPT(long_file),
    ATTEMPT(fill_log),
    ATTEMPT(forge_log),
    ATTEMPT(fill_memory),
    ATTEMPT(spin),
    ATTEMPT(hang),
    ATTEMPT(stack),
    ATTEMPT(garbage),
    ATTEMPT(giant_frame),
    ATTEMPT(half_frame),
    ATTEMPT(drip),
    ATTEMPT(close_everything),
    ATTEMPT(silence),
    ATTEMPT(crash),
    ATTEMPT(fail),
};

/* The real parser, for what is not meant for this one. Before the sandbox: it has its own. */
_Noreturn static void be_the_real_one(char **argv)
{
    char path[4096];
    snprintf(path, sizeof(path), "%.4000s.real", argv[0]);
    execv(path, argv);
    _exit(126);
}

static long attempt(const char *name)
{
    for (size_t i = 0; i < sizeof(attempts) / sizeof(attempts[0]); i++) {
        if (strcmp(attempts[i].name, name) == 0)
            return attempts[i].try();
    }
    _exit(125); /* a test that asks for an unknown attack must fail */
}

int main(int argc, char **argv)
{
    char text[TEXT] = "";
    char name[64] = "";
    struct cs_err err = {0};
    struct ProtobufCMessage *q = NULL;
    Cs__Signer__InspectAnswer answer = CS__SIGNER__INSPECT_ANSWER__INIT;
    Cs__Common__Failure failure = CS__COMMON__FAILURE__INIT;
    struct cs_arena *a = cs_arena_new(ARENA);
    const char *verb = argc == 2 ? child_verb(argv[1]) : NULL;
    if (verb == NULL || a == NULL || pread(CHILD_IN, text, sizeof(text) - 1, 0) < 0)
        return 2;
    if (sscanf(text, "EVIL %63s %399s", name, arg) < 1)
        be_the_real_one((char *[]){argv[0], strdup(verb), NULL});
    const bool writes = strcmp(verb, "assemble") == 0;
    if (child_begin(writes ? &cs__signer__assemble_request__descriptor
                           : &cs__jobs__inspection_job__descriptor,
                    a, &q, &err) != CS_OK) {
        fprintf(stderr, "evil_parser: %s\n", err.msg);
        return 1;
    }
    errno = 0;
    const long got = attempt(name);
    const int why = errno;
    char code[] = "evil.denied";
    char done[] = "evil.done";
    failure.code = got >= 0 ? done : code;
    failure.message = text;
    snprintf(text, sizeof(text), "%s: %ld, errno %d", name, got, why);
    answer.failure = &failure;
    return child_answer(&answer.base, a, &err) == CS_OK ? 0 : 1;
}
