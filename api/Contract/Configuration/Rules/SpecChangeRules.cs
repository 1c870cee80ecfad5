using Cpctl.Api.Contract.Resources;

namespace Cpctl.Api.Contract.Configuration;

/// <summary>Validates a change to the spec of a running cluster: immutable fields and version steps.</summary>
internal static class SpecChangeRules
{
    public static IEnumerable<ConfigProblem> Check(ControlPlaneSpec from, ControlPlaneSpec to) =>
        [
            .. Immutable(
                "spec.networking.podSubnet",
                from.Networking.PodSubnet,
                to.Networking.PodSubnet,
                "nodes and pods have addresses in it"
            ),
            .. Immutable(
                "spec.networking.serviceSubnet",
                from.Networking.ServiceSubnet,
                to.Networking.ServiceSubnet,
                "services have addresses in it"
            ),
            .. Immutable(
                "spec.networking.dnsDomain",
                from.Networking.DnsDomain,
                to.Networking.DnsDomain,
                "running pods resolve names in it"
            ),
            .. Immutable("spec.clusterName", from.ClusterName, to.ClusterName, "CAs and kubeconfig files contain it"),
            .. Immutable(
                "spec.apiServer.extraArgs.etcd-prefix",
                EtcdPrefix.Of(from),
                EtcdPrefix.Of(to),
                "an API server with another prefix does not find the data in etcd"
            ),
            .. VirtualIPRules.CheckChange(from, to),
            .. ServiceAccountIssuerRules.CheckChange(from, to),
            .. ServiceAccountSignerRules.CheckChange(from, to),
            .. Step(VersionRules.KubernetesField, from.Version, to.Version, "only components of adjacent minor versions work together"),
            .. EtcdStep(from, to),
        ];

    private static IEnumerable<ConfigProblem> EtcdStep(ControlPlaneSpec from, ControlPlaneSpec to) =>
        (ReleaseVersion.TryParse(from.EtcdVersion), ReleaseVersion.TryParse(to.EtcdVersion))
            is ({ Minor: >= SupportedReleases.DowngradesSinceEtcdMinor } old, { } next)
        && next.Minor < old.Minor
            ? EtcdDowngrade(from.EtcdVersion, to, old, next)
            : Step(VersionRules.EtcdField, from.EtcdVersion, to.EtcdVersion, "only the next minor version can read the data");

    private static IEnumerable<ConfigProblem> EtcdDowngrade(string from, ControlPlaneSpec to, ReleaseVersion old, ReleaseVersion next)
    {
        if (next.Minor < old.Minor - 1)
        {
            yield return new ConfigProblem(
                VersionRules.EtcdField,
                $"can't skip from {from} back to {to.EtcdVersion}",
                "etcd prepares its data only for the minor version before its own",
                $"Go to {old.Major}.{old.Minor - 1} first."
            );
        }
        else if (!to.Etcd.IsVersionWritten())
        {
            // Reject the removal of spec.etcd.version if the default version would downgrade etcd.
            yield return new ConfigProblem(
                VersionRules.EtcdField,
                $"is absent, which would downgrade etcd from {from} to {to.EtcdVersion}",
                "a downgrade must be asked for",
                $"Write {from} to keep it, or {to.EtcdVersion} to downgrade."
            );
        }
    }

    private static IEnumerable<ConfigProblem> Immutable(string field, string from, string to, string why)
    {
        if (from != to)
            yield return new ConfigProblem(field, $"can't change from {from} to {to}", why, $"Write {from} again.");
    }

    private static IEnumerable<ConfigProblem> Step(string field, string from, string to, string why)
    {
        if (ReleaseVersion.TryParse(from) is not { } old || ReleaseVersion.TryParse(to) is not { } next || old.Major != next.Major)
            yield break;

        if (next.Minor < old.Minor)
        {
            yield return new ConfigProblem(
                field,
                $"can't go back from {from} to {to}",
                "stored data may already use a newer format",
                $"Stay with a {old.Major}.{old.Minor} version."
            );
        }
        else if (next.Minor > old.Minor + 1)
        {
            yield return new ConfigProblem(field, $"can't skip from {from} to {to}", why, $"Go to {old.Major}.{old.Minor + 1} first.");
        }
    }
}
