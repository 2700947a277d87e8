/* This tool exposes lib/tlog over a pipe, so that a program in another language can call it. It
 * reads one command per line and writes one response per line. SPDX-License-Identifier: Apache-2.0
 */
#include "auditor/log/store.h"
#include "base/hex.h"
#include "base/mem.h"
#include "base/str.h"
#include "tlog/checkpoint.h"
#include "tlog/edge.h"
#include "tlog/entry.h"
#include "tlog/proof.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { WORDS = 80, TEXT = 1 << 20 };

/* Everything that was added, and the tree over it as a log's writer would keep it. */
static struct {
    struct cs_tlog_edge edge;
    struct cs_hash *full[CS_TLOG_LEVELS]; /* hashes of full tiles, one tile after the other */
    size_t n_full[CS_TLOG_LEVELS];
    struct cs_bytes *entries;
    size_t room;
} tree;

static _Noreturn void die(const char *what)
{
    fprintf(stderr, "tlog_tool: %s\n", what);
    exit(2);
}

static void *need(void *p)
{
    if (p == NULL)
        die("no memory");
    return p;
}

static enum cs_rc keep_tile(void *self, unsigned level, uint64_t index, const struct cs_hash *h,
                            struct cs_err *err)
{
    (void)self;
    (void)err;
    if (tree.n_full[level] != index * CS_TLOG_TILE)
        die("a full tile was told out of turn");
    struct cs_hash *all = need(
        realloc(tree.full[level], (tree.n_full[level] + CS_TLOG_TILE) * sizeof(struct cs_hash)));
    memcpy(all + tree.n_full[level], h, CS_TLOG_TILE * sizeof(struct cs_hash));
    tree.full[level] = all;
    tree.n_full[level] += CS_TLOG_TILE;
    return CS_OK;
}

/* The tile as it was when the tree had the size that gives it this width. */
static enum cs_rc read_tile(void *self, const struct cs_tlog_tile *t, struct cs_hash *out,
                            struct cs_err *err)
{
    const size_t at = (size_t)t->index * CS_TLOG_TILE;
    (void)self;
    const struct cs_hash *from = NULL;
    if (at + t->width <= tree.n_full[t->level])
        from = tree.full[t->level] + at;
    else if (at == tree.n_full[t->level] && t->width <= cs_tlog_edge_width(&tree.edge, t->level))
        from = tree.edge.tiles[t->level];
    if (from == NULL)
        return cs_err_set(err, CS_NOT_FOUND, "no such tile");
    memcpy(out, from, t->width * sizeof(*out));
    return CS_OK;
}

static const struct cs_tlog_tiles tiles = {.read = read_tile};

static uint64_t number(const char *text)
{
    return strtoull(text, NULL, 10);
}

/* "-" is nothing. The bytes are the caller's. */
static struct cs_bytes bytes_of(const char *hex)
{
    const size_t n = strcmp(hex, "-") == 0 ? 0 : strlen(hex) / 2;
    uint8_t *p = need(malloc(n + 1));
    if (n > 0 && cs_hex_decode(hex, p, n, NULL) != CS_OK)
        die("not hexadecimal");
    return cs_bytes(p, n);
}

static void drop(struct cs_bytes b)
{
    union {
        const uint8_t *in;
        uint8_t *out;
    } u = {.in = b.ptr};
    free(u.out);
}

static struct cs_hash hash_of(const char *hex)
{
    struct cs_hash h;
    if (strlen(hex) != 64 || cs_hex_decode(hex, h.b, sizeof(h.b), NULL) != CS_OK)
        die("not a hash");
    return h;
}

static void say_hex(const void *p, size_t n)
{
    char *text = need(malloc(2 * n + 1));
    cs_hex_encode(p, n, text);
    fputs(text, stdout);
    free(text);
}

static void say_error(enum cs_rc rc, const struct cs_err *err)
{
    printf("refused %s", err->code[0] != '\0' ? err->code : cs_rc_name(rc));
}

static void add(char **w, size_t n)
{
    const struct cs_tlog_sink sink = {.full = keep_tile};
    const size_t at = (size_t)tree.edge.size;
    (void)n;
    if (at == tree.room) {
        tree.room = tree.room * 2 + 1024;
        tree.entries = need(realloc(tree.entries, tree.room * sizeof(*tree.entries)));
    }
    tree.entries[at] = bytes_of(w[1]);
    const struct cs_hash leaf = cs_tlog_leaf(tree.entries[at]);
    if (cs_tlog_edge_append(&tree.edge, &leaf, &sink, NULL) != CS_OK)
        die("the tree takes no more");
}

/* SIZE: from tiles; and, where that is the whole tree, by the writer too. */
static void root(char **w, size_t n)
{
    struct cs_err err = {0};
    struct cs_hash h;
    const uint64_t size = number(w[1]);
    (void)n;
    const enum cs_rc rc = cs_tlog_root(&tiles, size, &h, &err);
    if (rc != CS_OK) {
        say_error(rc, &err);
        return;
    }
    const struct cs_hash edge = cs_tlog_edge_root(&tree.edge);
    if (size == tree.edge.size && memcmp(edge.b, h.b, sizeof(h.b)) != 0)
        die("the writer's root is not the tiles'");
    say_hex(h.b, sizeof(h.b));
}

static void say_proof(enum cs_rc rc, const struct cs_tlog_proof *p, const struct cs_err *err)
{
    if (rc != CS_OK) {
        say_error(rc, err);
        return;
    }
    if (p->n == 0)
        putchar('-');
    for (size_t i = 0; i < p->n; i++) {
        if (i > 0)
            putchar(' ');
        say_hex(p->hashes[i].b, sizeof(p->hashes[i].b));
    }
}

/* SIZE INDEX, SIZE OLD */
static void prove_record(char **w, size_t n)
{
    struct cs_err err = {0};
    struct cs_tlog_proof p;
    (void)n;
    const enum cs_rc rc = cs_tlog_prove_inclusion(&tiles, number(w[2]), number(w[1]), &p, &err);
    say_proof(rc, &p, &err);
}

static void prove_tree(char **w, size_t n)
{
    struct cs_err err = {0};
    struct cs_tlog_proof p;
    (void)n;
    const enum cs_rc rc = cs_tlog_prove_consistency(&tiles, number(w[2]), number(w[1]), &p, &err);
    say_proof(rc, &p, &err);
}

static void read_proof(char **w, size_t n, struct cs_tlog_proof *p)
{
    p->n = 0;
    for (size_t i = 0; i < n && p->n < CS_TLOG_PROOF_MAX; i++)
        p->hashes[p->n++] = hash_of(w[i]);
}

static void say_verdict(enum cs_rc rc, const struct cs_err *err)
{
    if (rc == CS_OK)
        fputs("ok", stdout);
    else
        say_error(rc, err);
}

/* SIZE ROOT INDEX LEAF-HASH PROOF..., SIZE ROOT OLD OLD-ROOT PROOF... */
static void check_record(char **w, size_t n)
{
    struct cs_err err = {0};
    struct cs_tlog_proof p;
    const struct cs_tlog_head head = {.size = number(w[1]), .root = hash_of(w[2])};
    const struct cs_hash leaf = hash_of(w[4]);
    read_proof(w + 5, n - 5, &p);
    say_verdict(cs_tlog_check_inclusion(&leaf, number(w[3]), &head, &p, &err), &err);
}

static void check_tree(char **w, size_t n)
{
    struct cs_err err = {0};
    struct cs_tlog_proof p;
    const struct cs_tlog_head head = {.size = number(w[1]), .root = hash_of(w[2])};
    const struct cs_tlog_head old = {.size = number(w[3]), .root = hash_of(w[4])};
    read_proof(w + 5, n - 5, &p);
    say_verdict(cs_tlog_check_consistency(&old, &head, &p, &err), &err);
}

static void say_bundle(const struct cs_tlog_tile *t)
{
    CS_AUTO_BUF bundle = CS_BUF_INIT(CS_TLOG_TILE * (CS_TLOG_ENTRY_MAX + 2));
    const uint64_t first = t->index * CS_TLOG_TILE;
    for (uint64_t i = first; i < first + t->width; i++) {
        if (i >= tree.edge.size || cs_tlog_bundle_add(&bundle, tree.entries[i], NULL) != CS_OK)
            die("no such bundle");
    }
    say_hex(bundle.ptr, bundle.len);
}

/* PATH, as the log serves it: its bytes. */
static void get(char **w, size_t n)
{
    struct cs_err err = {0};
    struct cs_hash row[CS_TLOG_TILE];
    struct cs_tlog_tile t;
    char path[CS_TLOG_PATH];
    (void)n;
    enum cs_rc rc = cs_tlog_path_parse(w[1], &t, &err);
    if (rc == CS_OK && (cs_tlog_path(&t, path, &err) != CS_OK || strcmp(path, w[1]) != 0))
        die("a path is not written as it is read");
    if (rc == CS_OK && t.entries) {
        say_bundle(&t);
        return;
    }
    if (rc == CS_OK)
        rc = read_tile(NULL, &t, row, &err);
    if (rc == CS_OK)
        say_hex(row, t.width * sizeof(row[0]));
    else
        say_error(rc, &err);
}

static struct cs_signing_key *key_of(const char *seed_hex)
{
    const struct cs_hash seed = hash_of(seed_hex);
    return need(cs_signing_key_from_seed(seed.b));
}

static void say_signed(const char *name, const struct cs_signing_key *key,
                       const struct cs_buf *note)
{
    struct cs_note_key k;
    CS_AUTO_BUF text = CS_BUF_INIT(1024);
    if (cs_note_key_make(name, cs_signing_key_public(key), &k, NULL) != CS_OK ||
        cs_note_key_format(&k, &text, NULL) != CS_OK)
        die("no verifier key");
    printf("%s ", cs_buf_cstr(&text));
    say_hex(note->ptr, note->len);
}

/* NAME SEED TEXT, NAME SEED SIZE: verifier key and note */
static void note(char **w, size_t n)
{
    struct cs_err err = {0};
    CS_AUTO(cs_signing_key) key = key_of(w[2]);
    CS_AUTO_BUF out = CS_BUF_INIT(TEXT);
    const struct cs_bytes text = bytes_of(w[3]);
    (void)n;
    const enum cs_rc rc = cs_note_sign(w[1], key, text, &out, &err);
    drop(text);
    if (rc == CS_OK)
        say_signed(w[1], key, &out);
    else
        say_error(rc, &err);
}

static void checkpoint(char **w, size_t n)
{
    struct cs_err err = {0};
    CS_AUTO(cs_signing_key) key = key_of(w[2]);
    CS_AUTO_BUF out = CS_BUF_INIT(TEXT);
    struct cs_checkpoint c = {.head = {.size = number(w[3])}};
    (void)n;
    if (cs_strf(c.origin, sizeof(c.origin), NULL, "%s", w[1]) != CS_OK ||
        cs_tlog_root(&tiles, c.head.size, &c.head.root, NULL) != CS_OK)
        die("no such checkpoint");
    const enum cs_rc rc = cs_checkpoint_sign(&c, key, &out, &err);
    if (rc == CS_OK)
        say_signed(w[1], key, &out);
    else
        say_error(rc, &err);
}

/* VERIFIER-KEY NOTE: the text, or origin, size and root */
static void open_note(char **w, size_t n)
{
    struct cs_err err = {0};
    struct cs_note_key k;
    struct cs_bytes text;
    const struct cs_bytes whole = bytes_of(w[2]);
    (void)n;
    enum cs_rc rc = cs_note_key_parse(w[1], &k, &err);
    if (rc == CS_OK)
        rc = cs_note_open(whole, &k, &text, &err);
    if (rc == CS_OK)
        say_hex(text.ptr, text.len);
    else
        say_error(rc, &err);
    drop(whole);
}

static void open_checkpoint(char **w, size_t n)
{
    struct cs_err err = {0};
    struct cs_note_key k;
    struct cs_checkpoint c;
    const struct cs_bytes whole = bytes_of(w[2]);
    (void)n;
    enum cs_rc rc = cs_note_key_parse(w[1], &k, &err);
    if (rc == CS_OK)
        rc = cs_checkpoint_open(whole, &k, &c, &err);
    if (rc == CS_OK) {
        printf("%s %llu ", c.origin, (unsigned long long)c.head.size);
        say_hex(c.head.root.b, sizeof(c.head.root.b));
    } else {
        say_error(rc, &err);
    }
    drop(whole);
}

/* DIRECTORY ORIGIN SEED BATCH: the log on disk, by the auditor's own writer. */
static void write_log(char **w, size_t n)
{
    struct cs_err err = {0};
    CS_AUTO(cs_signing_key) key = key_of(w[3]);
    CS_AUTO(store) s = NULL;
    const uint64_t batch = number(w[4]);
    (void)n;
    enum cs_rc rc = store_open(w[1], w[2], key, &s, &err);
    for (uint64_t i = rc == CS_OK ? store_state(s)->size : 0; rc == CS_OK && i < tree.edge.size;
         i++) {
        rc = store_add(s, tree.entries[i], &err);
        if (rc == CS_OK && (i + 1) % batch == 0)
            rc = store_commit(s, &err);
    }
    if (rc == CS_OK)
        rc = store_commit(s, &err);
    say_verdict(rc, &err);
}

static const struct {
    const char *name;
    size_t words;
    void (*run)(char **w, size_t n);
    bool silent;
} commands[] = {{"add", 2, add, true},
                {"root", 2, root, false},
                {"prove-record", 3, prove_record, false},
                {"prove-tree", 3, prove_tree, false},
                {"check-record", 5, check_record, false},
                {"check-tree", 5, check_tree, false},
                {"get", 2, get, false},
                {"note", 4, note, false},
                {"checkpoint", 4, checkpoint, false},
                {"open-note", 3, open_note, false},
                {"open-checkpoint", 3, open_checkpoint, false},
                {"write", 5, write_log, false}};

static void answer(char *line)
{
    char *w[WORDS];
    size_t n = 0;
    char *rest = line;
    for (char *p = strsep(&rest, " "); p != NULL && n < WORDS; p = strsep(&rest, " "))
        w[n++] = p;
    for (size_t i = 0; i < sizeof(commands) / sizeof(commands[0]); i++) {
        if (strcmp(commands[i].name, w[0]) != 0 || n < commands[i].words)
            continue;
        commands[i].run(w, n);
        if (commands[i].silent)
            return;
        putchar('\n');
        fflush(stdout);
        return;
    }
    die("no such command, or too few words");
}

int main(void)
{
    char *line = NULL;
    size_t room = 0;
    ssize_t len = 0;
    while ((len = getline(&line, &room, stdin)) > 0) {
        line[len - 1] = '\0';
        answer(line);
    }
    free(line);
    for (uint64_t i = 0; i < tree.edge.size; i++)
        drop(tree.entries[i]);
    free(tree.entries);
    for (unsigned i = 0; i < CS_TLOG_LEVELS; i++)
        free(tree.full[i]);
    return 0;
}
