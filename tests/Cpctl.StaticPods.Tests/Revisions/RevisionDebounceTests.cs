using Cpctl.StaticPods.Revisions;
using CsCheck;
using Microsoft.Extensions.Time.Testing;

namespace Cpctl.StaticPods.Tests.Revisions;

[Trait("Category", "Unit")]
public sealed class RevisionDebounceTests
{
    private readonly FakeTimeProvider _time = new();

    [Fact]
    public void Take_NobodyEdited_IsAtOnce() => Assert.Equal(TimeSpan.Zero, new RevisionDebounce(_time).Take());

    [Fact]
    public void Take_JustEdited_WaitsForQuiet()
    {
        var burst = new RevisionDebounce(_time);
        burst.Edited();
        Assert.Equal(RevisionDebounce.Quiet, burst.Take());

        _time.Advance(RevisionDebounce.Quiet);
        Assert.Equal(TimeSpan.Zero, burst.Take());
    }

    [Fact]
    public void Take_EditedWithoutEnd_WaitsNoLongerThanTheLongest()
    {
        var burst = new RevisionDebounce(_time);
        for (var waited = TimeSpan.Zero; waited < RevisionDebounce.Longest; waited += TimeSpan.FromMilliseconds(250))
        {
            burst.Edited();
            _time.Advance(TimeSpan.FromMilliseconds(250));
        }

        Assert.Equal(TimeSpan.Zero, burst.Take());
    }

    [Fact]
    public void Take_EditedRightAfterARevision_KeepsItsDistance()
    {
        var burst = new RevisionDebounce(_time);
        burst.Edited();
        _time.Advance(RevisionDebounce.Quiet);
        burst.Take();
        burst.Edited();
        _time.Advance(RevisionDebounce.Quiet);

        Assert.Equal(RevisionDebounce.Distance - RevisionDebounce.Quiet, burst.Take());
    }

    [Fact]
    public void TwentyEditsInFiveSeconds_HoweverSpread_AreThreeRevisionsAtMost() =>
        Gen.Int[0, 5000]
            .Array[20]
            .Seeded()
            .Sample(edits =>
            {
                var clock = new FakeTimeProvider();
                var burst = new RevisionDebounce(clock);
                var (revisions, isPending) = (0, false);
                for (var millisecond = 0; millisecond <= 10_000; millisecond += 10)
                {
                    if (edits.Any(edit => edit / 10 * 10 == millisecond))
                    {
                        burst.Edited();
                        isPending = true;
                    }

                    if (isPending && burst.Take() == TimeSpan.Zero)
                    {
                        revisions++;
                        isPending = false;
                    }

                    clock.Advance(TimeSpan.FromMilliseconds(10));
                }

                Assert.False(isPending);
                Assert.InRange(revisions, 1, 3);
            });
}
