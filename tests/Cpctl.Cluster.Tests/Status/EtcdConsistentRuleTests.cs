using Cpctl.Api.Contract.Resources;
using Cpctl.Cluster.Status;
using static Cpctl.Cluster.Tests.TestObjects;

namespace Cpctl.Cluster.Tests.Status;

/// <summary>Nothing is said of a member that was not asked, and no majority is named where there is none.</summary>
[Trait("Category", "Unit")]
public sealed class EtcdConsistentRuleTests
{
    [Theory]
    [InlineData("cp1 cp2 cp3", "cp1 cp2 cp3", "", "True AsExpected all members hold the same keys")]
    [InlineData("cp1 cp2 cp3", null, "", "Unknown NotCompared the members have not been compared yet")]
    [InlineData("cp1 cp2 cp3", "cp1 cp3", "", "Unknown NotCompared cp2 could not be compared; cp1, cp3 hold the same keys at revision 10")]
    [InlineData("cp1 cp2 cp3", "cp1 cp2", "", "Unknown NotCompared cp3 could not be compared")] // it joined after the comparison
    [InlineData(
        "cp1 cp2 cp3",
        "cp1 cp2 cp3",
        "cp2",
        "False EtcdContentDiffers etcd on cp2 holds other keys than the majority (revision 10)"
    )]
    [InlineData("cp1 cp2 cp3", "cp1 cp3", "cp2", "False EtcdContentDiffers etcd on cp2 holds other keys than the majority")]
    [InlineData(
        "cp1 cp2 cp3",
        "cp1 cp2",
        "cp1 cp2",
        "False EtcdContentDiffers cp1, cp2 hold different keys (revision 10), and no majority is known"
    )]
    [InlineData(
        "cp1 cp2",
        "cp1 cp2",
        "cp1 cp2",
        "False EtcdContentDiffers cp1, cp2 hold different keys (revision 10), and no majority is known"
    )]
    [InlineData("cp1", "cp1", "", "True AsExpected")]
    public void Decide_Comparison_SaysWhatIsKnown(string voters, string? compared, string differing, string expected)
    {
        var etcd = new EtcdClusterStatus
        {
            Members =
            [
                .. voters.Split(' ').Select(name => new EtcdMemberStatus { Name = name }),
                new EtcdMemberStatus { Name = "joining", IsLearner = true },
            ],
            Comparison = compared is null
                ? null
                : new EtcdConsistencyCheckStatus
                {
                    Revision = 10,
                    Compared = compared.Split(' '),
                    Differing = differing.Split(' ', StringSplitOptions.RemoveEmptyEntries),
                },
        };
        var verdict = EtcdConsistentRule.Decide(Inputs(etcd));

        Assert.StartsWith(expected, $"{verdict.Status} {verdict.Reason} {verdict.Message}", StringComparison.Ordinal);
    }

    [Fact]
    public void Decide_CorruptAlarm_CountsMoreThanAComparison()
    {
        var etcd = new EtcdClusterStatus
        {
            Members = [new EtcdMemberStatus { Name = "cp1" }],
            Alarms = [new EtcdAlarmStatus { Kind = "Corrupt" }],
            Comparison = new EtcdConsistencyCheckStatus { Compared = ["cp1"] },
        };

        Assert.Equal("CorruptAlarm", EtcdConsistentRule.Decide(Inputs(etcd)).Reason);
    }

    [Theory]
    [InlineData(24, "cp1 cp2", "", "True AsExpected", 0)]
    [InlineData(24, "cp1", "", "Unknown NotCompared", 0)]
    [InlineData(25, "cp1 cp2", "", "Unknown ComparisonOutdated", 1)]
    [InlineData(25, "cp1 cp2", "cp2", "False EtcdContentDiffers", 1)]
    public void Decide_OldComparison_IsUnknownAndAProblem(int minutes, string compared, string differing, string expected, int problems)
    {
        var inputs = Inputs(
            new EtcdClusterStatus
            {
                Members = [new EtcdMemberStatus { Name = "cp1" }, new EtcdMemberStatus { Name = "cp2" }],
                Comparison = new EtcdConsistencyCheckStatus
                {
                    CheckedAt = DateTimeOffset.UnixEpoch.AddMinutes(-minutes),
                    Compared = compared.Split(' '),
                    Differing = differing.Split(' ', StringSplitOptions.RemoveEmptyEntries),
                },
            }
        );

        var verdict = EtcdConsistentRule.Decide(inputs);
        inputs.ControlPlane.Status!.Conditions = [verdict.After(null, 1, inputs.Now)];

        Assert.Equal(expected, $"{verdict.Status} {verdict.Reason}");
        Assert.Equal(problems, StatusReportBuilder.OfCluster(inputs.ControlPlane, [], inputs.Now).Problems.Count);
    }

    [Theory]
    [InlineData(24, "NotCompared")]
    [InlineData(25, "ComparisonOutdated")]
    public void Decide_NoComparisonEverSucceeds_IsOutdatedToo(int minutes, string reason)
    {
        var inputs = Inputs(new EtcdClusterStatus { Members = [new EtcdMemberStatus { Name = "cp1" }] });
        inputs.ControlPlane.Status!.Conditions = [EtcdConsistentRule.Decide(inputs).After(null, 1, inputs.Now.AddMinutes(-minutes))];

        Assert.Equal(reason, EtcdConsistentRule.Decide(inputs).Reason);
    }

    private static StatusInputs Inputs(EtcdClusterStatus etcd) =>
        StatusInputsOf(new ControlPlane { Status = new ControlPlaneStatus { Etcd = etcd } }, [], DateTimeOffset.UnixEpoch);
}
