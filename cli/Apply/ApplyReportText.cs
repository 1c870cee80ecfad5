using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Text;
using Cpctl.Cli.Terminal;
using Cpctl.Workstation.Apply;

namespace Cpctl.Cli.Apply;

/// <summary>Prints the result of <c>cpctl apply</c> and <c>cpctl recover</c>.</summary>
internal static class ApplyReportText
{
    /// <returns>The exit code: 0 without errors; the errors' code if they all have the same one and nothing was changed; else 1.</returns>
    public static int Write(CliConsole console, ApplyOrRecoverReport report, bool isDryRun)
    {
        foreach (var warning in report.Warnings)
            console.Error.WriteLine($"warning: {new IndentedText(warning, 2)}");
        var table = new TextTable("HOST", "NODE", "ROLE", "ADDRESS", isDryRun ? "WOULD CHANGE" : "CHANGED");
        foreach (var host in report.Hosts)
        {
            var changes = string.Join(", ", host.HasFailed ? [.. host.Changes, "FAILED"] : host.Changes);
            table.Add(host.Host, host.Name, host.Role, host.Ip, changes);
        }

        table.Write(console.Out);
        if (report.Changes.Count > 0)
            console.Out.WriteLine(isDryRun ? "Would change in the cluster:" : "Changed in the cluster:");
        foreach (var change in report.Changes)
            console.Out.WriteLine($"  {change}");
        foreach (var note in report.Notes)
            console.Out.WriteLine($"{note}");
        var hasChanged = !isDryRun && (report.Changes.Count > 0 || report.Hosts.Any(host => host.Changes.Count > 0));
        if (!hasChanged && report.Errors.Count == 0)
            console.Out.WriteLine("Nothing was changed.");
        foreach (var error in report.Errors)
        {
            // Drop "Nothing was changed" from the error if this run did change something: that sentence refers only to the failed step.
            var remedy = hasChanged ? error.Remedy.Replace(" Nothing was changed.", "", StringComparison.Ordinal) : error.Remedy;
            CliErrorWriter.Write(console.Error, new CpctlException(error.Code, error.What, error.Why, remedy));
        }

        return (int)(
            report.Errors.Select(error => error.Code).Distinct().ToList() switch
            {
                [] => ExitCode.Done,
                [var code] when !hasChanged => code,
                _ => ExitCode.Failed,
            }
        );
    }
}
