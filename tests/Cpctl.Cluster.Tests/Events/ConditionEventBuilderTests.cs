using Cpctl.Api.Contract.Status;
using Cpctl.Cluster.Events;
using static Cpctl.Cluster.Tests.TestObjects;

namespace Cpctl.Cluster.Tests.Events;

[Trait("Category", "Unit")]
public sealed class ConditionEventBuilderTests
{
    [Theory]
    [InlineData(ConditionTypes.Degraded, "False", "True", "Warning Degraded")]
    [InlineData(ConditionTypes.Degraded, "True", "False", "Normal Recovered")]
    [InlineData(ConditionTypes.Available, "True", "False", "Warning Unavailable")]
    [InlineData(ConditionTypes.Available, "False", "True", "Normal Available")]
    [InlineData(ConditionTypes.SpecValid, "True", "False", "Warning SpecInvalid")]
    [InlineData(ConditionTypes.SpecValid, "False", "True", "Normal SpecAccepted")]
    [InlineData(ConditionTypes.NodePoolsApplied, "True", "False", "Warning NodePoolsNotApplied")]
    [InlineData(ConditionTypes.Degraded, "True", "True", null)]
    [InlineData(ConditionTypes.Progressing, "False", "True", null)]
    [InlineData(ConditionTypes.Degraded, "Unknown", "False", null)]
    public void Of_ConditionTurns_TellsWhatMatters(string type, string before, string after, string? expected)
    {
        var progress = ConditionEventBuilder.Of([Condition(type, before)], [Condition(type, after, "why")]);

        Assert.Equal(expected is null ? [] : [expected], progress.Select(one => $"{one.Severity} {one.Reason}"));
    }

    [Fact]
    public void Of_FirstStatus_IsNoNews() => Assert.Empty(ConditionEventBuilder.Of([], [Condition(ConditionTypes.Degraded, "True")]));
}
