#!/usr/bin/env bash
# Packs cpctl as a .NET tool for workstations: cpctl.VERSION.nupkg in a folder.
#   pack-tool.sh TARGET_DIR NOTICES_FILE [PROPERTY=VALUE…]
set -euo pipefail
[ $# -ge 2 ] || { echo "usage: pack-tool.sh TARGET_DIR NOTICES_FILE [PROPERTY=VALUE…]" >&2; exit 2; }
target=$1 notices=$2
shift 2
here=$(dirname "$(readlink -f "$0")")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
"$here/compile.sh" pack "$here/../../cli/Cpctl.Cli.csproj" -c Release -o "$work" -p:PublishAot=false -p:PackAsTool=true \
  -p:PackageLicenseExpression=Apache-2.0 -p:ContinuousIntegrationBuild=true -p:DebugType=none -p:RunAnalyzers=false "${@/#/-p:}"

# NuGet writes the time and random names into a package. Without them, another build of the commit gives the same bytes.
mkdir -p "$target"
python3 - "$work"/*.nupkg "$target" "$notices" <<'PYTHON'
import pathlib, sys, zipfile

packed, target, notices = map(pathlib.Path, sys.argv[1:])
with zipfile.ZipFile(packed) as source, zipfile.ZipFile(target / packed.name, "w") as package:
    files = {name: source.read(name) for name in source.namelist() if not name.startswith(("_rels/", "package/", "["))}
    files["THIRD-PARTY-NOTICES"] = notices.read_bytes()
    for name in sorted(files):
        entry = zipfile.ZipInfo(name)
        entry.external_attr = 0o100644 << 16
        package.writestr(entry, files[name], zipfile.ZIP_DEFLATED)
PYTHON
