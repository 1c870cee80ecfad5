using System.Net;

namespace Cpctl.Agent.Addresses;

/// <summary>Tracks how long an address has been missing from the machine.</summary>
internal sealed class MissingAddressTimer(TimeProvider time)
{
    private long? _since;

    /// <returns>True once the address has been missing for the limit of <see cref="NodeAddressChangeRule"/>.</returns>
    public bool IsConfirmed(IPAddress address, IReadOnlyCollection<IPAddress> present)
    {
        _since = present.Contains(address) ? null : _since ?? time.GetTimestamp();
        return _since is { } since && NodeAddressChangeRule.IsMissing(address, present, time.GetElapsedTime(since));
    }
}
