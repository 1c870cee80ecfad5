namespace Cpctl.Api.Contract.Resources;

/// <summary>Settings of the cluster's DNS, which CoreDNS serves.</summary>
public sealed record DnsSpec
{
    /// <summary>The number of CoreDNS pods. Fewer run if the cluster has fewer eligible nodes.</summary>
    public int Replicas { get; set; } = 2;

    /// <summary>
    /// The DNS servers for names outside the cluster and its stub domains, each an address with an optional port. Empty means the resolvers
    /// of the pod's node.
    /// </summary>
    public IReadOnlyList<string> Upstreams { get; set; } = [];

    public IReadOnlyList<StubDomain> StubDomains { get; set; } = [];
}

/// <summary>A DNS domain whose queries are forwarded to its own servers.</summary>
public sealed record StubDomain
{
    public string Domain { get; set; } = "";

    /// <summary>The domain's DNS servers, each an address with an optional port.</summary>
    public IReadOnlyList<string> Servers { get; set; } = [];
}
