using Cpctl.Etcd.Client;
using Cpctl.Etcd.Maintenance;
using Cpctl.Etcd.Observation;
using Cpctl.Etcd.Tests.Membership;
using Cpctl.Etcd.Versions;

namespace Cpctl.Etcd.Tests.Maintenance;

[Trait("Category", "Unit")]
public sealed class TemporaryQuotaStateTests
{
    private const long MiB = 1 << 20;
    private const long Real = 2000;
    private const long Raised = 2500;
    private static readonly RoomRequest Request = new(Raised * MiB, Views.Start.AddMinutes(30));
    private static readonly DateTimeOffset Later = Views.Start.AddHours(1);
    private static readonly MaintenanceHistory History = new(Later, null, new Dictionary<ulong, DateTimeOffset>());

    [Fact]
    public void RoleName_KeepsItsStoredFormat()
    {
        Assert.Equal("cpctl.dev/room/v1/2621440000/1767227400", Request.RoleName);
        Assert.Equal(Request, RoomRequest.Parse("cpctl.dev/room/v1/2621440000/1767227400"));
    }

    [Theory]
    [InlineData("root")]
    [InlineData("cpctl.dev/room/v2/1/1")]
    [InlineData("cpctl.dev/room/v1/-1/1")]
    [InlineData("cpctl.dev/room/v1/1/99999999999999")]
    public void Parse_AnotherRole_IsNoRequest(string role) => Assert.Null(RoomRequest.Parse(role));

    [Theory]
    [InlineData(64, 64, 320)]
    [InlineData(2000, 2000, 2500)]
    [InlineData(2400, 2000, 3000)]
    public void QuotaToRequest_Full_AddsAQuarterOr256MiB(long size, long quota, long expected) =>
        Assert.Equal(expected * MiB, (Room(size, isFull: true, quota) with { Requests = [] }).QuotaToRequest());

    [Fact]
    public void QuotaToRequest_Again_GrowsOnlyIfTheRoomIsUsedUp()
    {
        Assert.Equal(Raised * MiB, Room(Real, isFull: true, Raised, Real, Real).QuotaToRequest());
        Assert.Equal(3125 * MiB, Room(Raised, isFull: true, Raised).QuotaToRequest());
        Assert.Null((Room(100, isFull: false, Real) with { Requests = [] }).QuotaToRequest());
    }

    [Fact]
    public void RestartWith_UnderTheAlarm_OneMemberGoesAtATime()
    {
        Assert.Equal([Raised * MiB, null, null], Restarts(Room(Real, isFull: true, Real, Real, Real), Views.Start));
        Assert.Equal([null, Raised * MiB, null], Restarts(Room(Real, isFull: true, Raised, Real, Real), Later));
        Assert.Equal([null, null, null], Restarts(Room(Real, isFull: true, Raised, Raised, Raised), Later));
        Assert.Equal([Raised * MiB], Restarts(Room(Real, isFull: true, Real), Views.Start));
    }

    [Fact]
    public void RestartWith_TheQuorumNeedsEveryMemberThatRuns_NoneGoes()
    {
        var two = Room(Real, isFull: true, Real, Real);
        Assert.Equal([null, null], Restarts(two, Views.Start));
        var oneDown = two with { View = two.View with { Members = [.. two.View.Members, Views.DeadVoter(3)] } };
        Assert.Equal([null, null, null], Restarts(oneDown, Views.Start));
    }

    [Theory]
    [InlineData(1500, 60, 0L)]
    [InlineData(1500, 29, null)]
    [InlineData(1700, 60, null)]
    public void RestartWith_GivesTheRoomBack_OnlyWhenItIsTimeAndTheFileFits(long size, int minutes, long? expected) =>
        Assert.Equal([expected], Restarts(Room(size, isFull: false, Raised), Views.Start.AddMinutes(minutes)));

    [Fact]
    public void RestartWith_TheWriterResumesWhileTheRoomGoesBack_TakesItAgain() =>
        Assert.Equal([Raised * MiB, null, null], Restarts(Room(1900, isFull: false, Real, Raised, Raised), Later));

    [Fact]
    public void Next_DefragmentsWhatWouldFit_AndEndsTheRoomWhenAllAreBack()
    {
        var room = Room(Real, isFull: false, Raised);
        Assert.Null(room.Next(Real * MiB, History, Later));

        var emptied = room with { View = Views.Of(Member(1, Real, inUse: 100)) };
        Assert.Null(emptied.Next(Real * MiB, History, Views.Start));
        Assert.IsType<MaintenanceStep.Defragment>(emptied.Next(Real * MiB, History, Later));
        Assert.IsType<MaintenanceStep.EndRoom>(Room(100, isFull: false, Real).Next(Real * MiB, History, Later));
    }

    [Theory]
    [InlineData(Real, 0, true)]
    [InlineData(Real, 40, true)]
    [InlineData(Real, 60, false)]
    [InlineData(Raised, 0, false)]
    public void Next_UnderTheAlarm_WaitsForTheLastRestartButNotForever(long last, int minutes, bool waits)
    {
        var step = Room(Real, isFull: true, Raised, Raised, last).Next(Real * MiB, History, Views.Start.AddMinutes(minutes));

        Assert.Equal(waits, step is MaintenanceStep.Wait);
    }

    [Theory]
    [InlineData(1500, null)]
    [InlineData(2400, 3000 * MiB)]
    public void ForRestored_DataNearOrAboveTheQuota_GetsARoomThatIsRequestedForTheOthers(long size, long? expected)
    {
        var quota = Math.Max(Real, TemporaryQuotaState.ForRestored(size * MiB) / MiB);
        var room = Room(size, isFull: false, quota);

        Assert.Equal(expected, (room with { Requests = [] }).MissingRequest(1, Real * MiB, Later)?.QuotaBytes);
        Assert.Null(room.MissingRequest(1, Real * MiB, Later));
    }

    [Fact]
    public void RaisingQuota_NeverLowersTheQuotaOfTheManifest()
    {
        string[] command = ["etcd", "--quota-backend-bytes=200", "--snapshot-count=10000"];
        Assert.Equal(["--quota-backend-bytes=300"], EtcdFlags.RaisingQuota(command, 300));
        Assert.Empty(EtcdFlags.RaisingQuota(command, 100));
        Assert.Empty(EtcdFlags.RaisingQuota(command, bytes: null));
    }

    private static List<long?> Restarts(TemporaryQuotaState room, DateTimeOffset now) =>
        [.. room.View.Members.Select(member => room.RestartWith(member.Id, Real * MiB, allowOutage: false, now))];

    private static TemporaryQuotaState Room(long size, bool isFull, params long[] quotas)
    {
        var byId = quotas.Index().ToDictionary(one => (ulong)one.Index + 1, one => one.Item * MiB);
        var view = Views.Of([.. byId.Keys.Select(id => Member(id, size, size))]);
        return new(isFull ? view with { Alarms = [new EtcdAlarm(1, EtcdAlarmKind.NoSpace)] } : view, [Request], byId);
    }

    private static ObservedMember Member(ulong id, long size, long inUse) =>
        Views.Voter(id) with
        {
            Status = Views.Voter(id).Status! with { DbSize = size * MiB, DbSizeInUse = inUse * MiB },
        };
}
