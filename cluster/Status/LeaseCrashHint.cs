using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;

namespace Cpctl.Cluster.Status;

/// <summary>
/// Explains crash loops of the controller manager and scheduler, which exit when they can't renew their leases. The cause is then whatever
/// rejects the renewal, and repairing the component would not help.
/// </summary>
internal static class LeaseCrashHint
{
    /// <summary>Finds why API servers reject writes, from errors that operators and agents received; null if none is recognized.</summary>
    public static ApiRejectionCause? Cause(IEnumerable<string?> told) =>
        told.Select(text => text is null ? null : ApiRejectionClassifier.InText(text)).FirstOrDefault(cause => cause is not null);

    /// <summary>Finds the cause of rejected writes in the operators' reported problems.</summary>
    public static ApiRejectionCause? Cause(IEnumerable<ControlPlaneNode> nodes) =>
        Cause(nodes.Select(node => node.Status?.Operator?.Problem));

    /// <summary>A suffix for an unready component's message, saying that it can't renew its Lease; empty if that is not why.</summary>
    public static string Note(string component, ApiRejectionCause? cause) =>
        cause is not null && component is ComponentNames.ControllerManager or ComponentNames.Scheduler
            ? $" (it exits when it can't renew its lease, and renewals are refused: {cause.What})"
            : "";
}
