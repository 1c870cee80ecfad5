#!/usr/bin/env bash
# Publishes cpctl as a native program into a folder, which appears at once, when complete.
#   publish-cpctl.sh TARGET_DIR [ARCHITECTURE [PROPERTY=VALUE…]]
# ARCHITECTURE is Debian's name of one, this machine's when it is left out; PROPERTY is one of MSBuild.
# Publishing happens beside the developer's own build output, one at a time: it needs both cores and 2 GB.
set -euo pipefail
[ $# -ge 1 ] || { echo "usage: publish-cpctl.sh TARGET_DIR [ARCHITECTURE [PROPERTY=VALUE…]]" >&2; exit 2; }
target=$1
host=$(dpkg --print-architecture)
architecture=${2:-$host}
shift $(($# < 2 ? $# : 2))
case $architecture in
  amd64) runtime=linux-x64 triple=x86_64-linux-gnu ;;
  arm64) runtime=linux-arm64 triple=aarch64-linux-gnu ;;
  *) echo "cpctl is not published for $architecture: amd64 and arm64 are known" >&2; exit 2 ;;
esac
here=$(dirname "$(readlink -f "$0")")
root=$(readlink -f "$here/../..")
mkdir -p "$(dirname "$target")"
exec 9> "$(dirname "$target")/.publish.lock"
flock 9
[ -x "$target/cpctl" ] && exit 0
# shellcheck source=debian-packages.sh
. "$here/debian-packages.sh"
need_tools gcc objcopy:binutils
[ -e /usr/include/zlib.h ] || { DEBIAN_FRONTEND=noninteractive apt-get -o DPkg::Lock::Timeout=600 -qq install -y --no-install-recommends zlib1g-dev >/dev/null; }

work=$(mktemp -d "$target.publish.XXXXXX")
trap 'rm -rf "$work"' EXIT
# Another checkout of the same commit gives the same program: source paths are mapped, and there are no symbols for debuggers, which name the checkout.
# Analyzers have their say when developers build.
properties=(-p:ContinuousIntegrationBuild=true -p:DebugType=none -p:RunAnalyzers=false "${@/#/-p:}")
strip=strip
if [ "$architecture" != "$host" ]; then
  need_tools "$triple-gcc:gcc-${triple/_/-}" "$triple-objcopy:binutils-${triple/_/-}"
  [ -e "/usr/$triple/lib/crti.o" ] ||
    DEBIAN_FRONTEND=noninteractive apt-get -qq install -y --no-install-recommends "libc6-dev-$architecture-cross" >/dev/null
  # The SDK names the target as clang wants it; a cross gcc is made for one target and refuses the option.
  printf '%s\n' '#!/usr/bin/env bash' 'for argument; do' '  shift' '  case $argument in --target=*) ;; *) set -- "$@" "$argument" ;; esac' 'done' \
    "exec $triple-gcc \"\$@\"" > "$work/linker"
  chmod +x "$work/linker"
  strip=$triple-strip
  properties+=("-p:CppCompilerAndLinker=$work/linker" "-p:ObjCopyName=$triple-objcopy")
fi
"$here/compile.sh" publish "$root/cli/Cpctl.Cli.csproj" -c Release -r "$runtime" "${properties[@]}" -o "$work/out" 9>&-
mkdir "$work/bin"
"$strip" --strip-unneeded -o "$work/bin/cpctl" "$work/out/cpctl"
# What was restored for it: a release tells what is in the program.
cp "$root/cli/obj/project.assets.json" "$work/bin/"
rm -rf "$target"
mv "$work/bin" "$target"
# Keep the newest few: every change of a source makes one. Only what was published goes: other folders beside it are not ours.
ls -1t "$(dirname "$target")"/*/cpctl | tail -n +21 | while read -r old; do
  rm -f "$old" "$(dirname "$old")/project.assets.json"
  rmdir --ignore-fail-on-non-empty "$(dirname "$old")"
done
