using System.Net;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Kubernetes;
using Cpctl.Cli.Terminal;
using Cpctl.Pki.Joining;
using Cpctl.StaticPods.Status;

namespace Cpctl.Cli;

/// <summary>
/// Whether an operator renews the status that a command is about to show. This machine's clock need not be the operator's: when by it the
/// status is old, it is looked whether the status is renewed before our eyes.
/// </summary>
internal sealed class RenewalCheck(IKubernetesClient api, CliConsole console, TimeProvider time)
{
    private static readonly TimeSpan LookAgain = TimeSpan.FromSeconds(1);

    /// <summary>Together with the age of a renewal that is no longer fresh, this makes half a minute.</summary>
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(12);

    /// <summary>Why the status of <paramref name="seen"/> counts for nothing, as a sentence's beginning; null when it is renewed.</summary>
    public async Task<string?> ProblemAsync(ControlPlane seen, CancellationToken cancellationToken)
    {
        var renewal = await RenewalAsync(seen, cancellationToken);
        if (renewal.IsFresh(time.GetUtcNow()))
            return null;
        await console.Error.WriteLineAsync($"{renewal.Text}; checking whether an operator renews it");
        var started = time.GetTimestamp();
        while (time.GetElapsedTime(started) < Limit)
        {
            await Task.Delay(LookAgain, time, cancellationToken);
            var now = await api.TryGetAsync(ResourceTypes.ControlPlanes, null, ControlPlane.OnlyName, cancellationToken);
            if (now is not null && await RenewalAsync(now, cancellationToken) is { At: not null } next && next != renewal)
                return null;
        }

        return await ExplainAsync(renewal, cancellationToken);
    }

    /// <summary>The renewal of the status, or of the lease where an <see cref="EarlierOperator"/> renews nothing else.</summary>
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
            // The commands of that release believed the status and needed no right to read leases. Roles written for them keep working.
            return Renewal.OfStatus(seen) with { At = time.GetUtcNow() };
        }
    }

    /// <summary>Without looking for a renewal: it was found missing already.</summary>
    public async Task<string> ExplainAsync(Renewal last, CancellationToken cancellationToken)
    {
        var told = SilentOperator.Why(await api.ListAllAsync(ResourceTypes.ControlPlaneNodes, null, null, cancellationToken));
        return $"no operator works: {last.Text}; "
            + $"{told}{(await RefusalAsync(cancellationToken) is { } refusal ? $"; writes are refused: {refusal}" : "")}";
    }

    /// <summary>
    /// What refuses operators refuses agents as well, and then nobody can tell it in the API: a write is tried that changes nothing and is
    /// admitted like one that does.
    /// </summary>
    /// <returns>Null when it is taken, or fails for a reason of this user's own, as missing rights are.</returns>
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
