using System.Globalization;
using Cpctl.DevCluster.Processes;

namespace Cpctl.DevCluster.Releases;

/// <summary>A folder of etcd binaries and the version that they report, such as 3.5.30.</summary>
public sealed record EtcdRelease(string Folder, string Version)
{
    /// <summary>The environment variable that names a folder with the binaries of any other release.</summary>
    public const string Variable = "ETCD_BIN_DIR";

    /// <summary>
    /// The environment variable that names the etcd folder that upgrade tests start from, if Debian lacks the previous minor version.
    /// </summary>
    public const string OlderVariable = "ETCD_OLDER_BIN_DIR";

    /// <summary>Debian's suites, and the minor version of etcd 3 that each has.</summary>
    private static readonly Dictionary<int, string> Suites = new() { [4] = "bookworm", [5] = "testing" };

    public int Minor => int.Parse(Version.Split('.')[1], CultureInfo.InvariantCulture);

    public string Binary(string name) => Path.Combine(Folder, name);

    /// <summary>Finds etcd: ETCD_BIN_DIR when set, else what the given Debian suite has, from the cache when fetched before.</summary>
    public static async Task<EtcdRelease> FindAsync(Progress progress, CancellationToken cancellationToken, string suite = "testing")
    {
        if (DevPaths.Variable(Variable) is { } given)
            return await ReadAsync(Path.GetFullPath(given), cancellationToken);
        return await OfSuiteAsync(suite, progress, cancellationToken);
    }

    /// <summary>
    /// The release that this one is upgraded from: <see cref="OlderVariable"/> when set, else Debian's of the minor version before.
    /// </summary>
    public async Task<EtcdRelease> OlderAsync(Progress progress, CancellationToken cancellationToken)
    {
        if (DevPaths.Variable(OlderVariable) is { } given)
            return await ReadAsync(Path.GetFullPath(given), cancellationToken);
        return Suites.TryGetValue(Minor - 1, out var suite)
            ? await OfSuiteAsync(suite, progress, cancellationToken)
            : throw new InvalidOperationException(
                $"Debian has no etcd that is upgraded to {Version}: put the binaries of 3.{Minor - 1} into a folder and name it in {OlderVariable}."
            );
    }

    /// <summary>Returns the etcd of a Debian suite, ignoring ETCD_BIN_DIR: 3.4 for bookworm, 3.5 for trixie and testing.</summary>
    public static async Task<EtcdRelease> OfSuiteAsync(string suite, Progress progress, CancellationToken cancellationToken)
    {
        var root = Path.Combine(DevPaths.Cache, "etcd");
        var folder = Path.Combine(root, suite);
        if (!File.Exists(Path.Combine(folder, "etcd")))
        {
            await progress.StepAsync($"fetching etcd of Debian {suite}", () =>
                Scripts.RunAsync("binaries/fetch-etcd.sh", [suite, root], progress, cancellationToken)
            );
        }
        return await ReadAsync(Directory.ResolveLinkTarget(folder, returnFinalTarget: true)?.FullName ?? folder, cancellationToken);
    }

    /// <summary>Reads the version of the binaries in a folder.</summary>
    public static async Task<EtcdRelease> ReadAsync(string folder, CancellationToken cancellationToken)
    {
        const string label = "etcd Version: ";
        var text = await new Command(Path.Combine(folder, "etcd"), "--version").OutputAsync(cancellationToken);
        var line = text.Split('\n').FirstOrDefault(line => line.StartsWith(label, StringComparison.Ordinal))
            ?? throw new InvalidOperationException($"{folder}/etcd does not tell its version.");
        return new EtcdRelease(folder, line[label.Length..].Trim());
    }
}
