using System.Text;
using Cpctl.Api.Contract.Status;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Membership;
using Cpctl.TestSupport;

namespace Cpctl.StaticPods.Tests.Rollouts;

[Trait("Category", "Unit")]
public sealed class GateClientTests
{
    private static readonly DisruptionRequest Reboot = new("cp1", DisruptionKinds.Reboot, "r");
    private static readonly DisruptionRequest Defragmentation = new("cp2", DisruptionKinds.Defragmentation, "command");

    private readonly FakeGateStore _etcd = new() { View = Rollout.Members(true, true, true) };
    private readonly GateClient _gate;

    public GateClientTests() => _gate = new GateClient(_etcd, _etcd.Time);

    [Fact]
    public async Task Ask_AnotherClaimWinsDuringTheObservation_IsRefused()
    {
        _etcd.AfterObservation = () => _etcd.Grant(Reboot);

        Assert.Equal("cp1 holds the grant for a reboot", (await AskAsync(Defragmentation)).Reason);
        Assert.Equal((Reboot, Defragmentation), (_etcd.Record.Holder!.Claim, Assert.Single(_etcd.Record.Waiting).Claim));
    }

    [Fact]
    public async Task Ask_LosesEveryRace_IsNoFailureOfEtcd()
    {
        Race();
        Assert.True(await AskAsync(Reboot) is { IsAllowed: false, IsUnstored: false });

        _etcd.RefusesWrites = true;
        Assert.True((await AskAsync(Reboot)).IsUnstored);

        void Race() => (_etcd.Record, _etcd.AfterObservation) = (new(), Race);
    }

    [Theory]
    [InlineData(-1000)]
    [InlineData(1000)]
    public async Task Ask_HolderWithAnotherClockStopsRenewing_GetsTheGrantAfterOneLifetime(int hours)
    {
        _etcd.Grant(Reboot);
        _etcd.Record = _etcd.Record with { Holder = DisruptionQueueEntry.Of(Reboot, _etcd.Time.GetUtcNow().AddHours(hours)) };
        await AskAsync(Defragmentation);

        _etcd.Time.Advance(DisruptionQueueEntry.Lifetime - TimeSpan.FromSeconds(1));
        Assert.False((await AskAsync(Defragmentation)).IsAllowed);

        _etcd.Time.Advance(TimeSpan.FromSeconds(1));
        Assert.True((await AskAsync(Defragmentation)).IsAllowed);
        Assert.False((await AskAsync(Reboot)).IsAllowed);
    }

    [Fact]
    public async Task Ask_GrantCameWithARestoredBackup_IsVoid()
    {
        _etcd.Grant(Reboot);
        _etcd.View = _etcd.View with { ClusterId = 8 };

        Assert.True((await AskAsync(Defragmentation)).IsAllowed);
    }

    [Theory]
    [InlineData("")]
    [InlineData("null")]
    [InlineData("""{"clusterId":"0000000000000007","holder":{}}""")]
    [InlineData("""{"clusterId":"0000000000000007","waiting":[null]}""")]
    [InlineData("""{"clusterId":"0000000000000007","overdue":null}""")]
    public async Task Ask_RecordIsDamaged_ReplacesIt(string text)
    {
        _etcd.Bytes = Encoding.UTF8.GetBytes(text);

        Assert.True((await AskAsync(Reboot)).IsAllowed);
        Assert.Equal(Reboot, _etcd.Record.Holder!.Claim);
    }

    [Fact]
    public async Task Ask_RemovalOfALostMember_WaitsOnlyForAnImminentReboot_AndLeavesTheHolder()
    {
        _etcd.View = Rollout.Members(true, true, false);
        _etcd.Grant(Reboot);
        var removal = new DisruptionRequest("cp3", DisruptionKinds.Removal, "3");
        Assert.Equal("cp1 may be about to reboot", (await AskAsync(removal)).Reason);

        _etcd.Record = _etcd.Record with { Holder = _etcd.Record.Holder!.Renewed(_etcd.Time.GetUtcNow()) };
        Assert.True((await AskAsync(removal)).IsAllowed);
        Assert.Equal(Reboot, _etcd.Record.Holder!.Claim);
    }

    [Theory]
    [InlineData(EtcdAlarmKind.NoSpace, DisruptionKinds.Defragmentation, true)]
    [InlineData(EtcdAlarmKind.Corrupt, DisruptionKinds.Repair, true)]
    [InlineData(EtcdAlarmKind.NoSpace, DisruptionKinds.Reboot, false)]
    [InlineData(null, DisruptionKinds.Defragmentation, false)]
    public async Task Ask_EtcdTakesNoWrite_AdmitsOnlyTheRemedyForAnAlarm(EtcdAlarmKind? alarm, string operation, bool isAllowed)
    {
        _etcd.RefusesWrites = true;
        _etcd.View = _etcd.View with { Alarms = alarm is { } kind ? [new EtcdAlarm(1, kind)] : [] };

        Assert.Equal(isAllowed, (await AskAsync(new("cp2", operation, "x"))).IsAllowed);
    }

    [Fact]
    public async Task Hold_WorkFails_KeepsTheGrant_AndReleasesItAfterSuccess()
    {
        var cancellation = TestContext.Current.CancellationToken;
        await AskAsync(Defragmentation);

        await Assert.ThrowsAsync<TimeoutException>(() =>
            _gate.HoldAsync(Defragmentation, [], () => throw new TimeoutException(), cancellation)
        );
        Assert.NotNull(_etcd.Record.Holder);

        await _gate.HoldAsync(Defragmentation, [], () => Task.CompletedTask, cancellation);
        Assert.True(_etcd.Record.IsEmpty);
    }

    private Task<GateDecision> AskAsync(DisruptionRequest claim) =>
        _gate.AskAsync(claim, [], DisruptionApiInputs.None, TestContext.Current.CancellationToken);
}
