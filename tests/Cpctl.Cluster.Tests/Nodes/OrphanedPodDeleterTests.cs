using System.Net;
using Cpctl.Api.Contract.Resources;
using Cpctl.Cluster.Nodes;
using Cpctl.KubeClient;
using Microsoft.Extensions.Time.Testing;

namespace Cpctl.Cluster.Tests.Nodes;

[Trait("Category", "Unit")]
public sealed class OrphanedPodDeleterTests
{
    private readonly FakeKubernetes _api = new();
    private readonly FakeTimeProvider _time = new();

    private OrphanedPodDeleter Orphans => new(_api, _time);

    private IEnumerable<string> Deleted => _api.Writes.Select(write => write.Split('/')[^1]).Order(StringComparer.Ordinal);

    [Theory]
    [InlineData("ReplicaSet", 30, false, true)]
    [InlineData("ReplicaSet", 0, false, true)]
    [InlineData("DaemonSet", 30, false, true)]
    [InlineData(null, 0, false, true)]
    [InlineData("StatefulSet", 30, false, true)]
    [InlineData("StatefulSet", 0, false, false)]
    [InlineData("ReplicaSet", 30, true, false)]
    public async Task DeleteOn_ARemovedNode_LeavesOnlyEndingPodsAndThoseThatCouldRunTwice(
        string? owner,
        int gracePeriod,
        bool isEnding,
        bool isDeleted
    )
    {
        var pod = PodOn("w1", "web");
        pod.Metadata.OwnerReferences = owner is null ? null : [new OwnerReference { Kind = owner, Controller = true }];
        pod.Metadata.DeletionTimestamp = isEnding ? _time.GetUtcNow() : null;
        pod.Spec!.TerminationGracePeriodSeconds = gracePeriod;
        Put(pod, PodOn("w2", "other"));

        Assert.Null(await Orphans.DeleteOnAsync("w1", Cancellation));

        Assert.Equal(isDeleted ? "web" : "", string.Join(' ', Deleted));
    }

    [Fact]
    public async Task DeleteOn_ANodeThatExistsAgain_DeletesNothing()
    {
        _api.Put(ResourceTypes.Nodes, new KubeNode { Metadata = new ObjectMeta { Name = "w1" } });
        Put(PodOn("w1", "web"));

        Assert.Null(await Orphans.DeleteOnAsync("w1", Cancellation));

        Assert.Empty(Deleted);
    }

    [Fact]
    public async Task DeleteOn_APodThatWasReplacedAfterTheList_KeepsTheReplacement()
    {
        Put(PodOn("w1", "db-0"));
        _api.Refuse = (verb, _) =>
        {
            if (verb == "get")
                Put(PodOn("w2", "db-0"));
            return null;
        };

        Assert.Null(await Orphans.DeleteOnAsync("w1", Cancellation));

        Assert.Empty(Deleted);
    }

    [Fact]
    public async Task DeleteOn_AnApiThatDoesNotAnswer_EndsWithAWarning()
    {
        Put(PodOn("w1", "web"));
        _api.Refuse = (verb, _) => verb == "delete" ? new OperationCanceledException() : null;

        Assert.EndsWith("took more than 20s", await Orphans.DeleteOnAsync("w1", Cancellation), StringComparison.Ordinal);
    }

    [Fact]
    public async Task DeleteOn_AFullNode_DeletesSixteenPodsAtATime()
    {
        Put([.. Enumerable.Range(0, 110).Select(number => PodOn("w1", $"web-{number}"))]);
        var unanswered = new HashSet<string>(StringComparer.Ordinal);
        _api.Refuse = (verb, path) => verb == "delete" && unanswered.Add(path) ? new OperationCanceledException() : null;

        Assert.NotNull(await Orphans.DeleteOnAsync("w1", Cancellation));
        Assert.Equal(16, unanswered.Count);

        _api.Refuse = (_, _) => null;
        Assert.Null(await Orphans.DeleteOnAsync("w1", Cancellation));
        Assert.Equal(110, Deleted.Count());
    }

    [Fact]
    public async Task DeleteAfterRestore_KeepsThePodsOfPresentNodesAndOfThisMachinesName()
    {
        _api.Put(ResourceTypes.Nodes, new KubeNode { Metadata = new ObjectMeta { Name = "w1" } });
        Put(PodOn("cp1", "here"), PodOn("cp2", "lost-a"), PodOn("cp3", "lost-b"), PodOn("w1", "present"), PodOn(null, "pending"));

        Assert.Null(await Orphans.DeleteAfterRestoreAsync("cp1", Cancellation));

        Assert.Equal(["lost-a", "lost-b"], Deleted);
    }

    [Fact]
    public async Task DeleteAfterRestore_AWebhookRefusesOnePod_DeletesTheOthersAndWarns()
    {
        Put(PodOn("cp2", "guarded"), PodOn("cp2", "lost-a"), PodOn("cp3", "lost-b"));
        _api.Refuse = (_, path) =>
            path.EndsWith("/guarded", StringComparison.Ordinal)
                ? new KubernetesApiException(HttpStatusCode.Forbidden, "Forbidden", "a webhook denied the request")
                : null;

        Assert.Contains(
            "a webhook denied the request",
            await Orphans.DeleteAfterRestoreAsync("cp1", Cancellation),
            StringComparison.Ordinal
        );

        Assert.Equal(["lost-a", "lost-b"], Deleted);
    }

    private static Pod PodOn(string? node, string name) =>
        new()
        {
            Metadata = new ObjectMeta
            {
                Name = name,
                Namespace = "shop",
                Uid = $"{name}-on-{node}",
            },
            Spec = new PodSpec { NodeName = node },
        };

    private void Put(params Pod[] pods) => Array.ForEach(pods, pod => _api.Put(ResourceTypes.Pods, pod));
}
