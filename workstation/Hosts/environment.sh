# shellcheck shell=sh
# Prints what `cpctl config init --hosts` needs to know of a host, as NAME=VALUE lines. Changes nothing, and sends no packet.
say() { printf '%s=%s\n' "$1" "$(printf %s "$2" | tr '\n' ' ')"; }

# Only on these interfaces do neighbours find an address that moves. Tunnels such as WireGuard are left out.
links=$(ip -o link show up | sed -n '/NOARP/d; s/^[0-9]*: \([^:@]*\).*BROADCAST.*/\1/p')
say links "$(for link in $links; do ip -o address show dev "$link"; done | sed -n 's/.* inet6\{0,1\} \([^ ]*\).*/\1/p')"
say routes "$(ip -4 route || true; ip -6 route || true)"
say neighbours "$(ip neighbour | cut -d ' ' -f 1)"
say kubelet "$(kubelet --version 2>/dev/null || true)"

# These data sources of cloud-init are for one's own machines and hypervisors. Without cloud-init, systemd knows two clouds.
if [ -e /run/cloud-init/cloud-id ]; then
  say cloud "$(grep -Evx 'none|nocloud|lxd|maas|ovf|vmware' /run/cloud-init/cloud-id || true)"
else
  say cloud "$(systemd-detect-virt 2>/dev/null | grep -Ex 'amazon|google' || true)"
fi
