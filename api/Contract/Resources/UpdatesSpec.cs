namespace Cpctl.Api.Contract.Resources;

/// <summary>Where the operator finds releases, and when it installs them by itself.</summary>
public sealed record UpdatesSpec
{
    /// <summary>URL of the index, with its signature at the same URL with .minisig after it; or an <see cref="ArtifactAddress"/>.</summary>
    public string Source { get; set; } = "";

    /// <summary>PEM; null means what cpctl's image trusts.</summary>
    public string? CaBundle { get; set; }

    /// <summary>minisign's keys: the index counts when one of them signed it.</summary>
    public IReadOnlyList<string> PublicKeys { get; set; } = [];

    /// <summary>Releases of other channels are left alone.</summary>
    public string Channel { get; set; } = "stable";

    /// <summary>One of <see cref="AutomaticUpdates"/>.</summary>
    public string Automatic { get; set; } = AutomaticUpdates.Patch;

    /// <summary>When updates may change nodes; empty for any time.</summary>
    public IReadOnlyList<UpdateWindow> Windows { get; set; } = [];

    /// <summary>True changes no further node.</summary>
    public bool Hold { get; set; }

    /// <summary>Go duration; a younger release waits.</summary>
    public string SoakDuration { get; set; } = "24h";
}

/// <summary>Which releases the operator installs by itself.</summary>
public static class AutomaticUpdates
{
    public const string None = "None";
    public const string Patch = "Patch";

    /// <summary>Patch releases, and then the next minor version.</summary>
    public const string Minor = "Minor";
}

/// <summary>Times at which updates may change nodes.</summary>
public sealed record UpdateWindow
{
    /// <summary>Cron, five fields: when it opens.</summary>
    public string Schedule { get; set; } = "";

    /// <summary>Go duration; it closes after this.</summary>
    public string Duration { get; set; } = "";

    /// <summary>IANA name of the zone that the schedule's hours are of.</summary>
    public string TimeZone { get; set; } = "UTC";
}
