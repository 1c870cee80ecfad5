using Cpctl.NodeLocal.Cri;

namespace Cpctl.NodeLocal.Host;

/// <summary>
/// Reads settings from the output of `containerd config dump`, which includes defaults and imports and is in the newest format. The dump is
/// needed because containerd 2 leaves its image settings out of the CRI status.
/// </summary>
public sealed class ContainerdConfigDump(string text)
{
    private const string Images = "plugins.'io.containerd.cri.v1.images'";

    /// <summary>containerd's config_path: the folders with mirrors and certificates of registries.</summary>
    public string? RegistryFolders => Value($"{Images}.registry", "config_path");

    private string? SandboxImage => Value($"{Images}.pinned_images", "sandbox");

    private string? Socket => Value("plugins.'io.containerd.server.v1.grpc'", "address") ?? Value("grpc", "address");

    /// <summary>The image from which the runtime makes every pod's sandbox; null when the runtime does not name it.</summary>
    /// <exception cref="CriException">The runtime does not answer.</exception>
    public static async Task<string?> SandboxImageAsync(IHost host, ICri cri, NodePaths paths, CancellationToken cancellationToken) =>
        (await cri.SettingsAsync(cancellationToken)).SandboxImage ?? (await ReadAsync(host, paths, cancellationToken))?.SandboxImage;

    /// <summary>
    /// Reads the configuration of the containerd that serves the node's runtime socket; null when there is no such containerd.
    /// </summary>
    public static async Task<ContainerdConfigDump?> ReadAsync(IHost host, NodePaths paths, CancellationToken cancellationToken)
    {
        if (host.FindProgram("containerd") is not { } containerd)
            return null;

        // Take the config file from each running containerd's flags: a unit may name a custom one (Flatcar's does), and several may run.
        // Consider only system services, because any user can start a process named containerd.
        var services = host.FindProcesses("containerd")
            .Where(process => process.Unit?.StartsWith("user@", StringComparison.Ordinal) == false)
            .Select(process => (File: Flag(process, "config"), Socket: Flag(process, "address")));
        foreach (var (file, socket) in services.Append((null, null)).Distinct())
        {
            string[] options = file is null ? [] : [$"--config={file}"];
            if (await host.OutputAsync(containerd, [.. options, "config", "dump"], cancellationToken) is not { } output)
                continue;
            var dump = new ContainerdConfigDump(output);
            if ((socket ?? dump.Socket) is not { } served || InRun(served) == InRun(paths.OnNode(paths.RuntimeSocket)))
                return dump;
        }

        return null;
    }

    /// <summary>The value of a containerd flag in its long form or by its first letter, as in -c FILE; null when it is absent.</summary>
    private static string? Flag(RunningProcess process, string name) =>
        process.Flag(name) ?? process.Arguments.SkipWhile(argument => argument != $"-{name[0]}").Skip(1).FirstOrDefault();

    /// <summary>Rewrites a socket path under /var/run to /run, which /var/run links to.</summary>
    private static string InRun(string socket) => socket.StartsWith("/var/run/", StringComparison.Ordinal) ? socket[4..] : socket;

    /// <summary>
    /// The value of a key in a TOML table; null when it is absent or empty. containerd prints one table header or one setting on each line.
    /// </summary>
    private string? Value(string table, string key) =>
        text.Split('\n')
            .Select(line => line.Trim())
            .SkipWhile(line => line != $"[{table}]")
            .Skip(1)
            .TakeWhile(line => !line.StartsWith('['))
            .Where(line => line.StartsWith($"{key} = ", StringComparison.Ordinal))
            .Select(line => line[(key.Length + 3)..].Trim('\'', '"'))
            .FirstOrDefault(value => value.Length > 0);
}
