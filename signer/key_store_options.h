/* Defines the option rows that the signer, the key daemon service and the key tool share. Each
 * macro expands to rows of struct cs_option. Its arguments are string literals that become part of
 * the descriptions, for the facts that apply to only one program.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "service/options.h"

/* clang-format off */
/* These options select the HSM token. */
#define PKCS11_TOKEN_OPTIONS                                                                       \
    {"pkcs11.module", CS_OPTION_PATH, NULL, 0, 0, 0, "Path of the HSM's PKCS #11 module."},        \
    {"pkcs11.token", CS_OPTION_TEXT, NULL, 0, 0, 0, "Label of the HSM token."}

/* These options initialize the module and log in to the HSM token. */
#define PKCS11_ACCESS_OPTIONS(pin_file_note, environment_file_note)                                \
    {"pkcs11.pin_file", CS_OPTION_PATH, NULL, 0, 0, 0,                                             \
     "File that contains the HSM token's PIN." pin_file_note},                                     \
    {"pkcs11.init_args", CS_OPTION_TEXT, NULL, 0, 0, CS_OPTION_MASKED,                             \
     "Parameter string for modules that expect one in C_Initialize (pReserved), such as "          \
     "configdir='sql:/etc/countersign/nss' for NSS."},                                             \
    {"pkcs11.environment", CS_OPTION_TEXT, NULL, 0, 0, CS_OPTION_MASKED,                           \
     "Environment variables for the module, as NAME=VALUE separated by spaces, such as "           \
     "SOFTHSM2_CONF=/etc/softhsm2.conf. Put secrets into pkcs11.environment_file."},               \
    {"pkcs11.environment_file", CS_OPTION_PATH, NULL, 0, 0, 0,                                     \
     "File with environment variables for the module, one NAME=VALUE per line. Values may "        \
     "contain blanks and override those of pkcs11.environment." environment_file_note}

/* These options select key files in place of an HSM. */
#define SOFTKEYS_OPTIONS(file_name_note)                                                           \
    {"softkeys.directory", CS_OPTION_PATH, NULL, 0, 0, 0,                                          \
     "Directory of encrypted key files" file_name_note ", for evaluation without an HSM."},        \
    {"softkeys.passphrase_file", CS_OPTION_PATH, NULL, 0, 0, 0,                                    \
     "File that contains the passphrase of the key files."}
/* clang-format on */
