/* Replaces the HTTP server for fuzz targets that call the gateway's code. Every response must be
 * a JSON object.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

/* Returns the status of the response and forgets it, or returns 0 if there was no response. A
 * second response before this call aborts the process. */
unsigned fake_http_take_status(void);
