/* This tool runs a parser on files as the worker does, with one confined child per file.
 * SPDX-License-Identifier: Apache-2.0
 *
 *   parser_host PARSER VERB TIMEOUT-MS FILE...
 *
 * For each file it prints FILE, rc, code, message and milliseconds, separated by tabs. At the end
 * it prints the largest resident size of any child in KiB. */
#include "base/clock.h"
#include "base/file.h"
#include "base/log.h"
#include "codec/field.h"
#include "codec/message.h"
#include "crypto/hash.h"
#include "inspect/children.h"

#include "proto/evidence.pb-c.h"
#include "proto/jobs.pb-c.h"
#include "proto/signer_internal.pb-c.h"

#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <unistd.h>

enum { ARENA = 64 << 20 };

static char id[] = "99999999-9999-8999-8999-999999999999";
static char configuration[] =
    "<artifact-configuration xmlns=\"http://signpath.io/artifact-configuration/v1\"><pe-file>"
    "<authenticode-sign/></pe-file></artifact-configuration>";
static char file_name[] = "a.exe";

static enum cs_rc inspect(struct child_question *q, struct cs_arena *a, struct cs_err *err)
{
    Cs__Jobs__InspectionJob job = CS__JOBS__INSPECTION_JOB__INIT;
    Cs__Common__Artifact artifact = CS__COMMON__ARTIFACT__INIT;
    struct ProtobufCMessage *m = NULL;
    job.request_id = job.job_id = id;
    job.artifact = &artifact;
    artifact.file_name = file_name;
    job.configuration_xml.data = (uint8_t *)configuration;
    job.configuration_xml.len = sizeof(configuration) - 1;
    q->message = &job.base;
    q->answer = &cs__signer__inspect_answer__descriptor;
    CS_TRY(child_ask(q, a, &m, err));
    const Cs__Common__Failure *f = ((const Cs__Signer__InspectAnswer *)m)->failure;
    return f == NULL ? CS_OK : cs_err_code(err, CS_INVALID, f->code, "%.400s", f->message);
}

/* An ASN.1 SEQUENCE that is no signature: what is written is the parser's own work. */
static enum cs_rc assemble(struct child_question *q, struct cs_arena *a, struct cs_err *err)
{
    static const uint8_t der[] = {0x30, 0x03, 0x02, 0x01, 0x01};
    static char format[] = "pe-file";
    Cs__Signer__AssembleRequest r = CS__SIGNER__ASSEMBLE_REQUEST__INIT;
    Cs__Signer__PlacedSignature placed = CS__SIGNER__PLACED_SIGNATURE__INIT;
    Cs__Signer__PlacedSignature *signatures[] = {&placed};
    Cs__Evidence__SigningOptions signing = CS__EVIDENCE__SIGNING_OPTIONS__INIT;
    Cs__Evidence__ManifestItem item = CS__EVIDENCE__MANIFEST_ITEM__INIT;
    Cs__Evidence__ManifestItem *items[] = {&item};
    Cs__Evidence__Manifest manifest = CS__EVIDENCE__MANIFEST__INIT;
    struct cs_bytes bytes;
    struct ProtobufCMessage *m = NULL;
    char room_name[] = "/tmp/parser_host.XXXXXX";
    CS_AUTO_FD made = mkstemp(room_name); /* begins with the signature */
    CS_AUTO_FD room = open(room_name, O_RDONLY | O_CLOEXEC);
    unlink(room_name);
    CS_TRY(cs_fd_write_all(made, der, sizeof(der), err));
    item.format = format;
    item.signing = &signing;
    manifest.items = items;
    manifest.n_items = 1;
    CS_TRY(cs_message_pack(&manifest.base, a, &bytes, err));
    placed.size = sizeof(der);
    r.manifest = cs_field_data(bytes);
    r.signatures = signatures;
    r.n_signatures = 1;
    q->room = room;
    q->message = &r.base;
    q->answer = &cs__signer__assemble_answer__descriptor;
    CS_TRY(child_ask(q, a, &m, err));
    const Cs__Common__Failure *f = ((const Cs__Signer__AssembleAnswer *)m)->failure;
    return f == NULL ? CS_OK : cs_err_code(err, CS_INVALID, f->code, "%.400s", f->message);
}

static void ask(const char *path, struct child_question q)
{
    struct cs_err err = {0};
    char out_name[] = "/tmp/parser_host.XXXXXX";
    CS_AUTO(cs_arena) a = cs_arena_new(ARENA);
    CS_AUTO_FD in = open(path, O_RDONLY | O_CLOEXEC);
    CS_AUTO_FD out = mkstemp(out_name); /* the new file, or the trusted roots: none */
    const bool writes = strcmp(q.verb, "assemble") == 0;
    unlink(out_name);
    q.in = in;
    q.out = out;
    const int64_t began = cs_monotonic_ms();
    const enum cs_rc rc = in < 0 || a == NULL ? CS_FATAL
                          : writes            ? assemble(&q, a, &err)
                                              : inspect(&q, a, &err);
    for (char *p = err.msg; *p != '\0'; p++)
        *p = *p == '\t' || *p == '\n' ? ' ' : *p;
    printf("%s\t%s\t%s\t%s\t%lld\n", path, cs_rc_name(rc), rc == CS_OK ? "" : err.code,
           rc == CS_OK ? "" : err.msg, (long long)(cs_monotonic_ms() - began));
}

int main(int argc, char **argv)
{
    struct rusage use;
    struct cs_fork_server nursery = {0};
    if (argc < 5)
        return 64;
    cs_log_init("parser_host", CS_LOG_INFO);
    for (int i = 4; i < argc; i++)
        ask(argv[i], (struct child_question){.path = argv[1],
                                             .nursery = &nursery,
                                             .verb = argv[2],
                                             .timeout_ms = atoi(argv[3])});
    cs_fork_server_end(&nursery);
    getrusage(RUSAGE_CHILDREN, &use);
    printf("largest\t%ld\n", use.ru_maxrss);
    return 0;
}
