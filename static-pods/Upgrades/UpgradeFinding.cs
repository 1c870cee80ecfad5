using System.Text.Json.Serialization;

namespace Cpctl.StaticPods.Upgrades;

/// <summary>Something to know before an upgrade.</summary>
/// <param name="Level">What follows from it.</param>
/// <param name="About">A component, a node or an API.</param>
/// <param name="Text">What it is, and why.</param>
/// <param name="Remedy">What to do; null when nothing is to be done.</param>
public sealed record UpgradeFinding(UpgradeFindingLevel Level, string About, string Text, string? Remedy = null)
{
    /// <summary>A kubelet of the next minor version would not start. A person may go on despite the warning; an update may not.</summary>
    internal bool StopsKubelet { get; init; }

    /// <summary>The first release's name of <see cref="Remedy"/>, which programs may still read in the JSON output.</summary>
    public string? Mend => Remedy;
}

/// <summary>What follows from a finding.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<UpgradeFindingLevel>))]
public enum UpgradeFindingLevel
{
    /// <summary>The upgrade is not done.</summary>
    [JsonStringEnumMemberName("refused")]
    Refused,

    /// <summary>It is done, and something may suffer from it.</summary>
    [JsonStringEnumMemberName("warning")]
    Warning,

    /// <summary>How it will go.</summary>
    [JsonStringEnumMemberName("note")]
    Note,
}
