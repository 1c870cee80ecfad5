using System.Text.Json;
using Cpctl.Agent.LocalApi;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Bootstrap.Members;
using Cpctl.Cluster.Redacting;
using Cpctl.KubeClient;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Cri;
using Cpctl.NodeLocal.Host;

namespace Cpctl.Bootstrap.Support;

/// <summary>
/// Collects this node's data without needing the API: the state of its agent, etcd and container runtime, its files and its logs.
/// </summary>
internal sealed class NodeSupportCollector(NodeServices services, NodeIdentity identity, SupportFormatters texts, int logBytes)
{
    /// <summary>The timeout of a metrics request; a source that hangs is left out.</summary>
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(5);

    private static readonly (string Name, int Port)[] Metrics =
    [
        ("agent", ComponentPorts.Agent),
        ("operator", ComponentPorts.Operator),
        ("etcd", ComponentPorts.EtcdMetrics),
    ];

    public static string Folder(string node) => $"nodes/{node}";

    public async Task CollectAsync(SupportArchive archive, CancellationToken cancellationToken)
    {
        var folder = Folder(identity.Name);
        await archive.TryAddAsync($"{folder}/agent.json", () => AgentAsync(cancellationToken), cancellationToken);
        await archive.TryAddAsync($"{folder}/containers.txt", () => ContainersAsync(cancellationToken), cancellationToken);
        await archive.TryAddAsync(
            $"{folder}/listing.txt",
            () => Task.FromResult(SupportFileAllowlist.Listing(services.Paths)),
            cancellationToken
        );
        if (identity.Role == NodeRole.ControlPlane)
            await archive.TryAddAsync($"{folder}/etcd.json", () => EtcdAsync(cancellationToken), cancellationToken);
        foreach (var (name, port) in Metrics.Where(source => identity.Role == NodeRole.ControlPlane || source.Name == "agent"))
            await archive.TryAddAsync($"{folder}/metrics/{name}.txt", () => MetricsAsync(port, cancellationToken), cancellationToken);
        foreach (var file in SupportFileAllowlist.Of(services.Paths))
        {
            await archive.TryAddAsync(
                $"{folder}/files{services.Paths.OnNode(file)}",
                () => FileAsync(file, cancellationToken),
                cancellationToken
            );
        }
    }

    private async Task<string> AgentAsync(CancellationToken cancellationToken)
    {
        using var agent = new AgentSocketClient(services.Paths);
        return JsonSerializer.Serialize(await agent.StatusAsync(cancellationToken), SupportJson.Default.NodeReport) + "\n";
    }

    private async Task<string> EtcdAsync(CancellationToken cancellationToken)
    {
        using var etcd = NodeEtcdAccess.Open(services);
        return texts.Etcd(await etcd.ObserveAsync(cancellationToken));
    }

    private async Task<string> ContainersAsync(CancellationToken cancellationToken)
    {
        using var cri = new CriClient(services.Paths.RuntimeSocket, services.Time);
        return texts.Containers(await cri.ListContainersAsync(null, null, cancellationToken));
    }

    private async Task<string> FileAsync(string file, CancellationToken cancellationToken)
    {
        var text = await SupportFileAllowlist.ReadEndAsync(file, logBytes, cancellationToken);

        // Redact static pod manifests, both in the kubelet's directory and in each revision's.
        return Path.GetFileName(Path.GetDirectoryName(file)) == Path.GetFileName(services.Paths.ManifestsDirectory)
            ? ObjectRedactor.OfYaml(text)
            : text;
    }

    private static async Task<string> MetricsAsync(int port, CancellationToken cancellationToken)
    {
        using var http = Network.Current.Client(new SocketsHttpHandler { UseProxy = false }, Limit);
        return await http.GetStringAsync(new Uri($"http://127.0.0.1:{port}/metrics"), cancellationToken);
    }
}
