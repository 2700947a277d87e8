/* Defines failpoints: named places before and after each durable step, where a test can crash the
 * process.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

/* CS_FAILPOINT("daemon.step") has an effect only in a test build (CS_TEST_BUILD) that runs with
 * CS_CRASH=daemon.step:N in its environment. When the process reaches the failpoint for the Nth
 * time, it writes "failpoint daemon.step" to standard error and kills itself with SIGKILL. With
 * CS_CRASH=daemon.step:N:stop it raises SIGSTOP instead and waits for SIGCONT.
 *
 * Production builds contain no failpoint code. `tests/faults/run --list-failpoints` lists all
 * failpoints. */
#ifdef CS_TEST_BUILD
void cs_failpoint(const char *name);
#define CS_FAILPOINT(name) cs_failpoint(name)
#else
#define CS_FAILPOINT(name) ((void)0)
#endif
