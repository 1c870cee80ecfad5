using System.Net;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Kubernetes;
using Cpctl.Cli.Terminal;
using Cpctl.Cluster.Status;
using Cpctl.Pki.Joining;

namespace Cpctl.Cli.Services;

/// <summary>
/// Checks that an operator still renews the status that a command is about to show. The local clock may differ from the operator's, so a
/// status that seems stale is polled for a new renewal first.
/// </summary>
internal sealed class RenewalCheck(IKubernetesClient api, CliConsole console, TimeProvider time)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);

    /// <summary>
    /// How long to wait for the operator's next status update. With the age at which an update becomes stale, this makes about 30 s.
    /// </summary>
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(12);

    /// <summary>
    /// Returns why the status of <paramref name="seen"/> is stale, as the start of a sentence; null when an operator renews it.
    /// </summary>
    public async Task<string?> ProblemAsync(ControlPlane seen, CancellationToken cancellationToken)
    {
        var renewal = await RenewalAsync(seen, cancellationToken);
        if (renewal.IsFresh(time.GetUtcNow()))
            return null;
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
    /// Returns the latest renewal of the ControlPlane status, or of the operators' Lease if an operator of an earlier release
    /// (<see cref="EarlierOperator"/>) renews only that.
    /// </summary>
    public async Task<Renewal> RenewalAsync(ControlPlane seen, CancellationToken cancellationToken)
    {
        if (!EarlierOperator.Manages(seen))
            return Renewal.OfStatus(seen);
        try
        {
            var lease = await api.TryGetAsync(
                ResourceTypes.Leases,
                ClusterNames.SystemNamespace,
                ClusterNames.OperatorLease,
                cancellationToken
            );
            return Renewal.OfLease(lease?.Spec);
        }
        catch (KubernetesApiException e) when (e.Status == HttpStatusCode.Forbidden)
        {
            // That release's commands trusted the status and needed no permission to read leases. Keep roles written for them working.
            return Renewal.OfStatus(seen) with { At = time.GetUtcNow() };
        }
    }

    /// <summary>Explains why no operator is working. The caller has already established that renewals have stopped.</summary>
    public async Task<string> ExplainAsync(Renewal last, CancellationToken cancellationToken)
    {
        var told = SilentOperator.Why(await api.ListAllAsync(ResourceTypes.ControlPlaneNodes, null, null, cancellationToken));
        return $"no operator works: {last.Text}; "
            + $"{told}{(await RefusalAsync(cancellationToken) is { } refusal ? $"; writes are refused: {refusal}" : "")}";
    }

    /// <summary>
    /// Sends an empty status patch, which passes admission like a real write, to learn whether the API rejects writes. Whatever rejects the
    /// operators' writes rejects the agents' too, so neither can report it in a status.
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
            return e.Cause is null ? null : RefusalClassifier.Explain(e);
        }
    }
}
