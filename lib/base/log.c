/* The log sink: formats a line into a fixed buffer and writes it once.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/log.h"

#include "base/log_format.h"
#include "base/str.h"

#include <stdatomic.h>
#include <stdio.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

static const char *log_daemon = "countersign";
static atomic_int log_least = CS_LOG_INFO;
static atomic_int log_fd = STDERR_FILENO;

enum format { FORMAT_TEXT, FORMAT_JSON, FORMAT_JOURNAL, FORMATS };
static const char *const format_names[FORMATS] = {"text", "json", "journal"};
static const char *const level_names[] = {"debug", "info", "warn", "error"};
static atomic_int log_format = FORMAT_TEXT;

struct line {
    char text[4096];
    size_t len;
};

void cs_log_init(const char *daemon, enum cs_log_level least)
{
    log_daemon = daemon;
    atomic_store(&log_least, (int)least);
}

bool cs_log_format_set(const char *name)
{
    for (int i = 0; i < FORMATS; i++) {
        if (strcmp(name, format_names[i]) == 0) {
            atomic_store(&log_format, i);
            return true;
        }
    }
    return false;
}

const char *cs_log_format_name(void)
{
    return format_names[atomic_load(&log_format)];
}

void cs_log_to_fd(int fd)
{
    atomic_store(&log_fd, fd);
}

static void put(struct line *l, const char *s, size_t n)
{
    /* The last byte is kept for the newline: a long line is cut, between two characters. */
    const size_t room = sizeof(l->text) - 1 - l->len;
    if (n > room) {
        n = room;
        while (n > 0 && ((unsigned char)s[n] & 0xc0) == 0x80)
            n--;
    }
    memcpy(l->text + l->len, s, n);
    l->len += n;
}

static void put_str(struct line *l, const char *s)
{
    put(l, s, strlen(s));
}

static int plain(const char *s)
{
    if (*s == '\0')
        return 0;
    for (; *s != '\0'; s++) {
        const unsigned char c = (unsigned char)*s;
        if (c <= ' ' || c == '"' || c == '=' || c == '\\' || c >= 0x7f)
            return 0;
    }
    return 1;
}

/* Bytes of the character that begins there; 0: it is none. */
static size_t character(const char *s)
{
    const size_t most = strnlen(s, 4);
    for (size_t n = 1; n <= most; n++) {
        if (cs_utf8_valid(s, n))
            return n;
    }
    return 0;
}

/* Control characters become escapes, so a value can neither start a line nor fake a key; so do
 * bytes that are no UTF-8: a log is text, whatever somebody called his file. */
static void put_value(struct line *l, const char *s)
{
    if (plain(s)) {
        put_str(l, s);
        return;
    }
    put(l, "\"", 1);
    for (size_t step = 1; *s != '\0'; s += step) {
        const unsigned char c = (unsigned char)*s;
        const size_t whole = character(s);
        char esc[8];
        step = whole > 0 ? whole : 1;
        if (c == '"' || c == '\\') {
            esc[0] = '\\';
            esc[1] = (char)c;
            put(l, esc, 2);
        } else if (c == '\n') {
            put(l, "\\n", 2);
        } else if (c < ' ' || c == 0x7f || whole == 0) {
            const int n = snprintf(esc, sizeof(esc), "\\x%02x", c);
            put(l, esc, n > 0 ? (size_t)n : 0);
        } else {
            put(l, s, step);
        }
    }
    put(l, "\"", 1);
}

static void put_time(struct line *l)
{
    struct timespec ts;
    struct tm tm;
    char text[40];
    clock_gettime(CLOCK_REALTIME, &ts);
    gmtime_r(&ts.tv_sec, &tm);
    const size_t n = strftime(text, sizeof(text), "%Y-%m-%dT%H:%M:%S", &tm);
    put(l, text, n);
    const int m = snprintf(text, sizeof(text), ".%03ldZ", ts.tv_nsec / 1000000);
    put(l, text, m > 0 ? (size_t)m : 0);
}

static void put_number(struct line *l, int64_t number)
{
    char text[32];
    snprintf(text, sizeof(text), "%lld", (long long)number);
    put_str(l, text);
}

static void put_pairs(struct line *l, enum cs_log_level level, const char *event,
                      const struct cs_kv *kvs, size_t n)
{
    put_str(l, level_names[level]);
    put(l, " ", 1);
    put_str(l, log_daemon);
    put_str(l, " event=");
    put_value(l, event);
    for (size_t i = 0; i < n; i++) {
        put(l, " ", 1);
        put_str(l, kvs[i].key);
        put(l, "=", 1);
        if (kvs[i].type == CS_KV_INT)
            put_number(l, kvs[i].num);
        else
            put_value(l, kvs[i].str == NULL ? "" : kvs[i].str);
    }
}

/* A long JSON line is cut inside a value, early enough to close the string and the object. */
static bool json_has_room(const struct line *l, size_t needed)
{
    enum { RESERVE = 64 }; /* for punctuation, a number and the member "truncated" */
    return l->len + needed + RESERVE <= sizeof(l->text);
}

/* Returns false if the string was cut. A byte that is not UTF-8 becomes the text \xNN. */
static bool put_json_string(struct line *l, const char *s)
{
    put(l, "\"", 1);
    while (*s != '\0' && json_has_room(l, 0)) {
        const unsigned char c = (unsigned char)*s;
        const size_t whole = character(s);
        char escape[8] = "";
        if (whole == 0)
            snprintf(escape, sizeof(escape), "\\\\x%02x", c);
        else if (c == '"' || c == '\\' || c == '\n')
            snprintf(escape, sizeof(escape), "\\%c", c == '\n' ? 'n' : c);
        else if (c < ' ' || c == 0x7f)
            snprintf(escape, sizeof(escape), "\\u%04x", c);
        else
            put(l, s, whole);
        put_str(l, escape);
        s += whole > 0 ? whole : 1;
    }
    put(l, "\"", 1);
    return *s == '\0';
}

/* Returns false if the member was cut or left out. Keys are constants that need no escapes. */
static bool put_json_member(struct line *l, struct cs_kv kv)
{
    if (!json_has_room(l, strlen(kv.key)))
        return false;
    put_str(l, ",\"");
    put_str(l, kv.key);
    put_str(l, "\":");
    if (kv.type == CS_KV_STR)
        return put_json_string(l, kv.str == NULL ? "" : kv.str);
    put_number(l, kv.num);
    return true;
}

static void put_json(struct line *l, enum cs_log_level level, const char *event,
                     const struct cs_kv *kvs, size_t n)
{
    put_str(l, "{\"time\":\"");
    put_time(l);
    put(l, "\"", 1);
    bool whole = put_json_member(l, CS_KS("level", level_names[level])) &&
                 put_json_member(l, CS_KS("daemon", log_daemon)) &&
                 put_json_member(l, CS_KS("event", event));
    for (size_t i = 0; whole && i < n; i++)
        whole = put_json_member(l, kvs[i]);
    put_str(l, whole ? "}" : ",\"truncated\":true}");
}

void cs_log_write(enum cs_log_level level, const char *event, const struct cs_kv *kvs, size_t n)
{
    static const char *const priorities[] = {"<7>", "<6>", "<4>", "<3>"};
    if ((int)level < atomic_load_explicit(&log_least, memory_order_relaxed))
        return;
    const int format = atomic_load_explicit(&log_format, memory_order_relaxed);
    struct line l = {.len = 0};
    if (format == FORMAT_JSON) {
        put_json(&l, level, event, kvs, n);
    } else if (format == FORMAT_JOURNAL) {
        put_str(&l, priorities[level]);
        put_pairs(&l, level, event, kvs, n);
    } else {
        put_time(&l);
        put(&l, " ", 1);
        put_pairs(&l, level, event, kvs, n);
    }
    l.text[l.len++] = '\n';
    if (write(atomic_load(&log_fd), l.text, l.len) < 0)
        return; /* nowhere left to complain */
}
