/* Declares the commands that countersign-admin runs. Both programs contain their tables, so that
 * countersign can also describe and complete them.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "args.h"

/* Wraps a table row's function. In countersign it is NULL, and main.c executes
 * countersign-admin. */
#ifdef CLI_ADMIN
#define CLI_ADMIN_RUN(function) function
#else
#define CLI_ADMIN_RUN(function) NULL
#endif

/* Each function runs one command and returns its exit status. */
int resign_run_command(const struct cli_args *args);
int compare_run(const struct cli_args *args);
int convert_script_run(const struct cli_args *args);
int artifact_config_run_check(const struct cli_args *args);
int artifact_config_run_suggest(const struct cli_args *args);
int config_run_apply(const struct cli_args *args);
int config_run_submit(const struct cli_args *args);
int config_run_diff(const struct cli_args *args);
int config_run_export(const struct cli_args *args);
int policy_run_sign(const struct cli_args *args);
int policy_run_drafts(const struct cli_args *args);
int policy_run_key(const struct cli_args *args);
int freeze_run(const struct cli_args *args);
int freeze_run_list(const struct cli_args *args);
int freeze_run_thaw(const struct cli_args *args);
int freeze_run_sign(const struct cli_args *args);
int freeze_run_submit(const struct cli_args *args);
int setup_run(const struct cli_args *args);
int setup_run_init(const struct cli_args *args);
int setup_run_servers(const struct cli_args *args);
int setup_run_install(const struct cli_args *args);
int setup_run_organization(const struct cli_args *args);
int setup_run_upgrade(const struct cli_args *args);
int trust_run_init(const struct cli_args *args);
int trust_run_add(const struct cli_args *args);
int trust_run_administrator_add(const struct cli_args *args);
int trust_run_administrator_remove(const struct cli_args *args);
int trust_run_revoke(const struct cli_args *args);
int trust_run_rotate(const struct cli_args *args);
int trust_run_floor(const struct cli_args *args);
int trust_run_protect(const struct cli_args *args);
int trust_run_assign(const struct cli_args *args);
int trust_run_restrict(const struct cli_args *args);
int trust_run_publish(const struct cli_args *args);
int trust_run_show(const struct cli_args *args);
int certificates_run_csr(const struct cli_args *args);
int certificates_run_import(const struct cli_args *args);
int audit_run_verify(const struct cli_args *args);
int audit_run_replay(const struct cli_args *args);
int audit_run_show(const struct cli_args *args);
int audit_run_prove(const struct cli_args *args);
int audit_run_check(const struct cli_args *args);
int audit_run_list(const struct cli_args *args);
int events_run_tail(const struct cli_args *args);
int events_run_list(const struct cli_args *args);
int events_run_show(const struct cli_args *args);
int events_run_retry(const struct cli_args *args);
int top_run(const struct cli_args *args);

/* Prints the Markdown reference of all configuration fields, from the table that the parser
 * uses. */
void config_print_reference(void);
