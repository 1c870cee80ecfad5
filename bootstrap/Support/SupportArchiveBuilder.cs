using System.Globalization;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Text;
using Cpctl.Cluster.Redacting;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Http;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Host;

namespace Cpctl.Bootstrap.Support;

/// <summary>Collects the data needed to diagnose a problem remotely into one archive, without any credentials.</summary>
/// <param name="services">The machine; its own files are taken when it is a node and the caller is root.</param>
/// <param name="open">Connects to the API; not called when only this node is collected.</param>
/// <param name="texts">Formats the container list and etcd's status as text.</param>
/// <param name="report">Prints one progress line.</param>
public sealed class SupportArchiveBuilder(
    NodeServices services,
    Func<KubernetesClient> open,
    SupportFormatters texts,
    Func<string, Task> report
)
{
    /// <summary>Collects the diagnostic data and saves it as a .tar.gz file that only its owner can read.</summary>
    /// <param name="file">The archive's path; null generates a name in the current directory.</param>
    /// <param name="thisNode">Collects only from this node, without contacting the API or other nodes.</param>
    /// <param name="logMegabytes">How much of the end of each file to keep, in MiB.</param>
    /// <param name="cancellationToken">Cancels the collection and leaves no file.</param>
    /// <returns>The file's full path, and one line for each item that could not be collected.</returns>
    /// <exception cref="CpctlException">Exit code 3: the file exists. Unreachable (4): nothing could be collected.</exception>
    public async Task<(string File, IReadOnlyList<string> Missing)> SaveAsync(
        string? file,
        bool thisNode,
        int logMegabytes,
        CancellationToken cancellationToken
    )
    {
        var name = $"cpctl-support-{CompactTime.Seconds(services.Time.GetUtcNow())}.tar.gz";
        var target = Path.GetFullPath(file ?? name);
        if (Path.Exists(target))
            throw new CpctlException(ExitCode.Refused, $"{target} is not overwritten", "the file exists", "Choose another name with -o.");
        IReadOnlyList<string> missing = [];
        await AtomicFile.WriteAsync(
            target,
            FileModes.Secret,
            async output => missing = await WriteAsync(output, thisNode, logMegabytes, cancellationToken),
            _ => Task.CompletedTask
        );
        return (target, missing);
    }

    /// <param name="output">Gets the archive.</param>
    /// <param name="thisNode">As for <see cref="SaveAsync"/>.</param>
    /// <param name="logMegabytes">As for <see cref="SaveAsync"/>.</param>
    /// <returns>One line for each item that could not be collected, with the reason.</returns>
    /// <exception cref="CpctlException">Exit code 4: nothing could be collected.</exception>
    public async Task<IReadOnlyList<string>> WriteAsync(Stream output, bool thisNode, int logMegabytes, CancellationToken cancellationToken)
    {
        var identity = services.Host.IsRoot ? NodeIdentity.TryLoad(services.Paths) : null;
        var redaction = new TextRedactor(identity is null ? [] : NodeSecretsToRedact.Of(services.Paths));
        await using var archive = new SupportArchive(output, redaction, services.Time.GetUtcNow());
        if (identity is not null)
        {
            await report(TerminalLine.Of($"collecting from this node, {identity.Name}"));
            await new NodeSupportCollector(services, identity, texts, logMegabytes << 20).CollectAsync(archive, cancellationToken);
        }

        if (!thisNode)
            await CollectClusterAsync(archive, identity?.Name, logMegabytes, cancellationToken);
        if (archive.IsEmpty)
        {
            throw new CpctlException(
                ExitCode.Unreachable,
                "nothing could be collected",
                string.Join('\n', archive.Missing.DefaultIfEmpty("this machine is not a node, or you are not root")),
                "Run this as root on a control-plane node, or name a kubeconfig with --kubeconfig."
            );
        }

        var heading = string.Create(
            CultureInfo.InvariantCulture,
            $"cpctl {BuildInfo.Version}, collected {services.Time.GetUtcNow():u}. "
                + $"Keys, tokens and passwords are replaced by {TextRedactor.Mark}. "
                + $"Review the archive before you share it."
        );
        await archive.FinishAsync(heading, cancellationToken);
        return archive.Missing;
    }

    private async Task CollectClusterAsync(SupportArchive archive, string? thisNode, int logMegabytes, CancellationToken cancellationToken)
    {
        try
        {
            using var api = open();
            await report("collecting from the API server and, through it, from the other nodes");

            // Check once that the API answers; otherwise each of the following requests would wait for its own timeout.
            await api.GetRawAsync("/version", cancellationToken);
            await archive.TryAddAsync("overview.html", redact => texts.Overview(api, redact, cancellationToken), cancellationToken);
            var cluster = new ClusterSupportCollector(api);
            await cluster.CollectObjectsAsync(archive, cancellationToken);
            await cluster.CollectNodesAsync(archive, thisNode, logMegabytes, cancellationToken);
        }
        catch (Exception e) when (e is CpctlException or KubernetesTransportException or KubernetesApiException)
        {
            archive.RecordMissing("cluster and other nodes", e);
        }
    }
}
