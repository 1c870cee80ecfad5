using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.Recovery.PointsInTime;

namespace Cpctl.Recovery.Tests.PointsInTime;

/// <summary>cp1 wrote the segments from 10:00 to 11:00, and cp2 has since 11:01. The bundle of 11:00 is not yet copied from cp3.</summary>
[Trait("Category", "Unit")]
public sealed class BackupLocationTests
{
    private const string Folder = "/srv/backups";

    private static readonly DateTimeOffset Ten = new(2026, 3, 1, 10, 0, 0, TimeSpan.Zero);

    [Theory]
    [InlineData(null, null, false, "/srv/backups on cp2")]
    [InlineData(null, "latest", false, "/srv/backups on cp2")]
    [InlineData(null, "2026-03-01T10:30:00Z", false, "/srv/backups on cp1")]
    [InlineData(null, "2026-03-01T11:00:30Z", false, "/srv/backups on cp1")]
    [InlineData(null, "2026-03-01T13:00:00Z", false, "/srv/backups on cp2")]
    [InlineData(null, "200", false, "/srv/backups on cp1")]
    [InlineData(null, "201", false, "/srv/backups on cp2")]
    [InlineData(null, null, true, "/srv/backups/cpctl-11.tar.age on cp3")]
    [InlineData("/srv/backups/", "150", false, "/srv/backups/ on cp1")]
    [InlineData("/srv/backups/cpctl-10.tar.age", null, false, "/srv/backups/cpctl-10.tar.age on cp1 cp2")]
    [InlineData("/srv/backups/cpctl-10.tar.age", "150", false, "/srv/backups/cpctl-10.tar.age on cp1")]
    [InlineData("/root/other.tar.age", null, true, "/root/other.tar.age on ")]
    [InlineData("s3://backups/blue", "150", false, "s3://backups/blue on ")]
    public void Of_AContinuousBackup_NamesTheNodesThatHaveIt(string? location, string? at, bool isBundle, string expected)
    {
        RestorableRangeStatus[] spans = [Span("cp1", 0, 60, 200), Span("cp2", 61, 120, 300)];
        var cluster = Cluster();
        cluster.Status = new() { ContinuousBackup = new() { Destinations = [new() { Location = Folder, Spans = spans }] } };

        var found = BackupLocation.Of(
            cluster,
            Backups(),
            location,
            at is null ? null : PointInTime.Parse(at, TimeProvider.System),
            isBundle
        );

        Assert.Equal(expected, $"{found.Location} on {string.Join(' ', found.Nodes)}");
        Assert.Equal((location, at, isBundle) is (null, null, false) ? "cp1" : "", string.Concat(found.Elsewhere.Select(one => one.Node)));
    }

    [Theory]
    [InlineData(null, "cp3")]
    [InlineData(100L, "cp1 cp2")]
    public void Of_BundlesAlone_NamesTheHoldersOfTheNewestBeforeTheMoment(long? revision, string nodes) =>
        Assert.Equal(nodes, string.Join(' ', BackupLocation.Of(Cluster(), Backups(), null, new(null, revision), isBundle: false).Nodes));

    [Theory]
    [InlineData(true, "the cluster has no verified bundle")]
    [InlineData(false, "the cluster has no spec.backup")]
    public void Of_AClusterWithoutBackups_IsBadInput(bool isBundle, string why)
    {
        var error = Assert.Throws<CpctlException>(() => BackupLocation.Of(new ControlPlane { Spec = new() }, [], null, null, isBundle));

        Assert.Equal((ExitCode.BadInput, why), (error.Code, error.Why));
    }

    private static ControlPlane Cluster() => new() { Spec = new() { Backup = new() { Destination = new() { Directory = Folder } } } };

    private static EtcdBackup[] Backups() =>
        [Backup(10, BackupPhases.Succeeded, "cp1", "cp2"), Backup(11, BackupPhases.Succeeded), Backup(12, BackupPhases.Pruned)];

    private static EtcdBackup Backup(int hour, string phase, params string[] holders) =>
        new()
        {
            Status = new()
            {
                Phase = phase,
                Node = "cp3",
                Location = Folder,
                File = $"cpctl-{hour}.tar.age",
                Revision = (hour - 9) * 100,
                StartedAt = Ten.AddHours(hour - 10),
                Holders = holders.ToDictionary(node => node, _ => BackupStorageKinds.Disk, StringComparer.Ordinal),
            },
        };

    private static RestorableRangeStatus Span(string node, int begins, int ends, long revision) =>
        new()
        {
            Node = node,
            From = Ten.AddMinutes(begins),
            Until = Ten.AddMinutes(ends),
            Revision = revision,
        };
}
