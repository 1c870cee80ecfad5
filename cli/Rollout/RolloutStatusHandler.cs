using System.Globalization;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.Cli.Services;
using Cpctl.Cli.Terminal;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Resilience;
using Cpctl.StaticPods.Rollouts;

namespace Cpctl.Cli.Rollout;

/// <summary><c>cpctl rollout status</c>: shows each node's revision and what the node is waiting for.</summary>
internal sealed class RolloutStatusHandler(IKubernetesClient api, CliConsole console, TimeProvider time)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);

    /// <returns>The exit code: 1 when the latest revision failed, or no operator is working.</returns>
    public async Task<int> ShowAsync(OutputFormat format, CancellationToken cancellationToken)
    {
        var (controlPlane, report) = await ReportAsync(cancellationToken);
        if (await new StaleStatusGuard(api, console, time).ProblemAsync(controlPlane, cancellationToken) is { } silence)
            report = report with { Phase = RolloutPhase.Stalled, Reason = silence };

        Write(report, format);
        return (int)(report.Phase is RolloutPhase.Failed or RolloutPhase.Stalled ? ExitCode.Failed : ExitCode.Done);
    }

    /// <summary>Prints progress to stderr until the rollout ends, then prints the same report as <see cref="ShowAsync"/>.</summary>
    /// <returns>Exit code 0 once every node runs the latest revision; 1 if the rollout failed, is paused or timed out.</returns>
    public async Task<int> WatchAsync(OutputFormat format, TimeSpan? limit, CancellationToken cancellationToken)
    {
        var started = time.GetTimestamp();
        var renewals = new OperatorHeartbeatTracker(new StaleStatusGuard(api, console, time), time);
        string? told = null;
        while (true)
        {
            var report = await TryReportAsync(renewals, cancellationToken);
            var line = report is null ? "the API server does not answer at the moment" : Headline(report);
            if (line != told)
            {
                await console.Error.WriteLineAsync(line);
                told = line;
            }

            var isOver = report?.Phase is RolloutPhase.Complete or RolloutPhase.Failed or RolloutPhase.Paused;
            if (report is not null && (isOver || time.GetElapsedTime(started) >= limit))
            {
                Write(report, format);
                return (int)(report.Phase == RolloutPhase.Complete ? ExitCode.Done : ExitCode.Failed);
            }

            if (time.GetElapsedTime(started) >= limit)
            {
                throw new CpctlException(
                    ExitCode.Unreachable,
                    "the rollout could not be followed to its end",
                    line,
                    "Run `cpctl status` on a node: it asks the node's agent when the API server is down."
                );
            }

            await Task.Delay(PollInterval, time, cancellationToken);
        }
    }

    private static string Headline(RolloutReport report) =>
        report is { Phase: RolloutPhase.Failed, IsSpecInvalid: true }
            ? $"failed: {report.Reason}"
            : $"revision {report.LatestRevision?.ToString(CultureInfo.InvariantCulture) ?? "-"}: {Text(report.Phase)}: {report.Reason}";

    private static string Text(RolloutPhase phase) =>
        phase switch
        {
            RolloutPhase.RollingOut => "rolling out",
            _ => phase.ToString().ToLowerInvariant(),
        };

    private async Task<(ControlPlane ControlPlane, RolloutReport Report)> ReportAsync(CancellationToken cancellationToken)
    {
        var objects = new RolloutObjectReader(api);
        var controlPlane = await objects.ControlPlaneAsync(cancellationToken);
        return (controlPlane, RolloutReportBuilder.Of(controlPlane, await objects.NodesAsync(cancellationToken), time.GetUtcNow()));
    }

    /// <summary>
    /// Fetches the rollout's status. Returns null on temporary errors, so that watching continues while an API server is replaced.
    /// </summary>
    private async Task<RolloutReport?> TryReportAsync(OperatorHeartbeatTracker renewals, CancellationToken cancellationToken)
    {
        try
        {
            var (controlPlane, report) = await ReportAsync(cancellationToken);
            return await renewals.JudgeAsync(controlPlane, report, cancellationToken);
        }
        catch (Exception e) when (TransientApiErrorClassifier.Is(e))
        {
            return null;
        }
    }

    private void Write(RolloutReport report, OutputFormat format)
    {
        if (format != OutputFormat.Table)
        {
            ResultWriter.Write(console.Out, format, report, ResultJson.Default.RolloutReport);
            return;
        }

        console.Out.WriteLine(Headline(report));
        var table = new TextTable("NODE", "STATE", "REVISION", "TARGET", "WHY");
        foreach (var node in report.Nodes)
        {
            table.Add(
                node.Name,
                node.State,
                node.CurrentRevision?.ToString(CultureInfo.InvariantCulture),
                node.TargetRevision.ToString(CultureInfo.InvariantCulture),
                node.Why?.ReplaceLineEndings(" | ")
            );
        }

        table.WriteSection(console.Out);
        if (report.Changes.Count == 0)
            return;

        var changes = new TextTable("CHANGE", "STATE", "UPDATED", "WHY");
        foreach (var line in report.Changes)
        {
            changes.Add(
                line.Name,
                line.Phase == BatchRolloutSummary.RollingOut ? Text(RolloutPhase.RollingOut) : line.Phase,
                string.Create(CultureInfo.InvariantCulture, $"{line.Updated}/{line.Total}"),
                line.Phase == BatchRolloutSummary.Complete ? null : line.Message.ReplaceLineEndings(" | ")
            );
        }

        changes.WriteSection(console.Out);
    }
}
