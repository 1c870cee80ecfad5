using System.Text.Json.Nodes;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Host;

namespace Cpctl.Bootstrap.Preflight.Fixes;

/// <summary>The kernel settings that pods and the kubelet need, and the files that apply them at every boot.</summary>
internal static class KernelSettings
{
    public const string BridgeFilter = "br_netfilter";
    public const string ModulesFile = "/etc/modules-load.d/cpctl.conf";

    /// <summary>The file with cpctl's sysctls. sysctl reads it after files whose names begin with a number, so its values win.</summary>
    public const string SysctlFile = "/etc/sysctl.d/cpctl.conf";

    /// <summary>
    /// The sysctls that the kubelet needs. It normally sets them itself; with protectKernelDefaults it refuses to start if one differs.
    /// </summary>
    private static readonly (string Name, string Value)[] OfKubelet =
    [
        ("vm.overcommit_memory", "1"),
        ("vm.panic_on_oom", "0"),
        ("kernel.panic", "10"),
        ("kernel.panic_on_oops", "1"),
        ("kernel.keys.root_maxkeys", "1000000"),
        ("kernel.keys.root_maxbytes", "25000000"),
    ];

    public static bool LacksBridgeFilter(NodePaths paths) =>
        Directory.Exists(paths.At("proc/sys/net"))
        && !Directory.Exists(paths.At("proc/sys/net/bridge"))
        && !Directory.Exists(paths.At($"sys/module/{BridgeFilter}"));

    /// <summary>The settings whose current value differs from the desired one. Settings that the kernel lacks are skipped.</summary>
    public static IReadOnlyList<SysctlSetting> Wrong(PreflightInput subject) =>
        [
            .. Wanted(subject)
                .Select(setting => setting with { Now = HostFileReader.TryRead(FileOf(subject.Paths, setting.Name)) })
                .Where(setting => setting.Now is not null && setting.Now != setting.Value),
        ];

    public static IEnumerable<SysctlSetting> Wanted(PreflightInput subject)
    {
        if (subject.SecondIp is not null || subject.NodeIp.Contains(':', StringComparison.Ordinal))
        {
            // Set accept_ra to 2 before enabling forwarding. With 1, the kernel would drop the default route from router advertisements and
            // cut the machine off.
            foreach (var name in AnnouncedInterfaces(subject.Paths))
                yield return new($"net.ipv6.conf.{name}.accept_ra", "2");
            yield return new("net.ipv6.conf.all.forwarding", "1");
        }

        if (subject.SecondIp is not null || !subject.NodeIp.Contains(':', StringComparison.Ordinal))
            yield return new("net.ipv4.ip_forward", "1");
        yield return new("net.bridge.bridge-nf-call-iptables", "1");
        yield return new("net.bridge.bridge-nf-call-ip6tables", "1");
        if ((subject.Spec?.Kubelet?.Configuration?["protectKernelDefaults"] as JsonValue)?.GetValue<bool>() != true)
            yield break;
        foreach (var (name, value) in OfKubelet)
            yield return new(name, value) { IsRequired = true };
    }

    /// <summary>
    /// The interfaces that accept router advertisements. Names with a dot are skipped, because a dot separates parts of a sysctl name.
    /// </summary>
    private static IEnumerable<string> AnnouncedInterfaces(NodePaths paths)
    {
        var folder = new DirectoryInfo(paths.At("proc/sys/net/ipv6/conf"));
        if (!folder.Exists)
            return [];
        return folder
            .EnumerateDirectories()
            .Where(one => one.Name is not ("all" or "default" or "lo") && !one.Name.Contains('.', StringComparison.Ordinal))
            .Where(one => HostFileReader.TryRead(Path.Combine(one.FullName, "accept_ra")) is "1" or "2")
            .Select(one => one.Name)
            .Order(StringComparer.Ordinal);
    }

    /// <summary>The file under /proc/sys for reading and writing a setting.</summary>
    public static string FileOf(NodePaths paths, string name) => paths.At($"proc/sys/{name.Replace('.', '/')}");
}
