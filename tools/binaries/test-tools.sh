#!/usr/bin/env bash
# Makes sure that the programs which tests run on this machine itself are there: network namespaces, nft and somebody who listens on a port, age,
# which opens our backups without us, the tools that make and check packages, an S3 store, a registry and Ignition's validator.
#   test-tools.sh
set -euo pipefail
here=$(dirname "$(readlink -f "$0")")
# shellcheck source=debian-packages.sh
. "$here/debian-packages.sh"
"$here/../s3/s3-server.sh" --prepare
"$here/docker-registry.sh" --prepare
"$here/ignition-validate.sh" --prepare
need_tools nft:nftables ip:iproute2 unshare:util-linux python3 openssl age zstd readelf:binutils rpmbuild:rpm minisign shellcheck ssh:openssh-client
need_tools /usr/bin/jsonschema:python3-jsonschema chromium tmux /usr/lib/cni/ptp:containernetworking-plugins iptables-nft:iptables
