/* Lists the options of operator.yaml; see operator_file.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "service/operator_file.h"

void cs_operator_file_foreign(const struct cs_option *const ours[],
                              struct cs_option out[CS_OPERATOR_OPTIONS])
{
    static const struct cs_option of_tools[] = {
        {"acl.file", CS_OPTION_PATH, NULL, 0, 0, 0, ""},
        {"acl.principal_format", CS_OPTION_TEXT, NULL, 0, 0, 0, ""},
        {"migrations", CS_OPTION_PATH, NULL, 0, 0, 0, ""},
        {"migrate.accounts", CS_OPTION_PATH, NULL, 0, 0, 0, ""},
        {"migrate.wait", CS_OPTION_TEXT, NULL, 0, 0, 0, ""},
        {NULL, CS_OPTION_TEXT, NULL, 0, 0, 0, NULL}};
    static const struct cs_option *const all[] = {
        of_tools, cs_options_kafka, cs_options_topics, cs_options_mariadb, cs_options_blob, NULL};
    cs_options_foreign(ours, all, out, CS_OPERATOR_OPTIONS);
}
