using Cpctl.Pki;
using Cpctl.Recovery.Restore.Foreign;

namespace Cpctl.Recovery.Restore;

/// <summary>What the user gave <c>cpctl restore</c>; null where nothing was given.</summary>
public sealed record RestoreArguments(
    string File,
    IReadOnlyList<string> Identities,
    string? NodeName,
    string? NodeIp,
    bool Yes,
    bool DryRun,
    ForeignArguments? Plain = null
)
{
    /// <summary>Nodes of the cluster that still runs are to yield to the restored one.</summary>
    public bool TakeOver { get; init; }

    /// <summary>Of the authority that the backup has to be of; null leaves that to who reads the plan.</summary>
    public AuthorityPin? AuthorityPin { get; init; }

    /// <summary>The file with changes of the backup's spec.</summary>
    public string? Patch { get; init; }

    /// <summary>Preflight checks whose problems are to be warnings.</summary>
    public IReadOnlyList<string> Ignored { get; init; } = [];
}
