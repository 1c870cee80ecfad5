using Cpctl.Api.Contract.Resources;
using Cpctl.Recovery.Schedule;
using Cpctl.Recovery.Status;

namespace Cpctl.Recovery.Tests.Status;

[Trait("Category", "Unit")]
public sealed class BackupHoldersTests
{
    [Theory]
    [InlineData(1, "/srv", "cp1:Disk", null, "only on cp1, and would be lost with that machine (join")]
    [InlineData(3, "/srv", "cp2:Disk", null, "only on cp2, and would be lost with that machine (the other")]
    [InlineData(3, "/srv", "cp1:Disk cp2:Disk", null, null)]
    [InlineData(1, "/srv", "cp1:Disk cp2:Disk", null, "only on cp1")] // cp2 was removed
    [InlineData(3, "/srv", "", null, "no control-plane node reports a copy")]
    [InlineData(1, "/srv", "cp1:Share", null, null)]
    [InlineData(1, "s3://bucket", "", null, null)]
    [InlineData(1, "/srv", "cp1:Disk", "", null)]
    [InlineData(1, "/srv", "cp1:Disk", "AccessDenied", "only on cp1")]
    public void Notice_ByWhoHasTheNewestBundle_IsNoProblem(int nodes, string location, string holders, string? atBucket, string? expected)
    {
        var backup = new EtcdBackupStatus
        {
            Location = location,
            Holders = holders.Split(' ', StringSplitOptions.RemoveEmptyEntries).ToDictionary(one => one[..3], one => one[4..]),
            Copies = atBucket is null ? null : [new() { Location = "s3://bucket", Message = atBucket == "" ? null : atBucket }],
        };
        var names = Enumerable.Range(1, nodes).Select(number => $"cp{number}").ToList();
        var members = names.Select(name => SampleCluster.Node(name));
        var cluster = new ControlPlane
        {
            Spec = new() { Backup = new() },
            Status = new()
            {
                Etcd = new() { Members = [.. names.Select(name => new EtcdMemberStatus { Name = name })] },
                Backup = new()
                {
                    LastVerified = new() { Node = "cp1" },
                    Holders = BackupStatusBuilder.Holders(backup, members),
                },
            },
        };

        var notices = new BackupFreshnessRule().Notices(cluster, DateTimeOffset.UnixEpoch).ToList();

        Assert.Equal(expected is null ? [] : ["BackupOnOneMachine"], notices.Select(notice => notice.Reason));
        Assert.All(notices, notice => Assert.Contains(expected!, notice.Message, StringComparison.Ordinal));
        Assert.Empty(new BackupFreshnessRule().Problems(cluster, DateTimeOffset.UnixEpoch));
    }
}
