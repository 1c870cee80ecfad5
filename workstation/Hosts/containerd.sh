# shellcheck shell=sh
# Gives containerd a configuration and starts it: containerd.sh CONFIGURATION
config=/etc/containerd/config.toml
mkdir -p /etc/containerd
[ ! -e $config ] || [ -e $config.before-cpctl ] || cp -p $config $config.before-cpctl
printf %s "$1" >$config.new
# Until containerd has restarted, survey.sh must not take the new file for the running setting.
touch /run/cpctl-containerd-pending
mv $config.new $config
systemctl --quiet enable containerd
systemctl restart containerd
rm /run/cpctl-containerd-pending
