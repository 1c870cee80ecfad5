using Cpctl.DevCluster;
using Cpctl.DevCluster.Images;

namespace Cpctl.EndToEnd.Tests.Upgrades;

/// <summary>
/// The releases of the upgrade tests: Kubernetes and etcd one minor version older, and the versions to upgrade to. Nodes have the images of
/// both.
/// </summary>
/// <param name="Old">What the cluster is installed with.</param>
/// <param name="NewEtcd">The newer etcd's image.</param>
/// <param name="New">What nodes are made of after the upgrade.</param>
public sealed record UpgradeReleases(Toolchain Old, ImageArchive NewEtcd, Toolchain New)
{
    /// <summary>The Kubernetes version to upgrade to, in the form of spec.version.</summary>
    public string NewKubernetes => New.Kubernetes.Version;

    /// <summary>The etcd version to upgrade from, in the form of spec.etcd.version.</summary>
    public string OldEtcdVersion => Old.Etcd.Version;

    public string NewEtcdVersion => NewEtcd.Name[(NewEtcd.Name.LastIndexOf(':') + 1)..];

    public static async Task<UpgradeReleases> PrepareAsync(Toolchain present, Progress progress, CancellationToken cancellationToken)
    {
        var older = await present.Kubernetes.OlderAsync(progress, cancellationToken);
        var old = await present.WithKubernetesAsync(older, progress, cancellationToken);
        old = await old.WithOlderEtcdAsync(progress, cancellationToken);
        var etcd = present.Images.Single(image => image.Name == ImageNames.Etcd(present.Etcd.Version));
        // Put them on the disk that nodes start from: importing them on each node takes three times as long.
        ImageArchive[] images = [.. old.Images.Union(present.Images)];
        return new(old with { Images = images }, etcd, present with { Images = images });
    }
}
