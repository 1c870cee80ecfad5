#!/usr/bin/env bash
# Puts the programs of a release of Kubernetes, CoreDNS, Helm or actionlint into a folder, which appears at once, when complete.
#   fetch-release.sh kubernetes|coredns|helm|actionlint VERSION TARGET_DIR
# VERSION is like v1.34.3; for Kubernetes, v1.34 is the newest patch release that the source has.
# The source is conda-forge when micromamba is on PATH, else the project's own downloads, checked against their SHA-256.
# KUBE_RELEASE_URL and COREDNS_RELEASE_URL name a mirror of those downloads, which is then used in any case.
set -euo pipefail
[ $# -eq 3 ] || { echo "usage: fetch-release.sh kubernetes|coredns|helm|actionlint VERSION TARGET_DIR" >&2; exit 2; }
project=$1 version=$2 target=$3
here=$(dirname "$(readlink -f "$0")")
# shellcheck source=/dev/null
. "$here/debian-packages.sh"
architecture=$(dpkg --print-architecture)

case $project in
  kubernetes)
    programs=(kube-apiserver kube-controller-manager kube-scheduler kube-proxy kubelet kubectl kubeadm)
    # Not every patch release has a package of kubectl.
    packages=("kubernetes-server=${version#v}" "kubernetes-node=${version#v}" "kubernetes-client=$(cut -d . -f 1,2 <<< "${version#v}")")
    mirror=${KUBE_RELEASE_URL:-}
    ;;
  coredns) programs=(coredns) packages=("coredns=${version#v}") mirror=${COREDNS_RELEASE_URL:-} ;;
  helm) programs=(helm) packages=("kubernetes-helm=${version#v}") mirror= ;;
  actionlint) programs=(actionlint) packages=("actionlint=${version#v}") mirror= ;;
  *) echo "fetch-release.sh knows kubernetes, coredns, helm and actionlint, not $project" >&2; exit 2 ;;
esac

fail() { echo "$project $version: $1" >&2; exit 1; }

from_conda_forge() {
  # A package cache inside the work folder goes away with it: the programs are kept once.
  CONDA_PKGS_DIRS="$work/packages" micromamba create -q -y -p "$work/environment" --override-channels -c conda-forge "${packages[@]}" ||
    fail "conda-forge did not give it. 'micromamba search -c conda-forge ${packages[0]%=*}' lists the releases that it has."
  for program in "${programs[@]}"; do cp -L "$work/environment/bin/$program" "$work/bin/"; done
}

get() { curl --fail --silent --show-error --location --retry 2 --connect-timeout 20 "$@"; }

# download URL FILE
download() {
  local expected
  get -o "$2" "$1" || fail "$1 can't be downloaded. Check the version, or put micromamba on PATH to take it from conda-forge."
  expected=$(get "$1.sha256") || fail "$1.sha256 can't be downloaded, so the file can't be checked."
  [ "$(sha256sum < "$2" | cut -c 1-64)" = "${expected:0:64}" ] || fail "$1 does not have its published SHA-256. Nothing was kept; try again."
}

download_kubernetes() {
  local base=${mirror:-https://dl.k8s.io/release} release=$version
  if [[ $version != v*.*.* ]]; then
    release=$(get "$base/stable-${version#v}.txt") || fail "$base has no such minor version."
  fi
  for program in "${programs[@]}"; do download "$base/$release/bin/linux/$architecture/$program" "$work/bin/$program"; done
}

download_coredns() {
  download "${mirror:-https://github.com/coredns/coredns/releases/download}/$version/coredns_${version#v}_linux_$architecture.tgz" "$work/coredns.tgz"
  tar -xzf "$work/coredns.tgz" -C "$work/bin" coredns
}

download_helm() {
  download "https://get.helm.sh/helm-$version-linux-$architecture.tar.gz" "$work/helm.tgz"
  tar -xzf "$work/helm.tgz" -C "$work/bin" --strip-components 1 "linux-$architecture/helm"
}

download_actionlint() {
  local base=https://github.com/rhysd/actionlint/releases/download/$version/actionlint_${version#v} sum
  get -o "$work/actionlint.tgz" "${base}_linux_$architecture.tar.gz" || fail "it can't be downloaded. Put micromamba on PATH to take it from conda-forge."
  sum=$(sha256sum < "$work/actionlint.tgz" | cut -c 1-64)
  [[ $(get "${base}_checksums.txt") == *"$sum"* ]] || fail "the download does not have a published SHA-256. Nothing was kept; try again."
  tar -xzf "$work/actionlint.tgz" -C "$work/bin" actionlint
}

# A development cluster and tests may both want it: the second waits for the first.
mkdir -p "$(dirname "$target")"
exec 9> "$target.lock"
flock -w 900 9 || fail "another fetch-release.sh holds $target.lock for fifteen minutes."
[ -d "$target" ] && exit 0
work=$(mktemp -d "$target.fetch.XXXXXX")
trap 'rm -rf "$work"' EXIT
mkdir "$work/bin"

if [ -z "$mirror" ] && command -v micromamba > /dev/null; then
  from_conda_forge
else
  need_tools curl
  "download_$project"
fi
chmod 755 "$work/bin" "$work"/bin/*
mv "$work/bin" "$target"
