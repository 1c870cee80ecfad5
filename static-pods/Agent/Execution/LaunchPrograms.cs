using Cpctl.Api.Contract;
using Cpctl.Api.Node;
using Cpctl.StaticPods.Rendering.Components;

namespace Cpctl.StaticPods.Agent.Execution;

/// <summary>
/// Puts this program, its loader and its libraries on the host: for the machine service, and for etcd-launch, which must run in etcd's
/// container, whose image has no libc.
/// </summary>
internal sealed class LaunchPrograms(NodePaths paths)
{
    /// <summary>As ld-linux-x86-64.so.2 and ld-linux-aarch64.so.1.</summary>
    private const string LoaderPrefix = "ld-linux";

    /// <summary>What etcd-launch needs. TLS and other libraries that the agent has loaded besides are left out.</summary>
    private static readonly string[] Libraries =
    [
        "libc.so",
        "libm.so",
        "libdl.so",
        "libpthread.so",
        "librt.so",
        "libgcc_s.so",
        "libstdc++.so",
        "libz.so",
    ];

    private readonly Dictionary<(string Source, string Target), FileStamps> _published = [];

    /// <summary>
    /// Name below bin/ and source of each file; empty unless this process is a program of its own (in tests it is the runtime's).
    /// </summary>
    public static IReadOnlyDictionary<string, string> OfThisProcess() =>
        Environment.ProcessPath is { } program && Path.GetFileName(program) == "cpctl"
            ? Of(program, File.ReadAllLines("/proc/self/maps"))
            : new Dictionary<string, string>();

    /// <param name="program">This program's file.</param>
    /// <param name="maps">The process's memory map, which names every library it has loaded, and its loader.</param>
    internal static IReadOnlyDictionary<string, string> Of(string program, IEnumerable<string> maps)
    {
        // Libraries first and the program last: whoever starts it meanwhile finds libraries at least as new.
        var files = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var path in maps.Select(PathOf).OfType<string>())
        {
            var name = Path.GetFileName(path);
            if (name.StartsWith(LoaderPrefix, StringComparison.Ordinal))
                files[EtcdLoader.Name] = files[EtcdLoader.EarlierName] = path;
            else if (Array.Exists(Libraries, library => name.StartsWith(library, StringComparison.Ordinal)))
                files[$"lib/{name}"] = path;
        }

        files["cpctl"] = program;
        return files;
    }

    /// <summary>
    /// Replaces each file that differs, by rename: a running launcher keeps the file it was started from. Files that nobody has touched
    /// since the last call are not read again, which would take each node half a second in every rollout.
    /// </summary>
    public void Publish(IReadOnlyDictionary<string, string> files)
    {
        foreach (var (name, source) in files)
        {
            var target = Path.Combine(paths.BinDirectory, name);
            if (_published.GetValueOrDefault((source, target)) is { Changed: false })
                continue;

            AtomicFile.Copy(source, target, FileModes.PublicDirectory);
            _published[(source, target)] = new FileStamps([source, target]);
        }
    }

    private static string? PathOf(string line)
    {
        var start = line.IndexOf('/', StringComparison.Ordinal);
        return start < 0 ? null : line[start..];
    }
}
