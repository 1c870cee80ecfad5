using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Kubernetes;
using Microsoft.Extensions.Logging;

namespace Cpctl.Bootstrap.OwnObjects;

/// <summary>
/// Makes the ControlPlane again that went away with its definition. One that somebody deleted by itself stays away until he
/// makes it anew, and one that is there is never touched.
/// </summary>
/// <param name="client">With the agent's rights: looks.</param>
/// <param name="administrate">
/// Runs work with a client that may make everything, for that moment; throws when this node has no signers.
/// </param>
/// <param name="copy">This node's.</param>
/// <param name="logger">Says when the object was made again.</param>
public sealed partial class ControlPlaneRestorer(
    IKubernetesClient client,
    Func<Func<IKubernetesClient, Task>, Task> administrate,
    ControlPlaneCopy copy,
    ILogger logger
) : IObjectRestorer
{
    public string Kept => "the ControlPlane";

    public async Task EnsureAsync(CancellationToken cancellationToken)
    {
        if (await client.TryGetAsync(ResourceTypes.ControlPlanes, null, ControlPlane.OnlyName, cancellationToken) is { } present)
            copy.Keep(present);
        else if (copy.Recent() is { } lost)
            await administrate(admin => MakeAsync(admin, lost, cancellationToken));
    }

    private async Task MakeAsync(IKubernetesClient admin, ControlPlane lost, CancellationToken cancellationToken)
    {
        var definedAt = await admin.DefinedAtAsync(ResourceTypes.ControlPlanes, cancellationToken);
        if (definedAt is not { } defined || !WentWithDefinition(lost, defined))
            return;
        var again = lost with { Metadata = lost.Metadata with { CreationTimestamp = null } };
        if (await admin.TryCreateAsync(ResourceTypes.ControlPlanes, again, cancellationToken))
            LogMade(logger);
    }

    /// <summary>No object is older than its definition, unless that was deleted and made again. Both times are the API server's.</summary>
    internal static bool WentWithDefinition(ControlPlane lost, DateTimeOffset defined) =>
        lost.Metadata.CreationTimestamp is { } made && made < defined;

    [LoggerMessage(6322, LogLevel.Warning, "The ControlPlane was deleted together with its definition; recreated from this node's disk.")]
    private static partial void LogMade(ILogger logger);
}
