#!/usr/bin/env bash
# Runs a script of the overview page's package.json, after installing the locked packages if they are missing.
#   page.sh bundle|check
set -euo pipefail
[ $# -eq 1 ] || { echo "usage: page.sh bundle|check" >&2; exit 2; }
cd "$(dirname "$(readlink -f "$0")")/../../overview/page"
needed=$(sed -n 's/.*"node": ">=\([0-9]*\)".*/\1/p' package.json)
found=$(node --version 2> /dev/null) || found=none
if ! [[ $found =~ ^v([0-9]+) ]] || ((BASH_REMATCH[1] < needed)); then
  echo "The overview page needs Node.js $needed or later, and PATH has $found. Install it from nodejs.org or conda-forge." >&2
  exit 1
fi

# A build and a publish may run at the same time. The lock is on the folder, because .NET refuses to read a locked file.
exec 9< .
flock 9
if ! cmp -s package-lock.json node_modules/.installed; then
  npm ci --ignore-scripts --no-audit --no-fund --loglevel=error
  cp package-lock.json node_modules/.installed
fi
npm run --silent "$1"
