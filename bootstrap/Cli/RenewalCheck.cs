using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;
using Cpctl.Api.Kubernetes;
using Cpctl.Cli.Terminal;
using Cpctl.StaticPods.Status;

namespace Cpctl.Cli;

/// <summary>
/// Whether an operator renews the status that a command is about to show. This machine's clock need not be the operator's: when by it the
/// status is old, it is looked whether the status is renewed before our eyes.
/// </summary>
internal sealed class RenewalCheck(IKubernetesClient api, CliConsole console, TimeProvider time)
{
    private static readonly TimeSpan LookAgain = TimeSpan.FromSeconds(1);

    /// <summary>By this machine's clock this new needs no second look. With <see cref="Limit"/> it makes half a minute.</summary>
    private static readonly TimeSpan Fresh = TimeSpan.FromSeconds(17);

    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(12);

    /// <summary>Why the status of <paramref name="seen"/> counts for nothing, as a sentence's beginning; null when it is renewed.</summary>
    public async Task<string?> ProblemAsync(ControlPlane seen, CancellationToken cancellationToken)
    {
        if (IsFresh(seen, time.GetUtcNow()))
            return null;
        await console.Error.WriteLineAsync($"{LastRenewed(seen)}; checking whether an operator renews it");
        var started = time.GetTimestamp();
        while (time.GetElapsedTime(started) < Limit)
        {
            await Task.Delay(LookAgain, time, cancellationToken);
            var now = await api.TryGetAsync(ResourceTypes.ControlPlanes, null, ControlPlane.OnlyName, cancellationToken);
            if (now is not null && Renewal(now) != Renewal(seen))
                return null;
        }

        return await ExplainAsync(seen, cancellationToken);
    }

    /// <summary>Without looking for a renewal: it was found missing already.</summary>
    public async Task<string> ExplainAsync(ControlPlane seen, CancellationToken cancellationToken)
    {
        var told = SilentOperator.Why(await api.ListAllAsync(ResourceTypes.ControlPlaneNodes, null, null, cancellationToken));
        return $"no operator works: {LastRenewed(seen)}; "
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

    /// <summary>What changes when the status is renewed.</summary>
    internal static (DateTimeOffset? At, string? By) Renewal(ControlPlane controlPlane) =>
        (controlPlane.Status?.RenewedAt, controlPlane.Status?.RenewedBy);

    internal static bool IsFresh(ControlPlane controlPlane, DateTimeOffset now) =>
        controlPlane.Status?.RenewedAt is { } at && (now - at).Duration() < Fresh;

    private static string LastRenewed(ControlPlane controlPlane) =>
        controlPlane.Status is { RenewedAt: { } at, RenewedBy: var by }
            ? $"the status was last renewed at {ReadableTime.Seconds(at)} by the operator on {by}"
            : "the status has no renewal time";
}
