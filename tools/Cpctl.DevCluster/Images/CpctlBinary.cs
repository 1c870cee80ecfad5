using System.Xml.Linq;

namespace Cpctl.DevCluster.Images;

/// <summary>The published cpctl program.</summary>
/// <param name="Path">The program on this machine.</param>
/// <param name="Version">The product's version, from Directory.Build.props.</param>
/// <param name="Hash">Short hash of the program's content.</param>
public sealed record CpctlBinary(string Path, string Version, string Hash)
{
    /// <summary>The environment variable that names an already published binary. A test run uses it to publish only once.</summary>
    public const string Variable = "CPCTL_BINARY";

    private static readonly string[] SourceFolders =
    [
        "api",
        "kube-client",
        "node-local",
        "pki",
        "etcd-operator",
        "static-pods",
        "machines",
        "cluster",
        "agent",
        "updates",
        "bootstrap",
        "recovery",
        "adoption",
        "workstation",
        "overview",
        "cli",
    ];
    private static readonly string[] SourceFiles = ["Directory.Build.props", "Directory.Packages.props", "global.json"];

    /// <summary>Publishes the program when its sources changed since it was last published, which takes minutes.</summary>
    public static async Task<CpctlBinary> FindAsync(Progress progress, CancellationToken cancellationToken)
    {
        var path = DevPaths.Variable(Variable) ?? await PublishedAsync(progress, cancellationToken);
        return new CpctlBinary(path, ProductVersion(), await Fingerprint.OfContentAsync(path, cancellationToken));
    }

    /// <summary>Returns the product's version from the text of Directory.Build.props.</summary>
    internal static string VersionIn(string properties) => XDocument.Parse(properties).Descendants("Version").First().Value;

    private static async Task<string> PublishedAsync(Progress progress, CancellationToken cancellationToken)
    {
        var hash = await Fingerprint.OfSourcesAsync(DevPaths.Repository, Sources(), cancellationToken);
        var path = System.IO.Path.Combine(DevPaths.Cache, "cpctl", hash, "cpctl");
        if (!File.Exists(path))
        {
            await progress.StepAsync("publishing cpctl (Native AOT, some minutes)", () =>
                Processes.Scripts.RunAsync(
                    "binaries/publish-cpctl.sh",
                    [System.IO.Path.GetDirectoryName(path)!],
                    progress,
                    cancellationToken
                )
            );
        }
        return path;
    }

    private static IEnumerable<string> Sources()
    {
        var folders = SourceFolders.SelectMany(folder =>
            Directory.EnumerateFiles(System.IO.Path.Combine(DevPaths.Repository, folder), "*", SearchOption.AllDirectories)
        );
        return folders
            .Where(path =>
                !System.IO.Path.GetRelativePath(DevPaths.Repository, path).Split('/').Any(part => part is "bin" or "obj" or "node_modules")
            )
            .Concat(SourceFiles.Select(file => System.IO.Path.Combine(DevPaths.Repository, file)));
    }

    private static string ProductVersion() =>
        VersionIn(File.ReadAllText(System.IO.Path.Combine(DevPaths.Repository, "Directory.Build.props")));
}
