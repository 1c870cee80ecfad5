using Cpctl.Api.Contract.Resources;
using Cpctl.Recovery.Status;

namespace Cpctl.Recovery.Tests.Status;

[Trait("Category", "Unit")]
public sealed class ContinuousBackupLagRuleTests
{
    private static readonly DateTimeOffset Now = DateTimeOffset.UnixEpoch.AddDays(20000);
    private static readonly ContinuousBackupLagRule Rule = new(_ => null);

    /// <summary>Ages are in seconds. The first destination is always current; the rows describe the second.</summary>
    [Theory]
    [InlineData(3600, 35, null, "True", "cp2 has stored every write up to 2024-10-03T23:59:25Z")]
    [InlineData(3600, 94, "refused", "True", "cp2 has stored")]
    [InlineData(3600, 95, "refused", "False", "/mnt/second has no write since 2024-10-03T23:58:25Z: refused")]
    [InlineData(3600, 95, null, "False", "/mnt/second has no write since")]
    [InlineData(10, 9000, null, "True", "cp2 has stored")]
    [InlineData(300, null, null, "Unknown", "/mnt/second has no changes yet")]
    [InlineData(300, null, "refused", "False", "/mnt/second has no changes yet: refused")]
    [InlineData(600, null, null, "False", "/mnt/second has no changes yet")]
    public void Decide_ByTheAgeOfTheNewestStoredWrite(int assigned, int? stored, string? failure, string status, string message)
    {
        var cluster = Cluster(assigned, stored, failure);

        var verdict = Rule.Decide(cluster, Now)!;

        Assert.Equal(status, verdict.Status);
        Assert.StartsWith(message, verdict.Message, StringComparison.Ordinal);
        Assert.Equal(status == "False", Rule.Problems(cluster, Now).Any());
    }

    [Fact]
    public void Decide_NoContinuousBackup_HasNoCondition() => Assert.Null(Rule.Decide(new ControlPlane(), Now));

    [Theory]
    [InlineData(86400, 86400, 35, "True", "cp2 has stored every write up to 2024-10-03T23:59:25Z")]
    [InlineData(-86400, -86400, 35, "True", "cp2 has stored every write up to 2024-10-03T23:59:25Z")]
    [InlineData(86400, 86400, 95, "False", "/mnt/second has no write since 2024-10-03T23:58:25Z")]
    [InlineData(86400, 0, 35, "False", "the reported time 2024-10-04T23:59:25Z is in the future")]
    public void Decide_WritersClockIsWrong_JudgesByTheOperators(int aheadThen, int aheadNow, int stored, string status, string message)
    {
        var rule = new ContinuousBackupLagRule(node => node == "cp2" ? TimeSpan.FromSeconds(aheadNow) : null);
        var cluster = Cluster(3600, stored, null, aheadThen);

        var verdict = rule.Decide(cluster, Now)!;

        Assert.Equal((status, status == "False"), (verdict.Status, rule.StaleAt(cluster, Now) <= Now));
        Assert.EndsWith(message, verdict.Message, StringComparison.Ordinal);
    }

    /// <param name="ahead">How many seconds the writer's clock was ahead when it reported.</param>
    private static ControlPlane Cluster(int assigned, int? stored, string? failure, int ahead = 0) =>
        new()
        {
            Spec = new()
            {
                Backup = new()
                {
                    Continuous = new(),
                    Destination = new() { Directory = "/mnt/first" },
                    AdditionalDestinations = [new() { Directory = "/mnt/second" }],
                },
            },
            Status = new()
            {
                Backup = new()
                {
                    Writer = new() { Node = "cp2", Since = Now.AddSeconds(-assigned) },
                },
                ContinuousBackup = new()
                {
                    Node = "cp2",
                    Destinations =
                    [
                        new() { Location = "/mnt/first", StoredAt = Now.AddSeconds(ahead) },
                        new()
                        {
                            Location = "/mnt/second",
                            StoredAt = stored is { } age ? Now.AddSeconds(ahead - age) : null,
                            Message = failure,
                        },
                    ],
                },
            },
        };
}
