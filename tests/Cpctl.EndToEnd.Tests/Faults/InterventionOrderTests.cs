namespace Cpctl.EndToEnd.Tests.Faults;

[Trait("Category", "Unit")]
public sealed class InterventionOrderTests
{
    private const int AtOnce = 10;

    [Theory]
    [InlineData(1, 100)]
    [InlineData(2, 100)]
    [InlineData(3, 200)]
    public void Rounds_WholeCatalogue_HaveEveryInterventionAndNoneThatConflict(int seed, int count)
    {
        var rounds = Rounds(seed, count);

        var times = rounds.SelectMany(round => round).CountBy(one => one).ToList();
        Assert.Equal(count, times.Sum(one => one.Value));
        Assert.Equal(InterventionCatalogue.All.Count, times.Count);
        Assert.All(times, one => Assert.InRange(one.Value, 1, one.Key.AtMost));
        Assert.All(rounds, round =>
        {
            Assert.InRange(round.Count, 1, round.Any(one => one.Kind == InterventionKind.Alone) ? 1 : AtOnce);
            Assert.InRange(round.Count(one => one.Kind == InterventionKind.Machine), 0, 1);
            Assert.Equal(round.OrderBy(one => one.Kind), round);
            foreach (var need in Enum.GetValues<InterventionNeeds>())
                Assert.InRange(round.Count(one => (one.Needs & need) != InterventionNeeds.None), 0, 1);
        });
    }

    [Fact]
    public void Rounds_Seed_DecidesTheOrder()
    {
        Assert.Equal(Rounds(7, 100), Rounds(7, 100));
        Assert.NotEqual(Rounds(7, 100), Rounds(8, 100));
    }

    [Fact]
    public void Rounds_EverythingIsUsedUp_EndEarly()
    {
        Intervention twice = new("twice", InterventionKind.Node, _ => Task.CompletedTask) { AtMost = 2 };

        Assert.Equal(2, InterventionOrder.Rounds([twice], 100, AtOnce, new Random(1)).Count);
    }

    private static IReadOnlyList<IReadOnlyList<Intervention>> Rounds(int seed, int count) =>
        InterventionOrder.Rounds(InterventionCatalogue.All, count, AtOnce, new Random(seed));
}
