using Cpctl.Agent.Tests.Simulated;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient.Runtime;

namespace Cpctl.Agent.Tests.Reporting;

/// <summary>What a simulated node's real agent tells as Events.</summary>
[Trait("Category", "Unit")]
public sealed class NodeEventsTests
{
    [Fact]
    public async Task Apply_NewRevision_TellsEachComponentAndTheCommit()
    {
        using var simulation = await new Simulation().AfterFirstRevisionAsync();
        await simulation.RollOutAsync(SecondRevision.ApiServerChanged);

        var told = await ToldAsync(simulation);

        Assert.Contains(told, one => one is { Reason: "ComponentStarted", Message: "start kube-apiserver-r2 (revision 2)" });
        Assert.Contains(told, one => one is { Reason: "ApiServerSwitched" });
        Assert.Contains(told, one => one is { Reason: "RevisionCommitted", Message: "revision 2 is committed" });
        Assert.All(told, one => Assert.Equal(("ControlPlaneNode", "cp1"), (one.InvolvedObject.Kind, one.InvolvedObject.Name)));
    }

    [Fact]
    public async Task Apply_GateIsShut_TellsItOnce()
    {
        using var simulation = await new Simulation().AfterFirstRevisionAsync();
        simulation.Node.Etcd.GateIsShut = true;
        simulation.Offer(SecondRevision.EtcdChanged);
        await simulation.TurnsAsync(200);

        var waits = (await ToldAsync(simulation)).Where(one => one.Reason == "GateWaits").ToArray();

        Assert.Equal(("etcd can't be restarted now: another voter is down", 1), (Assert.Single(waits).Message, waits[0].Count));
    }

    private static async Task<IReadOnlyList<KubeEvent>> ToldAsync(Simulation simulation)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);
        simulation.Events.Enqueue(
            new ConfigMap
            {
                Metadata = new ObjectMeta { Name = "last", Namespace = "elsewhere" },
            },
            EventSeverity.Normal,
            "Last",
            "last"
        );
        var running = simulation.Events.RunAsync(stop.Token);
        while ((await simulation.Kubernetes.ListAsync(ResourceTypes.Events, "elsewhere", null, stop.Token)).Items.Count == 0)
            await Task.Yield();

        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running);
        return (await simulation.Kubernetes.ListAsync(ResourceTypes.Events, "default", null, TestContext.Current.CancellationToken)).Items;
    }
}
