#!/usr/bin/env bash
# Runs Debian's docker-registry for tests in the foreground. Its package is unpacked, not installed: that would start a registry on port 5000.
#   docker-registry.sh serve CONFIGURATION
#   docker-registry.sh --prepare               only fetches it if it is missing
set -euo pipefail
here=$(dirname "$(readlink -f "$0")")
cache="${XDG_CACHE_HOME:-$HOME/.cache}/cpctl"
program="$cache/docker-registry"
if [ ! -x "$program" ]; then
  # shellcheck source=debian-packages.sh
  . "$here/debian-packages.sh"
  mkdir -p "$cache"
  work=$(mktemp -d "$program.XXXXXX")
  trap 'rm -rf "$work"' EXIT
  fetch_debs "$(sed -n 's/^VERSION_CODENAME=//p' /etc/os-release)" "$work" docker-registry
  dpkg-deb -x "$work"/*.deb "$work/root"
  mv "$work/root/usr/bin/docker-registry" "$program"
  rm -rf "$work"
fi
[ "${1:-}" != --prepare ] || exit 0
exec "$program" "$@"
