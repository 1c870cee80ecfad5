using Cpctl.Api.Contract.Checks;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Bootstrap.Preflight.Checks;

namespace Cpctl.Bootstrap.Preflight;

/// <summary>Every preflight check, in the order in which findings are shown. A test writes docs/preflight.md from it.</summary>
public static class PreflightCatalog
{
    public static IReadOnlyList<PreflightCheck> All { get; } =
    [
        RootUserCheck.Definition,
        NodeNameCheck.Definition,
        NodeAddressCheck.Definition,
        ExistingClusterMembershipCheck.Definition,
        PreviousInstallFilesCheck.Definition,
        EtcdDirectoryCheck.Definition,
        OtherKubernetesDistroCheck.Definition,
        PortsCheck.Definition,
        ContainerRuntimeCheck.Definition,
        CgroupDriverCheck.Definition,
        RegistryConfigPathCheck.Definition,
        SELinuxCheck.Definition,
        CpctlImageCheck.Definition,
        KubeletCheck.Definition,
        RunningKubeletCheck.Definition,
        NftCheck.Definition,
        SwapCheck.Definition,
        CgroupsCheck.Definition,
        KernelModulesCheck.Definition,
        KubeProxyCheck.Definition,
        SysctlsCheck.Definition,
        MountOptionsCheck.Definition,
        ClockCheck.Definition,
        DiskSpaceCheck.Definition,
        FsyncCheck.Definition,
        MachineSizeCheck.Definition,
        DnsResolverCheck.Definition,
        EndpointCheck.Definition,
        FirewallCheck.Definition,
        NetworkManagerCheck.Definition,
        NoProxySettingCheck.Definition,
        CniBinDirectoryCheck.Definition,
        StaleCniConfigCheck.Definition,
        PodNetworkCheck.Definition,
        KmsPluginCheck.Definition,
        OldEtcdCheck.Definition,
        ImagesCheck.Definition,
    ];

    /// <summary>Explains why a name is not valid for --ignore; null when it is valid.</summary>
    public static string? ValidateIgnoredName(string ignored)
    {
        if (All.FirstOrDefault(check => check.Name == ignored) is { } known)
        {
            return known.CanBeIgnored ? null
                : known.Worst == Severity.Harm ? $"{ignored} can't be ignored: cpctl would overwrite or mix up what is there."
                : $"{ignored} can't be ignored: no node can work without it.";
        }

        var names = All.Where(check => check.CanBeIgnored).Select(check => check.Name).ToList();
        return SpellingSuggestion.Closest(ignored, names) is { } close
            ? $"There is no check {ignored}. Did you mean {close}?"
            : $"There is no check {ignored}. These can be ignored: {string.Join(", ", names)}.";
    }
}
