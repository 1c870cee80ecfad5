using System.Security.Cryptography;
using System.Text;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.Workstation.OnNode;

/// <summary>The ControlPlane annotation that records which nodes last passed <c>cpctl verify</c>, with which pod network. Pure.</summary>
internal static class VerifiedMark
{
    public const string Annotation = "cpctl.dev/verified-nodes";

    public static string Of(IEnumerable<ControlPlaneNode> nodes, PodNetworkSpec? network)
    {
        var uids = string.Join(' ', nodes.Select(node => node.Metadata.Uid).Order(StringComparer.Ordinal));
        var hash = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(uids)))[..16];
        return network is null ? hash : $"{hash}-{network.Vxlan}";
    }

    /// <summary>Whether no verification is due. The removal of the pod network needs none, because no pod could start.</summary>
    public static bool Covers(string? stored, string current) => stored?.StartsWith(current, StringComparison.Ordinal) == true;
}
