# shellcheck shell=sh
# Gives containerd a configuration and starts it: containerd.sh CONFIGURATION
config=/etc/containerd/config.toml
mkdir -p /etc/containerd /opt/cni/bin

# Network plugins install themselves in /opt/cni/bin, and expect the standard plugins there.
for plugin in /usr/lib/cni/* /usr/libexec/cni/*; do
  [ ! -f "$plugin" ] || [ -e "/opt/cni/bin/${plugin##*/}" ] || install "$plugin" /opt/cni/bin/
done

[ ! -e $config ] || [ -e $config.before-cpctl ] || cp -p $config $config.before-cpctl
printf %s "$1" >$config.new
mv $config.new $config
systemctl --quiet enable containerd
systemctl restart containerd
