using System.Net;
using Cpctl.Agent.Addresses;
using Cpctl.Agent.LocalApi;
using Cpctl.Agent.Tests.Simulated;
using Cpctl.Api.Contract.Resources;
using Cpctl.Cluster.Status;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Cri;
using Cpctl.TestSupport;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Cpctl.Agent.Tests.Addresses;

[Trait("Category", "Unit")]
public sealed class ClonedNodeGuardTests : IDisposable
{
    private const string First = "10.0.0.1";
    private const string Second = "10.0.0.9";

    private readonly Simulation _machine = new();
    private readonly FakeTimeProvider _time = new();
    private readonly FakeKubernetes _api = new();
    private readonly HashSet<string> _answering = new(StringComparer.Ordinal);
    private ControlPlaneNode? _observed;

    public ClonedNodeGuardTests() => Store(First);

    private ControlPlaneNode Stored => _api.Get(ResourceTypes.ControlPlaneNodes, null, "cp1");

    public void Dispose() => _machine.Dispose();

    [Fact]
    public void BootId_AgentCreatesItsOwn_TheMachineServiceKeepsTheStoredOne()
    {
        const string Earlier = "0f8fad5b-d9cb-469f-a165-70867728950e";
        AtomicFile.Write(Path.Combine(_machine.Paths.RunDirectory, "machine.boot"), Earlier, FileModes.Public);

        Assert.NotNull(BootId.Of(_machine.Paths));
        Assert.Equal(Earlier, BootId.OfMachineService(_machine.Paths));
    }

    [Fact]
    public async Task Hold_CloneBesideTheFirst_RunsOnlyItsAgentAndWritesOnlyItsAddress()
    {
        await _machine.AfterFirstRevisionAsync();
        _answering.Add(First);
        var guard = Guard(Second);

        Assert.True(await guard.IsHeldAsync(Cancellation));
        _time.Advance(TimeSpan.FromDays(1));
        Assert.True(await guard.IsHeldAsync(Cancellation));

        Assert.Equal(["cpctl-agent-r1.yaml"], Directory.GetFiles(_machine.Paths.ManifestsDirectory).Select(Path.GetFileName));
        Assert.Equal((First, Second), (Stored.Status!.Address, Stored.Status.Duplicate?.Address));
        Assert.True(File.Exists(_machine.Paths.KubeletRestartFile));
    }

    [Fact]
    public async Task Hold_CloneCannotStopItsPods_StatusNamesTheErrorUntilItCan()
    {
        await _machine.AfterFirstRevisionAsync();
        _answering.Add(First);
        var guard = Guard(Second);

        _machine.Node.Cri.ListFailure = new CriException("the runtime is down", isUnreachable: true);
        Assert.True(await guard.IsHeldAsync(Cancellation));
        Assert.Contains($"{Second} can't stop its pods: the runtime is down (", Problem(), StringComparison.Ordinal);

        _machine.Node.Cri.ListFailure = null;
        Assert.True(await guard.IsHeldAsync(Cancellation));
        Assert.Contains($"{Second} stands still", Problem(), StringComparison.Ordinal);

        string Problem() => NodeProblemRules.Judge(new ControlPlane(), [Stored], _time.GetUtcNow(), cause: null)[0];
    }

    [Fact]
    public async Task Hold_FirstGoesSilent_TheSecondOutwaitsARebootAndThenTakesItsPlace()
    {
        await _machine.AfterFirstRevisionAsync();
        _answering.Add(First);
        Assert.True(await Guard(Second).IsHeldAsync(Cancellation));
        _answering.Clear();
        var restarted = Guard(Second);

        _time.Advance(ClonedNodeGuard.TakeOverAfter - TimeSpan.FromSeconds(1));
        Assert.True(await restarted.IsHeldAsync(Cancellation));
        _time.Advance(TimeSpan.FromSeconds(1));
        Assert.False(await restarted.IsHeldAsync(Cancellation));

        Assert.Null(Stored.Status!.Duplicate);
        Assert.False(File.Exists(_machine.Paths.FirstMachineFile));
        await _machine.ConvergeAsync();
        Assert.Equal(6, Directory.GetFiles(_machine.Paths.ManifestsDirectory).Length);
    }

    [Theory]
    [InlineData(First)]
    [InlineData(Second)]
    public async Task Hold_NobodyElseAnswersAsTheNode_LetsItWorkWithoutAskingTheApi(string own)
    {
        Assert.False(await Guard(own).IsHeldAsync(Cancellation));
        Assert.Empty(_api.Writes);
    }

    [Fact]
    public async Task Hold_WorkerCannotReachTheFirst_FindsItByItsHeartbeat()
    {
        var guard = Guard(Second, NodeRole.Worker);
        Assert.True(await guard.IsHeldAsync(Cancellation));

        for (var i = 0; i < 3; i++)
        {
            _time.Advance(ClonedNodeGuard.TakeOverAfter);
            Store(First);
            Assert.True(await guard.IsHeldAsync(Cancellation));
        }

        Assert.Equal(Second, Stored.Status!.Duplicate?.Address);
    }

    [Fact]
    public async Task Hold_WorkerWithAnotherAddressAndNoHeartbeat_GoesOn()
    {
        var guard = Guard(Second, NodeRole.Worker);
        Assert.True(await guard.IsHeldAsync(Cancellation));

        _time.Advance(TimeSpan.FromMinutes(1));

        Assert.False(await guard.IsHeldAsync(Cancellation));
    }

    [Theory]
    [InlineData(true, false, true)]
    [InlineData(false, true, true)]
    [InlineData(false, false, false)]
    public async Task Watch_MachineReturnsAfterItsPlaceWasTaken_YieldsToALiveSuccessor(bool answers, bool operatorSaysSo, bool yields)
    {
        Store(Second);
        _observed = Stored with { Status = new() { Duplicate = operatorSaysSo ? new() { Address = First } : null } };
        if (answers)
            _answering.Add(Second);

        Assert.Equal(yields, await Guard(First).FindFirstAsync(Cancellation));
        Assert.Equal(yields, File.Exists(_machine.Paths.FirstMachineFile));
    }

    [Fact]
    public async Task Hold_ClusterRecordsThisMachinesAddress_LowersTheFenceAlthoughTheOtherAnswers()
    {
        AtomicFile.Write(_machine.Paths.FirstMachineFile, Second, FileModes.Public);
        _answering.Add(Second);

        Assert.False(await Guard(First).IsHeldAsync(Cancellation));
    }

    [Fact]
    public async Task Watch_SameAddress_OnlyTheNamedMachineYieldsAndWaitsWhileTheFirstReports()
    {
        await _machine.AfterFirstRevisionAsync();
        _observed = Stored with
        {
            Status = new()
            {
                Duplicate = new() { Address = First, BootId = "another" },
            },
        };
        Assert.False(await Guard(First).FindFirstAsync(Cancellation));
        _observed.Status.Duplicate.BootId = _machine.Report!.Node.Status!.BootId;
        Assert.True(await Guard(First).FindFirstAsync(Cancellation));

        _machine.Reboot();
        var guard = Guard(First);
        for (var i = 0; i < 3; i++)
        {
            Store(First);
            Assert.True(await guard.IsHeldAsync(Cancellation));
            _time.Advance(ClonedNodeGuard.TakeOverAfter);
        }

        Assert.Single(Directory.GetFiles(_machine.Paths.ManifestsDirectory));
        Assert.Equal(BootId.Of(_machine.Paths), Stored.Status!.Duplicate!.BootId);
        Assert.False(await guard.IsHeldAsync(Cancellation));
    }

    [Fact]
    public async Task Watch_UserHasLiftedTheFence_OnlyANewRecordFencesAgain()
    {
        await _machine.AfterFirstRevisionAsync();
        AtomicFile.Write(_machine.Paths.FirstMachineFile, $"{First} shared", FileModes.Public);
        var guard = Guard(First);
        Assert.True(await guard.IsHeldAsync(Cancellation));

        File.Delete(_machine.Paths.FirstMachineFile);
        Assert.False(await guard.IsHeldAsync(Cancellation));
        _observed = Stored;
        Assert.False(await guard.FindFirstAsync(Cancellation));

        var status = _observed.Status!;
        status.Duplicate = status.Duplicate! with { SeenAt = _time.GetUtcNow().AddMinutes(1) };
        Assert.True(await guard.FindFirstAsync(Cancellation));
    }

    private void Store(string address) =>
        _api.Put(
            ResourceTypes.ControlPlaneNodes,
            new ControlPlaneNode
            {
                Metadata = new ObjectMeta { Name = "cp1" },
                Spec = new() { Ip = address },
                Status = new() { Address = address, LastHeartbeat = _time.GetUtcNow() },
            }
        );

    /// <summary>The guard of a machine at <paramref name="own"/> whose disk says that it is cp1 at <see cref="First"/>.</summary>
    private ClonedNodeGuard Guard(string own, NodeRole role = NodeRole.ControlPlane)
    {
        var node = TestSpecs.Node with { Ip = First, Role = role };
        return new(
            node,
            new ClonedNodeFence(_machine.Paths, node, _machine.Node.Cri, new AgentStatusView(_time), _time, NullLogger.Instance),
            () => [IPAddress.Loopback, IPAddress.Parse(own)],
            (address, _) => Task.FromResult(_answering.Contains(address)),
            () => _observed,
            _api,
            _time
        );
    }
}
