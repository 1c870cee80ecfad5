using System.Text;

namespace Cpctl.Dev.Releasing;

/// <summary>Builds the third-party notices that the licences of the compiled-in packages require.</summary>
internal static class ThirdPartyNotices
{
    /// <param name="source">The checkout being released. It has the texts of the licences that packages only name.</param>
    /// <exception cref="InvalidOperationException">The checkout has no text for a licence.</exception>
    public static string Of(IReadOnlyList<RestoredPackage> packages, string source)
    {
        var text = new StringBuilder("These components are compiled into cpctl. Licences that they share are at the end.\n");
        foreach (var package in packages)
            text.Append($"\n{package.Id} {package.Version}\n  {package.Licence}\n  {package.Copyright}\n");

        // Packages from one publisher include the same text, so print it once.
        var own = packages.SelectMany(Texts).GroupBy(one => one.Text, StringComparer.Ordinal);
        foreach (var group in own)
            Append(text, string.Join(", ", group.Select(one => one.Package).Distinct(StringComparer.Ordinal)), group.Key);
        foreach (var licence in packages.Select(package => package.Licence).Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal))
            Append(text, licence, Shared(licence, source));
        return text.ToString();
    }

    private static IEnumerable<(string Package, string Text)> Texts(RestoredPackage package) =>
        Directory
            .EnumerateFiles(package.Folder)
            .Where(file =>
                Path.GetFileName(file) is var name
                && (
                    name.StartsWith("LICENSE", StringComparison.OrdinalIgnoreCase)
                    || name.StartsWith("THIRD-PARTY-NOTICES", StringComparison.OrdinalIgnoreCase)
                )
            )
            .Order(StringComparer.Ordinal)
            .Select(file => (package.Id, File.ReadAllText(file).ReplaceLineEndings("\n").Trim()));

    private static string Shared(string licence, string source)
    {
        var file = Path.Combine(source, licence == "Apache-2.0" ? "LICENSE" : $"tools/Cpctl.Dev/Releasing/Licences/{licence}.txt");
        return File.Exists(file)
            ? File.ReadAllText(file).Trim()
            : throw new InvalidOperationException(
                $"A component has the licence {licence}: read whether it allows what we do, and put its text into {file}."
            );
    }

    private static void Append(StringBuilder text, string title, string content) =>
        text.Append($"\n{new string('-', 80)}\n{title}\n{new string('-', 80)}\n\n{content}\n");
}
