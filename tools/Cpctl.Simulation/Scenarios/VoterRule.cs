using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.Etcd.Membership;
using Cpctl.Simulation.Administration;
using Cpctl.Simulation.Etcd;

namespace Cpctl.Simulation.Scenarios;

/// <summary>A voter is removed only for a restore, for lost or diverged data, or if its node left, was demoted or replaced.</summary>
internal sealed class VoterRule(Truth truth, Faults faults)
{
    private readonly HashSet<MemberEntry> _mayGo = [];
    private List<MemberEntry> _voters = [];

    public void Installed() => truth.Watch(ResourceTypes.ControlPlaneNodes.Plural, SeeNode);

    public void Check()
    {
        _mayGo.UnionWith(_voters.Where(one => one.HasDiverged || faults.HasWiped(one) || !Directory.Exists(Truth.DataOf(one.Machine!))));
        var removed = _voters.Where(one => one.RemovedAt is not null).Except(_mayGo);
        foreach (var gone in removed.Where(one => !one.Cluster.Members.Any(other => Backups.IsRestoring(other.Machine!))))
            truth.World.Violate("voter removed", $"the voter on {gone.Machine} has its data, and its node was not told to leave");
        _voters = [.. truth.EtcdCluster.Voters.Where(one => one.Name != MembershipRequests.BootstrapName)];
    }

    private void SeeNode(JsonObject node)
    {
        if ((bool?)node["spec"]?["leave"] == true || (string?)node["spec"]?["role"] == NodeRoles.Worker)
            _mayGo.UnionWith(truth.EtcdCluster.Members.Where(one => one.Machine?.Name == (string?)node["metadata"]!["name"]));
    }
}
