#!/usr/bin/env bash
# Runs one test file of the web application: run.sh WEB-DIRECTORY FILE
# SPDX-License-Identifier: Apache-2.0
set -euo pipefail
"$1/../deploy/dev/pages"
cd "$1"
exec node --test "$2"
