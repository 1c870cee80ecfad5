using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.Cli.Tests.Operator.Growth;

/// <summary>The objects of a large cluster in which all is well, and the signs of life of its nodes.</summary>
internal sealed class GeneratedCluster(GeneratedApi api, int workers, TimeProvider time)
{
    public const string Endpoint = "192.0.2.100:6443";
    public const string Pool = "workers";
    public const int ControlPlaneNodes = 3;

    public static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(100);

    public const string Version = "v1.30.0";

    /// <summary>A prime that spreads the nodes' reports over an interval, independently of the number of nodes.</summary>
    private const int Scatter = 997;

    private const int Leases = 5_000;
    private const int OtherObjects = 100_000;

    private static readonly TimeSpan AgentReports = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan KubeletReports = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan KubeletRenews = TimeSpan.FromSeconds(10);

    private readonly DateTimeOffset _installed = time.GetUtcNow();
    private long _ticks;

    /// <summary>Replaces the agents' periodic reports, which otherwise reset their objects.</summary>
    public Func<int, GeneratedObject>? Heartbeat { get; set; }

    private int Nodes => ControlPlaneNodes + workers;

    /// <summary>Stands for fields that cpctl does not read, and still has to skip.</summary>
    private static JsonArray Unread(int entries) =>
        [
            .. Enumerable
                .Range(0, entries)
                .Select(_ => new JsonObject { ["names"] = new JsonArray(new string('x', 130), new string('y', 50)) }),
        ];

    public static string NameOf(int node) => node < ControlPlaneNodes ? $"cp{node + 1}" : $"worker-{node:D4}";

    public static string AddressOf(int node) => $"198.18.{node / 250}.{(node % 250) + 1}";

    private static GeneratedObject Lease(int node) => new("leases", "kube-node-lease", NameOf(node), () => []) { IsForeign = true };

    /// <summary>Creates the objects that exist before the cluster's first revision.</summary>
    public void Install()
    {
        var cluster = new ControlPlane
        {
            Metadata = { Generation = 1 },
            Spec =
            {
                Version = Version,
                ControlPlaneEndpoint = Endpoint,
                Images = new() { Cpctl = "registry.example/cpctl:0.1.0" },
            },
        };
        api.Put(new("controlplanes", null, ControlPlane.OnlyName, () => Json(ResourceTypes.ControlPlanes, cluster)));
        for (var node = 0; node < ControlPlaneNodes; node++)
            api.Put(Report(node, revision: 0));
    }

    /// <summary>Creates the nodes, leases and other objects, after the first revision exists.</summary>
    public void Populate()
    {
        api.Put(new("nodepools", null, Pool, () => Json(ResourceTypes.NodePools, new NodePool { Metadata = { Generation = 1 } })));
        for (var node = 0; node < Nodes; node++)
        {
            api.Put(Report(node));
            api.Put(KubeNode(node));
        }

        for (var node = 0; node < Leases; node++)
            api.Put(Lease(node));

        string[] kinds = ["pods", "secrets", "configmaps", "events"];
        string[] namespaces = [.. Enumerable.Range(0, 101).Select(number => $"team-{number}")];
        for (var number = 0; number < OtherObjects; number++)
        {
            api.Put(
                new(kinds[number % kinds.Length], namespaces[number % namespaces.Length], $"app-{number}", () => []) { IsForeign = true }
            );
        }
    }

    /// <summary>What nodes write during the next <see cref="Tick"/>; they are spread evenly over their intervals.</summary>
    public IEnumerable<GeneratedObject> NextWrites()
    {
        var tick = _ticks++;
        return
        [
            .. Due(Leases, KubeletRenews).Select(Lease),
            .. Due(Nodes, AgentReports).Select(node => Heartbeat?.Invoke(node) ?? Report(node)),
            .. Due(Nodes, KubeletReports).Select(KubeletReport),
        ];

        IEnumerable<int> Due(int count, TimeSpan interval)
        {
            var ticks = (int)(interval / Tick);
            return Enumerable.Range(0, count).Where(node => node * Scatter % ticks == tick % ticks);
        }
    }

    /// <summary>Builds a node's ControlPlaneNode as its agent would report it.</summary>
    public GeneratedObject Report(int node, long revision = 1, string? endpointProblem = null)
    {
        var (now, isWorker) = (time.GetUtcNow(), node >= ControlPlaneNodes);
        string[] components = isWorker ? ["cpctl-agent", "kubelet"] : ["etcd", "kube-apiserver", "cpctl-agent", "kubelet"];
        return new("controlplanenodes", null, NameOf(node), () =>
        {
            var json = Json(
                ResourceTypes.ControlPlaneNodes,
                new ControlPlaneNode
                {
                    Metadata =
                    {
                        Generation = 1,
                        Labels = isWorker ? new Dictionary<string, string> { [WellKnownNames.WorkerLabel] = "" } : null,
                    },
                    Spec =
                    {
                        Role = isWorker ? NodeRoles.Worker : NodeRoles.ControlPlane,
                        Ip = AddressOf(node),
                        TargetRevision = isWorker ? 0 : revision,
                        Pool = isWorker ? Pool : null,
                    },
                    Status = new ControlPlaneNodeStatus
                    {
                        CurrentRevision = revision > 0 ? revision : null,
                        LastGoodRevision = revision > 0 ? revision : null,
                        Phase = "Ready",
                        Components =
                        [
                            .. components.Select(name => new ComponentStatus
                            {
                                Name = name,
                                Revision = revision,
                                Ready = true,
                            }),
                        ],
                        Certificates = [.. Enumerable.Range(0, isWorker ? 4 : 16).Select(number => Certificate(node, number))],
                        Endpoints = [new ApiReachabilityStatus { Endpoint = Endpoint, Problem = endpointProblem }],
                        Kubelet = new KubeletStatus { Version = Version },
                        Address = AddressOf(node),
                        AgentVersion = "0.1.0",
                        Capabilities = new AgentCapabilitiesStatus { Names = ["local-endpoint", "node-kubelets"], AgentVersion = "0.1.0" },
                        LastHeartbeat = now,
                    },
                }
            );
            json["metadata"]!["managedFields"] = Unread(6);
            return json;
        });
    }

    public static JsonObject Json<T>(ResourceType<T> type, T one)
        where T : class, IKubeObject => JsonSerializer.SerializeToNode(one, type.Json)!.AsObject();

    /// <summary>A kubelet writes only its Node's status, so a cordon stays.</summary>
    private GeneratedObject KubeletReport(int node) => new("nodes", null, NameOf(node), () =>
        {
            var stored = api.Get("nodes", NameOf(node));
            stored["status"] = KubeNode(node).Make()["status"]!.DeepClone();
            return stored;
        });

    private CertificateStatus Certificate(int node, int number) =>
        new()
        {
            Name = $"certificate-{number}",
            Path = $"/etc/kubernetes/pki/certificate-{number}.crt",
            Subject = $"CN=system:node:{NameOf(node)}, O=system:nodes",
            Names = [NameOf(node), AddressOf(node)],
            Issuer = "CN=kubernetes",
            NotBefore = _installed,
            NotAfter = _installed.AddDays(365),
            RenewAt = _installed.AddDays(240),
            RenewedBy = CertificateRenewers.Operator,
            Fingerprint = new string('a', 64),
            SignedBy = new string('b', 64),
        };

    /// <summary>Builds a Node as its kubelet would report it.</summary>
    public GeneratedObject KubeNode(int node, bool isNew = false)
    {
        var now = time.GetUtcNow();
        string[] conditions = ["MemoryPressure", "DiskPressure", "PIDPressure", "Ready"];
        return new("nodes", null, NameOf(node), () =>
        {
            var json = Json(
                ResourceTypes.Nodes,
                new KubeNode
                {
                    Metadata =
                    {
                        CreationTimestamp = isNew ? now : null,
                        Labels = new Dictionary<string, string>
                        {
                            ["kubernetes.io/arch"] = "amd64",
                            ["kubernetes.io/hostname"] = NameOf(node),
                            ["kubernetes.io/os"] = "linux",
                            [node < ControlPlaneNodes ? NodeLabels.ControlPlane : "topology.kubernetes.io/zone"] = "",
                        },
                    },
                    Status = new KubeNodeStatus
                    {
                        Conditions =
                        [
                            .. conditions.Select(type => new Condition
                            {
                                Type = type,
                                Status = type == "Ready" ? ConditionStatus.True : ConditionStatus.False,
                                Reason = $"KubeletReports{type}",
                                Message = "kubelet has sufficient resources available",
                                LastTransitionTime = _installed,
                            }),
                        ],
                        Addresses = [new NodeAddress { Type = "InternalIP", Address = AddressOf(node) }],
                        NodeInfo = new NodeSystemInfo { KubeletVersion = Version, ContainerRuntimeVersion = "containerd://1.7.20" },
                    },
                }
            );
            foreach (var condition in json["status"]!["conditions"]!.AsArray())
                condition!["lastHeartbeatTime"] = now;

            json["status"]!["images"] = Unread(25);
            json["metadata"]!["managedFields"] = Unread(12);
            return json;
        });
    }
}
