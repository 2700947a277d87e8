/* Defines the time limit of a PFX import, on which the gateway and the scheduler must agree.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

/* After this time the scheduler fails the import, and the gateway deletes the upload. */
enum { CS_PFX_IMPORT_MS = 15 * 60 * 1000 };
