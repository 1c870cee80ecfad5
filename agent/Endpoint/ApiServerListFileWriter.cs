using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient.Runtime;
using Cpctl.NodeLocal;

namespace Cpctl.Agent.Endpoint;

/// <summary>Keeps the file of API servers up to date.</summary>
/// <param name="controlPlane">The last observed ControlPlane; null until one has been read.</param>
internal sealed class ApiServerListFileWriter(NodePaths paths, NodeIdentity node, Func<ControlPlane?> controlPlane, TimeProvider time)
    : IController
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    public string Name => "api-servers";

    public Task RunAsync(CancellationToken cancellationToken) =>
        new PeriodicLoop(Name, time).RunAsync(_ => Keep(), Interval, cancellationToken);

    /// <summary>Writes the cluster's current API servers to the file, unless the ControlPlane's status lists none.</summary>
    internal void Keep()
    {
        if (controlPlane() is { } seen && ApiServerList.Of(seen, node) is { Count: > 0 } servers)
            ApiServerListFile.Write(paths, servers);
    }
}
