namespace Cpctl.Api.Contract.Resources;

/// <summary>Settings of automatic updates: where the operator finds releases, and when it installs them.</summary>
public sealed record UpdatesSpec
{
    /// <summary>Where the release index is: a URL, with the signature at that URL plus .minisig, or an oci:// registry address.</summary>
    public string Source { get; set; } = "";

    /// <summary>The PEM CA certificates of the release index's server; null uses the trust store of cpctl's image.</summary>
    public string? CaBundle { get; set; }

    /// <summary>The trusted minisign public keys. One of them must have signed the release index.</summary>
    public IReadOnlyList<string> PublicKeys { get; set; } = [];

    /// <summary>The release channel from which updates are taken; releases of other channels are ignored.</summary>
    public string Channel { get; set; } = "stable";

    /// <summary>Which releases the operator installs by itself, one of <see cref="AutomaticUpdates"/>.</summary>
    public string Automatic { get; set; } = AutomaticUpdates.Patch;

    /// <summary>The maintenance windows in which updates may change nodes; empty for any time.</summary>
    public IReadOnlyList<UpdateWindow> Windows { get; set; } = [];

    /// <summary>Whether updates are on hold: none begins, and one in progress stops before the next node.</summary>
    public bool Hold { get; set; }

    /// <summary>How long a release must have been published before the operator installs it, as a Go duration.</summary>
    public string SoakDuration { get; set; } = "24h";
}

/// <summary>The values of spec.updates.automatic, which selects the releases that the operator installs by itself.</summary>
public static class AutomaticUpdates
{
    public const string None = "None";
    public const string Patch = "Patch";

    /// <summary>The operator installs patch releases, and then the next minor version.</summary>
    public const string Minor = "Minor";
}

/// <summary>A recurring maintenance window in which updates may change nodes.</summary>
public sealed record UpdateWindow
{
    /// <summary>A five-field cron schedule of when the window opens.</summary>
    public string Schedule { get; set; } = "";

    /// <summary>How long the maintenance window stays open, as a Go duration.</summary>
    public string Duration { get; set; } = "";

    /// <summary>The IANA name of the schedule's time zone.</summary>
    public string TimeZone { get; set; } = "UTC";
}
