#!/usr/bin/env bash
# Runs the validator of Debian's ignition. Its package is unpacked, not installed: that would change this machine's initramfs.
#   ignition-validate.sh FILE
#   ignition-validate.sh --prepare             only fetches it if it is missing
set -euo pipefail
here=$(dirname "$(readlink -f "$0")")
# shellcheck source=/dev/null
. "$here/debian-packages.sh"
run_unpacked ignition ignition-validate "$@"
