using Cpctl.Api.Contract.Resources;

namespace Cpctl.KubeClient.Runtime;

/// <summary>
/// Acquires or renews a Lease, one attempt at a time. Expiry is measured by how long this process has observed no change, never by the
/// timestamps in the lease, because other machines' clocks are not trusted.
/// </summary>
internal sealed class LeaseLock(IKubernetesClient client, LeaderElectorOptions options, TimeProvider time)
{
    /// <summary>The Lease annotation with the cpctl version of the last leader.</summary>
    internal const string ReleaseAnnotation = "cpctl.dev/release";

    private string? _observedVersion;
    private long _observedAt;
    private Lease? _written;

    public string? ObservedHolder { get; private set; }

    public async Task<LeaseAcquireResult> TryHoldAsync(CancellationToken cancellationToken)
    {
        if (await TryRenewWrittenAsync(cancellationToken))
            return LeaseAcquireResult.Held;

        var current = await client.TryGetAsync(ResourceTypes.Leases, options.Namespace, options.Name, cancellationToken);
        if (current is not null)
        {
            Observe(current);
            if (HeldByOther(current))
                return LeaseAcquireResult.HeldByOther;
        }

        try
        {
            Observe(_written = await WriteAsync(current, cancellationToken));
            return LeaseAcquireResult.Held;
        }
        catch (KubernetesApiException ex) when (ex.IsConflict || ex.IsAlreadyExists || ex.IsNotFound)
        {
            // Another candidate updated the Lease first; the next attempt reads the new holder.
            return LeaseAcquireResult.Unknown;
        }
    }

    /// <summary>Releases the lease if this process still holds it, so that the next holder need not wait for its expiry.</summary>
    public async Task ReleaseAsync(CancellationToken cancellationToken)
    {
        _written = null;
        var current = await client.TryGetAsync(ResourceTypes.Leases, options.Namespace, options.Name, cancellationToken);
        if (current?.Spec?.HolderIdentity != options.Identity)
            return;

        var spec = current.Spec with { HolderIdentity = "", LeaseDurationSeconds = 1, RenewTime = time.GetUtcNow() };
        await client.ReplaceAsync(ResourceTypes.Leases, current with { Spec = spec }, cancellationToken);
    }

    /// <summary>
    /// Renews without reading first. The API server rejects the update if the lease has changed since this process wrote it.
    /// </summary>
    private async Task<bool> TryRenewWrittenAsync(CancellationToken cancellationToken)
    {
        if (_written is not { } written)
            return false;

        _written = null;
        try
        {
            Observe(_written = await WriteAsync(written, cancellationToken));
            return true;
        }
        catch (KubernetesApiException)
        {
            // The renewal failed. The caller reads the Lease next, which shows who holds it.
            return false;
        }
    }

    private Task<Lease> WriteAsync(Lease? current, CancellationToken cancellationToken)
    {
        var now = time.GetUtcNow();
        var previous = current?.Spec;
        var ours = previous?.HolderIdentity == options.Identity;
        var spec = new LeaseSpec
        {
            HolderIdentity = options.Identity,
            LeaseDurationSeconds = (int)Math.Ceiling(options.LeaseDuration.TotalSeconds),
            AcquireTime = ours ? previous!.AcquireTime : now,
            RenewTime = now,
            LeaseTransitions = (previous?.LeaseTransitions ?? 0) + (ours || previous is null ? 0 : 1),
        };
        var metadata = Marked(current?.Metadata ?? new ObjectMeta { Namespace = options.Namespace, Name = options.Name });
        return current is null
            ? client.CreateAsync(ResourceTypes.Leases, new Lease { Metadata = metadata, Spec = spec }, cancellationToken)
            : client.ReplaceAsync(ResourceTypes.Leases, current with { Metadata = metadata, Spec = spec }, cancellationToken);
    }

    private ObjectMeta Marked(ObjectMeta metadata) =>
        options.Release is { } release
            ? metadata with
            {
                Annotations = new Dictionary<string, string>(
                    metadata.Annotations ?? new Dictionary<string, string>(),
                    StringComparer.Ordinal
                )
                {
                    [ReleaseAnnotation] = release,
                },
            }
            : metadata;

    private void Observe(Lease lease)
    {
        ObservedHolder = string.IsNullOrEmpty(lease.Spec?.HolderIdentity) ? null : lease.Spec.HolderIdentity;
        if (lease.Metadata.ResourceVersion != _observedVersion)
        {
            _observedVersion = lease.Metadata.ResourceVersion;
            _observedAt = time.GetTimestamp();
        }
    }

    private bool HeldByOther(Lease lease)
    {
        if (ObservedHolder == options.Identity)
            return false;

        var held = ObservedHolder is null
            ? TimeSpan.Zero
            : TimeSpan.FromSeconds(lease.Spec?.LeaseDurationSeconds ?? options.LeaseDuration.TotalSeconds);
        var kept = YieldsToNewerRelease(lease.Metadata.Annotations?.GetValueOrDefault(ReleaseAnnotation), options.Release)
            ? options.NewerGoesFirst
            : TimeSpan.Zero;
        return time.GetElapsedTime(_observedAt) < held + kept;
    }

    /// <param name="last">The cpctl version of the last leader; null if it is not recorded.</param>
    /// <param name="own">This process's cpctl version; null if versions are ignored.</param>
    internal static bool YieldsToNewerRelease(string? last, string? own) =>
        last is not null && own is not null && SemVerComparer.Compare(last, own) > 0;
}
