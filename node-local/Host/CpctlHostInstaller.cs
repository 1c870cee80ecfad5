using System.Security.Cryptography;
using System.Text.RegularExpressions;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Text;

namespace Cpctl.NodeLocal.Host;

/// <summary>
/// Copies cpctl with its dynamic loader and libraries to the host. The copy runs in systemd units, and as etcd's launcher in etcd's image,
/// which has no libc. Every loaded library is copied, because the host's version of a library might need a different libc.
/// </summary>
/// <param name="directory">The host directory to copy to.</param>
public sealed partial class CpctlHostInstaller(string directory)
{
    /// <summary>The start of the dynamic loader's file name, as in ld-linux-x86-64.so.2 and ld-linux-aarch64.so.1.</summary>
    private const string LoaderPrefix = "ld-linux";

    private readonly Dictionary<(string Source, string Target), FileMetadataSnapshot> _published = [];

    /// <summary>
    /// Lists the files to copy, as a map from their name under bin/ to their source path. Empty when running under a test host.
    /// </summary>
    public static IReadOnlyDictionary<string, string> OfThisProcess()
    {
        if (Environment.ProcessPath is not { } path || Path.GetFileName(path) is not ("cpctl" or DynamicLoaderFileNames.Name))
            return new Dictionary<string, string>();

        // Hash something, so that .NET loads OpenSSL and the library appears in the process's memory map.
        _ = SHA256.HashData([]);

        // Look for cpctl next to the process's executable: on the host, the executable itself is the dynamic loader, not cpctl.
        return Of(Path.Combine(Path.GetDirectoryName(path)!, "cpctl"), File.ReadAllLines("/proc/self/maps"));
    }

    /// <param name="program">This program's file.</param>
    /// <param name="maps">The process's memory map, which names every library it has loaded, and its loader.</param>
    internal static IReadOnlyDictionary<string, string> Of(string program, IEnumerable<string> maps)
    {
        // List cpctl last, so that it is copied last: a cpctl that starts during the copy must not find libraries older than itself.
        var files = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var path in maps.Select(PathOf).OfType<string>())
        {
            var name = Path.GetFileName(path);
            if (name == DynamicLoaderFileNames.Name || name.StartsWith(LoaderPrefix, StringComparison.Ordinal))
                files[DynamicLoaderFileNames.Name] = files[DynamicLoaderFileNames.EarlierName] = path;
            else if (LibraryName().Match(name) is { Success: true } library)
                files[$"lib/{library.Value}"] = path;
        }

        files["cpctl"] = program;
        return files;
    }

    /// <summary>
    /// Copies cpctl and its libraries to the host. A changed file is replaced by rename, so running processes are not affected. Files whose
    /// metadata is unchanged since the last call are skipped, because comparing them would cost half a second per node and rollout.
    /// </summary>
    public void Publish(IReadOnlyDictionary<string, string> files)
    {
        foreach (var (name, source) in files)
        {
            var target = Path.Combine(directory, name);
            if (_published.GetValueOrDefault((source, target)) is { Changed: false })
                continue;

            AtomicFile.Copy(source, target, FileModes.PublicDirectory);
            _published[(source, target)] = new FileMetadataSnapshot([source, target]);
        }
    }

    /// <summary>
    /// Matches the name under which a library is copied, such as libz.so.1, which the loader asks for. The memory map shows only the target
    /// of that symlink, such as libz.so.1.2.13.
    /// </summary>
    [GeneratedRegex(@"^lib[\w+-]+\.so\.\d+", RegexOptions.None, RegexTimeout.Milliseconds)]
    private static partial Regex LibraryName();

    private static string? PathOf(string line)
    {
        var start = line.IndexOf('/', StringComparison.Ordinal);
        return start < 0 ? null : line[start..];
    }
}
