#!/usr/bin/env bash
# Runs a script of the overview page's package.json, after installing npm and the locked packages where they are missing.
#   page.sh bundle|check
set -euo pipefail
[ $# -eq 1 ] || { echo "usage: page.sh bundle|check" >&2; exit 2; }
here=$(dirname "$(readlink -f "$0")")
# shellcheck source=/dev/null
. "$here/debian-packages.sh"
need_tools node:nodejs npm
cd "$here/../../overview/page"

# A build and a publish may run at the same time. The lock is on the folder, because .NET refuses to read a locked file.
exec 9< .
flock 9
if ! cmp -s package-lock.json node_modules/.installed; then
  npm ci --ignore-scripts --no-audit --no-fund --loglevel=error
  cp package-lock.json node_modules/.installed
fi
npm run --silent "$1"
