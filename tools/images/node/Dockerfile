# A node of the development cluster: what a small Debian server has, with systemd, plus containerd and the files that Kubernetes' packages bring.
# kubelet and the other release binaries are mounted from the caches (/opt/kubernetes, /opt/etcd) and cpctl comes as a package, so this image rarely changes.
# keepalived runs only where `tools/dev bench endpoint` configures it. NodeSystem.cs lists the arguments of each system.
ARG SUITE=bookworm
FROM debian:${SUITE}-slim
RUN apt-get -qq update \
 && DEBIAN_FRONTEND=noninteractive apt-get -qq install -y --no-install-recommends \
      ca-certificates conntrack containerd containernetworking-plugins curl dbus e2fsprogs ethtool iproute2 iptables \
      iputils-ping jq keepalived kmod mount nftables openssl procps psmisc runc socat systemd systemd-sysv tzdata util-linux \
 && rm -rf /var/lib/apt/lists/* /var/cache/apt/archives/*.deb \
 && mkdir -p /opt/cni /var/log/journal /var/log/tests && ln -s /usr/lib/cni /opt/cni/bin \
 && for b in kubelet kubectl kubeadm; do ln -s /opt/kubernetes/$b /usr/bin/$b; done \
 && for b in etcdctl etcdutl; do ln -s /opt/etcd/$b /usr/bin/$b; done
COPY . /tmp/node
ARG CONTAINERD_CONFIG
ARG FIREWALL
RUN bash /tmp/node/set-up.sh && rm -r /tmp/node
STOPSIGNAL SIGRTMIN+3
ENTRYPOINT ["/usr/local/sbin/power-on"]
