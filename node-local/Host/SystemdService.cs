using System.Text.RegularExpressions;

namespace Cpctl.NodeLocal.Host;

/// <summary>A service as its unit file and drop-ins define it (systemd.exec(5)), whether it runs or not.</summary>
/// <param name="Settings">The values of each setting in their order. An empty assignment has discarded those before it.</param>
public sealed partial record SystemdService(NodePaths Paths, ILookup<string, string> Settings)
{
    /// <summary>systemd's search path for units, in the order of precedence.</summary>
    private static readonly string[] Folders =
    [
        "run/systemd/transient",
        "etc/systemd/system",
        "run/systemd/system",
        "usr/local/lib/systemd/system",
        "usr/lib/systemd/system",
        "lib/systemd/system",
    ];

    /// <summary>The variables that the unit sets. Those from environment files win.</summary>
    public IReadOnlyDictionary<string, string> Environment =>
        Assignments([
            .. Settings["Environment"].SelectMany(Words),
            .. Settings["EnvironmentFile"].SelectMany(file => Lines(Paths.At(file.TrimStart('-')))),
        ]);

    /// <summary>The words of ExecStart, with variables replaced.</summary>
    public IReadOnlyList<string> Command
    {
        get
        {
            var variables = Environment;
            return
            [
                .. Words(Settings["ExecStart"].LastOrDefault()?.TrimStart('-', '+', '!', ':') ?? "")
                    .SelectMany(word =>
                        word is ['$', not ('{' or '$'), ..] ? Words(Value(word[1..])) : [Variable.Replace(word, Replacement)]
                    ),
            ];

            string Value(string name) => variables.GetValueOrDefault(name, "");
            string Replacement(Match match) => Value(match.Groups["name"].Value);
        }
    }

    [GeneratedRegex(@"\$\{(?<name>\w+)\}", RegexOptions.NonBacktracking)]
    private static partial Regex Variable { get; }

    [GeneratedRegex("""(?:"[^"]*"|'[^']*'|[^\s"'])+""", RegexOptions.NonBacktracking)]
    private static partial Regex Word { get; }

    /// <returns>Null if the machine has no such unit.</returns>
    public static SystemdService? TryRead(NodePaths paths, string unit, string hostName)
    {
        if (Folders.Select(folder => paths.At($"{folder}/{unit}")).FirstOrDefault(File.Exists) is not { } file)
            return null;

        var dropIns = Folders
            .Select(folder => paths.At($"{folder}/{unit}.d"))
            .Where(Directory.Exists)
            .SelectMany(folder => Directory.EnumerateFiles(folder, "*.conf"))
            .DistinctBy(one => Path.GetFileName(one), StringComparer.Ordinal)
            .OrderBy(one => Path.GetFileName(one), StringComparer.Ordinal);
        List<string[]> settings = [];
        foreach (var line in dropIns.Prepend(file).SelectMany(Lines))
        {
            var setting = line.Replace("%H", hostName, StringComparison.Ordinal)
                .Replace("%p", Path.GetFileNameWithoutExtension(unit), StringComparison.Ordinal)
                .Split('=', 2, StringSplitOptions.TrimEntries);
            if (setting is [var name, ""])
                settings.RemoveAll(earlier => earlier[0] == name);
            else if (setting.Length == 2)
                settings.Add(setting);
        }

        return new(paths, settings.ToLookup(setting => setting[0], setting => setting[1], StringComparer.Ordinal));
    }

    /// <summary>Parses NAME=value, with or without quotes around the value. The last assignment of a name wins.</summary>
    public static IReadOnlyDictionary<string, string> Assignments(IEnumerable<string> lines) =>
        lines
            .Select(line => line.Split('=', 2, StringSplitOptions.TrimEntries))
            .Where(parts => parts.Length == 2)
            .GroupBy(parts => parts[0], parts => Unquoted(parts[1]), StringComparer.Ordinal)
            .ToDictionary(values => values.Key, values => values.Last(), StringComparer.Ordinal);

    private static string Unquoted(string value) => value is ['"', .., '"'] or ['\'', .., '\''] ? value[1..^1] : value;

    private static string[] Words(string text) => [.. Word.Matches(text).Select(word => string.Concat(word.Value.Split('"', '\'')))];

    /// <summary>Reads a file without its comments, and joins the lines that end in a backslash.</summary>
    private static string[] Lines(string file)
    {
        var lines = (HostFileReader.TryRead(file) ?? "").Split('\n', StringSplitOptions.TrimEntries);
        var text = string.Join('\n', lines.Where(line => line is not ['#' or ';', ..]));
        return text.Replace("\\\n", " ", StringComparison.Ordinal).Split('\n');
    }
}
