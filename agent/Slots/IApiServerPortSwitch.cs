using Cpctl.Agent.Nftables;

namespace Cpctl.Agent.Slots;

/// <summary>Controls to which of the two API server ports (slots) this node's port 6443 is redirected.</summary>
public interface IApiServerPortSwitch
{
    /// <summary>
    /// The API server port (slot) to which port 6443 is redirected; null without a redirect (after a reboot, or before the first one).
    /// </summary>
    /// <exception cref="NftablesException">nft could not be run or refused.</exception>
    Task<int?> CurrentAsync(CancellationToken cancellationToken);

    /// <summary>Atomically redirects new connections to the given port; established ones are not affected. Idempotent.</summary>
    /// <returns>False if the redirect already pointed to that port.</returns>
    /// <exception cref="NftablesException">nft could not be run or refused; the old redirect still holds.</exception>
    Task<bool> RedirectAsync(int slot, CancellationToken cancellationToken);

    /// <summary>Removes the redirects of the API server's and etcd's ports, for a node that leaves its cluster.</summary>
    /// <exception cref="NftablesException">nft could not be run or refused.</exception>
    Task RemoveAsync(CancellationToken cancellationToken);
}
