using Cpctl.Agent.Planning;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.Agent.VirtualIP;

/// <summary>
/// Checks a changed spec.virtualIP: before it is applied, that this node can use the address; afterwards, that an API server answers there.
/// </summary>
/// <param name="open">Creates the handle for an address on this machine.</param>
/// <param name="answers">Whether a ready API server of this cluster answers at an address.</param>
/// <param name="isHeld">Whether this node holds the virtual IP.</param>
internal sealed class VirtualIPCheck(
    Func<VirtualIPSpec, ILocalVirtualIP> open,
    Func<string, CancellationToken, Task<bool>> answers,
    Func<bool> isHeld
)
{
    /// <param name="from">The settings of the last good revision.</param>
    /// <param name="to">The settings of the target revision.</param>
    /// <param name="isApplied">Whether this node already uses the settings in <paramref name="to"/>.</param>
    /// <returns>Null if the settings are unchanged or work.</returns>
    public async Task<VirtualIPFault?> FaultAsync(
        VirtualIPSpec? from,
        VirtualIPSpec? to,
        bool isApplied,
        CancellationToken cancellationToken
    )
    {
        if (to is null || to == from)
            return null;

        foreach (var text in to.Address.Split(','))
        {
            var address = open(to with { Address = text });
            if (address.Locate() is { } problem)
                return new(problem, IsFinal: !isApplied);

            // Don't probe a cluster's first virtual IP until applied: no working address is at risk, and the agent lacks the privilege.
            var isKept = from?.Address.Split(',').Contains(text, StringComparer.Ordinal) == true;
            if ((!isApplied && (from is null || isKept)) || await answers(text, cancellationToken))
                continue;

            if (await address.FindConflictAsync(cancellationToken) is { } conflict)
                return new(conflict);

            // A replacement virtual IP need not answer yet: it appears only when the revision reaches the node that holds the old one.
            if (isApplied && (from is null || isKept || isHeld()))
                return new($"no API server answers at {text}");
        }

        return null;
    }
}
