using System.Security.Cryptography;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using Cpctl.Adoption.Access;
using Cpctl.Adoption.Nodes;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.Adoption.Tasks;

/// <summary>
/// How far an adoption or an ejection has come. It is stored in the cluster, so that the command continues on any control-plane node.
/// </summary>
/// <param name="Spec">The cluster's spec at the start, with its defaults.</param>
/// <param name="ControlPlane">The control-plane nodes.</param>
internal sealed record AdoptionRecord(AdoptionOperation Kind, JsonObject Spec, IReadOnlyList<NodeTaskTarget> ControlPlane)
{
    private const int CurrentFormat = 1;
    private const string Name = "adoption";
    private const string Key = "record.json";

    private static readonly string[] OfControlPlane = ["apiServer", "controllerManager", "scheduler", "etcd", "backup"];

    public int Format { get; set; } = CurrentFormat;

    /// <summary>The settings of the first adopted control-plane node; null if cpctl created the control plane.</summary>
    public FirstNodeBaseline? Origin { get; set; }

    /// <summary>
    /// The nodes that may have cpctl's files. A node is added before it is changed, and removed once it is back with kubeadm.
    /// </summary>
    public IReadOnlyList<NodeTaskTarget> Changed { get; set; } = [];

    /// <summary>The names of the nodes whose adoption has finished.</summary>
    public IReadOnlyList<string> Adopted { get; set; } = [];

    /// <summary>The kubelet settings of each node's pool, by the node's name; null if the nodes have not been checked.</summary>
    public IReadOnlyDictionary<string, string>? Pools { get; set; }

    /// <summary>Null unless the cluster is being ejected.</summary>
    public GeneratedKubeadmConfig? Kubeadm { get; set; }

    /// <exception cref="CpctlException">Exit code 3: the record can't be read.</exception>
    public static async Task<AdoptionRecord?> TryReadAsync(ClusterAdminAccess cluster, CancellationToken cancellationToken) =>
        await cluster.Api.TryGetAsync(ResourceTypes.ConfigMaps, WellKnownNames.SystemNamespace, Name, cancellationToken) is { } map
            ? Parse(map.Data?.GetValueOrDefault(Key) ?? "")
            : null;

    internal static AdoptionRecord Parse(string text)
    {
        try
        {
            return
                JsonSerializer.Deserialize(text, AdoptionProgressJson.Default.AdoptionRecord)
                    is { Format: CurrentFormat, Spec: not null, ControlPlane: not null } record
                ? record
                : throw new JsonException($"it does not have format {CurrentFormat}");
        }
        catch (JsonException e)
        {
            throw new CpctlException(
                ExitCode.Refused,
                $"ConfigMap {WellKnownNames.SystemNamespace}/{Name} can't be read",
                e.Message,
                "Use the release of cpctl that wrote it. If it is damaged, delete it: `cpctl eject` works without it.",
                e
            );
        }
    }

    public string ToJson() => JsonSerializer.Serialize(this, AdoptionProgressJson.Default.AdoptionRecord);

    public ControlPlaneSpec ReadSpec() => Spec.Deserialize(ApiJson.Default.ControlPlaneSpec)!;

    /// <summary>Builds a node's task. A worker never gets the settings of control-plane components, which may contain passwords.</summary>
    public NodeTask TaskFor(NodeTaskTarget node, NodeTaskKind action)
    {
        var spec = node.IsWorker ? Only(Spec, name => !OfControlPlane.Contains(name, StringComparer.Ordinal)) : Spec;

        // A worker's kubelet gets the API server's feature gates, so its task needs them to predict the kubelet's settings.
        if (node.IsWorker && Spec["apiServer"]?["featureGates"] is JsonObject { Count: > 0 } gates)
            spec["apiServer"] = new JsonObject { ["featureGates"] = gates.DeepClone() };
        return new(RandomNumberGenerator.GetHexString(8, lowercase: true), action, node, spec, [.. ControlPlane.Select(one => one.Ip)])
        {
            Origin = node.IsWorker ? null : Origin,
            DerivedKubelet = Origin is null ? null : Origin.Derived["kubelet"] as JsonObject ?? [],
            PoolKubelet = Pools?.GetValueOrDefault(node.Name),
            Kubeadm =
                node.IsWorker && Kubeadm is not null
                    ? Kubeadm with
                    {
                        Cluster = Only(Kubeadm.Cluster, name => name == "apiVersion"),
                    }
                    : Kubeadm,
        };

        static JsonObject Only(JsonObject fields, Func<string, bool> isKept) =>
            new(from field in fields where isKept(field.Key) select KeyValuePair.Create(field.Key, field.Value?.DeepClone()));
    }

    /// <summary>Records the pools that the checks of these nodes ask for.</summary>
    public AdoptionRecord WithPools(IEnumerable<KeyValuePair<string, NodeTaskResult>> checks)
    {
        var pools = new Dictionary<string, string>(Pools?.AsEnumerable() ?? [], StringComparer.Ordinal);
        foreach (var (node, check) in checks)
        {
            if (check.PoolKubelet is { } settings)
                pools[node] = settings;
            else
                pools.Remove(node);
        }

        return this with
        {
            Pools = pools,
        };
    }

    public AdoptionRecord Without(NodeTaskTarget node) =>
        this with
        {
            Changed = [.. Changed.Where(other => other.Name != node.Name)],
            Adopted = [.. Adopted.Where(name => name != node.Name)],
        };

    public async Task<AdoptionRecord> SaveAsync(ClusterAdminAccess cluster, CancellationToken cancellationToken)
    {
        var map = new ConfigMap
        {
            Metadata = new ObjectMeta { Namespace = WellKnownNames.SystemNamespace, Name = Name },
            Data = new Dictionary<string, string>(StringComparer.Ordinal) { [Key] = ToJson() },
        };
        await cluster.ApplyAsync(JsonSerializer.SerializeToNode(map, ResourceTypes.ConfigMaps.Json)!.AsObject(), cancellationToken);
        return this;
    }
}

[JsonConverter(typeof(JsonStringEnumConverter<AdoptionOperation>))]
internal enum AdoptionOperation
{
    Adoption,
    Abort,
    Ejection,
}
