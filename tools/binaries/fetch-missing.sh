#!/usr/bin/env bash
# Downloads packages of Debian 12 with the dependencies that another machine lacks, and prints the folder that has them.
#   fetch-missing.sh PACKAGE… < STATUS
# STATUS is that machine's /var/lib/dpkg/status.
set -euo pipefail
[ $# -ge 1 ] || { echo "usage: fetch-missing.sh PACKAGE… < STATUS" >&2; exit 2; }
here=$(dirname "$(readlink -f "$0")")
# shellcheck source=/dev/null
. "$here/debian-packages.sh"

cache="${XDG_CACHE_HOME:-$HOME/.cache}/cpctl"
mkdir -p "$cache"
work=$(mktemp -d "$cache/$1.XXXXXX")
trap 'rm -rf "$work"' EXIT
cat > "$work/status"
target="$cache/$1-$({ echo "$*"; grep -E '^(Package|Version):' "$work/status"; } | sha256sum | cut -c 1-12)"
if [ ! -d "$target" ]; then
  mkdir -p "$work/debs/partial"
  (
    apt_private bookworm "$(dpkg --print-architecture)"
    apt-get "${APT_OPTS[@]}" -o "Dir::State::status=$work/status" -o "Dir::Cache::Archives=$work/debs" \
      -qq install --download-only --no-install-recommends "$@"
  ) >&2
  mv -T "$work/debs" "$target"
fi
echo "$target"
