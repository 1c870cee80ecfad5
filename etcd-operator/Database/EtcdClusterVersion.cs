using System.Text;
using Cpctl.Api.Contract.Resources;
using Cpctl.Etcd.Launch;

namespace Cpctl.Etcd.Database;

/// <summary>
/// Reads etcd's cluster version, the minor release for which a member's database is written. Once all members run a newer minor release,
/// etcd's leader raises the cluster version to it. The upgrade can be rolled back only until then: afterwards an older etcd refuses the
/// data ("invalid downgrade"). Source: etcd's upgrade guides, "Downgrade".
/// </summary>
public static class EtcdClusterVersion
{
    /// <summary>Reads the version from disk, whether or not etcd runs. Null before the first election or when the read fails.</summary>
    /// <param name="dataDirectory">etcd's --data-dir.</param>
    public static ReleaseVersion? TryRead(string dataDirectory)
    {
        try
        {
            using var file = new FileByteSource(new DataDirectoryValidator(dataDirectory).Database);
            return ReleaseVersion.TryParse(
                new BoltValueReader(file).TryRead("cluster", "clusterVersion"u8) is { } value ? Encoding.UTF8.GetString(value) : null
            );
        }
        catch (Exception e) when (e is IOException or InvalidDataException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    /// <summary>Whether an etcd of this release starts on data written for <paramref name="data"/>.</summary>
    public static bool CanBeReadBy(ReleaseVersion data, ReleaseVersion release) => !data.IsNewerMinorThan(release);
}
