using System.Globalization;

namespace Cpctl.StaticPods.Versions;

/// <summary>
/// Which feature gates each Kubernetes minor has. A component exits at once on an unknown gate, or on a different value for a locked one.
/// Sources: the lists of gates in the source of each release up to <see cref="LastCompleteMinor"/> (1.22 and 1.24 are inferred from their
/// neighbours), and the changelog of the next.
/// </summary>
internal static class FeatureGateTable
{
    /// <summary>The last minor release whose feature gates are all in the table. A later release may have gates the table lacks.</summary>
    public const int LastCompleteMinor = 36;

    private const string Resource = "feature-gates.txt";

    private static readonly Lazy<Dictionary<string, FeatureGate>> Gates = new(Read);

    public static IReadOnlyCollection<FeatureGate> All => Gates.Value.Values;

    /// <summary>Looks up a feature gate; null if no known release has it.</summary>
    public static FeatureGate? Find(string name) => Gates.Value.GetValueOrDefault(name);

    private static Dictionary<string, FeatureGate> Read() =>
        EmbeddedTextTable.Rows(Resource).Select(Parse).ToDictionary(gate => gate.Name, StringComparer.Ordinal);

    private static FeatureGate Parse(string[] fields)
    {
        var locked = fields[3].Split('=');
        return new(fields[0], Minor(fields[1])!.Value, Minor(fields[2]), Minor(locked[0]), locked is [_, "true"]);
    }

    private static int? Minor(string text) => text == "-" ? null : int.Parse(text, NumberStyles.None, CultureInfo.InvariantCulture);
}

/// <summary>A feature gate and the range of Kubernetes 1.x minor releases that have it.</summary>
/// <param name="Name">As --feature-gates takes it.</param>
/// <param name="First">The first release that has it; 20 also for older gates.</param>
/// <param name="Last">The last release that has it; null: it is still there.</param>
/// <param name="LockedSince">The first release in which its value is locked; null if it never is.</param>
internal sealed record FeatureGate(string Name, int First, int? Last, int? LockedSince, bool LockedValue)
{
    public bool IsIn(int minor) => minor >= First && minor <= (Last ?? int.MaxValue);

    public bool Takes(bool value, int minor) => minor < (LockedSince ?? int.MaxValue) || value == LockedValue;
}
