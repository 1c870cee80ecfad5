using System.Net;
using System.Net.Sockets;
using Cpctl.NodeLocal;

namespace Cpctl.Agent.PodNetwork;

/// <summary>
/// The CNI configuration with which containerd calls the reference plugins: ptp for a pod's routed interface, host-local for its address,
/// and portmap for its host ports. It uses CNI 0.4.0, the newest version that every supported OS's plugin package accepts.
/// </summary>
public static class CniConfiguration
{
    /// <summary>The network's name, by which host-local and portmap find their state.</summary>
    internal const string Network = "cpctl";

    /// <summary>
    /// The CNI configuration used while the pod network is being removed. No pod can start with it, because portmap alone fails. portmap
    /// still removes the host port rules of pods that stop.
    /// </summary>
    internal const string Closed = $$"""{ "cniVersion": "0.4.0", "name": "{{Network}}", "plugins": [{{PortMap}}] }""";

    /// <summary>containerd uses the first file in name order. This name sorts after other CNI plugins' files and before Podman's.</summary>
    private const string FileName = "20-cpctl.conflist";

    private const string PortMap = """{ "type": "portmap", "capabilities": { "portMappings": true } }""";

    /// <summary>The CNI plugins that must be installed. containerd calls loopback although the configuration does not list it.</summary>
    public static IReadOnlyList<string> Plugins { get; } = ["ptp", "host-local", "portmap", "loopback"];

    /// <summary>Lists the machine's CNI configuration files in containerd's order, without unrelated files left by packages.</summary>
    public static IEnumerable<string> Files(NodePaths paths) =>
        (Directory.Exists(paths.CniConfigDirectory) ? Directory.GetFiles(paths.CniConfigDirectory) : [])
            .Where(file => Path.GetExtension(file) is ".conf" or ".conflist" or ".json")
            .Order(StringComparer.Ordinal);

    /// <summary>Lists the configurations of other plugins that containerd prefers to cpctl's.</summary>
    public static IEnumerable<string> Preferred(NodePaths paths) =>
        Files(paths).Where(file => string.CompareOrdinal(file, FilePath(paths)) < 0);

    internal static string FilePath(NodePaths paths) => Path.Combine(paths.CniConfigDirectory, FileName);

    /// <param name="dataDirectory">The directory on the host in which host-local records the pods' addresses.</param>
    internal static string Render(PodNetworkPlan plan, string dataDirectory) =>
        $$"""
            {
              "cniVersion": "0.4.0",
              "name": "{{Network}}",
              "plugins": [
                {
                  "type": "ptp",
                  "mtu": {{plan.Mtu}},
                  "ipam": {
                    "type": "host-local",
                    "dataDir": "{{dataDirectory}}",
                    "ranges": [{{string.Join(", ", plan.OwnSubnets.Select(Range))}}],
                    "routes": [{{string.Join(", ", plan.OwnSubnets.Select(DefaultRoute))}}]
                  }
                },
                {{PortMap}}
              ]
            }

            """;

    private static string Range(IPNetwork subnet) => $$"""[{ "subnet": "{{subnet}}" }]""";

    private static string DefaultRoute(IPNetwork subnet) =>
        subnet.BaseAddress.AddressFamily == AddressFamily.InterNetwork ? """{ "dst": "0.0.0.0/0" }""" : """{ "dst": "::/0" }""";
}
