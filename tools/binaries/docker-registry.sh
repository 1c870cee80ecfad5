#!/usr/bin/env bash
# Runs Debian's docker-registry for tests in the foreground. Its package is unpacked, not installed: that would start a registry on port 5000.
#   docker-registry.sh serve CONFIGURATION
#   docker-registry.sh --prepare               only fetches it if it is missing
set -euo pipefail
here=$(dirname "$(readlink -f "$0")")
# shellcheck source=debian-packages.sh
. "$here/debian-packages.sh"
run_unpacked docker-registry docker-registry "$@"
