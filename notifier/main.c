/* countersign-notifier: invites approvers, mails everybody concerned; decides nothing.
 * SPDX-License-Identifier: Apache-2.0 */
#include "adapter/kafka/kafka.h"
#include "adapter/mariadb/mariadb.h"
#include "doctor.h"
#include "metrics.h"
#include "notifier.h"
#include "publish/publish.h"
#include "trust/reload.h"

static struct cs_metric *const metrics[] = {notifier_metrics, cs_publish_metrics, cs_kafka_metrics,
                                            cs_trust_metrics, cs_db_metrics,      NULL};

int main(int argc, char **argv)
{
    return cs_service_main(argc, argv,
                           &(const struct cs_service){.name = "notifier",
                                                      .tables = notifier_options,
                                                      .metrics = metrics,
                                                      .start = notifier_start,
                                                      .drain = notifier_drain,
                                                      .doctor = notifier_doctor,
                                                      .stop = notifier_stop});
}
