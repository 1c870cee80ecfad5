namespace Cpctl.Dev.Testing;

/// <summary>One test's result in a report.</summary>
/// <param name="Name">Type, method and arguments.</param>
/// <param name="Method">Type and method, as `--filter-method` takes them.</param>
/// <param name="Passed">Whether the test passed. A skipped test counts as failed, so that none is lost silently.</param>
/// <param name="Categories">Values of the trait Category.</param>
/// <param name="Reason">Message and stack of a test that failed; empty when it passed.</param>
internal sealed record ReportedTest(string Name, string Method, bool Passed, IReadOnlyList<string> Categories, string Reason)
{
    /// <summary>The fixture that failed to start, or else the test's name. All tests that one fixture fails count as one cause.</summary>
    public string Cause => TestReport.FailedFixture(Reason) ?? Name;
}
