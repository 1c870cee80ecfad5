# Sourced. Reads any Debian suite of the machine's own mirror without touching its apt configuration.

# Sources of this machine's apt configuration, the first whose address ends like this one: /debian is the main archive, /debian-security the other.
debian_source() {
  { sed -n 's/^URIs:[[:space:]]*\([^[:space:]]*\).*/\1/p' /etc/apt/sources.list.d/*.sources 2>/dev/null
    sed -n 's/^deb[[:space:]]\(\[[^]]*\][[:space:]]*\)\?\([^[:space:]]*\).*/\2/p' /etc/apt/sources.list /etc/apt/sources.list.d/*.list 2>/dev/null
    true # a file that isn't there is no failure
  } | grep -E "$1/?\$" | head -1 | sed 's#/*$##'
}

# The mirror of the main archive.
debian_mirror() { debian_source /debian; }

# apt_private SUITE [ARCHITECTURE]: sets APT_OPTS, which give apt-get a private state with only that suite of that mirror. For an architecture, this machine's
# own or another, the suite's security updates come too, where the machine has a source of them. The state belongs to this shell until it ends: several
# scripts fetch at the same time, and apt-get does not wait for another one. So it is called in subshells only.
apt_private() {
  local suite=$1 architecture=${2:-} mirror security state
  mirror=$(debian_mirror)
  [ -n "$mirror" ] || { echo "no Debian mirror in the apt configuration of this machine" >&2; return 1; }
  state="${XDG_CACHE_HOME:-$HOME/.cache}/cpctl/apt/$suite${architecture:+-$architecture}"
  mkdir -p "$state"/{lists/partial,archives/partial,etc}
  exec {APT_LOCK}> "$state/.lock"
  flock -w 600 "$APT_LOCK" || { echo "another script holds $state/.lock for ten minutes" >&2; return 1; }
  local keyring=/usr/share/keyrings/debian-archive-keyring.gpg
  printf 'deb [signed-by=%s] %s %s main\n' "$keyring" "$mirror" "$suite" > "$state/etc/sources.list"
  security=${architecture:+$(debian_source /debian-security)}
  [ -z "$security" ] || printf 'deb [signed-by=%s] %s %s-security main\n' "$keyring" "$security" "$suite" >> "$state/etc/sources.list"
  # What this machine has installed says nothing: a security update would be the candidate, which the suite itself doesn't have.
  : > "$state/status"
  APT_OPTS=(-o "Dir::Etc::SourceList=$state/etc/sources.list" -o Dir::Etc::SourceParts=/dev/null
    -o "Dir::State::status=$state/status" -o "Dir::State::Lists=$state/lists" -o "Dir::Cache::Archives=$state/archives" -o "Dir::Cache::pkgcache=" -o "Dir::Cache::srcpkgcache="
    -o APT::Sandbox::User=root -o Acquire::Retries=3 -o Acquire::Languages=none)
  [ -z "$architecture" ] || APT_OPTS+=(-o "APT::Architecture=$architecture" -o "APT::Architectures::=$architecture")
  apt-get "${APT_OPTS[@]}" -qq update
}

# fetch_debs SUITE[/ARCHITECTURE] DIR PACKAGE…: downloads exactly these packages, no dependencies.
fetch_debs() (
  local suite=$1 dir=$2
  shift 2
  case $suite in
    */*) apt_private "${suite%/*}" "${suite#*/}" ;;
    *) apt_private "$suite" ;;
  esac
  mkdir -p "$dir"
  cd "$dir"
  apt-get "${APT_OPTS[@]}" -qq download "$@"
)

# run_unpacked PACKAGE PROGRAM [--prepare | ARGUMENT…]: replaces the shell by a program of /usr/bin from a package that is unpacked, not installed.
run_unpacked() {
  local package=$1 name=$2 cache="${XDG_CACHE_HOME:-$HOME/.cache}/cpctl"
  shift 2
  if [ ! -x "$cache/$name" ]; then
    mkdir -p "$cache"
    (
      work=$(mktemp -d "$cache/$name.XXXXXX")
      trap 'rm -rf "$work"' EXIT
      fetch_debs "$(sed -n 's/^VERSION_CODENAME=//p' /etc/os-release)" "$work" "$package"
      dpkg-deb -x "$work"/*.deb "$work/root"
      mv "$work/root/usr/bin/$name" "$cache/$name"
    )
  fi
  [ "${1:-}" != --prepare ] || exit 0
  exec "$cache/$name" "$@"
}

# need_tools TOOL[:PACKAGE]…: installs what is not on PATH.
need_tools() {
  local spec missing=()
  for spec in "$@"; do
    command -v "${spec%%:*}" >/dev/null || missing+=("${spec##*:}")
  done
  [ ${#missing[@]} -eq 0 ] && return 0
  echo "installing from Debian: ${missing[*]}"
  apt-get -qq update >/dev/null 2>&1 || true
  DEBIAN_FRONTEND=noninteractive apt-get -o DPkg::Lock::Timeout=600 -qq install -y --no-install-recommends "${missing[@]}" >/dev/null
}
