using Cpctl.Api.Contract.Resources;
using Cpctl.Cluster.OwnObjects;
using Cpctl.Cluster.Status;

namespace Cpctl.Cluster.Tests.OwnObjects;

/// <summary>
/// Somebody deleted the definition of ControlPlaneNodes while a machine was off: nobody but the operator can make its object again.
/// </summary>
[Trait("Category", "Unit")]
public sealed class DeletedControlPlaneNodeFinderTests
{
    [Theory]
    [InlineData("cp1=4 cp2=3", "cp1 cp2 cp3", "cp3=3")] // in the middle of a rollout: the older revision
    [InlineData("cp1=4 cp2=0", "cp1 cp3", "cp3=4")] // a joining node has no revision yet
    [InlineData("cp1=4", "cp1 cp2 cp3", "cp2=4 cp3=4")]
    [InlineData("cp1=4 cp2=4 cp3=4", "cp1 cp2 cp3", "")]
    [InlineData("cp1=4", "cp1 bootstrap", "")] // the temporary member of an install
    [InlineData("cp1=4", "cp1 cp2*", "")] // a learner is still joining, or was abandoned
    [InlineData("", "cp1 cp2 cp3", "")] // no agent has recreated its object, so the revision is unknown
    public void Of_Voters_AreThoseWithoutAnObject(string nodes, string members, string expected)
    {
        var lost = DeletedControlPlaneNodeFinder.Of(
            new ControlPlaneStatus { Etcd = new EtcdClusterStatus { Members = [.. Words(members).Select(Member)] } },
            [.. Words(nodes).Select(node => Node(node.Split('=')[0], int.Parse(node.Split('=')[1], null)))]
        );

        Assert.Equal(Words(expected), lost.Select(node => $"{node.Metadata.Name}={node.Spec.TargetRevision}"));
        Assert.All(lost, node => Assert.Equal((NodeRoles.ControlPlane, AddressOf(node.Metadata.Name!)), (node.Spec.Role, node.Spec.Ip)));
    }

    [Fact]
    public void Of_NodeHadAPool_GetsItBackUnlessItLeftThePoolOrTheCluster()
    {
        var status = new ControlPlaneStatus { Etcd = new() { Members = [.. Words("cp1 cp2 cp3").Select(Member)] } };
        ControlPlaneNode[] pooled = [.. Words("cp2 cp3 cp4").Select(name => Node(name, 1) with { Spec = new() { Pool = "large" } })];
        status.PooledNodes = [.. ControlPlaneStatusBuilder.PooledNodes(status, pooled)];
        status.PooledNodes = [.. ControlPlaneStatusBuilder.PooledNodes(status, [Node("cp3", 1)])];
        status.PooledNodes = [.. ControlPlaneStatusBuilder.PooledNodes(status, [])];

        Assert.Equal(["large", null], DeletedControlPlaneNodeFinder.Of(status, [Node("cp1", 1)]).Select(node => node.Spec.Pool));
        Assert.Equal("cp2", Assert.Single(status.PooledNodes).Name);
    }

    private static string[] Words(string text) => text.Split(' ', StringSplitOptions.RemoveEmptyEntries);

    private static string AddressOf(string name) => $"10.0.0.{name[^1]}";

    private static EtcdMemberStatus Member(string text) =>
        new()
        {
            Name = text.TrimEnd('*'),
            IsLearner = text.EndsWith('*'),
            PeerURLs = [$"https://{(text == "bootstrap" ? "10.0.0.1" : AddressOf(text.TrimEnd('*')))}:2380"],
        };

    private static ControlPlaneNode Node(string name, int revision) =>
        new()
        {
            Metadata = new ObjectMeta { Name = name },
            Spec = new ControlPlaneNodeSpec
            {
                Role = NodeRoles.ControlPlane,
                Ip = AddressOf(name),
                TargetRevision = revision,
            },
        };
}
