#!/usr/bin/env bash
# The last step of a node's image: the files of this folder, and what tells one system from another.
#   CONTAINERD_CONFIG   "packaged" keeps the file of containerd's package; "edited" is the file that docs/install.md suggests
#   FIREWALL            "on" drops what docs/ports.md does not list
set -euo pipefail
cd "$(dirname "$0")"

install -D -m 644 systemd.conf /etc/systemd/system.conf.d/node.conf
install -D -m 644 journald.conf /etc/systemd/journald.conf.d/node.conf
install -D -m 755 -t /usr/local/sbin power-on pod-bridge
install -D -m 644 -t /lib/systemd/system pod-bridge.path pod-bridge.service
install -D -m 644 kubelet.service /lib/systemd/system/kubelet.service
install -D -m 644 10-kubeadm.conf /lib/systemd/system/kubelet.service.d/10-kubeadm.conf
echo 'KUBELET_EXTRA_ARGS=' > /etc/default/kubelet

# Packages of a later suite, where the system has any.
find . -name '*.deb' -exec dpkg --install {} +

if [ "${CONTAINERD_CONFIG:?}" = edited ]; then
  install -m 644 containerd.toml /etc/containerd/config.toml
else
  # The one change that a container needs: it lacks CAP_SYS_RESOURCE.
  sed -i '/^ *\[plugins."io.containerd.grpc.v1.cri"\]$/a\    restrict_oom_score_adj = true' /etc/containerd/config.toml
  grep -q restrict_oom_score_adj /etc/containerd/config.toml
fi

if [ "${FIREWALL:-}" = on ]; then
  install -m 755 nftables.conf /etc/nftables.conf
  systemctl enable nftables.service
fi

systemctl set-default multi-user.target
systemctl enable containerd.service kubelet.service pod-bridge.path
grep -v '^#' unneeded-units | xargs systemctl mask
# Programs that make units of disks, terminals and old scripts when systemd starts have nothing to find.
mkdir -p /etc/systemd/system-generators
for generator in /lib/systemd/system-generators/*; do ln -s /dev/null "/etc/systemd/system-generators/${generator##*/}"; done
# The machine's identity is made by power-on.
: > /etc/machine-id
