using Cpctl.Api.Node.Cri;
using Cpctl.Bootstrap.Host;

namespace Cpctl.Bootstrap.Preflight;

/// <summary>The configuration file of the machine's containerd, where its unit names another one than the default.</summary>
internal static class ContainerdFile
{
    /// <summary>A remedy that edits the default file has no effect until containerd reads that file.</summary>
    public static Finding Adapt(Finding finding, IHost host) =>
        finding.Remedy.Contains(ContainerdCommandLine.DefaultConfig, StringComparison.Ordinal) && Other(host) is { } file
            ? finding with
            {
                Remedy = $"containerd reads another file here. First {ContainerdCommandLine.HowToLeave(file)}. {finding.Remedy}",
            }
            : finding;

    /// <summary>Docker and containers may run a containerd of their own.</summary>
    private static string? Other(IHost host) =>
        host.FindProcesses("containerd").FirstOrDefault(process => process.Unit == "containerd.service") is { } service
            ? ContainerdCommandLine.OtherConfig(service.Arguments)
            : null;
}
