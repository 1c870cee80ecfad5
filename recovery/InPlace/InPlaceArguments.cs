using Cpctl.Pki;

namespace Cpctl.Recovery.InPlace;

/// <summary>What the user gave <c>cpctl restore --in-place</c>.</summary>
/// <param name="File">Null only to give up.</param>
/// <param name="Abort">Gives up what was begun.</param>
public sealed record InPlaceArguments(string? File, IReadOnlyList<string> Identities, bool Yes, bool DryRun, bool Abort)
{
    /// <summary>Of an authority of before a rotation, by which a bundle is taken, too.</summary>
    public AuthorityPin? AuthorityPin { get; init; }

    /// <summary>Somebody vouches for a bundle of an earlier release.</summary>
    public bool AllowUnsigned { get; init; }
}

/// <summary>What is to be done.</summary>
/// <param name="Record">As it was begun, or is to be begun.</param>
/// <param name="ControlPlane">ControlPlane/cluster as the backup has it stored.</param>
/// <param name="PresentRevision">Of the running cluster; only of use before it was begun.</param>
internal sealed record InPlaceOrder(InPlaceRecord Record, byte[] ControlPlane, long PresentRevision);
