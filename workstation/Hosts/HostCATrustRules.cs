using Cpctl.Api.Contract;
using Cpctl.NodeLocal;
using Cpctl.Pki.Credentials;
using Cpctl.Pki.Signers;

namespace Cpctl.Workstation.Hosts;

/// <summary>
/// Decides which CAs belong to the cluster, which hosts lack them, and which hosts that the cluster file lists as workers can prove that
/// they were promoted to control-plane nodes.
/// </summary>
internal static class HostCATrustRules
{
    /// <summary>Returns the trusted CAs: those the workstation knows, plus those on most reachable control-plane nodes.</summary>
    public static HashSet<AuthorityPin> Authorities(IEnumerable<RemoteHost> hosts, IEnumerable<AuthorityPin> known)
    {
        var nodes = hosts.Where(host => host is { IsNode: true, IsControlPlane: true, Facts.IsResetting: false }).ToList();
        var held = nodes.SelectMany(host => host.Facts!.Authorities.Select(AuthorityPin.Of).Distinct()).CountBy(pin => pin);
        return [.. known, .. held.Where(pin => pin.Value * 2 > nodes.Count).Select(pin => pin.Key)];
    }

    /// <summary>Checks each host that is listed as a worker but reports the control-plane role, and marks it promoted or failed.</summary>
    /// <exception cref="CpctlException">Such a host has no known CA, but may hold the only copy of the data (exit code 3).</exception>
    public static void VerifyPromotions(IReadOnlyList<RemoteHost> hosts, IEnumerable<AuthorityPin> known)
    {
        var trusted = Authorities(hosts, known);
        var claimants = hosts
            .Where(host =>
                host is { Entry.Role: NodeRole.Worker, Facts: { Node.Role: NodeRole.ControlPlane } or { IsBootstrapping: true } }
            )
            .Where(host => !host.Facts!.IsResetting)
            .ToList();
        foreach (var host in claimants)
            host.IsPromoted = HasIdentity(host, trusted.Contains);

        var hasControlPlane = hosts.Any(host => host is { IsNode: true, IsControlPlane: true });
        foreach (var host in claimants.Where(host => !host.IsPromoted))
        {
            // Stop: if the workstation missed a CA rotation, this may be the last real node, and a restore would create a second cluster.
            if (!hasControlPlane && HasIdentity(host, _ => true))
                throw Unproven(host.Label, "its certificate is from a CA that neither the kubeconfig nor a control-plane host has");
            host.Fail(Unproven("the host", "it has no finished installation with a control-plane certificate from the cluster's CA"));
        }
    }

    /// <summary>
    /// The workers that can't use the cluster because they lack its signing CA, as after restoring a backup from before a rotation.
    /// </summary>
    /// <param name="apiHost">A working control-plane node. The first of its CAs is the signing CA.</param>
    /// <param name="isRestored">
    /// Whether the cluster was just restored. If so, a worker also counts if it has a CA that the cluster lacks, because that CA may have
    /// issued its certificate. Otherwise such a CA is harmless: a rotation is removing it.
    /// </param>
    public static List<RemoteHost> WorkersWithoutCA(IEnumerable<RemoteHost> hosts, RemoteHost apiHost, bool isRestored)
    {
        var cluster = apiHost.Facts!.Authorities.Select(AuthorityPin.Of).ToList();
        return
        [
            .. from host in hosts
            where cluster.Count > 0 && host is { IsNode: true, IsControlPlane: false }
            let own = host.Facts!.Authorities.Select(AuthorityPin.Of).ToList()
            where own.Count > 0 && (!own.Contains(cluster[0]) || (isRestored && own.Except(cluster).Any()))
            select host,
        ];
    }

    private static bool HasIdentity(RemoteHost host, Func<AuthorityPin, bool> isTrusted) =>
        host.Facts is { IsNode: true } facts
        && RemoteCredentialCheck.IsControlPlaneAgent(
            facts.Node!.Name,
            RemoteCredentialCheck.Decode(facts["agent-certificate"]),
            RemoteCredentialCheck.Decode(facts["agent-key"]),
            facts.Authorities.Where(authority => isTrusted(AuthorityPin.Of(authority)))
        );

    private static CpctlException Unproven(string host, string why) =>
        new(
            ExitCode.Refused,
            $"{host} is a worker in the file, but its own files say otherwise",
            why,
            "If you know that it belongs to the control plane, give it that role in the file. Otherwise run `cpctl reset` on it, "
                + "or remove it from the file."
        );
}
