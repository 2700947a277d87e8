/* countersign-signer: inspects artifacts, has keyd sign, timestamps, assembles, verifies.
 * SPDX-License-Identifier: Apache-2.0 */
#include "adapter/kafka/kafka.h"
#include "doctor.h"
#include "metrics.h"
#include "options.h"
#include "publish/publish.h"
#include "trust/reload.h"
#include "worker/keyd_client.h"
#include "worker/worker.h"

static struct cs_metric *const metrics[] = {signer_metrics,     keyd_client_metrics,
                                            cs_publish_metrics, cs_kafka_metrics,
                                            cs_trust_metrics,   NULL};

int main(int argc, char **argv)
{
    return cs_service_main(argc, argv,
                           &(const struct cs_service){.name = "signer",
                                                      .tables = signer_options,
                                                      .metrics = metrics,
                                                      .start = worker_start,
                                                      .drain = worker_drain,
                                                      .stop = worker_stop,
                                                      .doctor = signer_doctor,
                                                      .needs_sandbox = true});
}
