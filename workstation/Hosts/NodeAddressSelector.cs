using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Host;

namespace Cpctl.Workstation.Hosts;

/// <summary>Chooses the address that a host gets as a new node, if the cluster file gives it no nodeIP.</summary>
internal static class NodeAddressSelector
{
    /// <summary>Sets <see cref="RemoteHost.ChosenIp"/> of every host that has answered.</summary>
    public static void Make(IReadOnlyList<RemoteHost> hosts, ControlPlaneSpec spec)
    {
        var nodes = hosts.Select(host => host.Facts?.Node).OfType<NodeIdentity>().ToList();
        foreach (var host in hosts.Where(host => host.Facts is not null))
        {
            var facts = host.Facts!;
            string?[] candidates = [IpAddressRules.Normal(host.Entry.Address), facts["login-address"], facts["address"]];
            var fitting = candidates.OfType<string>().Where(ip => facts.Owns(ip) && Fits(ip, spec)).ToList();
            host.ChosenIp = fitting.Find(IsLostEndpoint) ?? fitting.FirstOrDefault();
        }

        // A host that replaces a lost node must take over its address if the surviving nodes use that as their API endpoint.
        bool IsLostEndpoint(string ip) =>
            nodes.Exists(node => node.Endpoint == new NodeNaming("", ip).Endpoint(ComponentPorts.ApiServer))
            && nodes.TrueForAll(node => node.Ip != ip);
    }

    private static bool Fits(string ip, ControlPlaneSpec spec) =>
        IpAddressRules.TryParse(ip, out var address)
        && IpAddressRules.IsUsable(address)
        && !spec.VirtualAddresses.Contains(ip, StringComparer.Ordinal)
        && ControlPlaneRules.CheckNodeAddressFamily(spec, address).Count == 0;
}
