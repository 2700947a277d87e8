/* countersign-store: copies the artifact store between a directory and S3, and lists its files.
 * SPDX-License-Identifier: Apache-2.0 */
#include "adapter/fsblob/fsblob.h"
#include "connections/blob_store.h"
#include "move.h"
#include "service/service.h"
#include "trust/installation.h"

#include <inttypes.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define COMMANDS                                                                                   \
    "Commands:\n"                                                                                  \
    "  move to-s3         Copy the files in blob.directory to the bucket, and verify them\n"       \
    "  move to-directory  Copy the files in the bucket to blob.directory, and verify them\n"       \
    "  mark               Mark the bucket as this installation's store, even if it lacks files\n"  \
    "  list               Print the size and name of each file in the store that daemons would "   \
    "use\n"

static const struct cs_option own[] = {
    {"check_mode", CS_OPTION_BOOLEAN, "true", 0, 0, 0,
     "move to-directory: as root, refuse a directory whose group would not get access to the "
     "files. Set it to false for a copy that no daemon reads."},
    {"dry_run", CS_OPTION_BOOLEAN, "false", 0, 0, 0,
     "move: count the files that the target lacks, compare the others, and write nothing. "
     "--dry-run sets it."},
    {"journal", CS_OPTION_PATH, NULL, 0, 0, 0,
     "move: file that records the verified files, so that a later run skips them. If not set, each "
     "run reads all files in both stores."},
    {"names", CS_OPTION_PATH, NULL, 0, 0, 0,
     "move: file with the names to copy, one per line. If not set, all files are copied."},
    {"threads", CS_OPTION_INTEGER, "8", 1, MOVE_MAX_THREADS, 0,
     "move: number of files that are copied at the same time."},
    {"trust.root", CS_OPTION_PATH, NULL, 0, 0, CS_OPTION_REQUIRED,
     "The trust root file (root.pub), which identifies the installation."},
    {NULL, CS_OPTION_TEXT, NULL, 0, 0, 0, NULL}};

static const struct cs_option *const tables[] = {own, cs_options_blob, cs_options_common, NULL};

/* A missing directory is not created, because it needs the daemons' group and perhaps a mount. */
static enum cs_rc open_directory(const struct cs_options *o, bool writable, struct cs_blobs **out,
                                 struct cs_err *err)
{
    const char *directory = cs_option_text(o, "blob.directory");
    struct stat st;
    if (stat(directory, &st) != 0 || !S_ISDIR(st.st_mode))
        return cs_err_set(err, CS_INVALID,
                          "blob.directory (\"%s\") is not a directory; mount or create it",
                          directory);
    return writable ? cs_blobs_open(directory, out, err) : cs_blobs_attach(directory, out, err);
}

/* Without the set-group-ID bit, only root and root's group can read the files that root creates. */
static enum cs_rc check_directory_mode(const struct cs_options *o, struct cs_err *err)
{
    const char *directory = cs_option_text(o, "blob.directory");
    const mode_t needed = S_ISGID | S_IRWXG;
    struct stat st;
    if (geteuid() != 0 || cs_option_number(o, "check_mode") == 0 || stat(directory, &st) != 0 ||
        (st.st_mode & needed) == needed)
        return CS_OK;
    return cs_err_set(err, CS_INVALID,
                      "the daemons could not read the files in %s; give it their common group "
                      "(chgrp countersign) and mode 2770",
                      directory);
}

static enum cs_rc open_bucket(const struct cs_options *o, bool writable, struct cs_blobs **out,
                              struct cs_err *err)
{
    if (cs_option_text(o, "blob.s3.url")[0] == '\0')
        return cs_err_set(err, CS_INVALID, "missing required option blob.s3.url");
    return cs_connection_blobs(o, writable ? CS_BLOBS_FILES : CS_BLOBS_READ, out, err);
}

static enum cs_rc stop_at_first(void *ctx, const char *name, const struct cs_blob_info *info,
                                struct cs_err *err)
{
    (void)ctx;
    (void)info;
    return move_is_selected(name) ? cs_err_set(err, CS_EXISTS, "%s exists", name) : CS_OK;
}

/* An unmounted volume or a mistyped prefix must not pass for a complete move. */
static enum cs_rc require_blobs(struct cs_blobs *source, struct cs_err *err)
{
    const enum cs_rc rc = cs_blobs_list(source, "", stop_at_first, NULL, err);
    if (rc == CS_OK)
        return cs_err_set(err, CS_INVALID,
                          "the source %s holds no files; check its name, and that it is mounted",
                          cs_blobs_location(source));
    return rc == CS_EXISTS ? CS_OK : rc;
}

static enum cs_rc move(const struct cs_options *o, bool to_s3, struct cs_err *err)
{
    const bool dry_run = cs_option_number(o, "dry_run") != 0;
    char installation[CS_INSTALLATION_ID_TEXT];
    CS_AUTO(cs_blobs) source = NULL;
    CS_AUTO(cs_blobs) target = NULL;
    CS_TRY(cs_installation_id(cs_option_text(o, "trust.root"), installation, err));
    CS_TRY((to_s3 ? open_directory : open_bucket)(o, false, &source, err));
    CS_TRY(require_blobs(source, err));
    if (!to_s3)
        CS_TRY(check_directory_mode(o, err));
    CS_TRY((to_s3 ? open_bucket : open_directory)(o, !dry_run, &target, err));
    printf("Source: %s\nTarget: %s\n", cs_blobs_location(source), cs_blobs_location(target));
    fflush(stdout);
    const struct move_plan plan = {
        .route = {.source = source, .target = target, .dry_run = dry_run},
        .journal_file = cs_option_text(o, "journal"),
        .names_file = cs_option_text(o, "names"),
        .threads = (int)cs_option_number(o, "threads")};
    CS_TRY(move_run(&plan, err));
    /* A bucket with the marker reports a file that it lacks as lost, so the marker comes last. */
    return dry_run ? CS_OK : cs_blobs_mark(target, installation, err);
}

static enum cs_rc mark(const struct cs_options *o, struct cs_err *err)
{
    char installation[CS_INSTALLATION_ID_TEXT];
    CS_AUTO(cs_blobs) bucket = NULL;
    if (cs_option_number(o, "dry_run") != 0)
        return cs_err_set(err, CS_INVALID, "mark has no dry run; leave out --dry-run");
    CS_TRY(cs_installation_id(cs_option_text(o, "trust.root"), installation, err));
    CS_TRY(open_bucket(o, true, &bucket, err));
    CS_TRY(cs_blobs_mark(bucket, installation, err));
    printf("Marked %s as this installation's artifact store\n", cs_blobs_location(bucket));
    return CS_OK;
}

static enum cs_rc print_blob(void *ctx, const char *name, const struct cs_blob_info *info,
                             struct cs_err *err)
{
    (void)ctx;
    (void)err;
    if (move_is_selected(name))
        printf("%" PRIu64 " %s\n", info->size, name);
    return CS_OK;
}

static enum cs_rc list(const struct cs_options *o, struct cs_err *err)
{
    CS_AUTO(cs_blobs) store = NULL;
    const bool is_s3 = cs_option_text(o, "blob.s3.url")[0] != '\0';
    CS_TRY((is_s3 ? open_bucket : open_directory)(o, false, &store, err));
    CS_TRY(cs_blobs_list(store, "", print_blob, NULL, err));
    if (fflush(stdout) != 0 || ferror(stdout) != 0)
        return cs_err_set(err, CS_RETRY, "cannot write to standard output");
    return CS_OK;
}

static int command(const struct cs_options *o, const char *const *words, size_t n)
{
    struct cs_err err = {0};
    enum cs_rc rc = CS_OK;
    const char *direction = n == 2 && strcmp(words[0], "move") == 0 ? words[1] : "";
    if (strcmp(direction, "to-s3") == 0 || strcmp(direction, "to-directory") == 0) {
        rc = move(o, strcmp(direction, "to-s3") == 0, &err);
    } else if (n == 1 && strcmp(words[0], "mark") == 0) {
        rc = mark(o, &err);
    } else if (n == 1 && strcmp(words[0], "list") == 0) {
        rc = list(o, &err);
    } else {
        fputs("countersign-store: missing or unknown command\n" COMMANDS, stderr);
        return 2;
    }
    fflush(stdout);
    if (rc != CS_OK)
        fprintf(stderr, "countersign-store: %s\n", err.msg);
    return rc == CS_OK ? 0 : 1;
}

int main(int argc, char **argv)
{
    static char dry_run[] = "--dry_run=true";
    bool wants_help = false;
    for (int i = 1; i < argc; i++) {
        if (strcmp(argv[i], "--dry-run") == 0)
            argv[i] = dry_run;
        wants_help = wants_help || strcmp(argv[i], "--help") == 0;
    }
    signal(SIGPIPE, SIG_IGN);
    const int status = cs_service_main(
        argc, argv,
        &(const struct cs_service){.name = "store", .tables = tables, .command = command});
    if (wants_help)
        fputs("\n" COMMANDS, stdout);
    return status;
}
