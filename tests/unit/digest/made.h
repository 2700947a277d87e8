/* Provides files, keys and signatures for the tests of the independent verifier. osslsigncode makes
 * the signatures.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/buf.h"
#include "digest/digest.h"

/* The fixture that all tests of a group share. */
struct made {
    char dir[256];
    struct cs_buf plain;   /* a small unsigned PE file */
    struct cs_buf once;    /* 'plain', signed */
    struct cs_buf stamped; /* 'plain', signed with a timestamp */
    struct cs_buf twice;   /* 'stamped' with a second, nested signature */
    struct cs_buf leaf;    /* the signing certificate in DER */
    /* Descriptor of a scratch file for spools. */
    int room;
};
/* These cmocka group fixtures create and remove a struct made. */
int made_setup(void **state);
int made_teardown(void **state);

/* These functions build the path of, write and read the file 'name' in m->dir. */
void made_path(const struct made *m, const char *name, char out[300]);
void made_save(const struct made *m, const char *name, struct cs_bytes b);
void made_load(const struct made *m, const char *name, struct cs_buf *out);
/* Runs a shell command in m->dir. If it fails, fails the test with the command's output. */
void made_run(const struct made *m, const char *command);
/* Returns the descriptor of an anonymous file that holds 'b'. */
int made_file(struct cs_bytes b);

/* Returns the DER of the first signature of a PE file. */
struct cs_bytes made_signature(const struct cs_buf *program);
/* Writes m->plain with the n signatures 'der' to 'out'. The checksum is correct even if the
 * signatures are not. */
void made_attach(const struct made *m, const struct cs_bytes *der, size_t n, struct cs_buf *out);
/* Recomputes the checksum of a 64-bit image from made_pe_build(). */
void made_checksum(struct cs_buf *program);
/* Declares the bytes from 'at' to the end of such an image as its certificate table, and recomputes
 * the checksum. */
void made_directory(struct cs_buf *program, size_t at);

/* Computes the SHA-256 Authenticode digest of a PE file. */
void made_digest(struct cs_bytes program, uint8_t out[32]);
