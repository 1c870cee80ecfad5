namespace Cpctl.Dev.Releasing;

/// <summary>Cuts the notes of one version out of the changelog.</summary>
internal static class ReleaseNotes
{
    private const string Unreleased = "Unreleased";

    /// <param name="changelog">In the format of Keep a Changelog: a heading of the second level for each version.</param>
    /// <param name="version">A version such as 0.1.0. If it has no heading yet, the Unreleased section is used.</param>
    /// <exception cref="InvalidOperationException">The changelog has no notes for the version.</exception>
    public static string Of(string changelog, string version)
    {
        var sections = changelog.ReplaceLineEndings("\n").Split("\n## ").Skip(1).ToArray();
        var section = sections.FirstOrDefault(section => NameOf(section) == version)
            ?? sections.FirstOrDefault(section => NameOf(section) == Unreleased);
        var text = section is null ? "" : section[(section + "\n").IndexOf('\n', StringComparison.Ordinal)..].Trim();
        return text.Length > 0
            ? $"# cpctl {version}\n\n{text}\n"
            : throw new InvalidOperationException(
                $"CHANGELOG.md says nothing of {version}: it needs a section \"## {version}\" or \"## {Unreleased}\"."
            );
    }

    /// <summary>Returns the version in a section's heading, also in the form "[0.1.0] - 2026-01-31".</summary>
    private static string NameOf(string section) => section.Split('\n')[0].Split(' ')[0].Trim('[', ']');
}
