using Cpctl.Agent.Undoing;
using CsCheck;

namespace Cpctl.Agent.Tests.Undoing;

[Trait("Category", "Unit")]
public sealed class LeaderElectionFailureDetectorTests
{
    private static readonly TimeSpan WaitLimit = TimeSpan.FromMinutes(5);

    private readonly LeaderElectionFailureDetector _sut = new(WaitLimit);

    [Fact]
    public void Look_NobodyRenewsForFiveMinutes_NobodyLeads()
    {
        Assert.Equal(LeaderElectionHealth.Open, _sut.Observe(OperatorLeaseObservation.Silent, WaitLimit - TimeSpan.FromSeconds(1)));
        Assert.Equal(LeaderElectionHealth.NobodyLeads, _sut.Observe(OperatorLeaseObservation.Silent, TimeSpan.FromSeconds(1)));
    }

    [Fact]
    public void Look_RenewedWhileTheOldServerDrains_SaysNothing()
    {
        Assert.Equal(LeaderElectionHealth.Open, _sut.Observe(OperatorLeaseObservation.Renewed, TimeSpan.FromMinutes(1)));
        Assert.Equal(LeaderElectionHealth.NobodyLeads, _sut.Observe(OperatorLeaseObservation.Silent, WaitLimit));
    }

    [Fact]
    public void Look_RenewedLater_Leads() =>
        Assert.Equal(LeaderElectionHealth.Leads, _sut.Observe(OperatorLeaseObservation.Renewed, LeaderElectionFailureDetector.Draining));

    [Fact]
    public void Look_ApiSaysNothing_NeverDecides() =>
        Gen.Int[1, 100_000]
            .Array[1, 50]
            .Seeded()
            .Sample(seconds =>
            {
                var trial = new LeaderElectionFailureDetector(WaitLimit);
                return seconds.All(second =>
                    trial.Observe(OperatorLeaseObservation.Unknown, TimeSpan.FromSeconds(second)) == LeaderElectionHealth.Open
                );
            });

    [Fact]
    public void Look_AnyOrder_GoesBackOnlyAfterTheTimeoutOfSilence() =>
        Gen.Select(Gen.Enum<OperatorLeaseObservation>(), Gen.Int[1, 200])
            .Array[1, 60]
            .Seeded()
            .Sample(looks =>
            {
                var trial = new LeaderElectionFailureDetector(WaitLimit);
                var silent = TimeSpan.Zero;
                foreach (var (sign, seconds) in looks)
                {
                    silent = sign switch
                    {
                        OperatorLeaseObservation.Renewed => TimeSpan.Zero,
                        OperatorLeaseObservation.Silent => silent + TimeSpan.FromSeconds(seconds),
                        _ => silent,
                    };
                    var verdict = trial.Observe(sign, TimeSpan.FromSeconds(seconds));
                    Assert.Equal(
                        sign == OperatorLeaseObservation.Silent && silent >= WaitLimit,
                        verdict == LeaderElectionHealth.NobodyLeads
                    );
                    if (verdict != LeaderElectionHealth.Open)
                        return;
                }
            });
}
