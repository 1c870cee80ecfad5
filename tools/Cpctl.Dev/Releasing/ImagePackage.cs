namespace Cpctl.Dev.Releasing;

/// <summary>A Debian package in cpctl's container image.</summary>
/// <param name="Name">The name of the binary package.</param>
/// <param name="Version">The Debian version.</param>
/// <param name="Architecture">The Debian architecture, or "all".</param>
internal sealed record ImagePackage(string Name, string Version, string Architecture)
{
    public string Purl =>
        $"pkg:deb/debian/{Uri.EscapeDataString(Name)}@{Uri.EscapeDataString(Version)}?arch={Architecture}&distro=debian-12";

    /// <summary>Reads the packages that an image's root file system was unpacked from.</summary>
    public static IReadOnlyList<ImagePackage> ReadAll(string root) =>
        [
            .. Directory
                .EnumerateFiles(Path.Combine(root, "var/lib/dpkg/status.d"))
                .Order(StringComparer.Ordinal)
                .Select(file => Parse(File.ReadLines(file))),
        ];

    internal static ImagePackage Parse(IEnumerable<string> control)
    {
        var fields = control
            .Where(line => !line.StartsWith(' '))
            .Select(line => line.Split(": ", 2))
            .Where(field => field.Length == 2)
            .ToDictionary(field => field[0], field => field[1], StringComparer.Ordinal);
        return new ImagePackage(fields["Package"], fields["Version"], fields["Architecture"]);
    }
}
