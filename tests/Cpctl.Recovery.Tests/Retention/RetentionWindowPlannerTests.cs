using Cpctl.Recovery.PointsInTime;
using Cpctl.Recovery.Retention;
using Cpctl.Recovery.Segments;

namespace Cpctl.Recovery.Tests.Retention;

/// <summary>Time is counted in revisions. A segment has ten, and is named by its last.</summary>
[Trait("Category", "Unit")]
public sealed class RetentionWindowPlannerTests
{
    [Theory]
    // The newest bundle before the window stays, with every segment after it.
    [InlineData("5 25 45 58", "10 20 30 40 50 60", 30, "25", "10 20")]
    [InlineData("5 25 45 58", "10 20 30 40 50 60", 3, "5", "")]
    // Each chain that reaches into the window keeps its own bundle.
    [InlineData("5 45 58", "10 20 50 60", 15, "5 45", "")]
    [InlineData("5 45 58", "10 20 50 60", 46, "45", "10 20")]
    // A chain that waits for its first bundle stays.
    [InlineData("5", "10 40 50", 100, "5", "")]
    // A bundle that the CA did not sign makes nothing expire.
    [InlineData("5 45? 55?", "10 20 30 40 50 60", 58, "5 45 55", "")]
    [InlineData("5? 25? 45", "10 20 30 40 50 60", 30, "5 25 45", "")]
    // Nor does a segment whose name claims every revision.
    [InlineData("5 25 45 58", "10 20 30 40 50 60 9990", 30, "25", "10 20")]
    public void Window_KeepsWhatItsMomentsNeed(string bundles, string segments, int start, string needed, string expired)
    {
        var plan = Plan(bundles, segments, start);

        Assert.Equal(needed, string.Join(' ', plan.Needed.Select(baseBackup => baseBackup.Record.File.TrimEnd('?'))));
        Assert.Equal(expired, string.Join(' ', plan.Expired(new HashSet<string>()).Select(segment => segment.Name.Last)));
    }

    [Theory]
    [InlineData("", "")]
    [InlineData("5", "10 20")]
    [InlineData("5 25", "10 20 30 40")]
    public void NoWindow_SegmentsGoWithTheirBundles(string removed, string expired) =>
        Assert.Equal(
            expired,
            string.Join(
                ' ',
                Plan("5 25 45", "10 20 30 40 50", null).Expired(removed.Split(' ').ToHashSet()).Select(segment => segment.Name.Last)
            )
        );

    private static DateTimeOffset At(long revision) => DateTimeOffset.UnixEpoch.AddSeconds(revision);

    private static RetentionWindowPlanner Plan(string bundles, string segments, int? start)
    {
        var chains = new SegmentChains(
            segments
                .Split(' ')
                .Select(long.Parse)
                .Select(last => new StoredSegment(new(last > 1000 ? 1 : last - 10, last, At(last), $"{last - 10:D8}", $"{last:D8}"), 1))
        );
        var baseBackups =
            from file in bundles.Split(' ')
            let revision = long.Parse(file.TrimEnd('?'))
            select new BaseBackup(StoredBundles.Record(file, size: 1, At(revision), revision), chains);
        return new RetentionWindowPlanner(new BackupCatalog([.. baseBackups]), start is null ? null : At(start.Value), record =>
            !record.File.EndsWith('?')
        );
    }
}
