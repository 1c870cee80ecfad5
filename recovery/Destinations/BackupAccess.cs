using Cpctl.Api.Kubernetes.Http;
using Cpctl.Bootstrap.Host;

namespace Cpctl.Recovery.Destinations;

/// <summary>What a command needs to open the backups that a user names.</summary>
/// <param name="Connect">Connects to the cluster's API, whose spec.backup may hold the settings of a bucket.</param>
/// <param name="OpenInput">Standard input as bytes; null when it is a terminal.</param>
public sealed record BackupAccess(NodeServices Services, Func<KubernetesClient> Connect, Func<Stream>? OpenInput);
