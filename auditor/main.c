/* countersign-auditor: every record into a verifiable log, copies of the evidence beside it.
 * SPDX-License-Identifier: Apache-2.0 */
#include "adapter/kafka/kafka.h"
#include "auditor.h"
#include "doctor.h"
#include "metrics.h"
#include "options.h"
#include "restore/rebuild_command.h"
#include "trust/reload.h"

static struct cs_metric *const metrics[] = {auditor_metrics, cs_kafka_metrics, cs_trust_metrics,
                                            NULL};

int main(int argc, char **argv)
{
    return cs_service_main(argc, argv,
                           &(const struct cs_service){.name = "auditor",
                                                      .tables = auditor_options,
                                                      .metrics = metrics,
                                                      .start = auditor_start,
                                                      .drain = auditor_drain,
                                                      .doctor = auditor_doctor,
                                                      .stop = auditor_stop,
                                                      .command = auditor_command});
}
