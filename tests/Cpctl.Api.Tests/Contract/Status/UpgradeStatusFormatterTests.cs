using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;

namespace Cpctl.Api.Tests.Contract.Status;

[Trait("Category", "Unit")]
public sealed class UpgradeStatusFormatterTests
{
    [Theory]
    [InlineData(
        TrialPhases.Running,
        "v1.34.3 runs and emulates 1.33 until 1970-01-01 00:00Z; `cpctl upgrade commit` completes the upgrade, "
            + "`cpctl upgrade undo` returns to v1.33.4"
    )]
    [InlineData(TrialPhases.RollingOut, "v1.34.3 is being rolled out; `cpctl upgrade undo` returns to v1.33.4")]
    [InlineData(TrialPhases.Undone, "v1.34.3 was undone, back to v1.33.4")]
    [InlineData(TrialPhases.Committed, null)]
    public void OfTrial_SaysWhatRunsAndWhatEndsIt(string phase, string? expected)
    {
        var trial = new UpgradeTrialStatus
        {
            Version = "v1.34.3",
            From = "v1.33.4",
            EmulatedVersion = "1.33",
            Phase = phase,
            EndsAt = DateTimeOffset.UnixEpoch,
            KnownProblems = [],
        };

        Assert.Equal(expected, UpgradeStatusFormatter.OfTrial(trial));
    }
}
