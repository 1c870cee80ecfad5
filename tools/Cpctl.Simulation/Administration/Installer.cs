using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.Bootstrap;
using Cpctl.Bootstrap.Preflight;
using Cpctl.KubeClient;
using Cpctl.Simulation.Etcd;
using Cpctl.Simulation.Hosts;
using Cpctl.Simulation.Kernel;
using Cpctl.Simulation.Networking;
using static System.FormattableString;

namespace Cpctl.Simulation.Administration;

/// <summary>Makes machines nodes with the real <c>cpctl bootstrap</c> and <c>cpctl join</c>, and keeps the list of them.</summary>
internal sealed class Installer(World world)
{
    public const string WorkerPool = "workers";
    public const string SparePool = "spares";
    public const string VirtualIP = "198.18.200.1";
    private const int JoinsAtOnce = 10;

    /// <summary>The hosts model little of what preflight examines. The check of the clock stays, because clocks can be wrong.</summary>
    private static readonly string[] Ignored =
    [
        .. PreflightCatalog
            .All.Where(check => check.CanBeIgnored && check.Name != "clock")
            .SelectMany(check => new[] { "--ignore", check.Name }),
    ];

    private readonly Dictionary<string, int> _numbers = new(StringComparer.Ordinal);

    /// <summary>The machines that the administrator believes to be in the cluster, oldest first.</summary>
    public List<Machine> Members { get; } = [];

    public async Task InstallAsync(ClusterShape shape)
    {
        var first = AddMachine("cp");
        Members.Add(first);
        var file = first.Paths.At("cluster.yaml");
        await File.WriteAllTextAsync(file, Configuration(shape), CancellationToken.None);
        (await Shell.CpctlAsync(first, ["bootstrap", "-f", file, .. NodeOptions(first)])).Require("cpctl bootstrap");

        foreach (var name in new[] { WorkerPool, SparePool })
        {
            var pool = new NodePool { Metadata = { Name = name } };
            (await Shell.KubectlAsync(first, (api, token) => api.CreateAsync(ResourceTypes.NodePools, pool, token))).Require(name);
        }

        // A restore keeps cpctl's own Secrets, so only a user's can come back with an old key.
        var secret = new Secret { Metadata = { Namespace = "default", Name = "password" } };
        (await Shell.KubectlAsync(first, (api, token) => api.CreateAsync(ResourceTypes.Secrets, secret, token))).Require("a Secret");

        for (var count = 1; count < shape.ControlPlanes; count++)
            await RequireJoinAsync(AddMachine("cp"), null);
        var workers = Enumerable.Repeat(WorkerPool, shape.Workers).Concat(Enumerable.Repeat(SparePool, shape.Spares));
        foreach (var pools in workers.Chunk(JoinsAtOnce))
            await Task.WhenAll(pools.Select(pool => RequireJoinAsync(AddMachine(pool == SparePool ? "spare" : "w"), pool)));

        // The size is set last, or the operator would promote spares in place of nodes that are still to join.
        if (shape.Spares > 0)
        {
            var size = new JsonObject
            {
                ["replicas"] = shape.ControlPlanes,
                ["sparePool"] = SparePool,
                ["replaceAfter"] = "2m",
            };
            (await EditAsync(_ => new JsonObject { ["controlPlane"] = size })).Require("naming the spare pool");
        }

        await WaitUntilReadyAsync();
    }

    /// <summary>Adds a blank machine with the next free number, and switches it on.</summary>
    public Machine AddMachine(string prefix)
    {
        var number = _numbers[prefix] = _numbers.GetValueOrDefault(prefix) + 1;
        var machine = world.AddMachine(Invariant($"{prefix}{number}"));
        HostSystem.Install(machine);
        machine.PowerOn();
        return machine;
    }

    /// <summary>Creates a token, and runs the command that is printed with it.</summary>
    /// <param name="pool">The pool of a worker; null for a control-plane node.</param>
    public async Task<Outcome> JoinAsync(Machine machine, string? pool)
    {
        string[] create = pool is null ? ["token", "create"] : ["token", "create", "--worker", "--pool", pool];
        var token = await Shell.CpctlAsync(Login(), create);
        if (!token.IsDone)
            return token;

        Members.Add(machine);
        var words = token.Lines.Last(line => line.StartsWith("cpctl join ", StringComparison.Ordinal)).Split(' ');
        var join = await Shell.CpctlAsync(machine, [.. words.Skip(1), .. NodeOptions(machine)]);
        if (!join.IsDone && Objects()?.Get(ResourceTypes.ControlPlaneNodes.Plural, null, machine.Name) is null)
            Members.Remove(machine);
        return join;
    }

    /// <summary>Chooses a living machine with an admin.conf: if possible one whose API server is ready, and not the target.</summary>
    public Machine? Login(Machine? target = null) =>
        Members
            .Where(machine => machine.IsOn && File.Exists(machine.Paths.AdminKubeconfig))
            .MinBy(machine => (!Shell.FindsApi(machine, machine), machine == target));

    /// <summary>Reads the ControlPlane, and merges the returned fields into its spec, if there are any.</summary>
    public Task<Outcome> EditAsync(Func<ControlPlane, JsonObject> change) => Shell.KubectlAsync(Login(), async (api, token) =>
        {
            var type = ResourceTypes.ControlPlanes;
            if (change(await api.GetAsync(type, null, ControlPlane.OnlyName, token)) is { Count: > 0 } spec)
                await api.MergePatchAsync(type, null, ControlPlane.OnlyName, new JsonObject { ["spec"] = spec }, token);
        });

    private static string[] NodeOptions(Machine machine) =>
        ["--node-name", machine.Name, "--node-ip", machine.Address.ToString(), .. Ignored];

    /// <summary>The waits are shorter than their defaults, so that a run of minutes sees their end. Keys are ECDSA by default.</summary>
    private string Configuration(ClusterShape shape) =>
        $"""
            apiVersion: {CpctlApiGroup.Requested}
            kind: ControlPlane
            metadata:
              name: {ControlPlane.OnlyName}
            spec:
              version: {SupportedReleases.TestedKubernetes}
              {(shape.HasVirtualIP ? $"virtualIP:\n    address: {VirtualIP}" : $"controlPlaneEndpoint: {StartBalancer()}")}
              images:
                cpctl: registry.example.org/cpctl:{BuildInfo.Version}
              kubeProxy:
                enabled: false
              certificates:
                tokenRetirement: 1m
              rollout:
                verifyTimeout: 2m

            """;

    /// <summary>Starts a load balancer that prefers ready API servers, and returns its endpoint.</summary>
    private string StartBalancer()
    {
        var balancer = world.AddMachine("lb");
        var forwarder = new Forwarder(() =>
            [
                .. Members
                    .Where(member => member.Ports.ContainsKey(ComponentPorts.ApiServer) || member.Redirects.Count > 0)
                    .OrderBy(member => !Shell.FindsApi(balancer, member))
                    .Select(member => (member.Address.ToString(), ComponentPorts.ApiServer)),
            ]
        );
        balancer.PowerOn();
        balancer.Start("haproxy", process => process.TryListen(ComponentPorts.ApiServer, forwarder) ? process.Ended : Task.FromResult(1));
        return Invariant($"{balancer.Address}:{ComponentPorts.ApiServer}");
    }

    private async Task RequireJoinAsync(Machine machine, string? pool) => (await JoinAsync(machine, pool)).Require($"joining {machine}");

    private async Task WaitUntilReadyAsync()
    {
        var (end, seen) = (world.Clock.Elapsed + TimeSpan.FromMinutes(10), new ControlPlane());
        while (!IsReady(seen))
        {
            if (world.Clock.Elapsed > end)
            {
                var conditions = seen.Status?.Conditions.Select(one => $"{one.Type}={one.Status} {one.Reason}: {one.Message}") ?? [];
                throw new InvalidOperationException(string.Join('\n', conditions.Prepend("the new cluster does not become ready")));
            }

            await world.DelayAsync(3);
            await EditAsync(cluster =>
            {
                seen = cluster;
                return [];
            });
        }

        static bool IsReady(ControlPlane cluster) =>
            cluster.Status is { } status
            && status.ObservedGeneration == cluster.Metadata.Generation
            && status.Conditions.Any(condition => condition is { Type: ConditionTypes.Ready, Status: ConditionStatus.True });
    }

    /// <summary>Returns the objects of the cluster that has a quorum, or else of the newest one.</summary>
    private ApiObjects? Objects()
    {
        var all = world.Part<EtcdClusters>().All;
        return (all.FindLast(one => one.HasQuorum) ?? all.LastOrDefault()) is { } cluster ? new(cluster.Store, world.Clock) : null;
    }
}

/// <param name="Spares">Workers in the spare pool. With any, <paramref name="ControlPlanes"/> must be odd.</param>
internal sealed record ClusterShape(int ControlPlanes, int Workers, int Spares, bool HasVirtualIP);
