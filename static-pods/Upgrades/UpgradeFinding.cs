using System.Text.Json.Serialization;

namespace Cpctl.StaticPods.Upgrades;

/// <summary>An obstacle, warning or note that the check before an upgrade reports.</summary>
/// <param name="Level">The effect on the upgrade.</param>
/// <param name="About">A component, a node or an API.</param>
/// <param name="Text">The finding and its reason.</param>
/// <param name="Remedy">What to do; null when nothing is to be done.</param>
public sealed record UpgradeFinding(UpgradeFindingLevel Level, string About, string Text, string? Remedy = null)
{
    /// <summary>
    /// Whether a kubelet of the next minor version would not start. A user may proceed anyway; an automatic update may not.
    /// </summary>
    [JsonIgnore]
    public bool StopsKubelet { get; init; }

    /// <summary>
    /// An alias of <see cref="Remedy"/>, kept for programs that read this field in the JSON output of cpctl's first release.
    /// </summary>
    public string? Mend => Remedy;
}

/// <summary>The effect of a finding on the upgrade.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<UpgradeFindingLevel>))]
public enum UpgradeFindingLevel
{
    /// <summary>The upgrade is refused.</summary>
    [JsonStringEnumMemberName("refused")]
    Refused,

    /// <summary>The upgrade proceeds, but may cause problems.</summary>
    [JsonStringEnumMemberName("warning")]
    Warning,

    /// <summary>Information about how the upgrade will proceed.</summary>
    [JsonStringEnumMemberName("note")]
    Note,
}
