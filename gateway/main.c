/* countersign-gateway: the HTTP API; authenticates, takes uploads, carries decisions.
 * SPDX-License-Identifier: Apache-2.0 */
#include "admin/change_permissions.h"
#include "doctor.h"
#include "gateway.h"

#include "metrics.h"
#include "trust/reload.h"
#include <string.h>

static struct cs_metric *const metrics[] = {gateway_metrics,
                                            cs_publish_metrics,
                                            cs_kafka_metrics,
                                            cs_trust_metrics,
                                            cs_db_metrics,
                                            cs_redis_metrics,
                                            NULL};

int main(int argc, char **argv)
{
    if (argc == 2 && strcmp(argv[1], "--print-permissions-markdown") == 0) {
        permissions_print();
        return 0;
    }
    return cs_service_main(argc, argv,
                           &(const struct cs_service){.name = "gateway",
                                                      .tables = gateway_options,
                                                      .metrics = metrics,
                                                      .start = gateway_start,
                                                      .drain = gateway_drain,
                                                      .doctor = gateway_doctor,
                                                      .stop = gateway_stop,
                                                      .command = gateway_command});
}
