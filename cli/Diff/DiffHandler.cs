using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Bootstrap.Install;
using Cpctl.Cli.Services;
using Cpctl.Cli.Terminal;
using Cpctl.Cli.Upgrade;
using Cpctl.KubeClient;
using Cpctl.StaticPods.Upgrades;
using Cpctl.Updates.Previews;
using Cpctl.Workstation.Files;

namespace Cpctl.Cli.Diff;

/// <summary><c>cpctl diff</c>: shows what applying a configuration file would change in the cluster.</summary>
internal sealed class DiffHandler(CliServices services, ClusterTarget kubeconfig)
{
    public async Task<int> RunAsync(string file, bool withFiles, OutputFormat format, CancellationToken cancellationToken)
    {
        var changes = await ConfigFile.ReadChangesAsync(file, cancellationToken);
        if (changes.Hosts is not null)
        {
            var cluster = await ClusterFile.ReadAsync(file, cancellationToken);
            changes = KubectlManifestFile.Read(await cluster.ReadObjectsAsync(cancellationToken), file);
        }

        using var api = ClusterConnection.Open(services, kubeconfig);
        var preview = await ApiErrorTranslator.ExplainAsync(() => new ManifestPreviewer(api, api, changes).ReadAsync(cancellationToken));
        if (!withFiles)
            preview = preview with { Files = [], IfReplaced = preview.IfReplaced is { } replaced ? replaced with { Files = [] } : null };
        services.Console.WriteResult(format, preview, Write, UpgradeJson.Default.SpecPreview);
        return (int)(preview.Possible ? ExitCode.Done : ExitCode.Refused);
    }

    private static void Write(TerminalWriter output, SpecPreview preview)
    {
        output.WriteLine($"{Summary(preview)}");
        WriteEffects(output, preview, []);
        if (preview.IfReplaced is { } replaced)
        {
            output.WriteLine();
            output.WriteLine("The cluster has settings that the file lacks. `kubectl apply` keeps them, but with `kubectl replace`:");
            output.WriteLine($"{Summary(replaced)}");
            WriteEffects(
                output,
                replaced with
                {
                    Findings = [.. replaced.Findings.Except(preview.Findings)],
                },
                [.. preview.Fields, .. preview.Changes]
            );
        }

        foreach (var file in preview.Files)
        {
            output.WriteLine();
            foreach (var line in file.Diff.TrimEnd('\n').Split('\n'))
                output.WriteLine($"{line}");
        }
    }

    private static string Summary(SpecPreview preview) =>
        preview switch
        {
            { Possible: false } => "refused: the operator would not apply this configuration",
            { Changes.Count: 0, IfReplaced: null } => "no changes",
            { Changes.Count: 0 } => "the cluster has every setting of the file",
            { Restarts.Count: 0 } => "can be applied: nothing restarts in the control plane",
            _ => $"can be applied: {string.Join(", ", preview.Restarts)} restart{(preview.Restarts.Count == 1 ? "s" : "")} "
                + $"on {string.Join(", ", preview.Nodes)}, one node after the other",
        };

    /// <param name="shown">The lines that were already printed, and are skipped here.</param>
    private static void WriteEffects(TerminalWriter output, SpecPreview preview, IReadOnlyList<string> shown)
    {
        foreach (var deletion in preview.Deletions)
            output.WriteLine($"  DELETES {deletion}");
        UpgradePlanWriter.WriteFindings(output, preview.Findings);
        foreach (var line in preview.Changes.Concat(preview.Fields).Except(shown, StringComparer.Ordinal))
            output.WriteLine($"  {line}");
    }
}
