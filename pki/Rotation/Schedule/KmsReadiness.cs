using Cpctl.Api.Contract.Resources;
using Cpctl.Pki.Signers;

namespace Cpctl.Pki.Rotation.Schedule;

/// <summary>
/// Checks that the KMS plugins which API servers need respond. An API server without its plugin never becomes ready, so a rotation of the
/// encryption key restarts no API server while a plugin fails on any node. Does no I/O.
/// </summary>
internal static class KmsReadiness
{
    /// <param name="endpoints">The plugins' endpoints.</param>
    /// <param name="nodes">Every ControlPlaneNode, as their agents report.</param>
    /// <returns>Which plugin does not answer, where and why; null when all do.</returns>
    public static string? Problem(IReadOnlyCollection<string> endpoints, IEnumerable<ControlPlaneNode> nodes) =>
        (
            from node in nodes
            where node.Spec is { Role: NodeRoles.ControlPlane, Leave: not true }
            from endpoint in endpoints
            let problem = Problem(endpoint, node)
            where problem is not null
            select $"the KMS plugin at {endpoint} on {node.Metadata.Name} can't be used: {problem}"
        ).FirstOrDefault();

    /// <summary>Returns which unresponsive KMS plugin the rotation's next step must wait for; null when it need not wait.</summary>
    /// <param name="next">The step that was decided without regard to plugins.</param>
    /// <param name="context">The rotation.</param>
    /// <param name="settings">The settings of the key that a new rotation would create.</param>
    /// <param name="nodes">Every ControlPlaneNode.</param>
    public static string? Objection(
        RotationStep next,
        RotationContext context,
        Func<PkiSettings> settings,
        IEnumerable<ControlPlaneNode> nodes
    )
    {
        if (context.Rotation.Name != RotationName.Encryption)
            return null;
        var keys = context.Signers.Encryption;
        return next switch
        {
            RotationStep.NoRotationInProgress when NextRotationSelector.Running(context.ControlPlane) is null => Problem(
                [.. keys.KmsEndpoints, .. Endpoint(settings().Kms)],
                nodes
            ),
            RotationStep.ActivateNextKey => Problem(keys.KmsEndpoints, nodes),

            // Before dropping the retired key, check only the active key's KMS plugin; the retired key's plugin is no longer needed.
            RotationStep.DropRetiredKey => Problem(Endpoint(keys.Active.Kms), nodes),
            _ => null,
        };
    }

    private static string[] Endpoint(KmsSpec? kms) => kms is null ? [] : [kms.Endpoint];

    private static string? Problem(string endpoint, ControlPlaneNode node) =>
        EncryptionConfigChangeDetector.HasCapability(node, AgentCapabilitiesStatus.KmsPlugins)
        && node.Status!.KmsPlugins.FirstOrDefault(plugin => plugin.Endpoint == endpoint) is { } told
            ? told.Problem
            : "the node's agent has not asked it yet";
}
