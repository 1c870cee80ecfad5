using Cpctl.KubeClient.Runtime;
using Microsoft.Extensions.Time.Testing;

namespace Cpctl.KubeClient.Tests.Runtime;

[Trait("Category", "Unit")]
public sealed class EventAggregationPolicyTests
{
    private readonly FakeTimeProvider _time = new(new DateTimeOffset(2026, 1, 1, 0, 0, 0, TimeSpan.Zero));

    [Fact]
    public void IsOneTooMany_TheSameMessageOver_NeverIs()
    {
        var sut = new EventAggregationPolicy(_time);

        Assert.All(Enumerable.Range(0, 100), _ => Assert.False(sut.ShouldFold("gate", "the same")));
    }

    [Fact]
    public void IsOneTooMany_EleventhMessageOfAKind_Is()
    {
        var sut = new EventAggregationPolicy(_time);

        var folded = Enumerable.Range(1, 15).Select(number => sut.ShouldFold("gate", $"{number} entries behind")).ToArray();

        Assert.Equal(Enumerable.Repeat(false, 10).Concat(Enumerable.Repeat(true, 5)), folded);
        Assert.False(sut.ShouldFold("other", "another kind"));
    }

    [Fact]
    public void IsOneTooMany_AfterAWhile_StartsAnew()
    {
        var sut = new EventAggregationPolicy(_time);
        for (var i = 0; i < 20; i++)
            sut.ShouldFold("gate", $"{i}");

        _time.Advance(EventAggregationPolicy.Window + TimeSpan.FromSeconds(1));

        Assert.False(sut.ShouldFold("gate", "new"));
    }
}
