using System.Net;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.Cli.Terminal;
using Cpctl.Cluster.Status;
using Cpctl.KubeClient;

namespace Cpctl.Cli.Services;

/// <summary>
/// Checks that an operator still renews the status that a command is about to show. The local clock may differ from the operator's, so a
/// status that seems stale is polled for a new renewal first.
/// </summary>
internal sealed class StaleStatusGuard(IKubernetesClient api, CliConsole console, TimeProvider time)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);

    /// <summary>
    /// How long to wait for a new status update from the operator when the last one is stale. An operator thus counts as stopped about 30 s
    /// after its last update.
    /// </summary>
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(12);

    /// <summary>
    /// Checks that an operator still updates the ControlPlane's status. Returns null if so, or else the reason as the start of a sentence.
    /// </summary>
    public async Task<string?> ProblemAsync(ControlPlane seen, CancellationToken cancellationToken)
    {
        var renewal = await RenewalAsync(seen, cancellationToken);
        if (renewal.IsFresh(time.GetUtcNow()))
            return null;

        // Don't wait for a new status update if an agent has already set a condition that says the operator stopped updating it.
        if (!LegacyOperatorCheck.Manages(seen) && seen.Status?.Conditions.Any(one => one.Reason == ConditionReasons.OperatorSilent) == true)
            return await ExplainAsync(renewal, cancellationToken);

        await console.Error.WriteLineAsync($"{renewal.Text}; checking whether an operator renews it");
        var started = time.GetTimestamp();
        while (time.GetElapsedTime(started) < Limit)
        {
            await Task.Delay(PollInterval, time, cancellationToken);
            var now = await api.TryGetAsync(ResourceTypes.ControlPlanes, null, ControlPlane.OnlyName, cancellationToken);
            if (now is not null && await RenewalAsync(now, cancellationToken) is { At: not null } next && next != renewal)
                return null;
        }

        return await ExplainAsync(renewal, cancellationToken);
    }

    /// <summary>
    /// Returns when the operator last updated the ControlPlane's status. An operator of an earlier release
    /// (<see cref="LegacyOperatorCheck"/>) does not update it periodically, so the renewal time of its leader Lease is returned instead.
    /// </summary>
    public async Task<OperatorHeartbeat> RenewalAsync(ControlPlane seen, CancellationToken cancellationToken)
    {
        if (!LegacyOperatorCheck.Manages(seen))
            return OperatorHeartbeat.OfStatus(seen);
        try
        {
            var lease = await api.TryGetAsync(
                ResourceTypes.Leases,
                WellKnownNames.SystemNamespace,
                WellKnownNames.OperatorLease,
                cancellationToken
            );
            return OperatorHeartbeat.OfLease(lease?.Spec);
        }
        catch (KubernetesApiException e) when (e.Status == HttpStatusCode.Forbidden)
        {
            // Trust the status if reading the Lease is forbidden: RBAC roles written for older cpctl releases lack that permission.
            return OperatorHeartbeat.OfStatus(seen) with { At = time.GetUtcNow() };
        }
    }

    /// <summary>
    /// Returns a message that explains why no operator is working. Call it only once the operator's status updates are known to have
    /// stopped.
    /// </summary>
    public async Task<string> ExplainAsync(OperatorHeartbeat last, CancellationToken cancellationToken)
    {
        var told = OperatorDownStatusBuilder.Why(await api.ListAllAsync(ResourceTypes.ControlPlaneNodes, null, null, cancellationToken));
        return $"no operator works: {last.Text}; "
            + $"{told}{(await RefusalAsync(cancellationToken) is { } refusal ? $"; writes are refused: {refusal}" : "")}";
    }

    /// <summary>
    /// Finds out why the API rejects writes, if it does, by sending an empty status patch, which passes admission like a real write. The
    /// command must test this itself, because operators and agents whose writes are rejected can't report that in a status.
    /// </summary>
    /// <returns>The reason; null when the patch succeeds or fails for a reason specific to this user, such as missing
    /// permissions.</returns>
    private async Task<string?> RefusalAsync(CancellationToken cancellationToken)
    {
        try
        {
            await api.MergePatchStatusAsync(
                ResourceTypes.ControlPlanes,
                null,
                ControlPlane.OnlyName,
                new JsonObject { ["status"] = new JsonObject() },
                cancellationToken
            );
            return null;
        }
        catch (KubernetesApiException e)
        {
            return e.Cause is null ? null : ApiRejectionClassifier.Explain(e);
        }
    }
}
