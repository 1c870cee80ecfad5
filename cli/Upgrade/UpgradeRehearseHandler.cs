using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap.Kubeadm;
using Cpctl.Cli.Services;
using Cpctl.Cli.Terminal;
using Cpctl.KubeClient;
using Cpctl.NodeLocal;
using Cpctl.Recovery.Drills;
using Cpctl.Recovery.Rehearsal;
using Cpctl.StaticPods.ExtraFiles;
using Cpctl.StaticPods.Rollouts;
using Cpctl.StaticPods.Validation;

namespace Cpctl.Cli.Upgrade;

/// <summary><c>cpctl upgrade rehearse</c> on a control-plane node. If cpctl manages the cluster, the status records the result.</summary>
internal sealed class UpgradeRehearseHandler(CliServices services)
{
    public bool IsDryRun { get; init; }

    public async Task<int> RunAsync(string version, OutputFormat format, CancellationToken cancellationToken)
    {
        UpgradePlanHandler.CheckForm(version, etcdVersion: null);
        var report = await ApiErrorTranslator.ExplainAsync(() => RehearseAsync(version, cancellationToken));
        if (report is null)
        {
            var node = BackupDrillCommand.RequireNode(services, "rehearsal").Name;
            var kept = ClusterConnection.ThisNode(services.Paths) is null ? "" : ", and record the result in status.upgrade.rehearsal";
            var output = format == OutputFormat.Table ? services.Console.Out : services.Console.Error;
            await output.WriteLineAsync($"would rehearse {version} on {node}, on a copy of the cluster's data{kept}");
            return (int)ExitCode.Done;
        }

        if (format == OutputFormat.Table)
            await services.Console.Out.WriteAsync(RehearsalReportText.Of(report));
        else
            ResultWriter.Write(services.Console.Out, format, report, UpgradeJson.Default.RehearsalReport);
        return (int)(report.IsHarmful ? ExitCode.Failed : ExitCode.Done);
    }

    /// <summary>Rejects an invalid upgrade step of spec.version. Flags and feature gates are left for the rehearsal to test.</summary>
    internal static void CheckStep(string? from, string version)
    {
        var (before, after) = (new ControlPlaneSpec { Version = from ?? version }, new ControlPlaneSpec { Version = version });
        var problems = ControlPlaneRules.Check(after).Concat(ControlPlaneRules.CheckChange(before, after));
        if (problems.FirstOrDefault(one => one.Path == "spec.version") is { } problem)
            throw new CpctlException(ExitCode.Refused, $"the upgrade is refused: {problem.What}", problem.Why, problem.Remedy);
    }

    /// <summary>Returns a warning if the rehearsed spec would fail validation in a real upgrade; null if the spec is valid.</summary>
    internal static string? RefusalWarning(ControlPlaneSpec candidate) =>
        SpecRules.Check(candidate, [], []) is [var problem, ..]
            ? $"warning: the upgrade to {candidate.Version} would be refused: {problem}"
            : null;

    /// <summary>Builds the rehearsal request for a spec, including the files that the spec references in Secrets and ConfigMaps.</summary>
    internal async Task<RehearsalRequest> RequestAsync(IKubernetesClient api, ControlPlaneSpec spec, CancellationToken cancellationToken)
    {
        var files = await FileSourceReader.ReadAsync(api, spec, cancellationToken);
        return files.Problems is [var problem, ..]
            ? throw new CpctlException(ExitCode.Refused, $"{problem.Path}: {problem.What}", problem.Why, problem.Remedy)
            : new RehearsalRequest(services, spec.Version) { Spec = spec, SourcedFiles = files.Files };
    }

    /// <summary>Returns the rehearsal's report; null in a dry run, which ends after the checks.</summary>
    private async Task<RehearsalReport?> RehearseAsync(string version, CancellationToken cancellationToken)
    {
        var (error, time) = (services.Console.Error, services.Time);
        if (ClusterConnection.ThisNode(services.Paths) is not { Role: NodeRole.ControlPlane } node)
        {
            // Not a cpctl control-plane node, so assume a kubeadm node. If it is neither, the rehearsal fails with an explanation.
            var image = KubeadmNode.TryRead(services.Paths, services.Host)?.ApiServer?.Image;
            CheckStep(image is null ? null : ImageTag.Of(image), version);
            if (IsDryRun)
                return null;
            return await UpgradeRehearsal.RunAsync(new RehearsalRequest(services, version), error.WriteLine, cancellationToken);
        }

        // Ignore $KUBECONFIG, which may point to a different cluster from the one whose data is on this node.
        using var api = ClusterConnection.Open(services, new ClusterTarget(services.Paths.AdminKubeconfig));
        var controlPlane = await new RolloutObjectReader(api).ControlPlaneAsync(cancellationToken);
        var from = controlPlane.Status?.Version ?? controlPlane.Spec.Version;
        CheckStep(from, version);
        var candidate = RehearsalHold.Candidate(controlPlane, version);
        if (RefusalWarning(candidate) is { } warning)
            await error.WriteLineAsync(warning);
        var begun = RehearsalStatusWriter.Begun(candidate, from, node.Name, time.GetUtcNow());
        var request = await RequestAsync(api, candidate, cancellationToken);
        if (IsDryRun)
            return null;
        var report = await UpgradeRehearsal.RunAsync(request, error.WriteLine, cancellationToken);
        try
        {
            var result = RehearsalStatusWriter.Finished(begun, report.Findings, time.GetUtcNow());
            await RehearsalStatusWriter.WriteAsync(api, result, seen: null, cancellationToken);
        }
        catch (Exception e) when (e is KubernetesApiException or KubernetesTransportException)
        {
            await error.WriteLineAsync($"warning: the result could not be kept in the cluster's status: {e.Message}");
        }

        return report;
    }
}
