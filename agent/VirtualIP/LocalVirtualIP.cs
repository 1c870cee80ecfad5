using System.Globalization;
using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using Cpctl.Agent.Platform;
using Cpctl.Api.Contract.Resources;
using Cpctl.NodeLocal.Links;

namespace Cpctl.Agent.VirtualIP;

/// <inheritdoc cref="ILocalVirtualIP"/>
/// <param name="spec">One address, or one of each family: both move together.</param>
/// <param name="node">The node's permanent addresses. None may serve as the virtual IP, which the kernel removes when it expires.</param>
public sealed class LocalVirtualIP(VirtualIPSpec spec, IReadOnlyCollection<string> node, TimeProvider time) : ILocalVirtualIP
{
    private IReadOnlyList<ExpiringIpAddress> _addresses = [];

    public bool IsConnected
    {
        get
        {
            var links = AgentHost.Current.Links.Select(link => link.Index).ToHashSet();
            return _addresses.All(address => links.Contains(address.Link.Index));
        }
    }

    public bool IsPresent => _addresses.All(address => address.Link.Addresses.Any(own => own.Address.Equals(address.Address)));

    /// <summary>Why this machine may not take the address; null when it may.</summary>
    public async Task<string?> FindProblemAsync(CancellationToken cancellationToken) =>
        Locate() ?? await FindConflictAsync(cancellationToken);

    public string? Locate()
    {
        var links = AgentHost.Current.Links;
        var addresses = new List<ExpiringIpAddress>();
        foreach (var address in spec.Address.Split(',').Select(IPAddress.Parse))
        {
            if (node.Contains(address.ToString(), StringComparer.Ordinal))
                return $"{address} is this node's own address";
            var (link, problem) = NetworkLink.Choose(address, spec.Interface, links);
            if (link is null)
                return problem;
            addresses.Add(new ExpiringIpAddress(address, link, time));
        }

        _addresses = addresses;
        return null;
    }

    public async Task<string?> FindConflictAsync(CancellationToken cancellationToken)
    {
        var own = AgentHost.Current.Links.Select(link => link.Mac).ToList();
        var problems = await Task.WhenAll(_addresses.Select(address => FindOwnerAsync(address, own, cancellationToken)));
        return problems.FirstOrDefault(problem => problem is not null);
    }

    public void Renew(TimeSpan lifetime)
    {
        foreach (var address in _addresses)
            AgentHost.Current.Renew(address, lifetime);
    }

    public void Announce()
    {
        foreach (var address in _addresses)
        {
            try
            {
                AgentHost.Current.Announce(address);
            }
            catch (SocketException)
            {
                // Ignore an interface that is temporarily down: announcements are repeated.
            }
        }
    }

    public void Remove()
    {
        foreach (var address in _addresses)
            AgentHost.Current.Remove(address);
    }

    private static async Task<string?> FindOwnerAsync(
        ExpiringIpAddress address,
        IReadOnlyCollection<PhysicalAddress> own,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return await AgentHost.Current.FindOwnerAsync(address, own, cancellationToken) is { } other
                ? $"another machine has {address.Address}: its MAC address is {Text(other)}"
                : null;
        }
        catch (SocketException e)
        {
            return $"the network of {address.Link.Name} can't be asked whether another machine has {address.Address}: {e.Message}";
        }
    }

    private static string Text(PhysicalAddress mac) =>
        string.Join(':', mac.GetAddressBytes().Select(part => part.ToString("x2", CultureInfo.InvariantCulture)));
}
