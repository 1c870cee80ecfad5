#!/usr/bin/env bash
# Runs `dotnet` with runtime settings that suit MSBuild and the compilers. Tests and benchmarks must not inherit them.
#   compile.sh build|publish ARGUMENT…
set -euo pipefail
# Compilers allocate gigabytes of short-lived objects: collect every 256 MiB, and without threads that compete for two cores.
export DOTNET_gcServer=0 DOTNET_gcConcurrent=0 DOTNET_GCgen0size=0x10000000
exec dotnet "$@" -v q -nologo
