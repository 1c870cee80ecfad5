using System.Net;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.Api.Contract.Configuration;

/// <summary>What must hold for a spec beyond its schema: a Kubernetes 1.20 schema can't compare two fields. All problems at once.</summary>
public static class ControlPlaneRules
{
    private static readonly Func<ControlPlaneSpec, IEnumerable<ConfigProblem>>[] Rules =
    [
        VersionRules.Check,
        ImageRules.Check,
        NetworkRules.Check,
        AddressFamilyRules.Check,
        EndpointRules.Check,
        VirtualIPRules.Check,
        EtcdRules.Check,
        LifetimeRules.Check,
        EncryptionRules.Check,
        KmsRules.Check,
        ApiServerRules.Check,
        AuthenticationRules.Check,
        AccessConfigurationRules.Check,
        ServiceAccountIssuer.Check,
        ServiceAccountSigner.Check,
        ExtraArgsRules.Check,
        ComponentExtraRules.Check,
        AdmissionConfigurationRules.Check,
        KubeletFieldRules.Check,
        KubeletFlagRules.Check,
        KubeletSourceRules.Check,
        KubeProxyRules.Check,
        DnsRules.Check,
        RegistryRules.Check,
        BackupRules.Check,
        UpdateRules.Check,
        ArchiveRules.Check,
        ManifestRules.Check,
    ];

    /// <summary>Problems of a spec by itself. Fields are expected to fit the schema; a rule says nothing about one that does not.</summary>
    public static IReadOnlyList<ConfigProblem> Check(ControlPlaneSpec spec)
    {
        var problems = Rules.SelectMany(rule => rule(spec)).ToList();

        // Another rule knows better why a value is refused.
        return [.. problems, .. ComponentFieldRules.Check(spec).Where(field => !problems.Exists(problem => problem.Path == field.Path))];
    }

    /// <summary>
    /// What a valid spec holds that has no effect yet, or that can't be checked for a release that came out after this cpctl.
    /// </summary>
    public static IReadOnlyList<ConfigProblem> Notes(ControlPlaneSpec spec) => [.. ComponentFieldRules.Notes(spec)];

    /// <summary>Problems of spec.updates alone.</summary>
    public static IReadOnlyList<ConfigProblem> CheckUpdates(ControlPlaneSpec spec) => [.. UpdateRules.Check(spec)];

    /// <summary>Problems of replacing one spec by another: immutable fields and version steps.</summary>
    public static IReadOnlyList<ConfigProblem> CheckChange(ControlPlaneSpec from, ControlPlaneSpec to) => [.. ChangeRules.Check(from, to)];

    /// <summary>Whether API servers with the next settings accept the tokens that those with other settings have issued.</summary>
    /// <param name="from">What an API server runs with.</param>
    /// <param name="to">The next settings.</param>
    public static IReadOnlyList<ConfigProblem> CheckTokens(ControlPlaneSpec from, ControlPlaneSpec to) =>
        [.. ServiceAccountIssuer.CheckChange(from, to), .. ServiceAccountSigner.CheckChange(from, to)];

    /// <summary>Whether the next settings keep a virtual address that is the endpoint.</summary>
    public static IReadOnlyList<ConfigProblem> CheckEndpoint(ControlPlaneSpec from, ControlPlaneSpec to) =>
        [.. VirtualIPRules.CheckChange(from, to)];

    /// <summary>Problems of a spec on a node with this address.</summary>
    public static IReadOnlyList<ConfigProblem> CheckNodeAddress(ControlPlaneSpec spec, IPAddress address) =>
        [.. NetworkRules.CheckNodeAddress(spec, address), .. VirtualIPRules.CheckNodeAddress(spec, address)];

    /// <summary>Problems of the virtual address in a cluster that has these nodes.</summary>
    /// <param name="spec">The next settings.</param>
    /// <param name="nodes">The nodes' addresses; what is none is left out.</param>
    public static IReadOnlyList<ConfigProblem> CheckVirtualAddress(ControlPlaneSpec spec, IEnumerable<string> nodes) =>
        [.. nodes.SelectMany(text => IpRange.TryParseAddress(text, out var node) ? VirtualIPRules.CheckNodeAddress(spec, node) : [])];

    /// <summary>Problems of the address family of a node's first address.</summary>
    public static IReadOnlyList<ConfigProblem> CheckNodeAddressFamily(ControlPlaneSpec spec, IPAddress address) =>
        [.. AddressFamilyRules.CheckNodeAddress(spec, address)];
}
