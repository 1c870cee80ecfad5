# A node for the tests of `cpctl apply`: with sshd, and the user admin who may use sudo. Each machine makes its own host key.
# /srv/packages is a package source with containerd, nftables, Docker, ufw and firewalld, because nodes have no internet access.
ARG NODE_IMAGE
FROM ${NODE_IMAGE}
RUN apt-get -qq update \
 && DEBIAN_FRONTEND=noninteractive apt-get -qq install -y --no-install-recommends apt-utils openssh-server sudo \
 && mkdir /srv/packages && cd /srv/packages \
 && apt-get -qq download containerd containernetworking-plugins nftables runc \
 && apt-get -qq install -y --download-only --no-install-recommends docker.io firewalld ufw && mv /var/cache/apt/archives/*.deb . \
 && apt-ftparchive packages . > Packages \
 && rm -rf /var/lib/apt/lists/* /etc/apt/sources.list.d/* /etc/ssh/ssh_host_* \
 && echo 'deb [trusted=yes] file:/srv/packages ./' > /etc/apt/sources.list \
 && useradd --create-home --password '*' admin \
 && echo 'admin ALL=(ALL) NOPASSWD: ALL' > /etc/sudoers.d/admin \
 && systemctl unmask systemd-user-sessions.service \
 && systemctl disable ssh.service
