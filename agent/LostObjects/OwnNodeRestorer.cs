using System.Net;
using Cpctl.Api.Contract.Resources;
using Cpctl.Cluster.OwnObjects;
using Cpctl.KubeClient;
using Cpctl.NodeLocal;
using Cpctl.Pki.Leaves;
using Cpctl.Pki.Rbac;
using Microsoft.Extensions.Logging;

namespace Cpctl.Agent.LostObjects;

/// <summary>
/// Recreates this node's deleted ControlPlaneNode from the node's disk. As a second task, it records on disk that the role binding of the
/// administrators' group exists; only from then on is admin.conf issued for that group.
/// </summary>
/// <param name="client">A client with the agent's permissions, used for reads.</param>
/// <param name="administrate">Runs work with a short-lived administrator client; throws when this node has no CA keys.</param>
public sealed partial class OwnNodeRestorer(
    IKubernetesClient client,
    Func<Func<IKubernetesClient, Task>, Task> administrate,
    ControlPlaneNodeRebuilder node,
    NodePaths paths,
    ILogger logger
) : IObjectRestorer
{
    public string Kept => "this node's ControlPlaneNode";

    public async Task EnsureAsync(CancellationToken cancellationToken)
    {
        if (!AdminRoleBindingMarkerFile.IsSet(paths))
            await administrate(admin => MarkAdministratorsAsync(admin, cancellationToken));
        if (!await IsThereAsync(cancellationToken))
            await administrate(admin => MakeAsync(admin, cancellationToken));
    }

    /// <summary>
    /// Whether this node's ControlPlaneNode exists. Forbidden counts as missing: the object owns the agent's role, so the garbage collector
    /// deletes the role soon after it.
    /// </summary>
    private async Task<bool> IsThereAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await client.TryGetAsync(ResourceTypes.ControlPlaneNodes, null, node.Name, cancellationToken) is not null;
        }
        catch (KubernetesApiException e) when (e.Status == HttpStatusCode.Forbidden)
        {
            return false;
        }
    }

    private async Task MarkAdministratorsAsync(IKubernetesClient admin, CancellationToken cancellationToken)
    {
        var binding = ClusterRbac
            .Manifests()
            .Where(manifest => CpctlObjectsController.NameOf(manifest) == $"ClusterRoleBinding {LeafCatalog.AdministratorsGroup}");
        if ((await CpctlObjectsDriftCheck.MissingAsync(admin, binding, cancellationToken)).Count == 0)
            AdminRoleBindingMarkerFile.Set(paths);
    }

    private async Task MakeAsync(IKubernetesClient admin, CancellationToken cancellationToken)
    {
        if (
            await node.LostAsync(admin, cancellationToken) is { } lost
            && await admin.TryCreateAsync(ResourceTypes.ControlPlaneNodes, lost, cancellationToken)
        )
        {
            LogMade(logger, node.Name);
        }
    }

    [LoggerMessage(6320, LogLevel.Warning, "ControlPlaneNode {Node} was deleted although its etcd member votes; recreated.")]
    private static partial void LogMade(ILogger logger, string node);
}
