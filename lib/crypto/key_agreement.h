/* Declares X25519 key agreement with a service's Ed25519 key. sign.c implements it, because only
 * that file sees the private key.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include <stdbool.h>
#include <stdint.h>

struct cs_signing_key;

enum { CS_X25519_SIZE = 32 };

/* Computes the secret that 'k' shares with the X25519 public key 'peer', and writes the X25519 form
 * of k's public key to 'own'. Returns false if 'peer' is not a valid key. The caller wipes
 * 'shared'. */
bool cs_signing_key_agree(const struct cs_signing_key *k, const uint8_t peer[CS_X25519_SIZE],
                          uint8_t own[CS_X25519_SIZE], uint8_t shared[CS_X25519_SIZE]);
