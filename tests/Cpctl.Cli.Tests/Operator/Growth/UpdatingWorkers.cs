using System.Text.Json;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.Machines.Pools;
using Cpctl.StaticPods.NodeObjects;
using static System.FormattableString;

namespace Cpctl.Cli.Tests.Operator.Growth;

/// <summary>A pool whose machines have all found the same OS updates. Each installs them when told to, and needs a reboot.</summary>
internal sealed class UpdatingWorkers(SimulatedOperator simulated, int maxUnavailable)
{
    private const string Plural = "controlplanenodes";

    private readonly HashSet<string> _drained = new(StringComparer.Ordinal);
    private readonly HashSet<string> _updated = new(StringComparer.Ordinal);

    /// <summary>Updates a pool of this size and one four times as large, and compares what they cost the operator.</summary>
    public static void AssertLinear(int count, int maxUnavailable)
    {
        var (few, many) = (Measure(count, maxUnavailable), Measure(4 * count, maxUnavailable));

        Assert.InRange(many.Requests, few.Requests, 4.4 * few.Requests);
        Assert.InRange(many.Listed, 0, 4.4 * few.Listed);
    }

    private static (int Requests, int Listed) Measure(int count, int maxUnavailable)
    {
        using var simulated = new SimulatedOperator(count);
        var workers = new UpdatingWorkers(simulated, maxUnavailable);
        workers.Prepare(count);
        simulated.Start();

        var (requests, listed, statuses, seconds) = (0, 0, 0, 0);
        for (; workers._updated.Count < count || workers._drained.Count > 0; seconds++)
        {
            var traffic = simulated.Pass(TimeSpan.FromSeconds(1), workers.NextWrites).Traffic;
            requests += traffic.Requests;
            listed += traffic.Pages.Sum(page => page.Objects);
            statuses += traffic.Writes.Count(plural => plural == "controlplanes");
            if (seconds > 30 + (20 * workers._updated.Count))
                Assert.Fail($"The update is stuck: {simulated.Api.Get("nodepools", GeneratedCluster.Pool)["status"]}");
        }

        TestContext.Current.TestOutputHelper!.WriteLine(
            Invariant($"{count, 4} workers: {requests} requests, {listed} listed objects, {statuses} writes of the status, {seconds} s")
        );
        Assert.Empty(simulated.Failures);
        return (requests, listed);
    }

    private void Prepare(int count)
    {
        var spec = Yaml.Read("{machine: {updates: {automatic: Security}}}").Deserialize(ApiJson.Default.NodePoolSpec)!;
        var pool = new NodePool { Metadata = { Generation = 1 }, Spec = spec with { MaxUnavailable = maxUnavailable } };
        simulated.Api.Put(new("nodepools", null, GeneratedCluster.Pool, () => GeneratedCluster.Json(ResourceTypes.NodePools, pool)));
        var settings = PoolMachineConfig.Of(pool, new(), new Dictionary<string, Secret>(StringComparer.Ordinal)).Configuration;
        foreach (var name in Enumerable.Range(GeneratedCluster.ControlPlaneNodes, count).Select(GeneratedCluster.NameOf))
        {
            var node = Read(name);
            node.Spec.PoolMachine = settings.Assign(node, [], Guid.Empty);
            node.Status!.Machine = new()
            {
                Id = settings.Id,
                Phase = MachinePhases.Applied,
                Updates = new() { Id = "packages", Pending = 3 },
            };
            simulated.Api.Put(Write(node));
        }

        simulated.Api.Written = CheckDrains;
        simulated.Cluster.Heartbeat = number =>
        {
            var report = simulated.Cluster.Report(number);
            var node = Read(report.Name);
            node.Status!.LastHeartbeat = (DateTimeOffset)report.Make()["status"]!["lastHeartbeat"]!;
            return Write(node);
        };
    }

    /// <summary>Checks that no more nodes are drained than allowed.</summary>
    private void CheckDrains(string plural, string name)
    {
        if (plural != Plural)
            return;

        if (Read(name).Spec.Drain is null)
            _drained.Remove(name);
        else
            _drained.Add(name);
        Assert.InRange(_drained.Count, 0, maxUnavailable);
    }

    /// <summary>Reports the progress of the drained machines. It is lazy, so that no report undoes a write of the operator.</summary>
    private IEnumerable<GeneratedObject> NextWrites()
    {
        foreach (var name in _drained.Except(_updated, StringComparer.Ordinal).Order(StringComparer.Ordinal).ToList())
        {
            var node = Read(name);
            var (given, machine) = (MachineConfigProgress.Given(node), node.Status!.Machine!);
            if (given != machine.Id)
            {
                node.Status.Machine = machine with { Id = given, Phase = MachinePhases.RebootRequired };
                yield return Write(node);
            }
            else if (node.Spec.Reboot is { } reboot)
            {
                node.Status.Machine = machine with
                {
                    Phase = MachinePhases.Applied,
                    Rebooted = reboot.Id,
                    Updates = new() { Pending = 0 },
                };
                _updated.Add(name);
                yield return Write(node);
            }
        }
    }

    private ControlPlaneNode Read(string name) => simulated.Api.Get(Plural, name).Deserialize(ResourceTypes.ControlPlaneNodes.Json)!;

    private static GeneratedObject Write(ControlPlaneNode node) =>
        new(Plural, null, node.Metadata.Name!, () => GeneratedCluster.Json(ResourceTypes.ControlPlaneNodes, node));
}
