/* Keeps helper programs open across a package upgrade; see pinned_programs.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sandbox/pinned_programs.h"

#include "base/str.h"

#include <fcntl.h>
#include <limits.h>
#include <pthread.h>
#include <string.h>
#include <sys/stat.h>

enum { MAX_PROGRAMS = 4 };

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static struct {
    char path[PATH_MAX];
    int fd;
} programs[MAX_PROGRAMS];
static size_t n_programs;

static int find_descriptor(const char *path)
{
    for (size_t i = 0; i < n_programs; i++) {
        if (strcmp(programs[i].path, path) == 0)
            return programs[i].fd;
    }
    return -1;
}

void cs_program_pin(const char *path)
{
    if (path == NULL || strstr(path, "/libexec/countersign/") == NULL)
        return;
    pthread_mutex_lock(&lock);
    if (find_descriptor(path) < 0 && n_programs < MAX_PROGRAMS &&
        cs_str_cut(programs[n_programs].path, PATH_MAX, path)) {
        programs[n_programs].fd = open(path, O_PATH | O_CLOEXEC);
        if (programs[n_programs].fd >= 0)
            n_programs++;
    }
    pthread_mutex_unlock(&lock);
}

int cs_program_replaced(const char *path)
{
    struct stat pinned;
    struct stat current;
    pthread_mutex_lock(&lock);
    const int fd = find_descriptor(path);
    pthread_mutex_unlock(&lock);
    if (fd < 0 || fstat(fd, &pinned) != 0 || stat(path, &current) != 0)
        return -1;
    return pinned.st_dev == current.st_dev && pinned.st_ino == current.st_ino ? -1 : fd;
}
