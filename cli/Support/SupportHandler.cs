using System.Globalization;
using Cpctl.Api.Contract;
using Cpctl.Bootstrap.Support;
using Cpctl.Cli.Etcd;
using Cpctl.Cli.Services;
using Cpctl.Cli.Terminal;
using Cpctl.NodeLocal.Cri;
using Cpctl.Overview.Views;
using Cpctl.Overview.Web;

namespace Cpctl.Cli.Support;

/// <summary><c>cpctl support</c>: collects the data needed to diagnose a problem remotely into one archive.</summary>
internal sealed class SupportHandler(CliServices services)
{
    private SupportFormatters Texts =>
        new(
            ContainerTable,
            view => Text(writer => ResultWriter.Write(writer, OutputFormat.Json, EtcdMembersFormatter.ToJson(view))),
            async (api, redact, token) => OverviewPage.Filled(await LiveClusterOverview.ReadAsync(api, services.Time, token), redact)
        );

    /// <param name="output">The archive's path; "-" is stdout, and null generates a name in the current directory.</param>
    /// <param name="thisNode">Collects only from this node, without contacting the API or other nodes.</param>
    /// <param name="logMegabytes">How much of the end of each file to keep, in MiB.</param>
    /// <returns>The exit code: 1 when some data could not be collected.</returns>
    public async Task<int> RunAsync(
        string? output,
        ClusterTarget kubeconfig,
        bool thisNode,
        int logMegabytes,
        CancellationToken cancellationToken
    )
    {
        var collection = new SupportArchiveBuilder(
            services,
            () => ClusterConnection.Open(services, kubeconfig),
            Texts,
            services.Console.Error.WriteLineAsync
        );
        if (output == "-")
        {
            await using var stream = services.Console.OpenOutput();
            return await EndAsync(await collection.WriteAsync(stream, thisNode, logMegabytes, cancellationToken));
        }

        var (file, missing) = await collection.SaveAsync(output, thisNode, logMegabytes, cancellationToken);
        await services.Console.Out.WriteLineAsync(file);
        return await EndAsync(missing);
    }

    private async Task<int> EndAsync(IReadOnlyList<string> missing)
    {
        foreach (var line in missing)
            await services.Console.Error.WriteLineAsync($"missing: {line}");
        return (int)(missing.Count == 0 ? ExitCode.Done : ExitCode.Failed);
    }

    private static string ContainerTable(IEnumerable<CriContainer> containers)
    {
        var table = new TextTable("POD", "CONTAINER", "STATE", "ATTEMPT", "CREATED", "IMAGE");
        foreach (var container in containers.OrderBy(container => container.CreatedAt))
        {
            table.Add(
                container.Labels.GetValueOrDefault(CriLabels.PodName),
                container.Name,
                container.State.ToString(),
                container.Attempt.ToString(CultureInfo.InvariantCulture),
                container.CreatedAt.ToString("u", CultureInfo.InvariantCulture),
                container.Image
            );
        }

        return Text(writer => table.Write(writer));
    }

    private static string Text(Action<TextWriter> write)
    {
        using var writer = new StringWriter(CultureInfo.InvariantCulture);
        write(writer);
        return writer.ToString();
    }
}
