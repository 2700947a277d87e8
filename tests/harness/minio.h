/* Runs a MinIO server on the loopback address for a C test, through minio_server.py. The server
 * also stops when the test's process ends.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "harness/harness.h"

#include <cmocka.h>
#include <fcntl.h>
#include <spawn.h>
#include <stdio.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#define HARNESS_MINIO_BUCKET "artifacts"

/* A running server. Its directory also holds "read-only-credentials", which allow only
 * s3:GetObject. With OpenID, it holds the web identity tokens "token" and "foreign-token". */
struct harness_minio {
    char url[64];
    char directory[256];
    char credentials_file[300]; /* the root user's key */
    pid_t pid;
    int input; /* closing it stops the server */
};

/* Starts a server with an empty bucket, and waits until it is ready. */
static inline void harness_minio_start(struct harness_minio *m, bool openid)
{
    char script[] = CS_SOURCE_DIR "/tests/harness/minio_server.py";
    char openid_flag[] = "--openid";
    char *const argv[] = {script, m->directory, openid ? openid_flag : NULL, NULL};
    int input[2];
    int output[2];
    posix_spawn_file_actions_t actions;
    harness_tmpdir(m->directory, sizeof(m->directory));
    snprintf(m->credentials_file, sizeof(m->credentials_file), "%s/credentials", m->directory);
    assert_int_equal(pipe2(input, O_CLOEXEC), 0);
    assert_int_equal(pipe2(output, O_CLOEXEC), 0);
    posix_spawn_file_actions_init(&actions);
    posix_spawn_file_actions_adddup2(&actions, input[0], STDIN_FILENO);
    posix_spawn_file_actions_adddup2(&actions, output[1], STDOUT_FILENO);
    assert_int_equal(posix_spawn(&m->pid, script, &actions, NULL, argv, environ), 0);
    posix_spawn_file_actions_destroy(&actions);
    close(input[0]);
    close(output[1]);
    m->input = input[1];
    FILE *lines = fdopen(output[0], "r");
    if (lines == NULL || fgets(m->url, sizeof(m->url), lines) == NULL)
        fail_msg("%s", "MinIO did not start");
    else
        fclose(lines);
    m->url[strcspn(m->url, "\n")] = '\0';
}

/* Stops the server and deletes its directory. */
static inline void harness_minio_stop(struct harness_minio *m)
{
    close(m->input);
    waitpid(m->pid, NULL, 0);
    harness_tmpdir_remove(m->directory);
}
