using Cpctl.Agent.VirtualIP;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.Agent.Tests.Simulated;

/// <summary>The network of a machine with one interface, eth0, as the proof of a virtual address sees it.</summary>
internal sealed class SimulatedNetwork
{
    /// <summary>The addresses at which an API server of the cluster answers.</summary>
    public HashSet<string> Served { get; } = new(StringComparer.Ordinal);

    /// <summary>The addresses of foreign machines.</summary>
    public HashSet<string> Foreign { get; } = new(StringComparer.Ordinal);

    public bool IsHolder { get; set; }

    public VirtualIPCheck Proof =>
        new(spec => new Handle(spec, this), (address, _) => Task.FromResult(Served.Contains(address)), () => IsHolder);

    private sealed record Handle(VirtualIPSpec Spec, SimulatedNetwork Network) : ILocalVirtualIP
    {
        public bool IsConnected => true;

        public bool IsPresent => false;

        public string? Locate() => Spec.Interface is null or "eth0" ? null : $"this machine has no interface {Spec.Interface}";

        public Task<string?> FindConflictAsync(CancellationToken cancellationToken) =>
            Task.FromResult(Network.Foreign.Union(Network.Served).Contains(Spec.Address) ? $"another machine has {Spec.Address}" : null);

        public void Renew(TimeSpan lifetime) => throw new InvalidOperationException("a proof must not take the address");

        public void Announce() => throw new InvalidOperationException("a proof must not announce the address");

        public void Remove() => throw new InvalidOperationException("a proof must not remove the address");
    }
}
