using Cpctl.DevCluster.Load;

namespace Cpctl.Dev.Tests.Load;

[Trait("Category", "Unit")]
public sealed class LinearizabilityTests
{
    private static readonly KeyOperation First = Written("a", 10, 1, 2);

    [Fact]
    public void Read_OfAValueThatWasReplacedBeforeItStarted_IsStale() =>
        Rejects("stale read", First, Written("b", 11, 3, 4), Read("a", 10, 5, 6));

    [Fact]
    public void Read_OfTheOldValueAfterAnotherClientReadTheNewOne_IsStale() =>
        Rejects("stale read", First, Written("b", 11, 3, 9), Read("b", 11, 4, 5), Read("a", 10, 6, 7));

    [Fact]
    public void Read_OfAMissingKeyAfterAWrite_IsStale() => Rejects("stale read", First, Read(null, 0, 3, 4));

    [Fact]
    public void Reads_DuringAWrite_MaySeeEitherValue() => Accepts(First, Written("b", 11, 3, 9), Read("b", 11, 4, 7), Read("a", 10, 5, 8));

    [Fact]
    public void Read_OfAWriteThatStartedLater_IsRejected() => Rejects("reordered write", Read("b", 11, 1, 2), Written("b", 11, 3, 4));

    [Theory]
    [InlineData("z", 10)]
    [InlineData("a", 9)]
    [InlineData("rejected", 12)]
    public void Read_OfWhatNobodyWrote_IsRejected(string value, long revision) =>
        Rejects("no write explains", First, Rejected(expected: 0, 10, 3, 4), Read(value, revision, 5, 6));

    [Fact]
    public void Swaps_BothReplaceOneValue_LoseAnUpdate() =>
        Rejects("lost update", First, Written("b", 11, 3, 5) with { Expected = 10 }, Written("c", 12, 3, 5) with { Expected = 10 });

    [Theory]
    [InlineData("key")]
    [InlineData("another key")]
    public void Write_AfterAnotherWithALowerRevision_IsReordered(string key) =>
        Rejects("reordered write", First, Written("b", 9, 3, 4) with { Key = key });

    [Fact]
    public void Writes_WithOneRevision_AreRejected() => Rejects("two writes have one revision", First, Written("b", 10, 1, 2));

    [Fact]
    public void Swap_FailsAlthoughNothingElseWasWritten_IsRejected() =>
        Rejects("the key had the expected revision", First, Rejected(expected: 10, 15, 3, 4), Indeterminate("b", 5, 6));

    [Fact]
    public void Swap_FailsAfterAnIndeterminateWrite_IsAccepted() =>
        Accepts(First, Indeterminate("b", 3, 4), Rejected(expected: 10, 15, 5, 6));

    [Fact]
    public void IndeterminateWrite_MayNeverTakeEffect() => Accepts(First, Indeterminate("b", 3, 4), Read("a", 10, 5, 6));

    [Fact]
    public void IndeterminateWrite_MayTakeEffectAfterLaterWrites() =>
        Accepts(Indeterminate("b", 0, 1), Written("a", 10, 2, 3), Read("a", 10, 4, 5), Read("b", 11, 6, 7));

    [Fact]
    public void IndeterminateWrite_OnceSeen_CannotDisappear() =>
        Rejects("stale read", First, Indeterminate("b", 3, 4), Read("b", 11, 5, 6), Read("a", 10, 7, 8));

    [Fact]
    public void IndeterminateSwap_OnceSeen_MustHaveMetItsCondition() =>
        Rejects("lost update", First, Indeterminate("b", 3, 4) with { Expected = 0 }, Read("b", 11, 5, 6));

    [Fact]
    public void Histories_OfACorrectStore_AreAccepted() =>
        Assert.All(Enumerable.Range(0, 50), seed => Accepts([.. Simulate(seed, readsLag: false)]));

    [Fact]
    public void Histories_OfAStoreWhoseReadsLag_AreRejected() =>
        Assert.All(Enumerable.Range(0, 10), seed =>
            Assert.Contains(Linearizability.Violations(Simulate(seed, readsLag: true)), found =>
                found.StartsWith("stale read", StringComparison.Ordinal)
            )
        );

    /// <summary>Applies one operation a second to a store, and lets each begin before and end after its moment.</summary>
    private static List<KeyOperation> Simulate(int seed, bool readsLag)
    {
        var random = new Random(seed);
        List<(string? Value, long Revision)>[] keys =
        [
            [(null, 0)],
            [(null, 0)],
        ];
        var seen = new long[keys.Length];
        var history = new List<KeyOperation>();
        var revision = 1L;
        for (var now = 10; now < 300; now++)
        {
            var key = random.Next(keys.Length);
            var operation =
                random.Next(3) is var choice && choice == 0 ? ReadAt(key, now) : WriteAt(key, now, choice == 1 ? null : seen[key]);
            history.Add(operation with { Key = $"{key}" });

            // Other clients write to other keys.
            revision += random.Next(2);
        }

        return history;

        KeyOperation ReadAt(int key, int now)
        {
            var (value, written) = keys[key][readsLag && keys[key].Count > 1 ? ^2 : ^1];
            seen[key] = written;
            return Read(value, written, now - random.Next(4), now + random.Next(4));
        }

        KeyOperation WriteAt(int key, int now, long? expected)
        {
            var (value, started, ended) = ($"{now}", now - random.Next(4), now + random.Next(4));
            var isAnswered = random.Next(5) > 0;
            var holds = expected is null || expected == keys[key][^1].Revision;
            if (holds && (isAnswered || random.Next(2) == 0))
                keys[key].Add((value, ++revision));
            if (!isAnswered)
                return Indeterminate(value, started - 3, ended - 3) with { Expected = expected };
            return holds
                ? Written(value, revision, started, ended) with
                {
                    Expected = expected,
                }
                : Rejected(expected!.Value, revision, started, ended);
        }
    }

    private static void Accepts(params KeyOperation[] history) => Assert.Empty(Linearizability.Violations(history));

    private static void Rejects(string violation, params KeyOperation[] history) =>
        Assert.StartsWith(violation, Assert.Single(Linearizability.Violations(history)), StringComparison.Ordinal);

    private static KeyOperation Read(string? value, long revision, int started, int ended) =>
        Of(KeyOutcome.Read, value, revision, started, ended);

    private static KeyOperation Written(string value, long revision, int started, int ended) =>
        Of(KeyOutcome.Written, value, revision, started, ended);

    private static KeyOperation Indeterminate(string value, int started, int ended) =>
        Of(KeyOutcome.Indeterminate, value, 0, started, ended);

    private static KeyOperation Rejected(long expected, long revision, int started, int ended) =>
        Of(KeyOutcome.Rejected, "rejected", revision, started, ended) with
        {
            Expected = expected,
        };

    private static KeyOperation Of(KeyOutcome outcome, string? value, long revision, int started, int ended) =>
        new(outcome, "key", TimeSpan.FromSeconds(started), TimeSpan.FromSeconds(ended), value, revision);
}
