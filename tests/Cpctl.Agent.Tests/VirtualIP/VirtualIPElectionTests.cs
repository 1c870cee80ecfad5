using Cpctl.Agent.VirtualIP;

namespace Cpctl.Agent.Tests.VirtualIP;

[Trait("Category", "Unit")]
public sealed class VirtualIPElectionTests
{
    [Theory]
    // holder, unchanged for seconds, fit, has the address
    [InlineData(null, 0, true, false, nameof(VirtualIPElectionStep.Take))]
    [InlineData(null, 0, false, false, nameof(VirtualIPElectionStep.Wait))]
    [InlineData("cp2", 1.4, true, false, nameof(VirtualIPElectionStep.Wait))]
    [InlineData("cp2", 1.5, true, false, nameof(VirtualIPElectionStep.Challenge))]
    [InlineData("cp2", 60, true, false, nameof(VirtualIPElectionStep.Challenge))]
    [InlineData("cp2", 7, false, false, nameof(VirtualIPElectionStep.Wait))]
    [InlineData("cp1", 0, true, true, nameof(VirtualIPElectionStep.Renew))]
    [InlineData("cp1", 0, true, false, nameof(VirtualIPElectionStep.Take))]
    [InlineData("cp1", 0, false, true, nameof(VirtualIPElectionStep.Release))]
    [InlineData("cp1", 0, false, false, nameof(VirtualIPElectionStep.Wait))]
    [InlineData("cp2", 0, true, true, nameof(VirtualIPElectionStep.Release))]
    [InlineData(null, 0, false, true, nameof(VirtualIPElectionStep.Release))]
    public void Next_OfCp1(string? holder, double unchangedFor, bool isFit, bool hasAddress, string expected) =>
        Assert.Equal(
            expected,
            VirtualIPElection
                .Next("cp1", new VirtualIPHolderRecord(holder, 7), TimeSpan.FromSeconds(unchangedFor), isFit, hasAddress)
                .ToString()
        );

    [Theory]
    [InlineData("cp2", 5.2, false, nameof(VirtualIPElectionStep.Wait))]
    [InlineData("cp2", 5.25, false, nameof(VirtualIPElectionStep.Take))]
    [InlineData("cp1", 0, true, nameof(VirtualIPElectionStep.Renew))]
    public void Next_OfCp1_RecordIsChallenged(string holder, double unchangedFor, bool hasAddress, string expected) =>
        Assert.Equal(
            expected,
            VirtualIPElection
                .Next("cp1", new VirtualIPHolderRecord(holder, 7, IsChallenged: true), TimeSpan.FromSeconds(unchangedFor), true, hasAddress)
                .ToString()
        );

    [Theory]
    [InlineData(0, 3)]
    [InlineData(0.75, 3)]
    [InlineData(0.8, 2)]
    [InlineData(2.7, 1)]
    [InlineData(2.8, 0)]
    public void Lifetime_EndsWithinTheTerm(double elapsed, int expected) =>
        Assert.Equal(TimeSpan.FromSeconds(expected), VirtualIPElection.Lifetime(TimeSpan.FromSeconds(elapsed)));

    [Theory]
    [InlineData("+", 250, true)]
    [InlineData("-", 250, false)]
    [InlineData("+-", 5000, true)]
    [InlineData("+--", 750, false)]
    [InlineData("+---", 250, true)]
    [InlineData("+----", 250, false)]
    [InlineData("+-+-", 750, true)]
    [InlineData("-+++", 250, false)]
    [InlineData("-++++", 250, true)]
    [InlineData("-+++-+++", 250, false)]
    public void Readiness_ChangesWhenAnswersLast(string answers, int milliseconds, bool expected) =>
        Assert.Equal(
            expected,
            answers
                .Aggregate(default(DebouncedReadiness), (readiness, answer) =>
                    readiness.After(answer == '+', TimeSpan.FromMilliseconds(milliseconds))
                )
                .IsReady
        );
}
