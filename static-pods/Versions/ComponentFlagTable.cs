using System.Globalization;
using Cpctl.Api.Contract.Configuration;

namespace Cpctl.StaticPods.Versions;

/// <summary>
/// Which flags each component has in which minor release. A component exits at once on an unknown flag. The table was compiled from the
/// binaries of the oldest and the newest release, and from the source code of the releases between.
/// </summary>
internal static class ComponentFlagTable
{
    private const string Resource = "component-flags.txt";

    private static readonly Lazy<Dictionary<(string Program, string Name), ComponentFlag>> Flags = new(Read);

    public static IReadOnlyCollection<ComponentFlag> All => Flags.Value.Values;

    /// <summary>The last minor release whose flags are all in the table. A later release may have flags that the table lacks.</summary>
    public static int LastCompleteMinor(string program) => program == ComponentNames.Etcd ? 7 : 36;

    /// <summary>Looks up a component's flag; null if no known release has it.</summary>
    public static ComponentFlag? Find(string program, string name) => Flags.Value.GetValueOrDefault((program, name));

    public static IEnumerable<string> Names(string program, int minor) =>
        All.Where(flag => flag.Program == program && flag.IsIn(minor)).Select(flag => flag.Name);

    private static Dictionary<(string Program, string Name), ComponentFlag> Read() =>
        EmbeddedTextTable.Rows(Resource).Select(Parse).ToDictionary(flag => (flag.Program, flag.Name));

    private static ComponentFlag Parse(string[] fields) =>
        new(fields[0], fields[1], Minor(fields[2]), fields[3] == "-" ? null : Minor(fields[3]));

    private static int Minor(string text) => int.Parse(text, NumberStyles.None, CultureInfo.InvariantCulture);
}

/// <summary>A component's flag and the range of minor releases, of Kubernetes 1.x or etcd 3.x, that have it.</summary>
/// <param name="Name">Without leading dashes.</param>
/// <param name="First">The first release that has it, or the oldest supported release for older flags.</param>
/// <param name="Last">The last release that has it; null: it is still there.</param>
internal sealed record ComponentFlag(string Program, string Name, int First, int? Last)
{
    public bool IsIn(int minor) => minor >= First && minor <= (Last ?? int.MaxValue);
}
