using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;
using Cpctl.KubeClient;
using Cpctl.Pki.Joining;
using Cpctl.Pki.Signers;

namespace Cpctl.Pki.Rotation.Hooks;

/// <summary>
/// Rotation hooks for the other parties that trust the cluster CA: workers, pods, extension API servers and joining nodes.
/// </summary>
internal sealed class ClusterCaRotationHooks(IKubernetesClient client, WorkerTrustStateReader workers, TimeProvider time) : IRotationHooks
{
    /// <summary>
    /// How long to wait for connections with old client certificates to close. They would break when the old CA is dropped, because the API
    /// server and the kubelet verify the certificate on each request. Since Kubernetes 1.20, clients use a new certificate for new
    /// connections at once, and close older connections within five minutes (client-go's CertCallbackRefreshDuration).
    /// </summary>
    private static readonly TimeSpan ConnectionsLast = TimeSpan.FromMinutes(6);

    private readonly ExtensionApiCaHooks _extensions = new(client, CaKind.Cluster, ExtensionApiCaHooks.Clients);
    private readonly PodTrustedCaReader _pods = new(client);

    /// <summary>
    /// How long to wait for pods to receive the new CA. A kubelet updates a mounted ConfigMap or Secret within its syncFrequency (one
    /// minute) plus its cache delay.
    /// </summary>
    public (TimeSpan Length, string Reason) Settling => (TimeSpan.FromMinutes(2), "pods receive the next key");

    public async Task PublishAsync(RotationContext context, CancellationToken cancellationToken)
    {
        var info = await client.TryGetAsync(ResourceTypes.ConfigMaps, ClusterInfo.Namespace, ClusterInfo.Name, cancellationToken);
        if (ClusterInfo.Patch(info, context.Signers.Cluster.Bundle) is { } patch)
            await client.MergePatchAsync(ResourceTypes.ConfigMaps, ClusterInfo.Namespace, ClusterInfo.Name, patch, cancellationToken);
    }

    public async Task<IReadOnlyList<NodeTrustState>> OthersAsync(RotationContext context, CancellationToken cancellationToken) =>
        [
            .. await workers.ReadAsync(context, cancellationToken),
            .. await _pods.ReadAsync(context.KeyRing, cancellationToken),
            .. await _extensions.OthersAsync(context, cancellationToken),
        ];

    public Task<IReadOnlyList<RetiredKeyUse>> RemainingAsync(RotationContext context, CancellationToken cancellationToken) =>
        Task.FromResult<IReadOnlyList<RetiredKeyUse>>(
            context is { Rotation.MovedAt: { } moved, KeyRing.Retired: { } retired }
            && moved + ConnectionsLast is var end
            && time.GetUtcNow() < end
                ?
                [
                    new RetiredKeyUse(
                        retired,
                        $"connections that were opened with its certificates, until {ReadableTime.TimeOfDay(end)}",
                        CanBeReplaced: false,
                        end
                    ),
                ]
                : []
        );

    public Task FinishAsync(RotationContext context, CancellationToken cancellationToken) =>
        _extensions.FinishAsync(context, cancellationToken);
}
