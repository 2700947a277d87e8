/* Tests that each child of a fork server is a new process without state from earlier children.
 * This test program also serves as the child.
 * SPDX-License-Identifier: Apache-2.0 */
#include "harness/harness.h"

#include "base/file.h"
#include "codec/field.h"
#include "codec/message.h"
#include "inspect/children.h"

#include "proto/common.pb-c.h"

#include <cmocka.h>
#include <fcntl.h>
#include <signal.h>
#include <string.h>
#include <unistd.h>

static bool prepared;
static unsigned questions;

static void prepare(void)
{
    prepared = true;
}

/* Reports whether prepare() ran, how many requests this process had before, and how many
 * descriptors are open. */
static int child(const char *verb)
{
    CS_AUTO_BUF question = CS_BUF_INIT(1000);
    Cs__Common__KeyValue m = CS__COMMON__KEY_VALUE__INIT;
    struct cs_arena *a = cs_arena_new(1 << 16);
    struct cs_bytes answer;
    int open = 0;
    if (strcmp(verb, "crash") == 0)
        raise(SIGKILL);
    for (int fd = 0; fd < 100; fd++)
        open += fcntl(fd, F_GETFD) >= 0;
    m.value = cs_arena_printf(a, "%s %s, %u before, %d open", verb,
                              prepared ? "prepared" : "started", questions++, open);
    _exit(cs_frame_receive(STDOUT_FILENO, &question, NULL) != CS_OK ||
          cs_message_pack(&m.base, a, &answer, NULL) != CS_OK ||
          cs_frame_send(STDOUT_FILENO, answer, NULL) != CS_OK);
}

/* Asserts the child's response, or the error code if the request fails. */
static void assert_response(struct cs_fork_server *n, const char *verb, const char *expected)
{
    const Cs__Common__KeyValue nothing = CS__COMMON__KEY_VALUE__INIT;
    CS_AUTO(cs_arena) a = cs_arena_new(1 << 16);
    CS_AUTO_FD in = open(CS_SOURCE_DIR "/LICENSE", O_RDONLY | O_CLOEXEC);
    ProtobufCMessage *m = NULL;
    struct cs_err err = {0};
    const struct child_question q = {.path = CS_BINARY_DIR "/tests-bin/test_fork_server",
                                     .nursery = n,
                                     .verb = verb,
                                     .in = in,
                                     .out = -1,
                                     .message = &nothing.base,
                                     .answer = &cs__common__key_value__descriptor,
                                     .timeout_ms = 20000};
    const enum cs_rc rc = child_ask(&q, a, &m, &err);
    assert_string_equal(rc == CS_OK ? ((const Cs__Common__KeyValue *)m)->value : err.code,
                        expected);
}

static void each_child_is_a_fresh_process(void **state)
{
    struct cs_fork_server n = {0};
    (void)state;
    assert_response(&n, "look", "look prepared, 0 before, 3 open");
    const pid_t first = n.process.pid;
    for (unsigned i = 1; i < CS_FORK_SERVER_CHILDREN; i++)
        assert_response(&n, "see", "see prepared, 0 before, 3 open");
    assert_int_equal(n.process.pid, first);
    assert_response(&n, "look", "look prepared, 0 before, 3 open");
    assert_int_not_equal(n.process.pid, first);
    cs_fork_server_end(&n);
}

static void replaces_fork_server_after_a_crash(void **state)
{
    struct cs_fork_server n = {0};
    (void)state;
    assert_response(&n, "look", "look prepared, 0 before, 3 open");
    const pid_t first = n.process.pid;
    assert_response(&n, "crash", "parser.limits");
    assert_response(&n, "look", "look prepared, 0 before, 3 open");
    assert_int_not_equal(n.process.pid, first);
    cs_fork_server_end(&n);
}

static void request_succeeds_after_fork_server_died(void **state)
{
    struct cs_fork_server n = {0};
    (void)state;
    assert_response(&n, "look", "look prepared, 0 before, 3 open");
    assert_int_equal(kill(n.process.pid, SIGKILL), 0);
    assert_response(&n, "look", "look started, 0 before, 3 open");
    assert_response(&n, "look", "look prepared, 0 before, 3 open");
    cs_fork_server_end(&n);
}

int main(int argc, char **argv)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(each_child_is_a_fresh_process),
                                       cmocka_unit_test(replaces_fork_server_after_a_crash),
                                       cmocka_unit_test(request_succeeds_after_fork_server_died)};
    if (argc == 2)
        return child(cs_fork_server_main(argv[1], prepare));
    return cmocka_run_group_tests(tests, NULL, NULL);
}
