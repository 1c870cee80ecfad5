#!/usr/bin/env bash
# Downloads packages of any Debian suite into a folder, without their dependencies.
#   fetch-packages.sh SUITE TARGET_DIR PACKAGE…
set -euo pipefail
# shellcheck source=/dev/null
. "$(dirname "$(readlink -f "$0")")/debian-packages.sh"
fetch_debs "$@"
