using Cpctl.Api.Contract.Checks;
using Cpctl.NodeLocal.Cri;
using Cpctl.NodeLocal.Host;

namespace Cpctl.Bootstrap.Preflight;

/// <summary>Adapts the advice of preflight findings when containerd's unit names a configuration file other than the default.</summary>
internal static class ContainerdAdviceRewriter
{
    /// <summary>Extends a preflight remedy that edits containerd's default configuration file, if containerd reads another file.</summary>
    public static Finding Adapt(Finding finding, IHost host) =>
        finding.Remedy.Contains(ContainerdCommandLine.DefaultConfig, StringComparison.Ordinal) && Other(host) is { } file
            ? finding with
            {
                Remedy = $"containerd reads another file here. First {ContainerdCommandLine.HowToLeave(file)}. {finding.Remedy}",
            }
            : finding;

    /// <summary>Returns containerd.service's config file if it is not the default. Ignores other containerds, such as Docker's.</summary>
    private static string? Other(IHost host) =>
        host.FindProcesses("containerd").FirstOrDefault(process => process.Unit == "containerd.service") is { } service
            ? ContainerdCommandLine.OtherConfig(service.Arguments)
            : null;
}
