using Cpctl.Dev.Testing;

namespace Cpctl.Dev.Tests.Testing;

[Trait("Category", "Unit")]
public sealed class PartResultsTests : IDisposable
{
    private readonly DirectoryInfo _folder = TemporaryFolder.Create();

    private string FilePath => Path.Combine(_folder.FullName, "cache", "parts.json");

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public void Due_InTheNextRun_LeavesOutWhatPassedOnTheCommitAndBeginsWithEarlierFailures()
    {
        var first = new PartResults(FilePath);
        first.Record("failed-now", new("new", Passed: 1, Failed: 1, Seconds: 9));
        first.Record("passed-now", new("new", Passed: 2, Failed: 0, Seconds: 9));
        first.Record("passed-before", new("old", Passed: 2, Failed: 0, Seconds: 9));
        first.Record("failed-before", new("old", Passed: 0, Failed: 2, Seconds: 9));

        var next = new PartResults(FilePath);

        Assert.Equal(
            ["failed-before", "never-ran", "passed-before", "failed-now"],
            next.Due("new", ["failed-now", "passed-now", "passed-before", "never-ran", "failed-before"])
        );
        Assert.Equal(new("new", 2, 0, 9), next.On("new", "passed-now"));
        Assert.Null(next.On("new", "passed-before"));
    }

    [Fact]
    public void ClassesIn_AListingWithArguments_NamesEachClassOnce()
    {
        const string listing = """
            xUnit.net v3 Microsoft.Testing.Platform v1 Runner v3.2.0 (64-bit .NET 10.0.0)

              My.Tests.Nodes.SpareTests.Lost_IsReplaced
              My.Tests.Nodes.SpareTests.Version_IsKept(version: "v1.2.3 (old)")
              My.Tests.Backups.DrillTests.Drill_Passes

            Test discovery summary: found 3 test(s) - /src/tests/My.Tests/bin/My.Tests.dll (net10.0|x64)
            """;

        Assert.Equal(["My.Tests.Backups.DrillTests", "My.Tests.Nodes.SpareTests"], PartResults.ClassesIn(listing, "My.Tests"));
    }
}
