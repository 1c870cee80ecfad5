using Cpctl.Pki.Signers;
using Cpctl.Recovery.Quorum;

namespace Cpctl.Recovery.InPlace;

/// <param name="File">Null only with --abort.</param>
/// <param name="Abort">Aborts an unfinished restore.</param>
public sealed record InPlaceArguments(string? File, IReadOnlyList<string> Identities, bool Yes, bool DryRun, bool Abort)
{
    /// <summary>The public key hash of a CA that the cluster used before a CA rotation. Backups signed by it are accepted too.</summary>
    public AuthorityPin? AuthorityPin { get; init; }

    /// <summary>The point in time to restore from a continuous backup, as the user wrote it; null to restore only the bundle.</summary>
    public string? At { get; init; }

    /// <summary>Whether the user accepts an unsigned backup of an earlier release.</summary>
    public bool AllowUnsigned { get; init; }

    /// <summary>Whether to downgrade Kubernetes and etcd to the backup's versions, if it has an older Kubernetes minor version.</summary>
    public bool WithVersions { get; init; }
}

/// <param name="Record">The restore's parameters: loaded from disk if it is resumed, otherwise still to be saved.</param>
/// <param name="ControlPlane">The ControlPlane object, as stored in the backup.</param>
/// <param name="PresentRevision">The highest etcd revision that the cluster has reached; unused when resuming.</param>
internal sealed record InPlaceRestoreRequest(InPlaceRestoreRecord Record, byte[] ControlPlane, long PresentRevision);
