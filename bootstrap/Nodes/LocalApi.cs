using Cpctl.Api.Contract.Configuration;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Http;
using Cpctl.NodeLocal;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cpctl.Bootstrap.Nodes;

/// <summary>
/// Connects as an administrator to this node's API server at 127.0.0.1:6443, and checks its readiness. nftables redirects port 6443 to the
/// port on which the server listens.
/// </summary>
public static class LocalApi
{
    public static Uri Url { get; } = new($"https://127.0.0.1:{ComponentPorts.ApiServer}");

    /// <summary>The timeout of one /readyz request. A starting server may accept the connection and then not respond.</summary>
    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(2);

    public static KubernetesClient Connect(NodePaths paths, TimeProvider time) =>
        new(NodeAdminAccess.Access(paths, time).WithEndpoints([Url]), time, NullLogger.Instance);

    /// <summary>Checks that this node's API server is ready. Returns the problem, or null if there is none.</summary>
    public static Task<string?> FaultAsync(IKubernetesClient api, CancellationToken cancellationToken) =>
        FaultAsync(api, "/readyz", cancellationToken);

    /// <summary>
    /// Checks that this node's API server is ready for an administrator; returns the problem, or null. It does not wait for the default
    /// RBAC roles, because a new cluster takes seconds to create them and its first administrator needs none.
    /// </summary>
    internal static Task<string?> FaultForAdministratorAsync(IKubernetesClient api, CancellationToken cancellationToken) =>
        FaultAsync(api, "/readyz?exclude=poststarthook/rbac/bootstrap-roles", cancellationToken);

    /// <summary>Checks that this node's API server answers and reaches its etcd; returns the problem, or null.</summary>
    internal static Task<string?> StorageFaultAsync(IKubernetesClient api, CancellationToken cancellationToken) =>
        FaultAsync(api, "/readyz/etcd", cancellationToken);

    private static async Task<string?> FaultAsync(IKubernetesClient api, string path, CancellationToken cancellationToken)
    {
        using var limit = new TimeoutToken(ProbeTimeout, cancellationToken);
        try
        {
            await api.GetRawAsync(path, limit.Token);
            return null;
        }
        catch (KubernetesApiException e)
        {
            return $"the API server is not ready: {e.Message}";
        }
        catch (KubernetesTransportException e)
        {
            return $"the API server does not answer: {e.Message}";
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return "the API server does not answer in time";
        }
    }
}
