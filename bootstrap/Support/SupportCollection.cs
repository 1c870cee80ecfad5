using System.Globalization;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Text;
using Cpctl.Api.Kubernetes;
using Cpctl.Api.Node;
using Cpctl.Bootstrap.Host;

namespace Cpctl.Bootstrap.Support;

/// <summary>Collects into one archive all that somebody needs who looks into a problem from elsewhere, and no key to anything.</summary>
/// <param name="services">The machine; its own files are taken when it is a node and the caller is root.</param>
/// <param name="open">Connects to the API; not called for this node alone.</param>
/// <param name="texts">How reports are written that are no texts yet.</param>
/// <param name="tell">What is being done, a line each.</param>
public sealed class SupportCollection(NodeServices services, Func<KubernetesClient> open, SupportTexts texts, Func<string, Task> tell)
{
    /// <summary>Writes a file that only its owner can read.</summary>
    /// <param name="file">Null for a name of its own in the current directory.</param>
    /// <param name="thisNode">Leave the API and the other nodes alone.</param>
    /// <param name="logMegabytes">Of each file only so much of its end, in MiB.</param>
    /// <param name="cancellationToken">Ends the work, and leaves no file.</param>
    /// <returns>The file's full path, and what could not be had and why, a line each.</returns>
    /// <exception cref="CpctlException">Refused (3): the file exists. Unreachable (4): nothing could be had at all.</exception>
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
    /// <param name="cancellationToken">Ends the work.</param>
    /// <returns>What could not be had and why, a line each.</returns>
    /// <exception cref="CpctlException">Unreachable (4): nothing could be had at all.</exception>
    public async Task<IReadOnlyList<string>> WriteAsync(Stream output, bool thisNode, int logMegabytes, CancellationToken cancellationToken)
    {
        var identity = services.Host.IsRoot ? NodeIdentity.TryLoad(services.Paths) : null;
        var redaction = new Redaction(identity is null ? [] : NodeSecrets.Of(services.Paths));
        await using var archive = new SupportArchive(output, redaction, services.Time.GetUtcNow());
        if (identity is not null)
        {
            await tell(TerminalLine.Of($"collecting from this node, {identity.Name}"));
            await new NodeCollector(services, identity, texts, logMegabytes << 20).CollectAsync(archive, cancellationToken);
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
                + $"Keys, tokens and passwords are replaced by {Redaction.Mark}. "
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
            await tell("collecting from the API server and, through it, from the other nodes");

            // Asked once before all others: without an API each would take its time to fail.
            await api.GetRawAsync("/version", cancellationToken);
            var cluster = new ClusterCollector(api);
            await cluster.CollectObjectsAsync(archive, cancellationToken);
            await cluster.CollectNodesAsync(archive, thisNode, logMegabytes, cancellationToken);
        }
        catch (Exception e) when (e is CpctlException or KubernetesTransportException or KubernetesApiException)
        {
            archive.Miss("cluster and other nodes", e);
        }
    }
}
