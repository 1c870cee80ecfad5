using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Etcd.Restoration;
using Cpctl.NodeLocal;
using Cpctl.Recovery.Drills;
using Cpctl.StaticPods.Rendering.Components;

namespace Cpctl.Recovery.Rehearsal;

/// <summary>
/// Derives the static pods of a rehearsal's control-plane copy from the real settings. Flags not set here stay unchanged. Pure.
/// </summary>
/// <param name="Token">Makes the names of the copy's pods and directory unique.</param>
/// <param name="Marker">See <see cref="DrillFirewall.Marker"/>.</param>
/// <param name="MemoryBytes">The sum of the pods' memory limits.</param>
internal sealed record CopyPods(CopySettings Settings, string Token, DrillFiles Files, DrillPorts Ports, string Marker, long MemoryBytes)
{
    /// <summary>The mount path of the rehearsal's own certificates. The cluster does not trust their CAs.</summary>
    private const string Keys = "/rehearsal/keys";

    /// <summary>The mount path of a container's only writable directory.</summary>
    private const string Data = "/rehearsal/data";

    private const int DeadlineSeconds = 1800;

    /// <summary>The flags that would let the copy reach outside. An egress selector's Unix socket even bypasses packet filters.</summary>
    public static IReadOnlyList<string> DroppedFlags { get; } = ["egress-selector-config-file", "etcd-servers-overrides"];

    /// <summary>The directory with the copy's data and rendered files.</summary>
    public string Root => Path.Combine(Files.Directory, Token);

    public string EtcdUrl => $"https://127.0.0.1:{Ports.EtcdClient}";

    public string ApiUrl => $"https://127.0.0.1:{Ports.ApiServer}";

    public RestoredMember Member => new(Token, $"https://127.0.0.1:{Ports.EtcdPeer}", Token);

    public int Minor => ReleaseVersion.Parse(Settings.Version).Minor;

    public string PodName(string component) => $"{Files.Container(component)}-{Token}";

    /// <summary>The host directories of a component's pod. The first is its own, and is the only writable one.</summary>
    public IReadOnlyList<ExtraVolume> Mounts(string component) =>
        [
            Own(Path.Combine(Root, component), Data) with
            {
                ReadOnly = false,
            },
            Own(Files.Node.KubernetesDirectory, Keys),
            Own(Marker, "/rehearsal/isolated"),
            .. Settings
                .Pods[component]
                .Mounts.Where(_ => component != ComponentNames.Etcd)
                .Select(mount =>
                    mount.HostPath.StartsWith(new NodePaths().ConfigDirectory + "/", StringComparison.Ordinal)
                        ? Own(Root + mount.HostPath, mount.MountPath)
                        : mount with
                        {
                            ReadOnly = true,
                        }
                ),
        ];

    public IReadOnlyList<string> Command(string component)
    {
        var own = OwnFlags(component);
        var names = own.Select(flag => flag.Split('=')[0]).Concat(DroppedFlags).ToHashSet(StringComparer.Ordinal);
        var kept = Settings
            .Pods[component]
            .Flags.Where(flag =>
                component == ComponentNames.Etcd
                    ? flag.Key is "quota-backend-bytes" or "max-request-bytes" or "max-txn-ops"
                    : !names.Contains(flag.Key)
            );
        return [component, .. kept.SelectMany(flag => flag.Select(value => $"--{flag.Key}={value}")), .. own.Select(flag => $"--{flag}")];
    }

    public string Manifest(string component)
    {
        var source = Settings.Pods[component];
        var template = new TemporaryPod
        {
            Name = PodName(component),
            Container = Files.Container(component),
            Labels = new Dictionary<string, string>(StringComparer.Ordinal) { [DrillPod.Label] = Files.Container(component) },
            Image = source.Image,
            Command = Command(component),
            // Official images need NET_BIND_SERVICE to run at all. DAC_OVERRIDE gives access to files that the component's real user owns.
            Capabilities = ["NET_BIND_SERVICE", "DAC_OVERRIDE"],
            Directories = [.. Mounts(component).Select(mount => (mount.HostPath, mount.MountPath))],
            DeadlineSeconds = DeadlineSeconds,
        };
        var pod = Yaml.Read(template.Manifest())!;
        var container = pod["spec"]!["containers"]![0]!;

        // Use a namespace that does not exist, so that the cluster refuses the kubelet's mirror pods and Events.
        pod["metadata"]!["namespace"] = "cpctl-rehearsal";
        container["securityContext"]!["runAsUser"] = 0;
        container["securityContext"]!["runAsGroup"] = DrillFirewall.Group;
        foreach (var (index, mount) in Mounts(component).Index())
        {
            pod["spec"]!["volumes"]![index]!["hostPath"]!["type"] = mount.PathType;
            container["volumeMounts"]![index]!["readOnly"] = mount.ReadOnly;
        }

        // Request nothing: the pod then has the lowest CPU weight, and the kubelet evicts no other pod to admit it.
        var mebibytes = (MemoryBytes >> 20) * MemoryPercent(component) / 100;
        container["resources"] = new JsonObject
        {
            ["requests"] = new JsonObject { ["cpu"] = "0", ["memory"] = "0" },
            ["limits"] = new JsonObject { ["cpu"] = "1", ["memory"] = $"{mebibytes}Mi" },
        };
        container["env"] = new JsonArray([
            .. source
                .Environment.Where(variable => component != ComponentNames.Etcd && variable.Name != "GOMEMLIMIT")
                .Append((Name: "GOMEMLIMIT", Value: $"{mebibytes * 4 / 5}MiB"))
                .Select(variable => new JsonObject { ["name"] = variable.Name, ["value"] = variable.Value }),
        ]);
        return Yaml.Write(pod);
    }

    private static int MemoryPercent(string component) =>
        component switch
        {
            ComponentNames.Etcd => 15,
            ComponentNames.ApiServer => 55,
            ComponentNames.ControllerManager => 22,
            _ => 8,
        };

    private ExtraVolume Own(string directory, string seen) =>
        new()
        {
            HostPath = Files.OnNode(directory),
            MountPath = seen,
            PathType = "Directory",
        };

    private string[] OwnFlags(string component) =>
        component switch
        {
            ComponentNames.Etcd =>
            [
                $"name={Token}",
                $"data-dir={Data}",
                $"listen-client-urls={EtcdUrl}",
                $"advertise-client-urls={EtcdUrl}",
                $"listen-peer-urls={Member.PeerUrl}",
                $"initial-advertise-peer-urls={Member.PeerUrl}",
                $"initial-cluster={Token}={Member.PeerUrl}",
                "unsafe-no-fsync=true",
                .. EtcdTls(""),
                .. EtcdTls("peer-"),
            ],
            ComponentNames.ApiServer =>
            [
                "bind-address=127.0.0.1",
                $"secure-port={Ports.ApiServer}",
                $"tls-cert-file={Keys}/pki/apiserver.crt",
                $"tls-private-key-file={Keys}/pki/apiserver.key",
                $"client-ca-file={Keys}/pki/ca.crt",
                $"etcd-servers={EtcdUrl}",
                $"etcd-cafile={Keys}/pki/etcd/ca.crt",
                $"etcd-certfile={Keys}/pki/apiserver-etcd-client.crt",
                $"etcd-keyfile={Keys}/pki/apiserver-etcd-client.key",
                "endpoint-reconciler-type=none",
                .. IfSet("audit-log-path", $"{Data}/audit.log"),
                .. IfSet("audit-webhook-mode", "batch"),
            ],
            // The controllers act as system:masters, which needs neither an authorization webhook nor a token signer.
            ComponentNames.ControllerManager =>
            [
                $"master={ApiUrl}",
                $"kubeconfig={Keys}/admin.conf",
                "use-service-account-credentials=false",
                "secure-port=0",
                "leader-elect=false",
                "kube-api-qps=500",
                "kube-api-burst=1000",
                $"controllers={Controllers()}",
            ],
            // The scheduler checks its flags and builds its plugins, then writes its configuration and exits with 0.
            _ => ["secure-port=0", "write-config-to=/dev/null"],
        };

    private static string[] EtcdTls(string prefix) =>
        [
            $"{prefix}cert-file={Keys}/pki/etcd/peer.crt",
            $"{prefix}key-file={Keys}/pki/etcd/peer.key",
            $"{prefix}trusted-ca-file={Keys}/pki/etcd/ca.crt",
            $"{prefix}client-cert-auth=true",
        ];

    private string[] IfSet(string flag, string value) =>
        Settings.Pods[ComponentNames.ApiServer].Flag(flag) is null ? [] : [$"{flag}={value}"];

    /// <summary>
    /// Builds --controllers, disabling those that react to missing kubelets or to the time. The disabled names come first, because the
    /// first match wins. Kubernetes 1.28 renamed the controllers, and 1.29 made taint eviction a separate controller.
    /// </summary>
    private string Controllers() =>
        string.Join(
            ',',
            Settings
                .Pods[ComponentNames.ControllerManager]
                .Flags["controllers"]
                .DefaultIfEmpty("*")
                .Prepend(
                    Minor < 28
                        ? "-nodelifecycle,-podgc,-cronjob,-ttl-after-finished"
                        : "-node-lifecycle-controller,-pod-garbage-collector-controller,-cronjob-controller,-ttl-after-finished-controller"
                            + (Minor < 29 ? "" : ",-taint-eviction-controller")
                )
        );
}
