/* Maps file extensions to script types; see kind.h. The markers are those that signtool and
 * Set-AuthenticodeSignature write.
 * SPDX-License-Identifier: Apache-2.0 */
#include "kind.h"

#include "base/str.h"
#include "format/format.h"

#include <string.h>

const struct cs_script_kind cs_script_kinds[] = {
    [CS_SCRIPT_PS1] = {"ps1-file", "# SIG # Begin signature block", "# SIG # End signature block",
                       "# ", "", NULL, false},
    [CS_SCRIPT_PS1XML] = {"ps1xml-file", "<!-- SIG # Begin signature block -->",
                          "<!-- SIG # End signature block -->", "<!-- ", " -->", NULL, false},
    [CS_SCRIPT_VBS] = {"vbs-file", "'' SIG '' Begin signature block",
                       "'' SIG '' End signature block", "'' SIG '' ", "", NULL, true},
    [CS_SCRIPT_JS] = {"js-file", "// SIG // Begin signature block", "// SIG // End signature block",
                      "// SIG // ", "", NULL, true},
    [CS_SCRIPT_WSF] = {"wsf-file", "<signature>", "</signature>", "** SIG ** ", "", "</job>",
                       true}};

static const struct {
    const char *extension;
    const char *element;
    enum cs_script kind;
} names[] = {{".ps1", "powershell-file", CS_SCRIPT_PS1},
             {".psm1", "powershell-file", CS_SCRIPT_PS1},
             {".psd1", "powershell-file", CS_SCRIPT_PS1},
             {".ps1xml", "powershell-file", CS_SCRIPT_PS1XML},
             {".psc1", "powershell-file", CS_SCRIPT_PS1XML},
             {".cdxml", "powershell-file", CS_SCRIPT_PS1XML},
             {".vbs", "windows-script-file", CS_SCRIPT_VBS},
             {".js", "windows-script-file", CS_SCRIPT_JS},
             {".wsf", "windows-script-file", CS_SCRIPT_WSF}};
enum { NAMES = sizeof(names) / sizeof(names[0]) };

/* Returns the index of the file's extension in 'names', or NAMES if it is not there. */
static size_t find_extension(const char *file_name)
{
    const char *extension = strrchr(file_name, '.');
    size_t i = extension == NULL ? NAMES : 0;
    while (i < NAMES && !cs_str_eq_nocase(names[i].extension, extension))
        i++;
    return i;
}

const struct cs_script_kind *cs_script_kind_of(const char *file_name)
{
    const size_t i = find_extension(file_name);
    return i < NAMES ? &cs_script_kinds[names[i].kind] : NULL;
}

const char *cs_format_name(const char *element, const char *file_name)
{
    const size_t i = find_extension(file_name);
    if (strcmp(element, "powershell-file") != 0 && strcmp(element, "windows-script-file") != 0)
        return element;
    return i < NAMES && strcmp(names[i].element, element) == 0 ? cs_script_kinds[names[i].kind].name
                                                               : NULL;
}
