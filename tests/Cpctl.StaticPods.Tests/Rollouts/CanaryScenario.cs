using Cpctl.Api.Contract.Resources;
using Cpctl.Pki.Tests;
using Cpctl.StaticPods.Rendering;
using Cpctl.StaticPods.Rollouts;
using Cpctl.TestSupport;

namespace Cpctl.StaticPods.Tests.Rollouts;

/// <summary>A change whose first node leaves. Every reconcile runs in a new controller, as after a failover.</summary>
public abstract class CanaryScenario
{
    public static MatrixTheoryData<string, string> Departures => new(["dies", "fails"], ["replaced", "deleted", "moved", "reinstalled"]);

    private protected FakeCluster Cluster { get; } = new(TestSpecs.Spec() with { Images = new() { Cpctl = "cpctl:2" } });

    private protected HashSet<string> Alive { get; } = [];

    private protected void Add(string name, string role, DateTimeOffset? created = null)
    {
        var (node, registered) = (Waves.Worker(name, "pool"), Waves.Node(name, Cluster.ControlPlane.Spec.Version));
        (node.Spec.Role, node.Metadata.Uid, registered.Metadata.CreationTimestamp) = (
            role,
            $"{name}-{Cluster.Time.GetUtcNow():T}",
            created
        );
        Cluster.Kubernetes.Put(ResourceTypes.ControlPlaneNodes, node);
        Cluster.Kubernetes.Put(ResourceTypes.Nodes, registered);
        Edit(name, added => added.Status!.Capabilities = new() { Names = AgentCapabilities.All });
        Alive.Add(name);
        Beat(name);
    }

    private protected async Task LeaveAsync(string how, string role)
    {
        if (how == "replaced")
        {
            Edit("n1", node => (node.Spec.Leave, node.Spec.Pool) = (true, "spares"));
        }
        else if (how == "moved")
        {
            Edit("n1", node => node.Spec.Pool = null);
        }
        else
        {
            await Cluster.Kubernetes.DeleteAsync(ResourceTypes.ControlPlaneNodes, null, "n1", Cancellation);
            Alive.Remove("n1");
            if (how == "reinstalled")
                Add("n1", role);
        }

        if (Cluster.Revisions().Count == 0)
            await SettleAsync();
    }

    private protected void Edit(string name, Action<ControlPlaneNode> change) => Cluster.EditNode(name, change);

    private protected void Advance(int seconds)
    {
        Cluster.Time.Advance(TimeSpan.FromSeconds(seconds));
        foreach (var name in Alive)
            Beat(name);
    }

    private protected async Task RetryAsync()
    {
        await new RolloutRetry(Cluster.Kubernetes, new ImpatientTime(Cluster.Time.GetUtcNow()), TextWriter.Null).RunAsync(
            false,
            Cancellation
        );
        if (Cluster.Revisions().Count == 0)
            await SettleAsync();
    }

    private protected async Task SettleAsync()
    {
        for (var rounds = 0; ; rounds++)
        {
            var before = Cluster.Kubernetes.Writes.Count;
            await Cluster.ReconcilePoolsAsync();
            if (Cluster.Kubernetes.Writes.Count == before)
                return;
            Assert.True(rounds < 10, string.Join('\n', Cluster.Kubernetes.Writes));
        }
    }

    private void Beat(string name)
    {
        var now = Cluster.Time.GetUtcNow();
        Edit(name, node => (node.Status!.LastHeartbeat, node.Status.Diagnostics) = (now, new() { ReportedAt = now, ObservedAt = now }));
    }
}
