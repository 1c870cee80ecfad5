using System.Security.Cryptography;
using System.Text;
using Cpctl.Api.Contract.Resources;
using Cpctl.Workstation.Ssh;

namespace Cpctl.Workstation.Hosts;

/// <summary>Decides which packages and which change of containerd a host needs to run pods. Pure.</summary>
internal static class HostRuntimePlanner
{
    /// <param name="downloads">Whether the host will download a file.</param>
    /// <returns>
    /// The missing packages, containerd first. Some are optional (IsRequired is false), because the node's network plugin may bring its own
    /// programs, and its runtime may use neither runc nor a public registry.
    /// </returns>
    public static IReadOnlyList<(string Name, bool IsRequired)> Packages(HostSurveyResult facts, bool downloads)
    {
        var usesContainerd = facts["runtime"] != "crio";
        (string Name, bool IsRequired, bool IsMissing)[] needs =
        [
            ("containerd", true, usesContainerd && !facts.Has("has-containerd")),
            ("runc", false, usesContainerd && facts.Has("has-containerd") && !facts.Has("has-runc") && !facts.Has("has-crun")),
            ("containernetworking-plugins", false, !facts.Has("has-cni-plugins")),
            ("ca-certificates", false, !facts.Has("has-ca-certificates")),
            ("nftables", true, !facts.Has("has-nft")),
            ("curl", true, downloads && !facts.Has("has-curl")),
        ];
        return [.. needs.Where(need => need.IsMissing).Select(need => (need.Name, need.IsRequired))];
    }

    /// <summary>Returns the script that configures or starts containerd; null if it needs neither, or the host uses CRI-O.</summary>
    public static RemoteScript? ContainerdChange(HostSurveyResult facts, ControlPlaneSpec spec)
    {
        var configuration = ContainerdConfiguration.Render(spec, facts.Has("restricted"));
        var wanted = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(configuration)));
        return facts["runtime"] == "crio" ? null
            : facts["containerd-config"] is { } replaceable && replaceable != wanted ? HostScripts.Named("containerd", configuration)
            : facts.Has("containerd-runs") ? null
            : new RemoteScript("systemctl --quiet enable --now containerd");
    }
}
