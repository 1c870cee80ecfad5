using System.Text.RegularExpressions;
using Cpctl.DevCluster.Processes;

namespace Cpctl.DevCluster.Packages;

/// <summary>Reads a program's shared library requirements from its binary.</summary>
internal static partial class SharedLibraryNeeds
{
    /// <summary>The oldest glibc that has every function the program calls, like 2.34; null for a program without libc.</summary>
    public static async Task<Version?> GlibcAsync(string program, CancellationToken cancellationToken) =>
        Newest(await new Command("readelf", "--version-info", "--wide", program).OutputAsync(cancellationToken));

    /// <param name="versions">The output of readelf --version-info.</param>
    internal static Version? Newest(string versions) =>
        GlibcSymbol().Matches(versions).Select(match => Version.Parse(match.Groups["version"].ValueSpan)).DefaultIfEmpty().Max();

    [GeneratedRegex(@"\bGLIBC_(?<version>\d+\.\d+(\.\d+)?)\b", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 5000)]
    private static partial Regex GlibcSymbol();
}
