using Cpctl.DevCluster.Load;

namespace Cpctl.EndToEnd.Tests;

/// <summary>
/// Asserts that a load report has no findings, such as lost writes. It prints each in full, which Assert.Empty would not.
/// </summary>
internal static class NothingIsLost
{
    public static void In(LoadReport report) => Assert.True(report.Findings.Count == 0, string.Join(Environment.NewLine, report.Findings));
}
