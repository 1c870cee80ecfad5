# shellcheck shell=sh
# Gives a container runtime its proxy variables: proxy.sh UNIT DROP-IN [gated].
# An empty drop-in removes them. Containers keep running.
drop_in=/etc/systemd/system/$1.service.d/zz-cpctl-proxy.conf
mkdir -p "${drop_in%/*}"
trap 'rm -f "$drop_in.new"' EXIT
(umask 077 && printf %s "$2" >"$drop_in.new")
# Until the runtime has restarted, survey.sh must not take the new file for the running setting.
change="touch /run/cpctl-proxy-pending
mv '$drop_in.new' '$drop_in'
[ -s '$drop_in' ] || rm '$drop_in'
systemctl daemon-reload
if systemctl --quiet is-active '$1'; then systemctl restart '$1'; fi
rm /run/cpctl-proxy-pending"
if [ "${3:-}" = gated ] && systemctl --quiet is-active "$1"; then
  cpctl for-workstation restart-runtime "$1" "$change"
else
  eval "$change"
fi
