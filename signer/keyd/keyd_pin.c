/* Keeps keyd from retrying a PIN that the HSM token rejected, because tokens lock after a few
 * attempts. A marker file in the state directory records the rejection, so it also holds for later
 * keyd processes until an operator runs `countersign-keys resume`.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/clock.h"
#include "base/file.h"
#include "base/guard.h"
#include "base/log.h"
#include "base/str.h"
#include "keyd.h"

#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

enum { MARKER_PATH = 640 };

static int64_t mtime_ms(const char *path)
{
    struct stat st;
    if (stat(path, &st) != 0)
        return 0;
    return (int64_t)st.st_mtim.tv_sec * 1000 + st.st_mtim.tv_nsec / 1000000;
}

/* Returns the path of PIN_FILE.refused, which records the HSM token's rejection. PIN_FILE.resume
 * records that an operator has corrected the PIN. */
static const char *refused_marker_path(const struct keyd *k, char path[MARKER_PATH])
{
    const size_t n = strlen(k->o.resume_file);
    const size_t suffix = strlen(".resume");
    const size_t stem =
        n > suffix && strcmp(k->o.resume_file + n - suffix, ".resume") == 0 ? n - suffix : n;
    if (cs_strf(path, MARKER_PATH, NULL, "%.*s.refused", (int)stem, k->o.resume_file) != CS_OK)
        return "";
    return path;
}

void keyd_pin_resume(struct keyd *k)
{
    char path[MARKER_PATH];
    k->pin_refused = false;
    unlink(refused_marker_path(k, path));
    k->keys->resume(k->keys->self);
    k->refresh_due = true;
}

/* Returns the time of the newest rejection that is on record, or 0 if there is none. */
static int64_t marker_ms(const struct keyd *k)
{
    char path[MARKER_PATH];
    return CS_GUARD("keyd-pin-marker") ? mtime_ms(refused_marker_path(k, path)) : 0;
}

static void read_marker(struct keyd *k)
{
    const int64_t at_ms = marker_ms(k);
    if (at_ms > 0 && (!k->pin_refused || at_ms > k->pin_refused_at_ms)) {
        k->pin_refused = true;
        k->pin_refused_at_ms = at_ms;
    }
}

void keyd_pin_begin(struct keyd *k)
{
    k->pin_lock = -1;
    k->resumed_at_ms = mtime_ms(k->o.resume_file);
    read_marker(k);
}

bool keyd_pin_rejected(const struct keyd *k)
{
    return k->pin_refused || marker_ms(k) > 0;
}

enum cs_rc keyd_pin_check(struct keyd *k, struct cs_err *err)
{
    const int64_t resumed_at_ms = mtime_ms(k->o.resume_file);
    const bool resumed = resumed_at_ms > k->resumed_at_ms;
    k->resumed_at_ms = resumed_at_ms;
    /* Another keyd may already have used the one attempt that this resume allows. */
    if (k->pin_refused || resumed)
        read_marker(k);
    if (k->pin_refused && resumed_at_ms > k->pin_refused_at_ms) {
        keyd_pin_resume(k);
    } else if (resumed && !k->pin_refused) {
        k->keys->resume(k->keys->self);
        k->refresh_due = true;
    }
    if (!k->pin_refused)
        return CS_OK;
    return cs_err_code(err, CS_DENIED, "keys.pin_incorrect",
                       "the HSM token rejected the PIN earlier; correct the PIN, then run "
                       "'countersign-keys resume'");
}

void keyd_pin_note(struct keyd *k, const struct cs_err *err)
{
    static const char text[] =
        "The HSM token rejected the PIN. Correct it, then run: countersign-keys resume\n";
    char path[MARKER_PATH];
    struct cs_err why = {0};
    if (k->pin_refused || !cs_str_starts(err->code, "keys.pin_"))
        return;
    k->pin_refused = true;
    k->pin_refused_at_ms = cs_now_ms();
    if (cs_file_write_atomic(refused_marker_path(k, path), text, sizeof(text) - 1, 0600, &why) !=
        CS_OK)
        cs_log_error("keyd.pin_marker", CS_KS("path", path), CS_KERR(&why));
    else
        k->pin_refused_at_ms = mtime_ms(path);
}

/* A file system without locks still gets the marker's protection against later logins. */
enum cs_rc keyd_pin_before_login(void *keyd, struct cs_err *err)
{
    struct keyd *k = keyd;
    if (!CS_GUARD("keyd-pin-shared"))
        return CS_OK;
    CS_AUTO_FD lock = open(k->o.pin_file, O_RDONLY | O_CLOEXEC);
    while (lock >= 0 && flock(lock, LOCK_EX) != 0 && errno == EINTR)
        continue;
    read_marker(k);
    CS_TRY(keyd_pin_check(k, err));
    k->pin_lock = lock;
    lock = -1;
    return CS_OK;
}

void keyd_pin_after_login(void *keyd, const struct cs_err *why)
{
    struct keyd *k = keyd;
    if (why != NULL)
        keyd_pin_note(k, why);
    cs_close_fd(&k->pin_lock);
}
