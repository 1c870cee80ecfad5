using System.Text.RegularExpressions;
using Cpctl.Api.Contract.Text;
using Cpctl.NodeLocal.Host;

namespace Cpctl.NodeLocal.Kubelets;

/// <summary>A service as its unit file and drop-ins define it (systemd.exec(5)), whether it runs or not.</summary>
/// <param name="Settings">The values of each setting, in order. As in systemd, an empty assignment discards the earlier values.</param>
public sealed partial record SystemdService(NodePaths Paths, ILookup<string, string> Settings)
{
    private static readonly string[] Folders = ["run/systemd/transient/", .. KubeletUnits.Folders];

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

    [GeneratedRegex(@"\$\{(?<name>\w+)\}", RegexOptions.ExplicitCapture, RegexTimeout.Milliseconds)]
    private static partial Regex Variable { get; }

    [GeneratedRegex("""(?:"[^"]*"|'[^']*'|[^\s"'])+""", RegexOptions.None, RegexTimeout.Milliseconds)]
    private static partial Regex Word { get; }

    /// <param name="withoutOwn">Whether to ignore the unit files and drop-ins that cpctl wrote.</param>
    /// <returns>The service's settings; null if the machine has no such unit.</returns>
    public static SystemdService? TryRead(NodePaths paths, string unit, string hostName, bool withoutOwn = false)
    {
        var parts = Folders.Select(folder => paths.At(folder + unit)).Where(File.Exists).Take(1).Concat(DropIns(paths, unit));
        List<string[]> settings = [];
        foreach (var line in parts.Where(file => !withoutOwn || !KubeletUnits.IsOurs(file)).SelectMany(Lines))
        {
            var setting = line.Replace("%H", hostName, StringComparison.Ordinal)
                .Replace("%p", Path.GetFileNameWithoutExtension(unit), StringComparison.Ordinal)
                .Split('=', 2, StringSplitOptions.TrimEntries);
            if (setting is [var name, ""])
                settings.RemoveAll(earlier => earlier[0] == name);
            else if (setting.Length == 2)
                settings.Add(setting);
        }

        return settings.Count == 0 ? null : new(paths, settings.ToLookup(pair => pair[0], pair => pair[1], StringComparer.Ordinal));
    }

    /// <summary>A unit's drop-ins, in the order in which systemd applies them.</summary>
    public static IEnumerable<string> DropIns(NodePaths paths, string unit) =>
        Folders
            .Select(folder => paths.At($"{folder}{unit}.d"))
            .Where(Directory.Exists)
            .SelectMany(folder => Directory.EnumerateFiles(folder, "*.conf"))
            .DistinctBy(file => Path.GetFileName(file), StringComparer.Ordinal)
            .OrderBy(file => Path.GetFileName(file), StringComparer.Ordinal);

    /// <summary>Parses NAME=value, with or without quotes around the value. The last assignment of a name wins.</summary>
    public static IReadOnlyDictionary<string, string> Assignments(IEnumerable<string> lines) =>
        lines
            .Select(line => line.Split('=', 2, StringSplitOptions.TrimEntries))
            .Where(parts => parts.Length == 2)
            .GroupBy(parts => parts[0], parts => Unquoted(parts[1]), StringComparer.Ordinal)
            .ToDictionary(values => values.Key, values => values.Last(), StringComparer.Ordinal);

    private static string Unquoted(string value) => value is ['"', .., '"'] or ['\'', .., '\''] ? value[1..^1] : value;

    public static string[] Words(string text) => [.. Word.Matches(text).Select(word => string.Concat(word.Value.Split('"', '\'')))];

    /// <summary>Reads a file without its comments, and joins the lines that end in a backslash.</summary>
    public static string[] Lines(string file)
    {
        var lines = (HostFileReader.TryRead(file) ?? "").Split('\n', StringSplitOptions.TrimEntries);
        var text = string.Join('\n', lines.Where(line => line is not ['#' or ';', ..]));
        return text.Replace("\\\n", " ", StringComparison.Ordinal).Split('\n');
    }
}
