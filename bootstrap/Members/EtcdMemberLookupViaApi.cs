using System.Net;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.Etcd.Membership;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Access;
using Cpctl.KubeClient.Http;
using Cpctl.NodeLocal;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cpctl.Bootstrap.Members;

/// <summary>
/// Fetches the addresses of the etcd members from the API at the cluster's endpoint. An answer also proves that some etcd cluster has
/// quorum, even if its members are unreachable from this node.
/// </summary>
public sealed class EtcdMemberLookupViaApi(NodePaths paths, NodeIdentity node, TimeProvider time)
{
    private static readonly KubernetesClientOptions Limits = new()
    {
        ConnectTimeout = TimeSpan.FromSeconds(3),
        RequestTimeout = TimeSpan.FromSeconds(5),
    };

    /// <returns>etcd client URLs, https://host:port; null when no API server answers at the endpoint.</returns>
    public async Task<IReadOnlyCollection<string>?> TryFetchEtcdUrlsAsync(CancellationToken cancellationToken)
    {
        foreach (var kubeconfig in new[] { paths.AdminKubeconfig, paths.AgentKubeconfig }.Where(File.Exists))
        {
            try
            {
                var access = ClusterConnectionConfig.FromKubeconfig(kubeconfig).WithEndpoints([new Uri($"https://{node.Endpoint}")]);
                using var api = new KubernetesClient(access, time, NullLogger.Instance, Limits);
                var controlPlane = await api.TryGetAsync(ResourceTypes.ControlPlanes, null, ControlPlane.OnlyName, cancellationToken);
                var nodes = await api.ListAllAsync(ResourceTypes.ControlPlaneNodes, null, null, cancellationToken);
                return KnownEtcdEndpoints.Of(nodes, controlPlane);
            }
            catch (Exception e)
                when (e is CpctlException or KubernetesApiException { Status: HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden })
            {
                // Ignore the failed request, and try to reach the API with the next kubeconfig.
            }
            catch (Exception e)
                when (e is KubernetesApiException or KubernetesTransportException or UriFormatException
                    || (e is OperationCanceledException && !cancellationToken.IsCancellationRequested)
                )
            {
                return null;
            }
        }

        return null;
    }
}
