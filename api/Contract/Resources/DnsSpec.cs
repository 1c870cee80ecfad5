namespace Cpctl.Api.Contract.Resources;

/// <summary>Settings of the cluster's DNS, which CoreDNS serves.</summary>
public sealed record DnsSpec
{
    /// <summary>The number of CoreDNS pods. Fewer run if the cluster has fewer eligible nodes.</summary>
    public int Replicas { get; set; } = 2;

    /// <summary>Servers for all other names, each an address with an optional port. Empty means the resolvers of the pod's node.</summary>
    public IReadOnlyList<string> Upstreams { get; set; } = [];

    public IReadOnlyList<StubDomain> StubDomains { get; set; } = [];
}

/// <summary>A domain with servers of its own.</summary>
public sealed record StubDomain
{
    public string Domain { get; set; } = "";

    /// <summary>Each is an address with an optional port.</summary>
    public IReadOnlyList<string> Servers { get; set; } = [];
}
