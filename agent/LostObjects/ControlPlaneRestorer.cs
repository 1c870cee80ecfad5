using Cpctl.Api.Contract.Resources;
using Cpctl.Cluster.OwnObjects;
using Cpctl.KubeClient;
using Microsoft.Extensions.Logging;

namespace Cpctl.Agent.LostObjects;

/// <summary>
/// Recreates a ControlPlane that was deleted together with its CRD. Does not recreate one that a user deleted directly, and never changes
/// an existing one.
/// </summary>
/// <param name="client">A client with the agent's permissions, used for reads.</param>
/// <param name="administrate">Runs work with a short-lived administrator client; throws when this node has no CA keys.</param>
public sealed partial class ControlPlaneRestorer(
    IKubernetesClient client,
    Func<Func<IKubernetesClient, Task>, Task> administrate,
    ControlPlaneDiskCopy copy,
    ILogger logger
) : IObjectRestorer
{
    public string Kept => "the ControlPlane";

    public async Task EnsureAsync(CancellationToken cancellationToken)
    {
        if (await client.TryGetAsync(ResourceTypes.ControlPlanes, null, ControlPlane.OnlyName, cancellationToken) is { } present)
            copy.Keep(present);
        else if (copy.AsWritten() is { } lost)
            await administrate(admin => MakeAsync(admin, lost, cancellationToken));
    }

    private async Task MakeAsync(IKubernetesClient admin, ControlPlane lost, CancellationToken cancellationToken)
    {
        var definedAt = await admin.DefinedAtAsync(ResourceTypes.ControlPlanes, cancellationToken);
        if (definedAt is not { } defined || !WasDeletedWithCrd(lost, defined))
            return;
        var status = await StatusCopy.ReadAsync(admin, cancellationToken);
        if (!copy.IsFresh && !StatusCopy.IsOf(status, lost))
            return;

        // The versions of an automatic update return with the status. If that is lost too, the spec must prevent a downgrade.
        var again = lost with
        {
            Spec = StatusCopy.Parse(status)?.Updates is null
                ? EffectiveSpec.WithVersions(lost.Spec, lost.Status?.Updates?.Target)
                : lost.Spec,
            Status = null,
            Metadata = lost.Metadata with { CreationTimestamp = null, Uid = null, Generation = null },
        };
        if (await admin.TryCreateAsync(ResourceTypes.ControlPlanes, again, cancellationToken))
            LogMade(logger);
    }

    /// <summary>
    /// Whether the ControlPlane was deleted along with its CRD. If the lost object is older than the current CRD, the CRD must have been
    /// deleted and recreated. Both creation times come from the API server.
    /// </summary>
    internal static bool WasDeletedWithCrd(ControlPlane lost, DateTimeOffset defined) =>
        lost.Metadata.CreationTimestamp is { } made && made < defined;

    [LoggerMessage(6322, LogLevel.Warning, "The ControlPlane was deleted together with its definition; recreated from this node's disk.")]
    private static partial void LogMade(ILogger logger);
}
