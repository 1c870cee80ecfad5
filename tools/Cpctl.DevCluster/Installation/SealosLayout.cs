using System.Text.Json.Nodes;
using Cpctl.DevCluster.Nodes;

namespace Cpctl.DevCluster.Installation;

/// <summary>
/// The defaults of sealos: an endpoint in /etc/hosts, an audit log, metrics on every address, and a kubelet with hooks and its own socket
/// for images. A link to containerd's socket stands in for image-cri-shim, and exists only while the unit's hooks are in force.
/// </summary>
internal sealed class SealosLayout : InstallerLayout
{
    private const string Machine = """
        mkdir -p /etc/kubernetes /var/log/kubernetes
        echo '{"apiVersion": "audit.k8s.io/v1", "kind": "Policy", "rules": [{"level": "Metadata", "verbs": ["create"]}]}' \
          > /etc/kubernetes/audit-policy.yml
        printf '#!/bin/sh\nln -sf /run/containerd/containerd.sock /run/image-cri-shim.sock\n' > /usr/bin/kubelet-pre-start.sh
        printf '#!/bin/sh\nrm -f /run/image-cri-shim.sock\n' > /usr/bin/kubelet-post-stop.sh
        chmod +x /usr/bin/kubelet-*.sh
        systemctl disable --now kubelet
        mv /lib/systemd/system/kubelet.service* /etc/systemd/system; rm /etc/default/kubelet
        cd /etc/systemd/system
        sed -i 's,^ExecStart=.*,&\nExecStartPre=/usr/bin/kubelet-pre-start.sh\nExecStopPost=/usr/bin/kubelet-post-stop.sh,' kubelet.service
        echo 'Environment="KUBELET_EXTRA_ARGS=--runtime-request-timeout=15m --image-service-endpoint=unix:///var/run/image-cri-shim.sock"' \
          >> kubelet.service.d/10-kubeadm.conf
        systemctl daemon-reload; systemctl enable kubelet
        """;

    public override string EndpointName => "apiserver.cluster.local";

    public override Task PrepareAsync(Toolchain toolchain, Node[] controlPlane, Node[] workers, CancellationToken cancellationToken) =>
        Task.WhenAll(controlPlane.Concat(workers).Select(node => RunAsync(node, Machine, cancellationToken)));

    public override void Change(JsonObject configuration, Node[] controlPlane)
    {
        const string Time = """{"name": "localtime", "hostPath": "/etc/localtime", "mountPath": "/etc/localtime", "readOnly": true}""";
        configuration["etcd"]!["local"]!["extraArgs"] = new JsonObject { ["listen-metrics-urls"] = "http://0.0.0.0:2381" };
        Set(
            configuration,
            $$"""
            {
              "apiServer": {
                "certSANs": ["127.0.0.1", "10.103.97.2", {{NamesOf(controlPlane)}}],
                "extraArgs": {
                  "audit-policy-file": "/etc/kubernetes/audit-policy.yml", "audit-log-path": "/var/log/kubernetes/audit.log",
                  "audit-log-format": "json", "audit-log-maxage": "7", "audit-log-maxbackup": "10", "audit-log-maxsize": "100",
                  "enable-aggregator-routing": "true"
                },
                "extraVolumes": [
                  {"name": "audit", "hostPath": "/etc/kubernetes", "mountPath": "/etc/kubernetes", "pathType": "DirectoryOrCreate"},
                  {"name": "audit-log", "hostPath": "/var/log/kubernetes", "mountPath": "/var/log/kubernetes"},
                  {{Time}}
                ]
              },
              "controllerManager": {
                "extraArgs": {"bind-address": "0.0.0.0", "cluster-signing-duration": "876000h"},
                "extraVolumes": [{{Time}}]
              },
              "scheduler": {"extraArgs": {"bind-address": "0.0.0.0"}, "extraVolumes": [{{Time}}]}
            }
            """
        );
    }
}
