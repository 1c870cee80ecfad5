using System.Globalization;

namespace Cpctl.Recovery.Drills;

/// <summary>What a successful test restore of a backup verified.</summary>
/// <param name="Revision">etcd's revision in the bundle.</param>
/// <param name="Keys">The number of keys that the restored etcd serves: all keys of the bundle without a lease.</param>
/// <param name="LeasedKeys">The number of keys that were dropped with their leases.</param>
/// <param name="Hash">The hash of the served keys; etcd's value equals the one computed from the bundle.</param>
/// <param name="Secrets">Secrets in the bundle.</param>
/// <param name="EncryptedSecrets">Secrets that are encrypted in etcd.</param>
/// <param name="ReadSecrets">Secrets that were read through the API server.</param>
internal sealed record DrillReport(
    long Revision,
    long Keys,
    long LeasedKeys,
    string Hash,
    int Secrets,
    int EncryptedSecrets,
    int ReadSecrets
)
{
    /// <summary>Describes the point in time that was restored; null if only the bundle was restored, without later changes.</summary>
    public string? Moment { get; init; }

    /// <summary>A one-sentence summary of what the test restore verified.</summary>
    public string Text =>
        string.Create(
            CultureInfo.InvariantCulture,
            $"revision {Revision} restored, {Keys} keys with hash {Hash} as in the bundle, "
                + $"{ReadSecrets} of {Secrets} Secrets read through an API server{(Moment is null ? "" : $"; {Moment}")}"
        );
}
