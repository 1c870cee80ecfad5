using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;

namespace Cpctl.Bootstrap.Install;

/// <summary>
/// API reads for bootstrap phases that poll. They tolerate errors, because the API may be down briefly while it switches from the temporary
/// etcd to the permanent one.
/// </summary>
internal static class BootstrapApiReader
{
    /// <summary>This node's ControlPlaneNode; null when it does not exist or nothing answers right now.</summary>
    public static async Task<ControlPlaneNode?> NodeObjectAsync(this InstallContext installation, CancellationToken cancellationToken)
    {
        try
        {
            return await installation.Api.TryGetAsync(
                ResourceTypes.ControlPlaneNodes,
                null,
                installation.Record.NodeName,
                cancellationToken
            );
        }
        catch (Exception e) when (e is KubernetesTransportException or KubernetesApiException)
        {
            return null;
        }
    }
}
