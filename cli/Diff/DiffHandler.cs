using System.Text.Json;
using Cpctl.Api.Contract;
using Cpctl.Api.Kubernetes;
using Cpctl.Bootstrap.Install;
using Cpctl.Cli.Services;
using Cpctl.Cli.Terminal;
using Cpctl.Cli.Upgrade;
using Cpctl.StaticPods.Upgrades;
using Cpctl.Updates.UpgradeChecks;

namespace Cpctl.Cli.Diff;

/// <summary><c>cpctl diff</c>: shows what applying a configuration file would change in the cluster.</summary>
internal sealed class DiffHandler(CliServices services, string? kubeconfig)
{
    public async Task<int> RunAsync(string file, bool withFiles, OutputFormat format, CancellationToken cancellationToken)
    {
        var fields = await ConfigFile.ReadFieldsAsync(file, cancellationToken);
        using var api = ClusterConnection.Open(services, kubeconfig);
        var facts = await ClusterErrors.ExplainAsync(() =>
            new UpgradeFactsReader(api).ReadAsync(spec => SpecPreview.Over(spec, fields), cancellationToken)
        );
        var preview = SpecPreview.Of(facts.Present, facts);
        if (!withFiles)
            preview = preview with { Files = [] };
        if (format == OutputFormat.Table)
            Write(services.Console.Out, preview);
        else
            ResultWriter.Write(services.Console.Out, format, JsonSerializer.SerializeToNode(preview, UpgradeJson.Default.SpecPreview)!);
        return (int)(preview.Possible ? ExitCode.Done : ExitCode.Refused);
    }

    private static void Write(TerminalWriter output, SpecPreview preview)
    {
        output.WriteLine(
            preview switch
            {
                { Possible: false } => "refused: the operator would not apply this configuration",
                { Changes.Count: 0 } => "no changes",
                { Restarts.Count: 0 } => "possible: nothing restarts",
                _ => $"possible: {string.Join(", ", preview.Restarts)} restart{(preview.Restarts.Count == 1 ? "s" : "")} "
                    + $"on {string.Join(", ", preview.Nodes)}, one node after the other",
            }
        );
        UpgradeTable.WriteFindings(output, preview.Findings);
        foreach (var change in preview.Changes)
            output.WriteLine($"  {change}");
        foreach (var file in preview.Files)
        {
            output.WriteLine();
            foreach (var line in file.Diff.TrimEnd('\n').Split('\n'))
                output.WriteLine($"{line}");
        }
    }
}
