/* Loading a program and its libraries costs several times a child's work with a small file. A
 * nursery is that program, loaded: it reads no artifact, and forks a child for each question.
 * Children of one nursery have the same addresses, so it is not kept for long, and not after one of
 * them crashed. SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "sandbox/sandbox.h"

enum { CS_NURSERY_CHILDREN = 256, CS_NURSERY_FDS = 5 };

/* Begins as zeros. Of one program and one thread; it ends with that thread. */
struct cs_nursery {
    struct cs_child process;
    int sock;
    unsigned born;
};

/* As cs_child_spawn, for a program with one argument: the child is the caller's own, to wait for or
 * to kill. Where there is no nursery to be had, the program is started. */
enum cs_rc cs_nursery_spawn(struct cs_nursery *n, const char *const argv[], const int *fds,
                            size_t n_fds, struct cs_child *out, struct cs_err *err) CS_MUST_CHECK;
/* Ends the process; the next child gets a new one. */
void cs_nursery_end(struct cs_nursery *n);

/* In that program, first thing in main(): returns the argument that this process is to go by. A
 * nursery calls 'prepare' once, and only its children return. */
const char *cs_nursery_main(const char *argument, void (*prepare)(void));
