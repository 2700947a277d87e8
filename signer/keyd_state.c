/* Locates and checks the key daemon's state files; see keyd_state.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "keyd_state.h"

#include "base/str.h"

#include <errno.h>
#include <string.h>
#include <unistd.h>

const char *keyd_pin_file(const struct cs_options *o)
{
    const char *pin = cs_option_text(o, "pkcs11.pin_file");
    const bool soft = cs_option_text(o, "softkeys.directory")[0] != '\0';
    return soft || pin[0] == '\0' ? cs_option_text(o, "softkeys.passphrase_file") : pin;
}

enum cs_rc keyd_state_directory(const struct cs_options *o, char out[KEYD_PATH], struct cs_err *err)
{
    const char *configured = cs_option_text(o, "keyd.state_directory");
    const char *pin = keyd_pin_file(o);
    const char *slash = strrchr(pin, '/');
    if (configured[0] != '\0')
        return cs_strf(out, KEYD_PATH, err, "%s", configured);
    if (slash == NULL)
        return cs_strf(out, KEYD_PATH, err, ".");
    return cs_strf(out, KEYD_PATH, err, "%.*s", slash == pin ? 1 : (int)(slash - pin), pin);
}

enum cs_rc keyd_state_path(const struct cs_options *o, const char *suffix, char out[KEYD_PATH],
                           struct cs_err *err)
{
    char directory[KEYD_PATH];
    const char *pin = keyd_pin_file(o);
    const char *slash = strrchr(pin, '/');
    CS_TRY(keyd_state_directory(o, directory, err));
    return cs_strf(out, KEYD_PATH, err, "%s/%s%s", directory, slash == NULL ? pin : slash + 1,
                   suffix);
}

enum cs_rc keyd_state_check(const struct cs_options *o, struct cs_err *err)
{
    char directory[KEYD_PATH];
    char self[KEYD_PATH + 2];
    CS_TRY(keyd_state_directory(o, directory, err));
    CS_TRY(cs_strf(self, sizeof(self), err, "%s/.", directory)); /* fails for a regular file */
    if (access(self, W_OK | X_OK) == 0)
        return CS_OK;
    return cs_err_code(err, CS_RETRY, "keyd.state_directory",
                       "the key daemon cannot write to %.200s: %s. Set keyd.state_directory to a "
                       "directory that uid %u may write to",
                       directory, strerror(errno), (unsigned)geteuid());
}
