# shellcheck shell=sh
# Prints what cpctl needs to know of a host, as NAME=VALUE lines. Changes nothing, and needs no cpctl on the host.
# $1 is "worker" if the file calls the host one. $2 and $3 are cpctl-file and cpctl of the last survey, which spare reading cpctl again.
has() { command -v "$1" >/dev/null; }
newline='
'
say() {
  case $2 in *"$newline"*) set -- "$1" "$(printf %s "$2" | tr -d '\n')" ;; esac
  printf '%s=%s\n' "$1" "$2"
}

say time "$(date +%s)"
say machine "$(cat /etc/machine-id 2>/dev/null || true)"
say hostname "$(uname -n)"
say architecture "$(uname -m)"
[ ! -d /run/systemd/system ] || say systemd yes

# These are lookups in the routing table, for addresses that are reserved for documentation. No packet is sent.
route=$(ip -o route get 203.0.113.1 2>/dev/null || ip -o route get 2001:db8::1 2>/dev/null || true)
say address "$(printf %s "$route" | sed -n 's/.* src \([^ ]*\).*/\1/p')"
lasting=$(ip -o address show scope global 2>/dev/null | grep -Ev 'temporary|deprecated|tentative' || true)
say addresses "$(printf '%s\n' "$lasting" | sed -n 's/.* inet6* \([^ /]*\).*/\1/p' | tr '\n' ' ')"
say login-address "$(printf %s "${SSH_CONNECTION-}" | cut -d ' ' -f 3)"

for program in containerd runc crun kubelet nft curl; do
  ! has $program || say "has-$program" yes
done
if grep -qs '^ENABLED=yes' /etc/ufw/ufw.conf || systemctl -q is-active firewalld 2>/dev/null; then say firewall yes; fi
own=/usr/local/bin/kubelet
[ "$(command -v kubelet)" != $own ] || [ -L $own ] || say own-kubelet "$($own --version 2>/dev/null || true)"
has_plugins() { for plugin; do [ -x "/opt/cni/bin/$plugin" ] || return 1; done; }
! has_plugins bridge ptp host-local loopback portmap || say has-cni-plugins yes
if [ -s /etc/ssl/certs/ca-certificates.crt ] || [ -s /etc/pki/tls/certs/ca-bundle.crt ]; then say has-ca-certificates yes; fi
# openssl uses the processor's SHA instructions, and is five times as fast as Debian's sha256sum.
checksum() { openssl dgst -sha256 -r <"$1" 2>/dev/null || sha256sum <"$1"; }
if has cpctl; then
  file=$(stat -Lc '%d %i %s %z' "$(command -v cpctl)" 2>/dev/null || true)
  say cpctl-file "$file"
  if [ -n "$file" ] && [ "$file" = "${2-}" ]; then say cpctl "$3"; else say cpctl "$(checksum "$(command -v cpctl)" | cut -c1-64)"; fi
fi
runtime=containerd
[ ! -e /run/crio/crio.sock ] || runtime=crio
say runtime $runtime
[ ! -e /run/containerd/containerd.sock ] || say containerd-runs yes

# sudo drops the proxy variables of the login, so the file that sets them is read first.
written() { sed -n "s/^[[:space:]]*\(export \)\{0,1\}$1=//p" /etc/environment 2>/dev/null | tail -n 1 | tr -d "\"'\r"; echo; }
variable() { { written "$1"; written "$2"; printenv "$1" "$2" || true; } | sed -n '/./{p;q;}'; }
say http-proxy "$(variable HTTP_PROXY http_proxy)"
say https-proxy "$(variable HTTPS_PROXY https_proxy)"
say no-proxy "$(variable NO_PROXY no_proxy)"
drop_in=/etc/systemd/system/$runtime.service.d/zz-cpctl-proxy.conf
[ ! -e $drop_in ] || say proxy-drop-in "$(sha256sum <$drop_in | cut -c1-64)"
[ ! -e /run/cpctl-proxy-pending ] || say proxy-drop-in pending

if [ -d /run/systemd/system ] && [ ! -e /var/lib/cpctl/node.json ]; then
  ! systemctl show --property=Environment $runtime | grep -qi '_proxy=' || say runtime-has-proxy yes

  # Until its first boot is over, a host may change its name, its addresses and its package sources.
  if systemctl is-system-running | grep -Eq '^(initializing|starting)$' || cloud-init status 2>/dev/null | grep -q '^status: running'; then
    say booting yes
  fi
fi

[ ! -e /var/lib/cpctl/node.json ] || say node "$(cat /var/lib/cpctl/node.json)"
[ ! -e /etc/kubernetes/kubelet.conf ] || say kubelet-configured yes
for command in bootstrap join; do
  journal=/var/lib/cpctl/journal/$command.jsonl
  [ -s $journal ] || continue
  if grep -q '"phase":"done","state":"done"' $journal; then say finished yes; else say begun $command; fi
done

etcd=/var/lib/etcd
lacks() { for path; do [ ! -e "$path" ] || return 1; done; }
mounts() { grep -Eqs "^[[:space:]]*[^#[:space:]]+[[:space:]]+$etcd/?[[:space:]]" "$1"; }
is_unmounted() {
  if [ -L $etcd ]; then lacks $etcd; else
    { mounts /etc/fstab || [ -e /etc/systemd/system/var-lib-etcd.mount ]; } && ! mounts /proc/self/mounts
  fi
}

# A reset archives its marker after everything but node.json. The signers and revisions are beside node.json, so unlike the keys and
# etcd's data they can't be missing only because a disk is not mounted.
if [ -e /var/lib/cpctl/left ] || lacks /etc/kubernetes/pki $etcd/member /var/lib/cpctl/signers /var/lib/cpctl/revisions; then
  say left yes
elif lacks $etcd/member && is_unmounted; then
  say etcd-unmounted yes
fi

encoded() { [ ! -r "/etc/kubernetes/pki/$2" ] || say "$1" "$(base64 <"/etc/kubernetes/pki/$2")"; }
encoded authorities ca.crt

# A worker of the file that has been promoted proves it with its agent's identity.
if [ "${1-}" = worker ] && grep -qs '"role": *"control-plane"' /var/lib/cpctl/node.json; then
  encoded agent-certificate agent.crt
  encoded agent-key agent.key
fi

# containerd's configuration may be replaced only if nobody has edited it.
config=/etc/containerd/config.toml
if [ ! -e $config ] || grep -q '^# Written by cpctl apply' $config; then
  say containerd-config "$(cat $config 2>/dev/null | sha256sum | cut -c1-64)"
  [ ! -e /run/cpctl-containerd-pending ] || say containerd-config pending
elif has dpkg-query && dpkg-query --show --showformat='${Conffiles}\n' 'containerd*' 2>/dev/null | grep -q "$config $(md5sum <$config | cut -c1-32)"; then
  say containerd-config packaged
elif has rpm && rpm --query --file $config >/dev/null 2>&1 && ! rpm --verify --file $config | grep -q "5.* $config"; then
  say containerd-config packaged
fi

# Bit 24 is CAP_SYS_RESOURCE, which a host that is itself a container may lack.
[ $((0x$(sed -n 's/^CapBnd:\t*//p' /proc/self/status) >> 24 & 1)) = 1 ] || say restricted yes
