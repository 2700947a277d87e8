/* Assigns the ports of the daemons' health checks. Every daemon gets its own port, because they may
 * share a host.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "settings.h"
#include "site.h"

/* Sets *out to the port of each role that has one, by the role's name. A signer keeps the port that
 * DIRECTORY/health-ports.yaml records for it. A new signer gets a port that is neither in that file
 * nor used in site.yaml, and is added to the file. The port of a removed pool stays reserved,
 * because its signer may still run. Returns CS_INVALID if the file has an invalid entry. */
enum cs_rc health_ports_assign(const struct site *site, const char *directory, struct settings *out,
                               struct cs_err *err) CS_MUST_CHECK;
