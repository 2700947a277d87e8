/* Checks the unused space of a compound file. In a signed file it may hold only zeros and the
 * markers for free space, so that it cannot hide data.
 * SPDX-License-Identifier: Apache-2.0 */
#include "msi.h"

#include <string.h>

enum { UNIT = 64, SMALL = 4096, NAME = 64, LEFT = 68, START = 116, SIZE = 120 };

/* Sets *at to the offset of the first nonzero byte in the range, if there is one. Does nothing if
 * *at is already set. */
static enum cs_rc find_nonzero(const struct second_compound *c, uint64_t from, uint64_t to,
                               uint64_t *at, struct cs_err *err)
{
    uint8_t chunk[SMALL];
    to = to < c->f->size ? to : c->f->size;
    for (; *at == 0 && from < to; from += sizeof(chunk)) {
        const size_t n = to - from < sizeof(chunk) ? (size_t)(to - from) : sizeof(chunk);
        size_t i = 0;
        CS_TRY(cs_file_slice_read(c->f, chunk, n, from, err));
        while (i < n && chunk[i] == 0)
            i++;
        *at = i < n ? from + i : 0;
    }
    return CS_OK;
}

/* Checks that unused sectors are zeroed and are marked as free in the FAT. */
static enum cs_rc check_free_sectors(const struct second_compound *c, uint64_t *at,
                                     struct cs_err *err)
{
    const uint32_t per = c->sector / 4;
    const uint32_t places = (c->large.n + per - 1) / per * per;
    for (uint32_t i = 0; i < places && *at == 0; i++) {
        const uint64_t from = ((uint64_t)i + 1) * c->sector;
        if (i < c->large.n && c->large.used[i] != 0)
            continue;
        if (c->large.next[i] != SECOND_NONE)
            *at = i < c->large.n ? from : 44;
        CS_TRY(find_nonzero(c, from, from + c->sector, at, err));
    }
    return CS_OK;
}

static enum cs_rc check_free_mini_sectors(const struct second_compound *c, uint64_t *at,
                                          struct cs_err *err)
{
    const uint32_t per = c->sector / UNIT;
    for (uint32_t i = 0; i < c->n_room * per && *at == 0; i++) {
        const uint64_t from = ((uint64_t)c->room[i / per] + 1) * c->sector + i % per * UNIT;
        if (i >= c->small.n || c->small.used[i] == 0)
            CS_TRY(find_nonzero(c, from, from + UNIT, at, err));
    }
    for (uint32_t i = 0; i < c->small.n && *at == 0; i++)
        *at = c->small.used[i] == 0 && c->small.next[i] != SECOND_NONE ? 60 : 0;
    return CS_OK;
}

/* Checks the slack between the end of a stream and the end of its last sector. */
static enum cs_rc check_stream_slack(const struct second_compound *c, const struct second_stream *s,
                                     uint64_t *at, struct cs_err *err)
{
    const uint32_t unit = s->size < SMALL ? UNIT : c->sector;
    struct second_extent p = {.left = s->size, .sector = second_compound_start(s)};
    while (p.left > 0)
        CS_TRY(second_compound_next(c, s, &p, err));
    const uint64_t end = p.at + p.n;
    return s->size == 0 ? CS_OK : find_nonzero(c, end, (end + unit - 1) / unit * unit, at, err);
}

static bool all_zero(const uint8_t *p, size_t n)
{
    while (n > 0 && p[n - 1] == 0)
        n--;
    return n == 0;
}

/* Returns whether the unused fields of a directory entry have their default values. */
static bool is_clean_entry(const struct second_stream *s)
{
    const uint8_t *r = s->record;
    const uint64_t start = second_read_le(r + START, 4);
    if (!s->is_there)
        return all_zero(r, LEFT) && all_zero(r + LEFT + 12, SECOND_RECORD - LEFT - 12);
    if (!all_zero(r + s->name_len, NAME - s->name_len) || r[67] > 1)
        return false;
    if (r[66] == SECOND_ROOT)
        return second_read_le(r + LEFT, 8) == UINT64_MAX && all_zero(r + SIZE + 4, 4);
    if (r[66] == SECOND_STREAM)
        return second_read_le(r + LEFT + 8, 4) == SECOND_NONE && all_zero(r + SIZE + 4, 4) &&
               (s->size > 0 || start == 0 || start == 0xfffffffeU);
    return all_zero(r + START, 12);
}

static bool is_clean_header(const struct second_compound *c)
{
    const uint8_t *h = c->header;
    const uint32_t per = c->sector / 4;
    const uint32_t tables = (c->large.n + per - 1) / per;
    return all_zero(h + 8, 16) && second_read_le(h + 28, 2) == 0xfffe && all_zero(h + 34, 6) &&
           second_read_le(h + 40, 4) == (c->sector == SMALL ? c->n / (SMALL / SECOND_RECORD) : 0) &&
           second_read_le(h + 44, 4) == tables && all_zero(h + 52, 4) &&
           second_read_le(h + 64, 4) == c->small.n / per;
}

enum cs_rc second_compound_check_slack(const struct second_compound *c, uint64_t *at,
                                       struct cs_err *err)
{
    *at = is_clean_header(c) ? 0 : 8;
    CS_TRY(find_nonzero(c, sizeof(c->header), c->sector, at, err));
    for (uint32_t i = 0; i < c->n && *at == 0; i++) {
        if (!is_clean_entry(&c->streams[i]))
            *at = 48;
        else if (c->streams[i].is_there && i > 0)
            CS_TRY(check_stream_slack(c, &c->streams[i], at, err));
    }
    CS_TRY(check_free_sectors(c, at, err));
    return check_free_mini_sectors(c, at, err);
}
