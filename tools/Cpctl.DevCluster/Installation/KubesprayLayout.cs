using System.Text.Json.Nodes;
using Cpctl.DevCluster.Nodes;

namespace Cpctl.DevCluster.Installation;

/// <summary>
/// Kubespray's defaults: etcd as a service, certificates in /etc/kubernetes/ssl, directories of the user kube, a kubelet unit that ignores
/// kubeadm's files, and the API on every node's localhost. On the workers, socat stands in for nginx.
/// </summary>
internal sealed class KubesprayLayout : InstallerLayout
{
    private const string Scheduler = "/etc/kubernetes/kubescheduler-config.yaml";

    private const string SchedulerFile = $$"""
        cat > {{Scheduler}} <<END
        apiVersion: kubescheduler.config.k8s.io/v1
        kind: KubeSchedulerConfiguration
        clientConnection: {kubeconfig: /etc/kubernetes/scheduler.conf}
        leaderElection: {leaseDuration: 15s, renewDeadline: 10s}
        END
        """;

    private const string LocalKubeProxy = """
        export KUBECONFIG=/etc/kubernetes/admin.conf
        kubectl -n kube-system get configmap kube-proxy -o yaml | sed 's|server: https://.*|server: https://127.0.0.1:6443|' |
          kubectl replace -f -
        kubectl -n kube-system delete pods -l k8s-app=kube-proxy
        """;

    public override async Task PrepareAsync(Toolchain toolchain, Node[] controlPlane, Node[] workers, CancellationToken cancellationToken)
    {
        // The control plane reserves more than the workers, and no two workers take the same number of pods.
        await Task.WhenAll([
            .. controlPlane.Select(node => RunAsync(node, $"{Machine(toolchain, 110, "256Mi")}\n{SchedulerFile}", cancellationToken)),
            .. workers.Select((node, index) => RunAsync(node, Machine(toolchain, 150 + index, "128Mi"), cancellationToken)),
        ]);
        string[] names = [.. Enumerable.Range(1, controlPlane.Length).Select(number => $"etcd{number}")];
        await HostEtcd.InstallAsync(controlPlane, names, "ETCD_SNAPSHOT_COUNT=100000", cancellationToken);
    }

    public override void Change(JsonObject configuration, Node[] controlPlane)
    {
        configuration["etcd"] = HostEtcd.External(controlPlane);
        configuration["networking"]!["serviceSubnet"] = "10.233.0.0/18";
        Set(
            configuration,
            $$"""
            {
              "clusterName": "cluster.local",
              "certificatesDir": "/etc/kubernetes/ssl",
              "apiServer": {
                "certSANs": ["localhost", "127.0.0.1", "lb-apiserver.kubernetes.local", {{NamesOf(controlPlane)}}],
                "extraArgs": {
                  "anonymous-auth": "True", "bind-address": "::", "endpoint-reconciler-type": "lease", "event-ttl": "1h0m0s",
                  "profiling": "False", "request-timeout": "1m0s", "service-account-lookup": "True",
                  "service-node-port-range": "30000-32767", "storage-backend": "etcd3"
                }
              },
              "controllerManager": {
                "extraArgs": {"bind-address": "::", "configure-cloud-routes": "false", "terminated-pod-gc-threshold": "12500"}
              },
              "scheduler": {
                "extraArgs": {"bind-address": "::", "config": "{{Scheduler}}"},
                "extraVolumes": [{"name": "settings", "hostPath": "{{Scheduler}}", "mountPath": "{{Scheduler}}", "readOnly": true}]
              }
            }
            """
        );
    }

    public override async Task FinishAsync(Node[] controlPlane, Node[] workers, CancellationToken cancellationToken)
    {
        await Task.WhenAll([
            .. controlPlane.Select(node => RunAsync(node, PointAt("127.0.0.1", "admin.conf kubelet.conf"), cancellationToken)),
            .. workers.Select((node, index) => RunAsync(node, Proxy(controlPlane[index % controlPlane.Length]), cancellationToken)),
        ]);
        if (workers.Length > 0)
            await RunAsync(controlPlane[0], LocalKubeProxy, cancellationToken);
    }

    private static string PointAt(string host, string files) =>
        $"cd /etc/kubernetes; sed -i 's|server: https://.*|server: https://{host}:6443|' {files}; systemctl restart kubelet";

    private static string Proxy(Node server) =>
        $"""
            cat > /etc/systemd/system/api-proxy.service <<END
            [Service]
            ExecStart=/usr/bin/socat TCP4-LISTEN:6443,bind=127.0.0.1,fork,reuseaddr TCP4:{server.Address}:6443
            Restart=always
            [Install]
            WantedBy=multi-user.target
            END
            systemctl daemon-reload; systemctl enable --now api-proxy
            {PointAt("localhost", "kubelet.conf")}
            """;

    private static string Machine(Toolchain toolchain, int pods, string reserved)
    {
        var ofContainer = KubeletSettings.For(toolchain.Kubernetes.Version).Select(one => $"{one.Key}: {one.Value!.ToJsonString()}");
        return $$"""
            useradd --system kube
            install -d -o kube /etc/kubernetes /etc/kubernetes/manifests
            mkdir /etc/kubernetes/ssl; ln -s /etc/kubernetes/ssl /etc/kubernetes/pki
            systemctl disable --now kubelet
            rm -r /lib/systemd/system/kubelet.service* /etc/default/kubelet; mv /usr/bin/kubelet /usr/local/bin
            cat > /etc/kubernetes/kubelet-config.yaml <<END
            apiVersion: kubelet.config.k8s.io/v1beta1
            kind: KubeletConfiguration
            address: $ip
            authentication: {anonymous: {enabled: false}, webhook: {enabled: true}, x509: {clientCAFile: /etc/kubernetes/ssl/ca.crt} }
            authorization: {mode: Webhook}
            cgroupDriver: systemd
            clusterDNS: [169.254.25.10]
            clusterDomain: cluster.local
            containerLogMaxFiles: 5
            eventRecordQPS: 50
            healthzBindAddress: 127.0.0.1
            healthzPort: 10248
            kubeReserved: {cpu: 50m, memory: {{reserved}} }
            maxPods: {{pods}}
            nodeStatusUpdateFrequency: 10s
            podPidsLimit: -1
            readOnlyPort: 0
            rotateCertificates: true
            shutdownGracePeriod: 60s
            shutdownGracePeriodCriticalPods: 20s
            staticPodPath: /etc/kubernetes/manifests
            {{string.Join('\n', ofContainer)}}
            END
            cat > /etc/kubernetes/kubelet.env <<END
            KUBE_LOG_LEVEL="--v=2"
            KUBELET_ADDRESS="--node-ip=$ip"
            KUBELET_HOSTNAME="--hostname-override=$name"
            KUBELET_ARGS="--config=/etc/kubernetes/kubelet-config.yaml --kubeconfig=/etc/kubernetes/kubelet.conf \\
            --bootstrap-kubeconfig=/etc/kubernetes/bootstrap-kubelet.conf --runtime-cgroups=/system.slice/containerd.service \\
            --container-runtime-endpoint=unix:///var/run/containerd/containerd.sock"
            END
            cat > /etc/systemd/system/kubelet.service <<'END'
            [Unit]
            After=containerd.service
            [Service]
            EnvironmentFile=-/etc/kubernetes/kubelet.env
            ExecStart=/usr/local/bin/kubelet \
              $KUBE_LOG_LEVEL $KUBELET_ADDRESS $KUBELET_HOSTNAME $KUBELET_ARGS $KUBELET_CLOUDPROVIDER
            Restart=always
            RestartSec=10s
            [Install]
            WantedBy=multi-user.target
            END
            systemctl daemon-reload; systemctl enable kubelet
            """;
    }
}
