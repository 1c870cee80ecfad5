using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Cluster.Redacting;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Http;
using Cpctl.NodeLocal;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.Bootstrap.Support;

/// <summary>
/// Collects the control plane's API objects (never Secrets), and other nodes' data by running <c>cpctl support</c> in their agents' pods.
/// </summary>
internal sealed class ClusterSupportCollector(KubernetesClient api)
{
    private static readonly (string File, string Path)[] Objects =
    [
        ("version.json", "/version"),
        ("readyz.txt", "/readyz?verbose"),
        ("controlplanes.json", ResourceTypes.ControlPlanes.Path(null)),
        ("controlplanenodes.json", ResourceTypes.ControlPlaneNodes.Path(null)),
        ("nodes.json", "/api/v1/nodes"),
        ("kube-system/pods.json", "/api/v1/namespaces/kube-system/pods"),
        ("kube-system/events.json", "/api/v1/namespaces/kube-system/events"),
        ("kube-system/leases.json", "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases"),
        ("cpctl-system/pods.json", "/api/v1/namespaces/cpctl-system/pods"),
        ("cpctl-system/events.json", "/api/v1/namespaces/cpctl-system/events"),
        ("cpctl-system/leases.json", "/apis/coordination.k8s.io/v1/namespaces/cpctl-system/leases"),
        ("default/events.json", "/api/v1/namespaces/default/events"),
        ("default/endpoints.json", "/api/v1/namespaces/default/endpoints"),
    ];

    /// <summary>
    /// The size limit in MiB of the compressed support data from one node, which is untrusted and kept in memory. A larger requested log
    /// size raises the limit.
    /// </summary>
    private const int MaxNodeMiB = 64;

    /// <summary>The size limit in MiB of one file in a node's support data. A larger requested log size raises the limit.</summary>
    private const int MaxFileMiB = 16;

    private const int NodesAtOnce = 20;

    /// <summary>The timeout for collecting from one node, so that a node that hangs does not hold up the rest.</summary>
    private static readonly TimeSpan NodeLimit = TimeSpan.FromSeconds(60);

    public async Task CollectObjectsAsync(SupportArchive archive, CancellationToken cancellationToken)
    {
        foreach (var (file, path) in Objects)
        {
            await archive.TryAddAsync(
                $"cluster/{file}",
                async () => ObjectRedactor.OfJson(await api.GetRawAsync(path, cancellationToken)),
                cancellationToken
            );
        }
    }

    /// <param name="except">The node that was collected already.</param>
    /// <param name="logMegabytes">How much of the end of each file to keep, in MiB.</param>
    public async Task CollectNodesAsync(SupportArchive archive, string? except, int logMegabytes, CancellationToken cancellationToken)
    {
        var nodes = await api.ListAllAsync(ResourceTypes.ControlPlaneNodes, null, null, cancellationToken);
        var pods = await api.ListAllAsync(ResourceTypes.Pods, StaticPod.Agent.Namespace, null, cancellationToken);
        var names = nodes.Select(node => node.Metadata.Name!).Where(node => node != except).Order(StringComparer.Ordinal);
        foreach (var batch in names.Chunk(NodesAtOnce))
        {
            var parts = batch.Select(async node =>
            {
                var content = new MemoryStream();
                var error = await FetchAsync(node, pods, logMegabytes, content, cancellationToken);
                content.Position = 0;
                return (Node: node, Content: content, Error: error);
            });
            foreach (var part in await Task.WhenAll(parts))
            {
                using (part.Content)
                    await MergeAsync(archive, part.Node, part.Content, logMegabytes, part.Error, cancellationToken);
            }
        }
    }

    private static async Task MergeAsync(
        SupportArchive archive,
        string node,
        Stream content,
        int logMegabytes,
        Exception? error,
        CancellationToken cancellationToken
    )
    {
        try
        {
            if (error is null)
            {
                await archive.MergeAsync(
                    content,
                    NodeSupportCollector.Folder(node),
                    (long)Math.Max(MaxFileMiB, logMegabytes + 1) << 20,
                    cancellationToken
                );
            }
        }
        catch (Exception e) when (e is InvalidDataException or IOException)
        {
            error = e;
        }

        if (error is not null)
            archive.RecordMissing(NodeSupportCollector.Folder(node), error);
    }

    /// <returns>The error; null on success.</returns>
    private async Task<Exception?> FetchAsync(
        string node,
        IEnumerable<Pod> pods,
        int logMegabytes,
        Stream content,
        CancellationToken cancellationToken
    )
    {
        // Pick any running agent pod of the node. During an upgrade, the old and the new one briefly run side by side.
        var pod = pods.FirstOrDefault(pod =>
            pod.Spec?.NodeName == node
            && pod.Status?.Phase == "Running"
            && pod.Spec.Containers.Any(container => container.Name == ComponentNames.Agent)
        );
        if (pod is null)
            return new InvalidOperationException("its agent has no running pod");
        using var limit = new TimeoutToken(NodeLimit, cancellationToken);
        string[] command = [ComponentNames.CpctlPath, "support", "--this-node", "--output", "-", "--log-megabytes", $"{logMegabytes}"];
        var maxBytes = (long)Math.Max(MaxNodeMiB, logMegabytes) << 20;
        try
        {
            var outcome = await api.ExecAsync(
                StaticPod.Agent.Namespace,
                pod.Metadata.Name!,
                ComponentNames.Agent,
                command,
                ByteCallbackStream.Limited(content, maxBytes, () => new InvalidDataException($"it sends more than {maxBytes / 1e6:0} MB")),
                limit.Token
            );

            // Accept a node's partial support archive, because its index lists what the node could not collect.
            return outcome.Succeeded || content.Length > 0
                ? null
                : new InvalidOperationException($"{outcome.Message} {outcome.Error}".Trim());
        }
        catch (Exception e) when (e is KubernetesTransportException or KubernetesApiException or InvalidDataException)
        {
            return e;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return new TimeoutException($"it did not answer within {NodeLimit.TotalSeconds} s");
        }
    }
}
