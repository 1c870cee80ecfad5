using System.Security.Cryptography;
using System.Text.RegularExpressions;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Text;
using Cpctl.Api.Node;
using Cpctl.StaticPods.Rendering.Components;

namespace Cpctl.StaticPods.Agent.Execution;

/// <summary>
/// Puts this program, its loader and its libraries on the host: for the machine service, and for etcd-launch, which must run in etcd's
/// container, whose image has no libc. The libraries are all that this process has loaded: the loader would take a missing one from the
/// host, and that one may need another libc.
/// </summary>
internal sealed partial class LaunchPrograms(NodePaths paths)
{
    /// <summary>As ld-linux-x86-64.so.2 and ld-linux-aarch64.so.1.</summary>
    private const string LoaderPrefix = "ld-linux";

    private readonly Dictionary<(string Source, string Target), FileStamps> _published = [];

    /// <summary>
    /// Name below bin/ and source of each file; empty unless this process is a program of its own (in tests it is the runtime's).
    /// </summary>
    public static IReadOnlyDictionary<string, string> OfThisProcess()
    {
        if (Environment.ProcessPath is not { } program || Path.GetFileName(program) != "cpctl")
            return new Dictionary<string, string>();

        // .NET loads OpenSSL at its first use.
        _ = SHA256.HashData([]);
        return Of(program, File.ReadAllLines("/proc/self/maps"));
    }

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
            else if (LibraryName().Match(name) is { Success: true } library)
                files[$"lib/{library.Value}"] = path;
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

    /// <summary>The loader asks for libz.so.1, but the memory map names the file behind that link, libz.so.1.2.13.</summary>
    [GeneratedRegex(@"^lib[\w+-]+\.so\.\d+", RegexOptions.None, RegexTimeout.Milliseconds)]
    private static partial Regex LibraryName();

    private static string? PathOf(string line)
    {
        var start = line.IndexOf('/', StringComparison.Ordinal);
        return start < 0 ? null : line[start..];
    }
}
