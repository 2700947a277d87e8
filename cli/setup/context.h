/* Holds the state that all steps of `countersign setup` share, and performs their file operations.
 * Every change to the file system goes through this module, which makes --dry-run reliable.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/arena.h"
#include "base/buf.h"

#include <sys/types.h>

/* The installed locations, as bundles and units name them. */
#define SETUP_CONFIG_DIRECTORY "/etc/countersign"
#define SETUP_DATA_DIRECTORY "/usr/share/countersign"
#define SETUP_STATE_DIRECTORY "/var/lib/countersign"

/* The state of one command. */
struct setup {
    struct cs_arena *arena; /* owns every string and file content that the steps return */
    bool out_of_memory;     /* an allocation failed, so nothing more may be written */
    bool dry_run;           /* print changes instead of making them */
    const char *root;       /* the absolute path of --root, or "" */
    const char *systemctl;  /* the program that controls the units, or NULL for none */
    long timeout_s;         /* how long a daemon may take to become ready */
    size_t changes;         /* the number of files that were, or would be, written or deleted */
};

/* The permissions of a file or directory. */
struct setup_access {
    mode_t mode;
    bool set_owner; /* if false, the caller becomes the owner */
    uid_t uid;
    gid_t gid;
};
#define SETUP_MODE(bits) ((struct setup_access){.mode = (bits)})

/* A list of names. */
struct setup_names {
    const char **items;
    size_t n;
};

/* Returns formatted text in the arena. Without memory it returns "" and sets s->out_of_memory, so
 * callers need not check each string. */
const char *setup_text(struct setup *s, const char *fmt, ...) CS_PRINTF(2, 3);
/* Returns CS_NOMEM if any call of setup_text has failed. */
enum cs_rc setup_check_memory(const struct setup *s, struct cs_err *err) CS_MUST_CHECK;
/* Returns the directory part of 'path', or "." if it has none. */
const char *setup_parent(struct setup *s, const char *path);
/* Returns whether 'path' exists. A path that cannot be examined counts as existing, so that a
 * caller never replaces a key because of a permission error. */
bool setup_exists(const char *path);

/* Finds a user's ID and primary group. Returns false if the user does not exist. */
bool setup_find_user(const char *name, uid_t *uid, gid_t *gid);
/* Finds a group's ID. Returns false if the group does not exist. */
bool setup_find_group(const char *name, gid_t *gid);

/* Reads a file of up to 4 MiB into the arena. The bytes are followed by a NUL. */
enum cs_rc setup_read(struct setup *s, const char *path, struct cs_bytes *out,
                      struct cs_err *err) CS_MUST_CHECK;
/* Lists a directory in alphabetical order, without hidden files. A missing one is empty. */
enum cs_rc setup_list(struct setup *s, const char *directory, struct setup_names *out,
                      struct cs_err *err) CS_MUST_CHECK;
/* Returns whether the file at 'path' has exactly this content. */
bool setup_has_content(const char *path, struct cs_bytes content);

/* Replaces a file atomically unless it already has this content, and sets its permissions. */
enum cs_rc setup_write(struct setup *s, const char *path, struct cs_bytes content,
                       struct setup_access access, struct cs_err *err) CS_MUST_CHECK;
/* Deletes a file if it exists. */
enum cs_rc setup_delete(struct setup *s, const char *path, struct cs_err *err) CS_MUST_CHECK;
/* Creates a directory with these permissions, and its missing parents with mode 0755. It leaves an
 * existing directory as it is. */
enum cs_rc setup_mkdir(struct setup *s, const char *path, struct setup_access access,
                       struct cs_err *err) CS_MUST_CHECK;
/* Sets the permissions of an existing file or directory. It refuses a symbolic link. */
enum cs_rc setup_set_access(const struct setup *s, const char *path, struct setup_access access,
                            struct cs_err *err) CS_MUST_CHECK;
/* Returns the first line of a generated secret's file. If the file does not exist, it creates it
 * with 64 random hexadecimal digits. */
enum cs_rc setup_secret(struct setup *s, const char *path, const char **out,
                        struct cs_err *err) CS_MUST_CHECK;
