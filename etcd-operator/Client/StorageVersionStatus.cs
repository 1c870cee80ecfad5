using Cpctl.Api.Contract.Resources;
using Etcdserverpb;

namespace Cpctl.Etcd.Client;

/// <summary>An etcd member's storage version and downgrade target. etcd reports them from 3.6 on.</summary>
/// <param name="Version">The oldest minor release that can read the member's database and log.</param>
/// <param name="DowngradeTo">The minor release to which a downgrade of the cluster is enabled; null when none is.</param>
public sealed record StorageVersionStatus(ReleaseVersion Version, ReleaseVersion? DowngradeTo)
{
    /// <returns>Null when the response has no storage version.</returns>
    internal static StorageVersionStatus? Of(StatusResponse answer) =>
        ReleaseVersion.TryParse(answer.StorageVersion) is { } version
            ? new(version, answer.DowngradeInfo is { Enabled: true } downgrade ? ReleaseVersion.TryParse(downgrade.TargetVersion) : null)
            : null;
}
