# shellcheck shell=sh
# Stores a file, which appears only when its checksum is right.
#   receive.sh PATH MODE SHA256   from standard input
#   receive.sh PATH MODE '' URL   from a server that has the checksum at URL.sha256
mkdir -p "$(dirname "$1")"
partial=$(mktemp "$1.XXXXXX")
trap 'rm -f "$partial"' EXIT
trap 'exit 1' HUP PIPE TERM
expected=$3
if [ -n "$expected" ]; then
  cat >"$partial"
else
  fetch() { curl --fail --silent --show-error --location --retry 3 --connect-timeout 10 --speed-limit 1024 --speed-time 60 "$@"; }
  expected=$(fetch --url "$4.sha256")
  fetch --output "$partial" --url "$4"
fi
if [ "$(sha256sum <"$partial" | cut -c1-64)" != "$(printf %.64s "$expected")" ]; then
  echo "the checksum of $1 is wrong" >&2
  exit 1
fi
chmod "$2" "$partial"
sync "$partial"
mv "$partial" "$1"
