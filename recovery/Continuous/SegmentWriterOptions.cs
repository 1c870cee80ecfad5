using Cpctl.Etcd.Client;
using Cpctl.Pki.Signers;
using Cpctl.Recovery.Age;
using Cpctl.Recovery.Destinations;
using Cpctl.Recovery.Segments;

namespace Cpctl.Recovery.Continuous;

/// <summary>The settings and dependencies of one <see cref="SegmentWriter"/>.</summary>
internal sealed record SegmentWriterOptions
{
    public required EtcdLineage History { get; init; }

    public required string Node { get; init; }

    public required TimeSpan Interval { get; init; }

    /// <summary>The prefixes of the etcd keys whose changes are not backed up.</summary>
    public required IReadOnlyList<string> LeftOut { get; init; }

    /// <summary>The age public keys to which segments are encrypted; empty for unencrypted segments.</summary>
    public required IReadOnlyList<AgeRecipient> Recipients { get; init; }

    public required string SpoolDirectory { get; init; }

    /// <summary>The size limit of the local upload queue. At 200 writes a second, it covers an outage of about an hour.</summary>
    public long SpoolBytes { get; init; } = 256 << 20;

    public required EtcdCredentialFiles Credentials { get; init; }

    /// <summary>Returns the client URLs of etcd's members, at least one.</summary>
    public required Func<IReadOnlyList<string>> Endpoints { get; init; }

    /// <summary>Returns this node's current copy of the cluster's CAs and keys.</summary>
    public required Func<SignerSet> Signers { get; init; }

    public required Func<CancellationToken, Task<BundleStore>> OpenStore { get; init; }

    /// <summary>Returns a token that changes whenever a backup bundle is created.</summary>
    public required Func<string?> BundleChangeToken { get; init; }

    /// <summary>Returns why a directory must not be written to, because etcd needs its disk space; null if there is enough space.</summary>
    public required Func<string, string?> DiskSpaceProblem { get; init; }

    /// <summary>
    /// Receives a warning about a loss that the writer recovers from, such as a damaged file. May be called from any thread.
    /// </summary>
    public required Action<string> Warn { get; init; }

    public required TimeProvider Time { get; init; }
}
