using System.Net;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.Api.Contract.Configuration;

/// <summary>Checks rules that a CRD schema can't express in Kubernetes 1.20, such as comparing two fields. Lists all problems.</summary>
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
        LifetimeAndTimeoutRules.Check,
        EncryptionRules.Check,
        KmsRules.Check,
        ApiServerRules.Check,
        AuthenticationRules.Check,
        AuthnAuthzConfigRules.Check,
        ServiceAccountIssuerRules.Check,
        ServiceAccountSignerRules.Check,
        ExtraArgsRules.Check,
        ExtraEnvAndVolumeRules.Check,
        AdmissionConfigurationRules.Check,
        KubeletFieldRules.Check,
        KubeletFlagRules.Check,
        KubeletSourceRules.Check,
        KubeProxyRules.Check,
        DnsRules.Check,
        RegistryRules.Check,
        BackupRules.Check,
        AutoUpdateRules.Check,
        UpgradeTrialRules.Check,
        ArchiveRetentionRules.Check,
        ControlPlaneSizeRules.Check,
        ManifestSetNameRules.Check,
    ];

    /// <summary>Returns the problems of a single spec. The spec should match the schema; rules skip fields that do not.</summary>
    public static IReadOnlyList<ConfigProblem> Check(ControlPlaneSpec spec)
    {
        var problems = Rules.SelectMany(rule => rule(spec)).ToList();

        // If a specific rule has already rejected a field, keep its explanation and drop the generic one.
        return [.. problems, .. ComponentFieldRules.Check(spec).Where(field => !problems.Exists(problem => problem.Path == field.Path))];
    }

    /// <summary>
    /// Returns notes on a valid spec: fields that have no effect yet, or can't be checked because the release is newer than this cpctl.
    /// </summary>
    public static IReadOnlyList<ConfigProblem> Notes(ControlPlaneSpec spec) => [.. ComponentFieldRules.Notes(spec)];

    /// <summary>Validates only spec.updates.</summary>
    public static IReadOnlyList<ConfigProblem> CheckUpdates(ControlPlaneSpec spec) => [.. AutoUpdateRules.Check(spec)];

    /// <summary>Validates the schedules and durations of maintenance windows in an object other than the ControlPlane.</summary>
    public static IReadOnlyList<ConfigProblem> CheckWindows(string path, IEnumerable<UpdateWindow> windows) =>
        [.. windows.SelectMany((window, index) => AutoUpdateRules.CheckWindow($"{path}[{index}]", window, rollout: null))];

    /// <summary>Validates a change from one spec to another: immutable fields and version steps.</summary>
    public static IReadOnlyList<ConfigProblem> CheckChange(ControlPlaneSpec from, ControlPlaneSpec to) =>
        [.. SpecChangeRules.Check(from, to)];

    /// <summary>Checks that API servers with the new spec accept the tokens that API servers with the old spec have issued.</summary>
    /// <param name="from">The spec that an API server runs with.</param>
    /// <param name="to">The new spec.</param>
    public static IReadOnlyList<ConfigProblem> CheckTokens(ControlPlaneSpec from, ControlPlaneSpec to) =>
        [.. ServiceAccountIssuerRules.CheckChange(from, to), .. ServiceAccountSignerRules.CheckChange(from, to)];

    /// <summary>Checks that the new spec does not remove a virtual IP that is the cluster's endpoint.</summary>
    public static IReadOnlyList<ConfigProblem> CheckEndpoint(ControlPlaneSpec from, ControlPlaneSpec to) =>
        [.. VirtualIPRules.CheckChange(from, to)];

    /// <summary>Checks that a node's address does not conflict with the spec's subnets or its virtual IP.</summary>
    public static IReadOnlyList<ConfigProblem> CheckNodeAddress(ControlPlaneSpec spec, IPAddress address) =>
        [.. NetworkRules.CheckNodeAddress(spec, address), .. VirtualIPRules.CheckNodeAddress(spec, address)];

    /// <summary>Checks that the spec's virtual IP does not conflict with the address of any of these nodes.</summary>
    /// <param name="spec">The new spec.</param>
    /// <param name="nodes">The nodes' addresses. Entries that are not IP addresses are skipped.</param>
    public static IReadOnlyList<ConfigProblem> CheckVirtualAddress(ControlPlaneSpec spec, IEnumerable<string> nodes) =>
        [.. nodes.SelectMany(text => IpRange.TryParseAddress(text, out var node) ? VirtualIPRules.CheckNodeAddress(spec, node) : [])];

    /// <summary>Checks that a node's first address is of the cluster's primary IP family.</summary>
    public static IReadOnlyList<ConfigProblem> CheckNodeAddressFamily(ControlPlaneSpec spec, IPAddress address) =>
        [.. AddressFamilyRules.CheckNodeAddress(spec, address)];
}
