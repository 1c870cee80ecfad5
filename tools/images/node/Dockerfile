# A node of the development cluster: what a small Debian server has, with systemd, plus containerd and the units that Kubernetes' packages bring.
# kubelet and the other release binaries are mounted from the caches (/opt/kubernetes, /opt/etcd) and cpctl is copied in, so this image rarely changes.
# keepalived runs only where `tools/dev bench endpoint` configures it.
FROM debian:bookworm-slim
RUN apt-get -qq update \
 && DEBIAN_FRONTEND=noninteractive apt-get -qq install -y --no-install-recommends \
      ca-certificates conntrack containerd containernetworking-plugins curl dbus e2fsprogs ethtool iproute2 iptables \
      iputils-ping jq keepalived kmod libssl3 mount nftables openssl procps psmisc runc socat systemd systemd-sysv tzdata util-linux \
 && rm -rf /var/lib/apt/lists/* /var/cache/apt/archives/*.deb \
 && mkdir -p /opt/cni /var/log/journal /var/log/tests && ln -s /usr/lib/cni /opt/cni/bin \
 && for b in kubelet kubectl kubeadm; do ln -s /opt/kubernetes/$b /usr/bin/$b; done \
 && for b in etcdctl etcdutl; do ln -s /opt/etcd/$b /usr/bin/$b; done
COPY containerd.toml /etc/containerd/config.toml
COPY systemd.conf /etc/systemd/system.conf.d/node.conf
COPY journald.conf /etc/systemd/journald.conf.d/node.conf
COPY kubelet.service /lib/systemd/system/kubelet.service
COPY 10-kubeadm.conf /lib/systemd/system/kubelet.service.d/10-kubeadm.conf
COPY power-on /usr/local/sbin/power-on
COPY unneeded-units /tmp/unneeded-units
# Programs that make units of disks, terminals and old scripts when systemd starts have nothing to find. The machine's identity is made by power-on.
RUN systemctl set-default multi-user.target && systemctl enable containerd.service \
 && grep -v '^#' /tmp/unneeded-units | xargs systemctl mask && rm /tmp/unneeded-units \
 && mkdir /etc/systemd/system-generators \
 && for g in /lib/systemd/system-generators/*; do ln -s /dev/null "/etc/systemd/system-generators/${g##*/}"; done \
 && : > /etc/machine-id
STOPSIGNAL SIGRTMIN+3
ENTRYPOINT ["/usr/local/sbin/power-on"]
