#!/usr/bin/env bash
# Records what a released commit offers and stores, as fixtures in a folder beside this script.
#   record.sh CHECKOUT
# CHECKOUT is a checkout of that commit in which `tools/dev up --nodes 1` has just made a new cluster. The script changes that cluster,
# and the fixtures contain its keys: take it down afterwards.
set -euo pipefail
export LC_ALL=C
checkout=$(readlink -f "$1")
here=$(dirname "$(readlink -f "$0")")
target=$here/$(git -C "$checkout" rev-parse --short=8 HEAD)
node() { "$checkout/tools/dev" exec cp1 -- "$@"; }

node bash -c "$(cat "$here/record-on-node.sh")" < /dev/null >&2
mkdir -p "$target"
node cat /recorded.tar.gz > "$target/test-keys-only.tar.gz"
{
  node cat /interface.txt
  git -C "$checkout" grep -h -E '^ +\w+ = [0-9]+,' -- '*/ExitCode.cs' | sed -E 's/ +(\w+) = ([0-9]+),/exit \2 \1/'
  # The tests of that commit compare both pages with its code.
  awk -F '`' '
    /^## Events$/ { events = 1 }
    /^## [A-Za-z]+$/ && !events { print "condition", substr($0, 4) }
    /^\| `[A-Z][A-Za-z]+` \|/ { print events ? "event" : "reason", $2 }' "$checkout/docs/conditions.md"
  awk -F ' *[|] *' '/^\| `(cpctl|process)_/ {
    gsub("`", "", $2); print "metric", $2, $3
    for (n = split($4, labels, ", "); n > 0; n--) print "label", $2, labels[n] }' "$checkout/docs/metrics.md"
} | sort -u > "$target/interface.txt"
