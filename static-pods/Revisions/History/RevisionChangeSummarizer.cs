using Cpctl.StaticPods.Rendering;

namespace Cpctl.StaticPods.Revisions.History;

/// <summary>
/// Summarizes the differences between two revisions: flags, images and fields by name, and anything else as a changed file.
/// </summary>
internal static class RevisionChangeSummarizer
{
    /// <param name="before">The older revision; null if it has been pruned.</param>
    /// <param name="after">The newer revision.</param>
    public static IReadOnlyList<string> Between(Revision? before, Revision after)
    {
        if (before is null)
            return [];

        var old = before.Content.Files.ToDictionary(file => file.Path, StringComparer.Ordinal);
        var present = after.Content.Files.ToDictionary(file => file.Path, StringComparer.Ordinal);
        return
        [
            .. present
                .Values.Where(file => !old.ContainsKey(file.Path))
                .Select(file => $"{file.Component}: {Path.GetFileName(file.Path)} added"),
            .. old
                .Values.Where(file => !present.ContainsKey(file.Path))
                .Select(file => $"{file.Component}: {Path.GetFileName(file.Path)} removed"),
            .. present
                .Values.Where(file => old.TryGetValue(file.Path, out var was) && was.Text != file.Text)
                .SelectMany(file => InFile(old[file.Path], file)),
        ];
    }

    private static string[] InFile(RevisionFile before, RevisionFile after)
    {
        var (old, present) = after.IsManifest
            ? (Settings(before.Text), Settings(after.Text))
            : (YamlFlattener.In(before), YamlFlattener.In(after));
        string[] named =
        [
            .. present
                .Where(setting => !old.ContainsKey(setting.Key))
                .Select(setting => $"{after.Component}: {setting.Key} {Shown(setting)} added"),
            .. old.Where(setting => !present.ContainsKey(setting.Key))
                .Select(setting => $"{after.Component}: {setting.Key} {Shown(setting)} removed"),
            .. present
                .Where(setting => old.TryGetValue(setting.Key, out var was) && was != setting.Value)
                .Select(setting =>
                    $"{after.Component}: {setting.Key} {Shown(KeyValuePair.Create(setting.Key, old[setting.Key]))} → {Shown(setting)}"
                ),
        ];

        // Other changes (probes, mounts, environment variables) are reported for the file as a whole.
        return named.Length > 0 ? named : [$"{after.Component}: {Path.GetFileName(after.Path)} changed"];
    }

    private static string Shown(KeyValuePair<string, string> setting) =>
        SensitiveValues.Is(setting.Key, setting.Value) ? SensitiveValues.Hidden : setting.Value;

    /// <summary>The flags and the image of a manifest. A flag that is given twice counts once, with both values.</summary>
    private static Dictionary<string, string> Settings(string text)
    {
        var settings = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var line in text.Split('\n').Select(line => line.Trim()))
        {
            var (name, value) = line switch
            {
                ['-', ' ', '-', '-', .. var flag] => Pair($"--{flag}", '='),
                ['-', ' ', '\'', '-', '-', .. var flag, '\''] => Pair($"--{flag}", '='),
                _ when line.StartsWith("image: ", StringComparison.Ordinal) => Pair(line, ':'),
                _ => ("", ""),
            };
            if (name.Length > 0)
                settings[name] = settings.TryGetValue(name, out var other) ? $"{other},{value}" : value;
        }

        return settings;
    }

    private static (string Name, string Value) Pair(string text, char separator) =>
        text.Split(separator, 2) is [var name, var value] ? (name, value.Trim()) : (text, "");
}
