/* countersign-scheduler: applies policy to requests; owns their states.
 * SPDX-License-Identifier: Apache-2.0 */
#include "adapter/kafka/kafka.h"
#include "adapter/mariadb/mariadb.h"
#include "doctor.h"
#include "metrics.h"
#include "scheduler.h"
#include "trust/reload.h"

static struct cs_metric *const metrics[] = {scheduler_metrics, cs_kafka_metrics, cs_trust_metrics,
                                            cs_db_metrics, NULL};

int main(int argc, char **argv)
{
    return cs_service_main(argc, argv,
                           &(const struct cs_service){.name = "scheduler",
                                                      .tables = scheduler_options,
                                                      .metrics = metrics,
                                                      .start = scheduler_start,
                                                      .drain = scheduler_drain,
                                                      .doctor = scheduler_doctor,
                                                      .stop = scheduler_stop});
}
