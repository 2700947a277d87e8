/* Defines how much data fits into one event. Gateways reject a request that exceeds the limit. If a
 * gateway accepts one anyway, the scheduler fails it.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "codec/message.h"

#include "proto/common.pb-c.h"

/* The bytes that parameters and artifact configuration may occupy together in the InspectionJob
 * that carries them to the signer. The rest of the message is reserved for names and IDs. */
enum { CS_INSPECTION_ROOM = CS_MESSAGE_MAX - 3072 };

/* Returns the serialized size of 'n' key-value pairs, including the tag and length of each. */
size_t cs_pairs_size(Cs__Common__KeyValue *const *list, size_t n);
