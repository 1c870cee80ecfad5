using System.Text.Json.Nodes;
using Cpctl.Adoption.Doctor;
using Cpctl.Api.Contract.Checks;
using Cpctl.Api.Contract.Resources;
using Cpctl.Cli.Services;
using Cpctl.Cli.Terminal;
using Cpctl.KubeClient;

namespace Cpctl.Cli.Doctor;

/// <summary><c>cpctl doctor</c>: checks the cluster's health and prints the findings, the most severe first.</summary>
internal sealed class DoctorHandler(CliServices services)
{
    private const int SeverityWidth = 11;

    /// <summary>Whether only this machine is examined, without its cluster.</summary>
    public bool IsMachineOnly { get; init; }

    /// <summary>Whether to skip the machine checks on the other nodes.</summary>
    public bool IsLocal { get; init; }

    public async Task<int> RunAsync(IReadOnlyCollection<string> ignored, OutputFormat format, CancellationToken cancellationToken)
    {
        var run = new DoctorRunner(services, StalenessAsync)
        {
            ExaminesMachine = true,
            ExamineOther = IsLocal ? null : new RemoteDoctorRunner(services.Time).ExamineAsync,
        };
        var report = await (IsMachineOnly ? run.RunOnMachineAsync(ignored, cancellationToken) : run.RunAsync(ignored, cancellationToken));
        services.Console.WriteResult(format, report, Write, ToJson);
        return (int)report.ExitCode;
    }

    private void Write(TerminalWriter output, DoctorReport report)
    {
        // Print identical findings as one entry: a single cause often makes many checks report the same reason for being skipped.
        foreach (var same in report.Findings.GroupBy(finding => (finding.Severity, finding.What, finding.Remedy)))
        {
            var checks = string.Join(", ", same.Select(finding => finding.Check));
            output.WriteLine($"{Name(same.Key.Severity), -SeverityWidth}{checks}: {same.Key.What}");
            if (same.Key.Severity != Severity.Unchecked)
                output.WriteLine($"{"", SeverityWidth}do: {same.Key.Remedy}");
        }

        var counts = report.Findings.CountBy(finding => finding.Severity).Select(count => $"{Name(count.Key)} {count.Value}");
        var summary = report.Findings.Count == 0 ? "nothing found" : string.Join(", ", counts);
        var what = IsMachineOnly ? "The machine's" : $"{DoctorChecks.All.Count}";
        output.WriteLine($"{what} checks on {report.Node}, a node of {report.Installer}: {summary}.");
    }

    private static JsonObject ToJson(DoctorReport report) =>
        new()
        {
            ["node"] = report.Node,
            ["installer"] = report.Installer,
            ["findings"] = new JsonArray([.. report.Findings.Select(ToJson)]),
        };

    private static JsonObject ToJson(Finding finding) =>
        new()
        {
            ["severity"] = Name(finding.Severity),
            ["check"] = finding.Check,
            ["message"] = finding.What,
            ["remedy"] = finding.Remedy,
        };

    private static string Name(Severity severity) => severity <= Severity.Error ? "critical" : severity.ToString().ToLowerInvariant();

    /// <summary>
    /// Describes how stale the ControlPlane's status is; null if it is fresh. Unlike <c>cpctl status</c>, doctor judges by the status's age
    /// alone, because it can't wait for the operator's next update.
    /// </summary>
    private async Task<string?> StalenessAsync(IKubernetesClient api, ControlPlane controlPlane, CancellationToken cancellationToken)
    {
        var renewal = await new StaleStatusGuard(api, services.Console, services.Time).RenewalAsync(controlPlane, cancellationToken);
        return renewal.IsFresh(services.Time.GetUtcNow()) ? null : renewal.Text;
    }
}
