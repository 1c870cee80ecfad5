using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Etcd.Database;
using Cpctl.Pki.Signers;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.Recovery.Restore.Foreign;

/// <summary>Checks that a configuration fits the cluster in a snapshot, and that every encrypted value can be decrypted. Pure.</summary>
internal static class ForeignConfigurationCheck
{
    private const string Kms = $"{EncryptionConfiguration.EncryptedPrefix}kms:";

    /// <param name="writtenFor">The etcd version that the data was written for; null if it is not recorded.</param>
    /// <param name="spec">The configuration's spec, already validated by itself.</param>
    /// <param name="config">The configuration's name in messages.</param>
    /// <param name="encryption">The EncryptionConfiguration file; null if none was given.</param>
    /// <returns>One sentence per problem; empty if the configuration fits.</returns>
    public static IReadOnlyList<string> Problems(
        ForeignSnapshotContent facts,
        ReleaseVersion? writtenFor,
        ControlPlaneSpec spec,
        string config,
        string? encryption
    ) =>
        facts.IsOfCpctl
            ?
            [
                "the snapshot is from a cluster that cpctl created, whose keys are not in a PKI directory: "
                    + "use a bundle from `cpctl backup create`",
            ]
            :
            [
                .. Services(facts, spec, config),
                .. Networking(facts.Kubeadm, spec, config),
                .. Etcd(writtenFor, spec, config),
                .. Kubernetes(facts, spec, config),
                .. Encrypted(facts, encryption),
            ];

    private static IEnumerable<string> Services(ForeignSnapshotContent facts, ControlPlaneSpec spec, string config)
    {
        // Compute the kubernetes Service's IP from the service subnet. With dual-stack, only the first range matters.
        var first = ServiceNetwork.Address(spec.Networking.ServiceSubnet, 1);
        if (facts.ServiceAddress is null)
        {
            yield return $"the snapshot has no Service default/kubernetes under {EtcdPrefix.Of(spec)}: it is not from the etcd "
                + $"of an API server, or the API server used another --etcd-prefix (in {config}: spec.apiServer.extraArgs)";
        }
        else if (facts.ServiceAddress != first)
        {
            yield return $"{config}: spec.networking.serviceSubnet {spec.Networking.ServiceSubnet} starts with {first}, "
                + $"but Service default/kubernetes has {facts.ServiceAddress}: use the range of the old cluster";
        }
    }

    private static IEnumerable<string> Networking(KubeadmSettings? kubeadm, ControlPlaneSpec spec, string config)
    {
        (string Field, string? Old, string New, string Why)[] fields =
        [
            ("serviceSubnet", kubeadm?.ServiceSubnet, spec.Networking.ServiceSubnet, "services have addresses in it"),
            ("podSubnet", kubeadm?.PodSubnet, spec.Networking.PodSubnet, "nodes use parts of it"),
            ("dnsDomain", kubeadm?.DnsDomain, spec.Networking.DnsDomain, "tokens of service accounts are issued under it"),
        ];
        return fields
            .Where(field => field.Old is not null && field.Old != field.New)
            .Select(field =>
                $"{config}: spec.networking.{field.Field} is {field.New}, "
                + $"and that of the old cluster is {field.Old} (kubeadm-config): {field.Why}"
            );
    }

    private static IEnumerable<string> Etcd(ReleaseVersion? writtenFor, ControlPlaneSpec spec, string config) =>
        writtenFor is not null && !EtcdClusterVersion.CanBeReadBy(writtenFor, ReleaseVersion.Parse(spec.EtcdVersion))
            ?
            [
                $"{config}: spec.etcd.version {spec.EtcdVersion} is older than the data, "
                    + $"which was written for {writtenFor.Major}.{writtenFor.Minor}",
            ]
            : [];

    /// <summary>
    /// Checks that spec.version has the old cluster's minor version or the next. An older API server may not understand the stored objects,
    /// and one that is two minor versions newer may have dropped their API versions.
    /// </summary>
    private static IEnumerable<string> Kubernetes(ForeignSnapshotContent facts, ControlPlaneSpec spec, string config)
    {
        var version = ReleaseVersion.Parse(spec.Version);
        var (old, source) = ReleaseVersion.TryParse(facts.Kubeadm?.Version ?? "") is { } written
            ? (written, "kubeadm-config")
            : (Newest(facts.ControlPlaneNodes), "the kubelets of its control-plane nodes");
        if (old is not null && (version.Minor < old.Minor || version.Minor > old.Minor + 1))
        {
            yield return $"{config}: spec.version is {spec.Version}, and the old cluster had v{old} ({source}): "
                + "restore with that minor version or the next one, and upgrade afterwards";
        }

        if (Newest(facts.Workers) is { } kubelet && kubelet.Minor > version.Minor)
        {
            yield return $"{config}: spec.version is {spec.Version}, and workers run kubelet v{kubelet}: "
                + "no kubelet may be newer than the API server";
        }
    }

    private static ReleaseVersion? Newest(IEnumerable<ExternalClusterNode> nodes) =>
        nodes.Select(node => ReleaseVersion.TryParse(node.KubeletVersion ?? "")).Max();

    private static IEnumerable<string> Encrypted(ForeignSnapshotContent facts, string? file)
    {
        foreach (var use in facts.Encrypted.Where(use => use.Unreadable > 0))
        {
            yield return $"the snapshot contains values that begin with {use.Prefix} ({use.Values}): "
                + (
                    use.Prefix.StartsWith(Kms, StringComparison.Ordinal)
                        ? "a KMS encrypted them, and its key is in no file. "
                            + "In the old cluster, change to a local key, write the Secrets again, and take another snapshot"
                    : file is null ? "specify the old cluster's EncryptionConfiguration with --encryption-config"
                    : use.IsKeyKnown
                        ? $"the key of that name in {file} does not decrypt "
                            + $"{(use.Unreadable == use.Values ? "them" : $"{use.Unreadable} of them")}: it is another key"
                    : $"{file} has no usable key with that provider and name (supported are aescbc, aesgcm and secretbox)"
                );
        }
    }
}
