/* Children of a nursery: each is a new process that knows nothing of the one before. This program
 * is their program, too. SPDX-License-Identifier: Apache-2.0 */
#include "harness/harness.h"

#include "base/file.h"
#include "children.h"
#include "codec/field.h"
#include "codec/message.h"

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

/* Says what it found: whether it was prepared, how many were asked before, how many descriptors. */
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

/* Its answer, or the code of what went wrong. */
static void assert_says(struct cs_nursery *n, const char *verb, const char *expected)
{
    const Cs__Common__KeyValue nothing = CS__COMMON__KEY_VALUE__INIT;
    CS_AUTO(cs_arena) a = cs_arena_new(1 << 16);
    CS_AUTO_FD in = open(CS_SOURCE_DIR "/LICENSE", O_RDONLY | O_CLOEXEC);
    ProtobufCMessage *m = NULL;
    struct cs_err err = {0};
    const struct child_question q = {.path = CS_BINARY_DIR "/tests-bin/test_nursery",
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

static void each_child_is_a_new_one(void **state)
{
    struct cs_nursery n = {0};
    (void)state;
    assert_says(&n, "look", "look prepared, 0 before, 3 open");
    const pid_t first = n.process.pid;
    for (unsigned i = 1; i < CS_NURSERY_CHILDREN; i++)
        assert_says(&n, "see", "see prepared, 0 before, 3 open");
    assert_int_equal(n.process.pid, first);
    assert_says(&n, "look", "look prepared, 0 before, 3 open");
    assert_int_not_equal(n.process.pid, first);
    cs_nursery_end(&n);
}

static void no_child_has_the_addresses_of_one_that_crashed(void **state)
{
    struct cs_nursery n = {0};
    (void)state;
    assert_says(&n, "look", "look prepared, 0 before, 3 open");
    const pid_t first = n.process.pid;
    assert_says(&n, "crash", "parser.limits");
    assert_says(&n, "look", "look prepared, 0 before, 3 open");
    assert_int_not_equal(n.process.pid, first);
    cs_nursery_end(&n);
}

static void a_dead_nursery_costs_no_answer(void **state)
{
    struct cs_nursery n = {0};
    (void)state;
    assert_says(&n, "look", "look prepared, 0 before, 3 open");
    assert_int_equal(kill(n.process.pid, SIGKILL), 0);
    assert_says(&n, "look", "look started, 0 before, 3 open");
    assert_says(&n, "look", "look prepared, 0 before, 3 open");
    cs_nursery_end(&n);
}

int main(int argc, char **argv)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(each_child_is_a_new_one),
        cmocka_unit_test(no_child_has_the_addresses_of_one_that_crashed),
        cmocka_unit_test(a_dead_nursery_costs_no_answer)};
    if (argc == 2)
        return child(cs_nursery_main(argv[1], prepare));
    return cmocka_run_group_tests(tests, NULL, NULL);
}
