using System.Globalization;
using System.Text;
using Cpctl.DevCluster.Images;
using Cpctl.DevCluster.Processes;

namespace Cpctl.DevCluster.Releases;

/// <summary>A folder of Kubernetes binaries and the version they tell (for example v1.20.2).</summary>
public sealed record KubernetesRelease(string Folder, string Version)
{
    /// <summary>The release that this project builds by itself.</summary>
    public const string DefaultVersion = "v1.20.2";

    /// <summary>Names a folder with the binaries of any other release.</summary>
    public const string Variable = "KUBE_BIN_DIR";

    /// <summary>False for a folder of KUBE_BIN_DIR without it: such a cluster has no Services.</summary>
    public bool HasKubeProxy => File.Exists(Binary(ImageNames.KubeProxy));

    public string Binary(string name) => Path.Combine(Folder, name);

    /// <summary>
    /// Finds the release: KUBE_BIN_DIR when set, else the cache, where what is missing of the default release is built (all of it in about
    /// six minutes).
    /// </summary>
    public static async Task<KubernetesRelease> FindAsync(string? version, Progress progress, CancellationToken cancellationToken)
    {
        if (DevPaths.Variable(Variable) is { } given)
        {
            var release = await ReadAsync(Path.GetFullPath(given), cancellationToken);
            if (!release.HasKubeProxy)
                progress.Say($"{Variable} ({given}) has no kube-proxy: Services will not work");
            return version is null || version == release.Version
                ? release
                : throw new InvalidOperationException(
                    $"--version {version} was asked for, but {Variable} ({given}) holds {release.Version}."
                );
        }
        version = Normalize(version ?? DefaultVersion);
        var folder = Path.Combine(DevPaths.Cache, "kubernetes", version);
        if (
            !File.Exists(Path.Combine(folder, "kubelet"))
            || (version == DefaultVersion && !File.Exists(Path.Combine(folder, ImageNames.KubeProxy)))
        )
        {
            if (version != DefaultVersion)
            {
                throw new InvalidOperationException(
                    $"Only {DefaultVersion} can be built from Debian. For {version}, put its binaries into a "
                        + $"folder (kube-apiserver, kube-controller-manager, kube-scheduler, kubelet, kubectl) and name it in {Variable}."
                );
            }
            await progress.StepAsync($"building Kubernetes {version} (up to six minutes, once)", () =>
                Scripts.RunAsync("binaries/fetch-kubernetes.sh", [folder], progress, cancellationToken)
            );
        }
        return await ReadAsync(folder, cancellationToken);
    }

    /// <summary>The same programs under the next patch version.</summary>
    public Task<KubernetesRelease> NextPatchAsync(CancellationToken cancellationToken) =>
        RenamedAsync(NextPatch(Version), cancellationToken);

    /// <summary>
    /// The same programs under another version: what a build of the same source with another KUBE_GIT_VERSION gives, without the build.
    /// </summary>
    /// <param name="version">As long as <see cref="Version"/>, so that replacing it in a program moves nothing.</param>
    public Task<KubernetesRelease> RenamedAsync(string version, CancellationToken cancellationToken) =>
        CopyAsync(
            $"{version}-of-{Version}",
            [.. ImageNames.KubernetesComponents, "kubelet", .. HasKubeProxy ? [ImageNames.KubeProxy] : Array.Empty<string>()],
            [(Version, version)],
            cancellationToken
        );

    /// <summary>The kubelet alone under another version.</summary>
    /// <param name="version">As for <see cref="RenamedAsync"/>.</param>
    /// <param name="misspelt">A word that the program has in upper case then, so that what it names does not work; null for none.</param>
    public Task<KubernetesRelease> KubeletAsync(string version, string? misspelt, CancellationToken cancellationToken) =>
        CopyAsync(
            $"{version}-of-{Version}{misspelt}",
            ["kubelet"],
            misspelt is null ? [(Version, version)] : [(Version, version), (misspelt, misspelt.ToUpperInvariant())],
            cancellationToken
        );

    private async Task<KubernetesRelease> CopyAsync(
        string name,
        string[] programs,
        (string Old, string New)[] changes,
        CancellationToken cancellationToken
    )
    {
        var folder = Directory.CreateDirectory(Path.Combine(DevPaths.Cache, "kubernetes", name)).FullName;
        foreach (var program in programs.Where(program => !File.Exists(Path.Combine(folder, program))))
        {
            var content = await File.ReadAllBytesAsync(Binary(program), cancellationToken);
            foreach (var (old, next) in changes)
                Replace(content, Encoding.ASCII.GetBytes(old), Encoding.ASCII.GetBytes(next));
            var beside = Path.Combine(folder, $"{program}.{Guid.NewGuid():N}");
            await File.WriteAllBytesAsync(beside, content, cancellationToken);
            File.SetUnixFileMode(beside, File.GetUnixFileMode(Binary(program)));
            File.Move(beside, Path.Combine(folder, program), overwrite: true);
        }
        return await ReadAsync(folder, cancellationToken);
    }

    /// <exception cref="InvalidOperationException">The next version is longer.</exception>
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

    /// <summary>What a folder of binaries holds.</summary>
    public static async Task<KubernetesRelease> ReadAsync(string folder, CancellationToken cancellationToken)
    {
        var text = (await new Command(Path.Combine(folder, "kubelet"), "--version").RunAsync(cancellationToken)).EnsureSuccess().Output;
        return new KubernetesRelease(folder, text.Trim().Split(' ')[^1]);
    }

    private static string Normalize(string version) => version.StartsWith('v') ? version : "v" + version;
}
