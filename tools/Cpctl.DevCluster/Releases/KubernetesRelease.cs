using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using Cpctl.Api.Contract.Resources;
using Cpctl.DevCluster.Images;
using Cpctl.DevCluster.Processes;

namespace Cpctl.DevCluster.Releases;

/// <summary>A folder of Kubernetes binaries and the version that they report, such as v1.34.3.</summary>
public sealed partial record KubernetesRelease(string Folder, string Version)
{
    /// <summary>The newest release that can be had as a package.</summary>
    public const string DefaultVersion = SupportedReleases.TestedKubernetes;

    /// <summary>
    /// The oldest supported minor version that every source has in working order. conda-forge built 1.20 with Go 1.16, with which the API
    /// server takes empty strings in custom resources for null.
    /// </summary>
    public const string OldestVersion = "v1.21";

    /// <summary>The environment variable that names a folder with binaries to take for <see cref="OldestVersion"/>.</summary>
    public const string OldestVariable = "KUBE_OLDEST_BIN_DIR";

    /// <summary>The environment variable that names a folder with the binaries of any other release.</summary>
    public const string Variable = "KUBE_BIN_DIR";

    /// <summary>
    /// The environment variable that names the folder that upgrade tests start from, if no source has the previous minor version.
    /// </summary>
    public const string OlderVariable = "KUBE_OLDER_BIN_DIR";

    public int Minor => int.Parse(Version.Split('.')[1], CultureInfo.InvariantCulture);

    /// <summary>Whether the folder has kube-proxy. KUBE_BIN_DIR may lack it, and then Services do not work.</summary>
    public bool HasKubeProxy => File.Exists(Binary(ImageNames.KubeProxy));

    public string Binary(string name) => Path.Combine(Folder, name);

    /// <summary>Finds the release: KUBE_BIN_DIR when set, else <see cref="OfVersionAsync"/>.</summary>
    public static async Task<KubernetesRelease> FindAsync(string? version, Progress progress, CancellationToken cancellationToken)
    {
        if (DevPaths.Variable(Variable) is { } given)
        {
            var release = await ReadAsync(Path.GetFullPath(given), cancellationToken);
            if (!release.HasKubeProxy)
                progress.Say($"{Variable} ({given}) has no kube-proxy: Services will not work");
            return version is null || $"{release.Version}.".StartsWith($"{Normalize(version)}.", StringComparison.Ordinal)
                ? release
                : throw new InvalidOperationException(
                    $"--version {version} was asked for, but {Variable} ({given}) holds {release.Version}."
                );
        }
        return await OfVersionAsync(version ?? DefaultVersion, progress, cancellationToken);
    }

    /// <summary>A release from the cache, fetched when it is missing, whatever KUBE_BIN_DIR says.</summary>
    /// <param name="version">Like v1.33.4; v1.33 is the newest patch release that the source has.</param>
    public static async Task<KubernetesRelease> OfVersionAsync(string version, Progress progress, CancellationToken cancellationToken) =>
        await ReadAsync(await FetchedRelease.FolderAsync("kubernetes", Normalize(version), progress, cancellationToken), cancellationToken);

    /// <summary>The oldest release to test: <see cref="OldestVariable"/> when set, else <see cref="OldestVersion"/>.</summary>
    public static Task<KubernetesRelease> OldestAsync(Progress progress, CancellationToken cancellationToken) =>
        DevPaths.Variable(OldestVariable) is { } given
            ? ReadAsync(Path.GetFullPath(given), cancellationToken)
            : OfVersionAsync(OldestVersion, progress, cancellationToken);

    /// <summary>The release that this one is upgraded from: <see cref="OlderVariable"/> when set, else the minor version before.</summary>
    public Task<KubernetesRelease> OlderAsync(Progress progress, CancellationToken cancellationToken) =>
        DevPaths.Variable(OlderVariable) is { } given
            ? ReadAsync(Path.GetFullPath(given), cancellationToken)
            : OfVersionAsync($"v1.{Minor - 1}", progress, cancellationToken);

    /// <summary>
    /// Creates a copy of the kubelet that reports another version, for tests of unpublished releases: broken ones and their successors.
    /// </summary>
    /// <param name="version">
    /// The new version. It must have the same length as <see cref="Version"/>, because it is patched into the binary.
    /// </param>
    /// <param name="misspelt">A word to change to upper case in the binary, which breaks the feature that it names; null for none.</param>
    public async Task<KubernetesRelease> KubeletAsync(string version, string? misspelt, CancellationToken cancellationToken)
    {
        var folder = Directory.CreateDirectory(Path.Combine(DevPaths.Cache, "kubernetes", $"{version}-of-{Version}{misspelt}")).FullName;
        var kubelet = Path.Combine(folder, "kubelet");
        if (!File.Exists(kubelet))
        {
            var content = await File.ReadAllBytesAsync(Binary("kubelet"), cancellationToken);
            Replace(content, Encoding.ASCII.GetBytes(Version), Encoding.ASCII.GetBytes(version));
            if (misspelt is not null)
                Replace(content, Encoding.ASCII.GetBytes(misspelt), Encoding.ASCII.GetBytes(misspelt.ToUpperInvariant()));
            var beside = $"{kubelet}.{Guid.NewGuid():N}";
            await File.WriteAllBytesAsync(beside, content, cancellationToken);
            File.SetUnixFileMode(beside, File.GetUnixFileMode(Binary("kubelet")));
            File.Move(beside, kubelet, overwrite: true);
        }
        return await ReadAsync(folder, cancellationToken);
    }

    /// <exception cref="InvalidOperationException">
    /// The next patch version has more characters, so it can't be patched into a binary.
    /// </exception>
    public static string NextPatch(string version)
    {
        var dot = version.LastIndexOf('.');
        var next = $"{version[..dot]}.{int.Parse(version[(dot + 1)..], CultureInfo.InvariantCulture) + 1}";
        return next.Length == version.Length
            ? next
            : throw new InvalidOperationException($"The version after {version} is longer: it does not fit in its place.");
    }

    private static void Replace(Span<byte> content, ReadOnlySpan<byte> old, ReadOnlySpan<byte> next)
    {
        for (var at = content.IndexOf(old); at >= 0; at = content.IndexOf(old))
        {
            next.CopyTo(content[at..]);
            content = content[(at + old.Length)..];
        }
    }

    /// <summary>Reads the version of the binaries in a folder.</summary>
    public static async Task<KubernetesRelease> ReadAsync(string folder, CancellationToken cancellationToken)
    {
        var text = await new Command(Path.Combine(folder, "kubelet"), "--version").OutputAsync(cancellationToken);
        return new KubernetesRelease(folder, text.Trim().Split(' ')[^1]);
    }

    private static string Normalize(string version) =>
        VersionPattern().IsMatch(version)
            ? "v" + version.TrimStart('v')
            : throw new InvalidOperationException($"'{version}' is no version of Kubernetes. Name one like {DefaultVersion} or v1.33.");

    [GeneratedRegex(@"\Av?1\.[0-9]+(\.[0-9]+(-[a-z]+\.[0-9]+)?)?\z", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 1000)]
    private static partial Regex VersionPattern();
}
