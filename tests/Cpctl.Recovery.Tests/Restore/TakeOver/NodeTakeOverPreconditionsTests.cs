using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap.Members;
using Cpctl.Recovery.Restore.TakeOver;

namespace Cpctl.Recovery.Tests.Restore.TakeOver;

[Trait("Category", "Unit")]
public sealed class NodeTakeOverPreconditionsTests
{
    private const long Generation = 4;

    [Fact]
    public void Objection_TheSameKeysAndReleases_None() => Assert.Null(Objection(Running()));

    /// <summary>Of a cluster whose status does not tell, the keys can't have been rotated by this cpctl.</summary>
    [Fact]
    public void Objection_NoGenerationTold_None() => Assert.Null(Objection(Running(generation: null)));

    [Fact]
    public void Objection_AnOlderPatchRelease_None() => Assert.Null(Objection(Running(version: "v1.20.9", etcd: "3.4.30")));

    [Theory]
    [InlineData("new1", "10.0.0.2", "can't be new1")]
    [InlineData("other", "10.0.0.1", "can't be new1")]
    public void Objection_ANodeOfTheSameNameOrAddress_Refused(string name, string ip, string what) => Refused(what, Running(name, ip));

    [Theory]
    [InlineData("new1", "10.0.0.1", false)]
    [InlineData("other", "10.0.0.1", false)]
    [InlineData("new1", "10.0.0.2", true)]
    public void Objection_AWorker_RefusedOnlyIfItIsAnotherMachine(string name, string ip, bool isRefused)
    {
        var running = Running(name, ip);
        running.Nodes[0].Spec.Role = NodeRoles.Worker;

        Assert.Equal(isRefused, Objection(running) is not null);
    }

    [Fact]
    public void Objection_KeysWereRotatedSince_Refused() => Refused("keys have been rotated", Running(generation: Generation + 1));

    [Theory]
    [InlineData("v1.21.0", "3.4.23", "newer Kubernetes")]
    [InlineData("v1.20.2", "3.5.30", "newer etcd")]
    public void Objection_WhatRunsIsNewer_Refused(string version, string etcd, string what) =>
        Refused(what, Running(version: version, etcd: etcd));

    private static void Refused(string what, ControlPlaneInSnapshot running)
    {
        var objection = Objection(running);
        Assert.Equal(ExitCode.Refused, objection?.Code);
        Assert.Contains(what, objection!.Message, StringComparison.Ordinal);
    }

    private static CpctlException? Objection(ControlPlaneInSnapshot running) =>
        NodeTakeOverPreconditions.Objection(Running(), Generation, running, "new1", "10.0.0.1");

    private static ControlPlaneInSnapshot Running(
        string name = "cp1",
        string ip = "10.0.0.3",
        string version = "v1.20.2",
        string etcd = "3.4.23",
        long? generation = Generation
    ) =>
        new(
            new ControlPlane
            {
                Spec = new ControlPlaneSpec
                {
                    Version = version,
                    Etcd = new EtcdSpec { Version = etcd },
                },
                Status = new ControlPlaneStatus { Keys = generation is { } known ? new ClusterKeysStatus { Generation = known } : null },
            },
            [SampleCluster.Node(name, ip)],
            1
        );
}
