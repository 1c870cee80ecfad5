using System.Net;
using Cpctl.Agent.LostObjects;
using Cpctl.Api.Contract.Resources;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Observation;
using Cpctl.KubeClient;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Tests;
using Cpctl.Pki.Joining;
using Cpctl.Pki.Leaves;
using Cpctl.Pki.Rbac;
using Cpctl.Pki.Sealing;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cpctl.Agent.Tests.LostObjects;

/// <summary>A node's agent recreates its ControlPlaneNode after somebody has deleted it, alone or with its CRD.</summary>
[Trait("Category", "Unit")]
public sealed class OwnNodeRestorerTests : IDisposable
{
    private readonly TemporaryNode _node = new();
    private readonly FakeKubernetes _api = new();
    private ClusterView _members = ClusterView.Unknown("nobody answered");

    public OwnNodeRestorerTests() => Directory.CreateDirectory(Path.GetDirectoryName(_node.Paths.AgentStateFile)!);

    public void Dispose() => _node.Dispose();

    /// <summary>admin.conf leaves system:masters only when its group has its role.</summary>
    [Fact]
    public async Task Ensure_AdministratorsAreBound_IsMarkedThen()
    {
        await EnsureAsync();
        Assert.False(AdminRoleBindingMarkerFile.IsSet(_node.Paths));

        foreach (var manifest in ClusterRbac.Manifests())
            await _api.ApplyAsync(manifest, "test", TestContext.Current.CancellationToken);
        await EnsureAsync();

        Assert.True(AdminRoleBindingMarkerFile.IsSet(_node.Paths));
    }

    [Fact]
    public async Task Ensure_ItIsDeleted_IsMadeAgainAsItWas()
    {
        Remember("""{"desired": 7, "lastGood": 6, "retry": 2}""");
        _members = View(("cp1", false), ("cp2", false));
        await LoseNodeAsync();

        var node = _api.Get(ResourceTypes.ControlPlaneNodes, null, "cp1");
        Assert.Equal((7, NodeRoles.ControlPlane, "10.0.0.1", 2), (node.Spec.TargetRevision, node.Spec.Role, node.Spec.Ip, node.Spec.Retry));
    }

    /// <summary>The agent's role belongs to the object, and goes with it.</summary>
    [Fact]
    public async Task Ensure_TheAgentMayNoLongerLook_IsMadeAgain()
    {
        Remember("""{"desired": 7}""");
        _members = View(("cp1", false), ("cp2", false));
        var agent = new FakeKubernetes
        {
            Refuse = (_, _) => new KubernetesApiException(HttpStatusCode.Forbidden, "Forbidden", "cannot get resource"),
        };
        await Keeper(agent).EnsureAsync(TestContext.Current.CancellationToken);

        Assert.Equal(7, _api.Get(ResourceTypes.ControlPlaneNodes, null, "cp1").Spec.TargetRevision);
    }

    /// <summary>Who leaves loses its member first. What is gone for a reason stays gone.</summary>
    [Theory]
    [InlineData("no member")]
    [InlineData("a learner")]
    [InlineData("nobody answers")]
    [InlineData("not through a quorum")]
    [InlineData("leaving")]
    [InlineData("evicted")]
    [InlineData("never told")]
    public async Task Ensure_ItLeft_IsNotMadeAgain(string why)
    {
        Remember(
            why switch
            {
                "leaving" => """{"desired": 7, "isLeaving": true}""",
                "never told" => "{}",
                _ => """{"desired": 7}""",
            }
        );
        _members = why switch
        {
            "no member" => View(("cp2", false)),
            "a learner" => View(("cp1", true), ("cp2", false)),
            "nobody answers" => ClusterView.Unknown("nobody answered"),
            "not through a quorum" => View(("cp1", false)) with { IsLinearizable = false },
            _ => View(("cp1", false)),
        };
        if (why == "evicted")
        {
            using var key = SealingKey.LoadOrCreate(_node.Paths);
            await new EvictedNodes(_api).PutAsync(
                new EvictedNode
                {
                    Name = "cp1",
                    Uid = "u1",
                    Role = NodeRoles.ControlPlane,
                    EvictedAt = DateTimeOffset.UnixEpoch,
                    Sealing = key.PublicKey.Fingerprint,
                },
                TestContext.Current.CancellationToken
            );
        }

        await LoseNodeAsync();

        Assert.Null(await _api.TryGetAsync(ResourceTypes.ControlPlaneNodes, null, "cp1", TestContext.Current.CancellationToken));
    }

    private static ClusterView View(params (string Name, bool IsLearner)[] members) =>
        new()
        {
            IsLinearizable = true,
            Members =
            [
                .. members.Select(
                    (member, i) =>
                        new ObservedMember(
                            new EtcdMemberListEntry((ulong)i + 1, member.Name, [], [], member.IsLearner),
                            null,
                            ServesQuorumReads: false,
                            null
                        )
                ),
            ],
        };

    private void Remember(string state) => File.WriteAllText(_node.Paths.AgentStateFile, state);

    private async Task LoseNodeAsync()
    {
        await _api.DeleteAsync(ResourceTypes.ControlPlaneNodes, null, "cp1", TestContext.Current.CancellationToken);
        await EnsureAsync();
    }

    private OwnNodeRestorer Keeper(FakeKubernetes agent) =>
        new(
            agent,
            work => work(_api),
            new ControlPlaneNodeRebuilder(
                _node.Paths,
                new NodeIdentity("cp1", "10.0.0.1", NodeRole.ControlPlane, Guid.NewGuid(), "10.0.0.1:6443"),
                _ => Task.FromResult(_members)
            ),
            _node.Paths,
            NullLogger.Instance
        );

    private Task EnsureAsync() => Keeper(_api).EnsureAsync(TestContext.Current.CancellationToken);
}
