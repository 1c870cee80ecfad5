using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Etcd.Client;
using Cpctl.StaticPods.Rendering.Components;

namespace Cpctl.Recovery.Quorum;

/// <summary>
/// The temporary etcd that applies a survivor's whole WAL to its database. It uses the node's image and flags, runs on a copy as the only
/// member, and listens only on loopback.
/// </summary>
internal static class WalReplayEtcd
{
    public const string PodName = "recovery-etcd";

    /// <summary>The temporary etcd's termination grace period, in which it flushes and closes its database.</summary>
    private const int GraceSeconds = 30;

    /// <summary>
    /// Prefixes of the flags that the temporary etcd sets itself. All others, such as TLS, are copied from the node's etcd.
    /// </summary>
    private static readonly string[] Own = ["--data-dir", "--name", "--listen-", "--advertise-", "--initial-", "--auto-compaction-"];

    public static Uri ClientUrl { get; } = new(EtcdUrls.BootstrapClient("127.0.0.1"));

    /// <param name="manifest">The manifest of the node's etcd.</param>
    /// <param name="data">The host path of the copy.</param>
    /// <exception cref="InvalidDataException">The manifest does not run etcd as cpctl renders it.</exception>
    public static string Manifest(string manifest, string data)
    {
        if (
            Yaml.Read(manifest)?["spec"] is not JsonObject spec
            || spec["containers"]?[0] is not JsonObject etcd
            || etcd["command"] is not JsonArray arguments
        )
        {
            throw new InvalidDataException("the manifest of etcd has no container with a command");
        }
        var command = arguments.Select(argument => (string)argument!).ToList();
        var start = command.LastIndexOf("etcd");
        if (start < 0)
            throw new InvalidDataException("the manifest of etcd does not run etcd");
        var pki = command.Find(argument => argument.StartsWith("--trusted-ca-file=", StringComparison.Ordinal))?.Split('=', 2)[1]
            ?? throw new InvalidDataException("the manifest of etcd names no authority");
        var (folder, onNode) = Mounted(spec, etcd, pki) ?? throw new InvalidDataException($"the manifest of etcd does not mount {pki}");
        var peer = EtcdUrls.BootstrapPeer("127.0.0.1");
        IEnumerable<string> flags =
        [
            "etcd",
            "--force-new-cluster",
            $"--data-dir={data}",
            $"--name={PodName}",
            $"--listen-client-urls={ClientUrl.OriginalString}",
            $"--advertise-client-urls={ClientUrl.OriginalString}",
            $"--listen-peer-urls={peer}",
            $"--initial-advertise-peer-urls={peer}",
            $"--initial-cluster={PodName}={peer}",
            .. command
                .Skip(start + 1)
                .Where(argument =>
                    !Own.Any(prefix => argument.StartsWith(prefix, StringComparison.Ordinal)) && IsMounted(argument, folder)
                ),
        ];
        return new TemporaryEtcdPod
        {
            Name = PodName,
            Image = (string?)etcd["image"] ?? throw new InvalidDataException("the manifest of etcd names no image"),
            Command = [.. flags],
            DataDirectory = data,
            CredentialsOnNode = onNode,
            Credentials = folder,
            GracePeriodSeconds = GraceSeconds,
        }.Manifest();
    }

    /// <summary>
    /// Whether the temporary etcd can use a flag: the flag names no file, or one in the mounted folder. Flags of spec.etcd.extraArgs can
    /// name files that only the node's etcd has mounted.
    /// </summary>
    private static bool IsMounted(string argument, string folder) =>
        argument.Split('=', 2) is not [_, ['/', ..] path] || path.StartsWith(folder + "/", StringComparison.Ordinal);

    /// <summary>Finds the mount through which the node's etcd reads a file: its container path and its host path.</summary>
    private static (string Seen, string OnNode)? Mounted(JsonObject spec, JsonObject etcd, string file)
    {
        var mount = etcd["volumeMounts"]
            ?.AsArray()
            .FirstOrDefault(mount => file.StartsWith((string?)mount?["mountPath"] + "/", StringComparison.Ordinal));
        var volume = spec["volumes"]?.AsArray().FirstOrDefault(volume => (string?)volume?["name"] == (string?)mount?["name"]);
        return mount is not null && (string?)volume?["hostPath"]?["path"] is { } path ? ((string)mount["mountPath"]!, path) : null;
    }
}
