# shellcheck shell=sh
# Installs packages from the host's own sources, or all those of an archive of images.
#   packages.sh NAME…          with containerd first, if it is among them
#   packages.sh --archive FILE

# RHEL and its rebuilds have no containerd. Only that package is taken from Docker's source.
add_containerd_source() {
  cat >/etc/yum.repos.d/cpctl-containerd.repo <<'SOURCE'
[cpctl-containerd]
name=containerd from Docker, added by cpctl apply
baseurl=https://download.docker.com/linux/centos/$releasever/$basearch/stable
includepkgs=containerd.io
gpgcheck=1
gpgkey=https://download.docker.com/linux/centos/gpg
SOURCE
}

install_packages() {
  if [ "$1" = --archive ]; then
    folder=$(mktemp -d "$2.XXXXXX")
    trap 'rm -rf "$folder"' EXIT
    tar -xf "$2" -C "$folder" host || return
    for program in containerd runc; do
      ! command -v $program >/dev/null || rm -f "$folder/host/$program"[-_.]*
    done
    if command -v apt-get >/dev/null; then set -- "$folder"/host/*.deb; else set -- --disablerepo='*' "$folder"/host/*.rpm; fi
  fi
  if command -v apt-get >/dev/null; then
    export DEBIAN_FRONTEND=noninteractive
    # After an interrupted installation, apt refuses to install anything else. It reports itself what these two could not do.
    dpkg --force-confold --configure --pending || true
    [ -n "${folder:-}" ] || apt-get -qq update || true
    apt-get -qq install --yes --no-remove --no-install-recommends -o DPkg::Lock::Timeout=300 -o DPkg::Options::=--force-confold "$@"
  elif command -v dnf >/dev/null; then
    if [ "$1" = containerd ]; then
      offered=$(dnf --quiet --assumeyes repoquery --queryformat '%{name}\n' containerd containerd.io) || return
      [ -n "$offered" ] || add_containerd_source || return
      shift
      if printf '%s\n' "$offered" | grep -qx containerd; then set -- containerd "$@"; else set -- containerd.io "$@"; fi
    fi
    dnf --quiet --assumeyes install "$@"
  else
    echo "the host has neither apt nor dnf: install $* yourself"
    return 1
  fi
}

# The output is collected first, so that a dropped connection can't interrupt the package manager.
# apt does not wait for the locks of its lists and its cache, which the daily update of a new machine holds.
end=$(($(date +%s) + 600)) code=0
until printed=$(install_packages "$@" 2>&1); do
  if [ "$(date +%s)" -gt $end ] || ! printf %s "$printed" | grep -q 'Could not get lock'; then
    printf '%s\n' "$printed" >&2
    code=1
    break
  fi
  sleep 3
done

# Network plugins install themselves in /opt/cni/bin, and expect the standard plugins there.
mkdir -p /opt/cni/bin
for plugin in /usr/lib/cni/* /usr/libexec/cni/*; do
  [ ! -f "$plugin" ] || [ -e "/opt/cni/bin/${plugin##*/}" ] || install "$plugin" /opt/cni/bin/
done
exit $code
