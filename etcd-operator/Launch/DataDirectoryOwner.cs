namespace Cpctl.Etcd.Launch;

/// <summary>The owner of a data directory, stored in its cpctl-member.json before etcd first starts there.</summary>
/// <param name="ClusterId">Hexadecimal; null until the cluster's first member has reported it.</param>
/// <param name="MemberId">Hexadecimal; null until the cluster's first member has reported it.</param>
/// <param name="Epoch">The cluster's count of restores and recoveries when the directory was created.</param>
/// <param name="InitialClusterToken">Tells two newly created clusters apart while their ids are not known yet.</param>
/// <param name="HasData">The directory has had a raft log, so a missing log means data loss.</param>
public sealed record DataDirectoryOwner(
    string Name,
    string? ClusterId,
    string? MemberId,
    long Epoch,
    string InitialClusterToken,
    bool HasData
)
{
    public const string FileName = "cpctl-member.json";
}
