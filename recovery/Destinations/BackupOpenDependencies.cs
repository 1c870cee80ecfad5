using Cpctl.KubeClient.Http;
using Cpctl.NodeLocal.Host;

namespace Cpctl.Recovery.Destinations;

/// <summary>The dependencies with which a command opens a backup from a file, a bucket or standard input.</summary>
/// <param name="Connect">Connects to the cluster's API, whose spec.backup may hold the settings of a bucket.</param>
/// <param name="OpenInput">Standard input as bytes; null when it is a terminal.</param>
public sealed record BackupOpenDependencies(NodeServices Services, Func<KubernetesClient> Connect, Func<Stream>? OpenInput)
{
    /// <summary>Overrides how s3://BUCKET[/PREFIX] is opened; null to use this machine's or the cluster's S3 settings.</summary>
    public Func<string, CancellationToken, Task<BundleStore>>? OpenBucket { get; init; }
}
