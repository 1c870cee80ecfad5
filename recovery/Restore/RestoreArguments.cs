using Cpctl.Pki.Signers;
using Cpctl.Recovery.Restore.Foreign;

namespace Cpctl.Recovery.Restore;

/// <summary>The arguments of <c>cpctl restore</c>; null where nothing was given.</summary>
public sealed record RestoreArguments(
    string File,
    IReadOnlyList<string> Identities,
    string? NodeName,
    string? NodeIp,
    bool Yes,
    bool DryRun,
    ExternalClusterRestoreArguments? Plain = null
)
{
    /// <summary>
    /// Whether the nodes of the original cluster, which is still running, are told to leave it and join the restored cluster.
    /// </summary>
    public bool TakeOver { get; init; }

    /// <summary>The public key hash of the CA that must have signed the backup; null leaves that check to the user.</summary>
    public AuthorityPin? AuthorityPin { get; init; }

    /// <summary>The point in time to restore from a continuous backup, as the user wrote it; null to restore only the bundle.</summary>
    public string? At { get; init; }

    /// <summary>The file given with --patch, which changes the ControlPlane spec from the backup.</summary>
    public string? Patch { get; init; }

    /// <summary>Preflight checks whose failures are reported as warnings.</summary>
    public IReadOnlyList<string> Ignored { get; init; } = [];
}
