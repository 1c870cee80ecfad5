using Cpctl.Api.Contract.Configuration;
using Cpctl.NodeLocal;
using Cpctl.Pki.Leaves;
using Cpctl.Pki.Signers;
using Cpctl.Simulation.Etcd;
using Cpctl.Simulation.Kernel;
using Cpctl.Simulation.Networking;

namespace Cpctl.Simulation.Scenarios;

/// <summary>Among the machines with an etcd voter, no key or CA is used before all accept it, or dropped while one needs it.</summary>
internal sealed class KeyRule(Truth truth)
{
    /// <summary>The settings decide only the names in certificates, which this rule ignores.</summary>
    private static readonly PkiSettings AnySettings = new() { Endpoint = "localhost:6443" };

    /// <summary>The files of trusted CAs, each with the components that read it only at their start.</summary>
    private static readonly (CaKind Kind, string Name, string[] Readers)[] Bundles =
    [
        (
            CaKind.Cluster,
            "ca.crt",
            [ComponentNames.ApiServer, ComponentNames.ControllerManager, ComponentNames.Scheduler, ComponentNames.Kubelet]
        ),
        (CaKind.Etcd, "etcd/ca.crt", [ComponentNames.Etcd, ComponentNames.ApiServer]),
        (CaKind.FrontProxy, "front-proxy-ca.crt", []),
    ];

    /// <summary>What each bundle held when a check first saw the process, a few seconds after its start.</summary>
    private readonly Dictionary<(SimulatedProcess Process, string Bundle), string> _loaded = [];
    private List<string> _before = [];

    public static bool TrustsSeveralCas(Machine machine) => Array.Exists(Bundles, one => Trust.Read(PathOf(machine, one.Name)).Count > 1);

    /// <summary>Only what two checks in a row find counts, because a node may be in the middle of replacing its files.</summary>
    public void Check()
    {
        List<string> found = [.. Problems()];
        if (found.Intersect(_before, StringComparer.Ordinal).FirstOrDefault() is { } problem)
            truth.World.Violate("keys", problem);
        _before = found;
    }

    private static string PathOf(Machine machine, string bundle) => Path.Combine(machine.Paths.PkiDirectory, bundle);

    private static IReadOnlyList<LeafSpec> LeavesOf(Machine machine) =>
        NodeIdentity.TryLoad(machine.Paths) is { } node
            ? LeafCatalog.ForControlPlane(AnySettings, node, machine.Paths, isAdministratorBound: true)
            : [];

    /// <summary>Checks the copies of certificates that the API server uses, and its tokens.</summary>
    private static IEnumerable<string> Distrust(Machine machine, EtcdMember etcd)
    {
        foreach (var (container, process) in Truth.Running(machine, ComponentNames.ApiServer))
        {
            if (container.Flag("etcd-certfile") is { } file && !etcd.Admits(new Caller(process, Trust.Read(container.Resolve(file)))))
                yield return $"etcd on {etcd.Machine} does not trust {container.Pod} on {machine}";
        }

        var authorities = FileCache.Text(PathOf(etcd.Machine, "ca.crt")) ?? "";
        if (Truth.ApiServers(machine).Any(server => server.Certificates is { } chain && !Trust.Verifies(chain, authorities, machine.Now)))
            yield return $"ca.crt on {etcd.Machine} does not verify an API server on {machine}";
        if (Truth.ApiServers(machine).Any(issuer => Truth.ApiServers(etcd.Machine).Any(server => !server.AcceptsTokensOf(issuer))))
            yield return $"an API server on {etcd.Machine} refuses the tokens of one on {machine}";
    }

    /// <summary>Checks every certificate on the machines' disks against every version of its bundle that is in use.</summary>
    private IEnumerable<string> UntrustedLeaves(List<Machine> machines)
    {
        var leaves = (
            from machine in machines
            from leaf in FileCache.Get(machine, LeavesOf)
            where leaf.Directory is not null
            select (leaf.Issuer, Name: $"{leaf.Name} on {machine}", Chain: Trust.Read(leaf.CertificatePath))
        ).ToList();
        var now = truth.World.Clock.GetUtcNow();
        return from bundle in Bundles
            from copy in machines.SelectMany(machine => InUse(machine, bundle.Name, bundle.Readers)).DistinctBy(one => one.Pem)
            from leaf in leaves
            where leaf.Issuer == bundle.Kind && leaf.Chain.Count > 0 && !Trust.Verifies(leaf.Chain, copy.Pem, now)
            select $"{bundle.Name} of {copy.Holder} does not verify {leaf.Name}";
    }

    private IEnumerable<(string Holder, string Pem)> InUse(Machine machine, string bundle, string[] readers)
    {
        if (FileCache.Text(PathOf(machine, bundle)) is not { } pem)
            yield break;

        yield return (machine.Name, pem);
        foreach (var process in machine.Processes.Where(one => !one.Stopping.IsCancellationRequested))
        {
            if (!Array.Exists(readers, reader => process.Name.StartsWith(reader, StringComparison.Ordinal)))
                continue;

            _loaded.TryAdd((process, bundle), pem);
            yield return (process.ToString(), _loaded[(process, bundle)]);
        }
    }

    private IEnumerable<string> Problems()
    {
        var voters = truth.EtcdCluster.Voters.Select(voter => voter.Running).OfType<EtcdMember>().ToList();
        foreach (var problem in UntrustedLeaves(voters.ConvertAll(one => one.Machine)))
            yield return problem;
        foreach (var one in voters)
        {
            foreach (var key in Truth.ApiServers(one.Machine).Select(server => server.MissingKey).OfType<string>())
                yield return $"an API server on {one.Machine} lacks the key {key}, with which an object is stored";
            foreach (var problem in voters.SelectMany(other => Distrust(one.Machine, other)))
                yield return problem;
            foreach (var other in voters.TakeWhile(other => other != one))
            {
                if (truth.World.Reaches(one.Machine, other.Machine) && !one.Settings.CanConnect(other.Settings))
                    yield return $"etcd on {one.Machine} and on {other.Machine} do not both trust the other's peer certificate";
            }
        }
    }
}
