using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Adoption.Tasks;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.NodeLocal;
using Cpctl.Pki.Joining;
using Cpctl.Pki.Leaves;
using Cpctl.Pki.Signers;
using Cpctl.StaticPods.Rendering;
using static System.FormattableString;

namespace Cpctl.Cli.Tests.Operator.Growth;

/// <summary>
/// Machines that boot within five seconds and join a pool with one token. Each asks for its identity, then for its kubelet's two
/// certificates, then registers its Node and reports. It applies the pool's machine configuration and kubelet settings within a second.
/// </summary>
internal sealed class JoiningWorkers(SimulatedOperator simulated, int count)
{
    private const string Label = "example.com/rack";
    private const int BootTicks = 50;
    private const int TicksPerStep = 10;

    private readonly BootstrapToken _token = BootstrapToken.Generate();
    private readonly PrivateKey _key = PrivateKey.Create(KeyAlgorithm.EcdsaP256);
    private readonly List<string> _requests = [];
    private int _tick;

    private IEnumerable<int> Nodes => Enumerable.Range(GeneratedCluster.ControlPlaneNodes, count);

    /// <summary>Lets the workers join a cluster that has none, checks that all have joined, and returns the operator's cost.</summary>
    public static Period Measure(int count)
    {
        using var simulated = new SimulatedOperator(workers: 0);
        var workers = new JoiningWorkers(simulated, count);
        workers.Prepare();
        simulated.Start();

        var period = simulated.Pass(TimeSpan.FromSeconds(16), workers.NextWrites);

        Assert.Empty(simulated.Failures);
        workers.AssertJoined();
        return period;
    }

    public static string Describe(int count, Period period) =>
        Invariant($"{count, 4} workers: {period.Traffic.Requests, 5} requests, {period.Traffic.Bytes >> 20, 3} MiB received, ")
        + Invariant($"{period.Cost.Allocated >> 20, 4} MiB allocated, {period.Cost.Cpu.TotalSeconds:F1} s of CPU");

    private void Prepare()
    {
        var spec = Yaml.Read($"{{labels: {{{Label}: '4'}}, kubelet: {{maxPods: 200}}, machine: {{sysctls: {{vm.swappiness: '1'}}}}}}");
        var pool = new NodePool { Metadata = { Generation = 1 }, Spec = spec.Deserialize(ApiJson.Default.NodePoolSpec)! };
        simulated.Api.Put(new("nodepools", null, GeneratedCluster.Pool, () => GeneratedCluster.Json(ResourceTypes.NodePools, pool)));
        var secret = BootstrapTokenSecret.Create(
            _token,
            NodeRole.Worker,
            DateTimeOffset.MaxValue,
            null,
            GeneratedCluster.Pool,
            null,
            count
        );
        simulated.Api.Put(
            new("secrets", WellKnownNames.TokenNamespace, secret.Metadata.Name!, () => GeneratedCluster.Json(ResourceTypes.Secrets, secret))
        );
    }

    private void AssertJoined()
    {
        Assert.Equal(3 * count, _requests.Count);
        Assert.All(_requests, name => Assert.NotNull(simulated.Api.Get("certificatesigningrequests", name)["status"]?["certificate"]));
        Assert.All(Nodes, node => Assert.NotNull(simulated.Api.Get("nodes", GeneratedCluster.NameOf(node))["metadata"]!["labels"]![Label]));
        Assert.Equal(count, (int)simulated.Api.Get("nodepools", GeneratedCluster.Pool)["status"]!["ready"]!);
        Assert.Equal(count, (int)simulated.Api.Get("nodepools", GeneratedCluster.Pool)["status"]!["updated"]!);
    }

    private List<GeneratedObject> NextWrites()
    {
        var tick = _tick++;
        return [.. Nodes.SelectMany(node => Step(node, tick - (node % BootTicks)))];
    }

    private IEnumerable<GeneratedObject> Step(int node, int ticksSinceBoot)
    {
        var (name, address) = (GeneratedCluster.NameOf(node), GeneratedCluster.AddressOf(node));
        return ticksSinceBoot switch
        {
            0 =>
            [
                Request(
                    NodeCsrBuilder.ToObject(
                        "join",
                        name,
                        WellKnownNames.NodeSigner,
                        LeafKeyUsage.Client,
                        NodeCsrBuilder.Create(name, address, NodeRole.Worker, _key, null)
                    ),
                    $"system:bootstrap:{_token.Id}",
                    WellKnownNames.WorkerBootstrappers
                ),
            ],
            TicksPerStep => LeafCatalog
                .ForWorker(new NodeIdentity(name, address, NodeRole.Worker, Guid.Empty, ""), new NodePaths())
                .Where(leaf => leaf.Name is "kubelet" or "kubelet-client")
                .Select(leaf =>
                    Request(
                        NodeCsrBuilder.ToObject(
                            leaf.Name,
                            name,
                            WellKnownNames.KubeletSigner,
                            leaf.Use,
                            NodeCsrBuilder.ForLeaf(leaf, _key)
                        ),
                        $"cpctl:agent:{name}",
                        LeafCatalog.WorkersGroup,
                        $"cpctl:node:{simulated.Api.Get("controlplanenodes", name)["metadata"]!["uid"]}"
                    )
                ),
            2 * TicksPerStep => [simulated.Cluster.KubeNode(node, isNew: true)],
            3 * TicksPerStep => [FirstReport(node)],
            > 3 * TicksPerStep when ticksSinceBoot % TicksPerStep == 0 => Applied(name),
            _ => [],
        };
    }

    /// <summary>The agent's report that the node runs what it was given; none if it has said so already.</summary>
    private IEnumerable<GeneratedObject> Applied(string name)
    {
        var stored = simulated.Api.Get("controlplanenodes", name);
        var (spec, status) = (stored["spec"]!, stored["status"]!);
        var (machine, kubelet) = ((string?)spec["poolMachine"]?["id"], PoolKubelet.IdOf((string?)spec["poolKubelet"]));
        if (machine == (string?)status["machine"]?["id"] && kubelet == (string?)status["poolKubeletId"])
            return [];

        status["machine"] = new JsonObject { ["id"] = machine, ["phase"] = MachinePhases.Applied };
        status["poolKubeletId"] = kubelet;
        return [new("controlplanenodes", null, name, () => stored.DeepClone().AsObject())];
    }

    /// <summary>The object that the operator has made, with the status of the node's agent.</summary>
    private GeneratedObject FirstReport(int node)
    {
        var report = simulated.Cluster.Report(node);
        var stored = simulated.Api.Get("controlplanenodes", report.Name);
        stored["status"] = report.Make()["status"]!.DeepClone();
        return report with { Make = () => stored.DeepClone().AsObject() };
    }

    private GeneratedObject Request(CertificateSigningRequest request, string user, params string[] groups)
    {
        (request.Spec.Username, request.Spec.Groups) = (user, groups);
        _requests.Add(request.Metadata.Name!);
        return new("certificatesigningrequests", null, request.Metadata.Name!, () =>
            GeneratedCluster.Json(ResourceTypes.CertificateSigningRequests, request)
        );
    }
}
