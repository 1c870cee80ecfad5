# shellcheck shell=sh
# Installs packages from the host's own sources, or all those of an archive of images.
#   packages.sh NAME…
#   packages.sh --archive FILE
install_packages() {
  if [ "$1" = --archive ]; then
    folder=$(mktemp -d "$2.XXXXXX")
    trap 'rm -rf "$folder"' EXIT
    tar -xf "$2" -C "$folder" host || return
    if command -v apt-get >/dev/null; then set -- "$folder"/host/*.deb; else set -- --disablerepo='*' "$folder"/host/*.rpm; fi
  fi
  if command -v apt-get >/dev/null; then
    export DEBIAN_FRONTEND=noninteractive
    # After an interrupted installation, apt refuses to install anything else. It reports itself what these two could not do.
    dpkg --force-confold --configure --pending || true
    [ -n "${folder:-}" ] || apt-get -qq update || true
    apt-get -qq install --yes --no-remove --no-install-recommends -o DPkg::Lock::Timeout=300 -o DPkg::Options::=--force-confold "$@"
  elif command -v dnf >/dev/null; then
    dnf --quiet --assumeyes install "$@"
  else
    echo "the host has neither apt nor dnf: install $* yourself"
    return 1
  fi
}

# The output is collected first, so that a dropped connection can't interrupt the package manager.
if ! printed=$(install_packages "$@" 2>&1); then
  printf '%s\n' "$printed" >&2
  exit 1
fi
