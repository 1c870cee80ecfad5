using Cpctl.Api.Contract.Resources;
using Cpctl.Etcd.Membership;
using Cpctl.KubeClient.Runtime;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cpctl.Etcd.Tests.Real;

/// <summary>The controller as the operator composes it, over real members; the test plays API server and agents.</summary>
[Trait("Category", "Etcd")]
public sealed class MembershipControllerTests
{
    private static readonly TimeSpan WaitLimit = TimeSpan.FromSeconds(40);

    /// <summary>A fake API in which the ControlPlaneNode CRD is as old as the cluster.</summary>
    private readonly FakeKubernetes _kubernetes = new()
    {
        Raw =
        {
            ["/apis/apiextensions.k8s.io/v1/customresourcedefinitions/controlplanenodes.cpctl.dev"] =
                """{"metadata": {"creationTimestamp": "2026-01-01T00:00:00Z"}}""",
        },
    };

    private EtcdClusterStatus? Status => _kubernetes.GetControlPlane().Status?.Etcd;

    [Fact]
    public async Task Run_FirstNodeJoinsThenCommits_BootstrapIsRemovedAndStatusTellsIt()
    {
        await using var cluster = await TestCluster.StartAsync("testing");
        _kubernetes.PutControlPlane(cluster.StatusWith("bootstrap"));
        PutNode(cluster, wantsToJoin: true, currentRevision: null);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);
        var running = RunAsync(cluster, stop.Token);

        await UntilAsync("cp1 is in the status", () => Status!.Members.Any(m => m is { Name: "cp1", IsLearner: true }));
        await cluster.StartJoinedAsync("cp1", cluster.Client("bootstrap"));
        await UntilAsync("cp1 is a voter", () => Status!.Members.Any(m => m is { Name: "cp1", IsLearner: false, Healthy: true }));
        Assert.Contains(Status!.Members, m => m.Name == "bootstrap");

        PutNode(cluster, wantsToJoin: false, currentRevision: 1);
        await UntilAsync("bootstrap is gone", () => Status!.Members is [{ Name: "cp1", IsLeader: true }]);
        await UntilAsync("every change has an Event", () => _kubernetes.EventReasons.Count() >= 4);

        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running);
        Assert.Equal(
            ["EtcdAddLearner", "EtcdMoveLeader", "EtcdPromote", "EtcdRemoveVoter"],
            _kubernetes.EventReasons.Order(StringComparer.Ordinal)
        );
        Assert.Equal(3, Status!.Epoch);
    }

    /// <summary>A learner copies the leader: with a leader that may be wrong it would make a majority of what is wrong.</summary>
    [Fact]
    public async Task Run_VotersDifferAndNobodyHasComparedThem_NobodyJoins()
    {
        await using var cluster = await TestCluster.OfVotersAsync("testing", 2);
        await WrongContent.PutIntoAsync(cluster, "cp2");
        _kubernetes.PutControlPlane(cluster.StatusWith("cp1"));
        PutNode(cluster, wantsToJoin: false, currentRevision: 1);
        PutNode(cluster, wantsToJoin: false, currentRevision: 1, "cp2");
        PutNode(cluster, wantsToJoin: true, currentRevision: null, "cp3");
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);
        var running = RunAsync(cluster, stop.Token);

        await UntilAsync("it is said why", () =>
            Status!.Pending?.Contains("cp1, cp2 hold different keys", StringComparison.Ordinal) == true
        );

        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running);
        Assert.Equal(2, (await cluster.ObserveAsync()).Members.Count);
    }

    [Fact]
    public async Task Run_CertificatesAreMissingAtFirst_CarriesOnWhenTheyAreThere()
    {
        await using var cluster = await TestCluster.StartAsync("testing", "cp1");
        var key = cluster.Certificates.Client.Key;
        File.Move(key, key + ".later");
        _kubernetes.PutControlPlane(cluster.StatusWith("cp1"));
        PutNode(cluster, wantsToJoin: false, currentRevision: 1);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);
        var running = RunAsync(cluster, stop.Token);

        File.Move(key + ".later", key);
        await UntilAsync("the status is complete", () => Status!.Members is [{ Healthy: true, IsLeader: true }]);

        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running);
    }

    private static Task UntilAsync(string what, Func<bool> holds) => Eventually.TrueAsync(what, WaitLimit, () => Task.FromResult(holds()));

    private Task RunAsync(TestCluster cluster, CancellationToken cancellationToken)
    {
        var time = TimeProvider.System;
        var log = NullLogger<MembershipController>.Instance;
        var controlPlanes = new Informer<ControlPlane>(_kubernetes, ResourceTypes.ControlPlanes, new InformerOptions(), time, log);
        var nodes = new Informer<ControlPlaneNode>(_kubernetes, ResourceTypes.ControlPlaneNodes, new InformerOptions(), time, log);
        var events = new EventRecorder(_kubernetes, "cpctl-operator", null, time, log);
        var controller = new MembershipController(
            _kubernetes.For(MembershipController.Declaration),
            events,
            controlPlanes,
            nodes,
            () => cluster.Release.Version,
            cluster.Certificates.Client,
            time,
            log
        );
        return Task.WhenAll(
            controlPlanes.RunAsync(cancellationToken),
            nodes.RunAsync(cancellationToken),
            controller.RunAsync(cancellationToken)
        );
    }

    private void PutNode(TestCluster cluster, bool wantsToJoin, long? currentRevision, string name = "cp1") =>
        _kubernetes.Put(
            ResourceTypes.ControlPlaneNodes,
            new ControlPlaneNode
            {
                Metadata = new ObjectMeta { Name = name },
                Spec = new ControlPlaneNodeSpec { Ip = "127.0.0.1", TargetRevision = 1 },
                Status = new ControlPlaneNodeStatus
                {
                    CurrentRevision = currentRevision,
                    Etcd = new EtcdNodeStatus
                    {
                        PeerURL = cluster.Node(name).PeerUrl,
                        WantsToJoin = wantsToJoin,
                        Epoch = 3,
                    },
                },
            }
        );
}
