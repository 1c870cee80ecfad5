namespace Cpctl.Bootstrap.Install;

/// <summary>The arguments of <c>cpctl preflight</c>; an omitted option is null.</summary>
/// <param name="Config">The configuration file of the cluster to be bootstrapped here.</param>
/// <param name="Ignored">Checks whose errors are downgraded to warnings.</param>
public sealed record PreflightArguments(string? Config, string? NodeName, string? NodeIp, IReadOnlyList<string> Ignored)
{
    /// <summary>The image of the agent and the operator; overrides the one in the configuration.</summary>
    public string? Image { get; init; }

    /// <summary>Checks the machine for joining a cluster instead of for bootstrapping one.</summary>
    public bool IsJoin { get; init; }

    /// <summary>The HOST:PORT of the cluster to join; null skips the endpoint check.</summary>
    public string? Endpoint { get; init; }

    /// <summary>The machine will join as a worker.</summary>
    public bool IsWorker { get; init; }

    /// <summary>The pod CIDRs of the cluster to join, separated by commas.</summary>
    public string? PodSubnet { get; init; }

    /// <summary>The cluster to join has spec.podNetwork.</summary>
    public bool HasPodNetwork { get; init; }

    public bool IsFirewallOnly { get; init; }
}
