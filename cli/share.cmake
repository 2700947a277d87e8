# Has PROGRAM write its man pages and completion scripts below SHARE, as they are installed.
# SPDX-License-Identifier: Apache-2.0
file(REMOVE_RECURSE ${SHARE}/man)
foreach(script bash:bash-completion/completions/countersign zsh:zsh/site-functions/_countersign
        zsh:zsh/vendor-completions/_countersign # Debian's zsh has site-functions below /usr/local only
        fish:fish/vendor_completions.d/countersign.fish)
  string(REGEX MATCH "(.+):((.+)/.+)" _ ${script})
  file(MAKE_DIRECTORY ${SHARE}/${CMAKE_MATCH_3})
  execute_process(COMMAND ${PROGRAM} completion ${CMAKE_MATCH_1} OUTPUT_FILE ${SHARE}/${CMAKE_MATCH_2} COMMAND_ERROR_IS_FATAL ANY)
endforeach()
execute_process(COMMAND ${PROGRAM} --write-manual ${SHARE}/man/man1 COMMAND_ERROR_IS_FATAL ANY)
execute_process(COMMAND gzip -9nr ${SHARE}/man/man1 COMMAND_ERROR_IS_FATAL ANY)
