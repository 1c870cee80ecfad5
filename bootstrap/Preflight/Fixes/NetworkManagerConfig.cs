using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Host;

namespace Cpctl.Bootstrap.Preflight.Fixes;

/// <summary>
/// The configuration that makes NetworkManager ignore pod interfaces. By default it manages every new interface and removes the addresses
/// and routes that a network plugin set.
/// </summary>
internal static class NetworkManagerConfig
{
    public const string Path = "/etc/NetworkManager/conf.d/cpctl.conf";

    private const string Key = "unmanaged-devices";

    /// <summary>The interface names of Flannel and bridges, Calico, and Cilium.</summary>
    private static readonly string[] Interfaces =
    [
        "flannel*",
        "cni*",
        "cali*",
        "tunl*",
        "vxlan.calico",
        "vxlan-v6.calico",
        "wireguard.cali",
        "wg-v6.cali",
        "cilium*",
        "lxc*",
    ];

    private static readonly string[] Folders = ["usr/lib/NetworkManager/conf.d", "run/NetworkManager/conf.d", "etc/NetworkManager/conf.d"];

    /// <summary>The configuration file's lines, which add the pod interfaces to NetworkManager's list of unmanaged devices.</summary>
    public static IReadOnlyList<string> Lines { get; } =
    ["[keyfile]", $"{Key}+={string.Join(';', Interfaces.Select(name => $"interface-name:{name}"))}"];

    public static string Text => string.Concat(Lines.Select(line => $"{line}\n"));

    /// <summary>
    /// Whether NetworkManager runs without an exclusion for pod interfaces. An exclusion for any one network plugin is enough.
    /// </summary>
    public static bool IsMissing(NodePaths paths, IHost host) =>
        host.FindProcesses("NetworkManager").Count > 0 && !Files(paths).SelectMany(file => File.ReadLines(file)).Any(ExcludesPods);

    private static IEnumerable<string> Files(NodePaths paths) =>
        Folders
            .Select(paths.At)
            .Where(Directory.Exists)
            .SelectMany(folder => Directory.EnumerateFiles(folder, "*.conf"))
            .Concat(new[] { paths.At("etc/NetworkManager/NetworkManager.conf") }.Where(File.Exists));

    private static bool ExcludesPods(string line) =>
        line.TrimStart().StartsWith(Key, StringComparison.Ordinal)
        && Interfaces.Any(name => line.Contains($"interface-name:{name}", StringComparison.Ordinal));
}
