using Cpctl.NodeLocal.Phases;
using Cpctl.NodeLocal.Tests;
using Cpctl.Recovery.Bundles;
using Cpctl.Recovery.Restore;
using Cpctl.Recovery.Tests.PointsInTime;

namespace Cpctl.Recovery.Tests.Restore;

[Trait("Category", "Unit")]
public sealed class BackupRestoreCheckTests
{
    [Theory]
    [InlineData(-3, 0)]
    [InlineData(3, 1)]
    public async Task Restore_AnotherBundleBesideTheNamedOne_IsNamedIfItIsNewer(int hours, int warnings)
    {
        using var release = new ReleaseFixture("7a5a774f");
        using var node = new TemporaryNode();
        var (named, dialog) = (Path.Combine(node.Paths.Root, "named.tar"), new Warnings());
        File.Copy(release.Bundle, named);
        using var backup = await OpenedBackup.OpenAsync(StoredChain.Access, new(named, null, []), Cancellation);
        var other = Path.Combine(node.Paths.Root, BundleMetadata.NameOf(backup.Bundle.Time.AddHours(hours), "cp2", encrypted: true));
        TemporaryNode.Write(other);

        await BackupRestoreCheck.WarnOfNewerAsync(StoredChain.Access, named, backup, dialog, Cancellation);

        Assert.Equal(warnings, dialog.Said.Count(line => line.Contains(other, StringComparison.Ordinal)));
    }

    private sealed class Warnings : IUserDialog
    {
        public List<string> Said { get; } = [];

        public void Warn(string text) => Said.Add(text);

        public void Note(string text) => Assert.Fail(text);

        public void Confirm(string plan, string answer = "yes") => Assert.Fail(plan);

        public Task<string> ShowAsync(
            IReadOnlyList<string> phases,
            Func<IPhaseProgress, Task<string>> work,
            CancellationToken cancellationToken
        ) => throw new InvalidOperationException("nothing is to run");
    }
}
