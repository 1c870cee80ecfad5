using Cpctl.Bootstrap.Members;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Tests;
using Cpctl.NodeLocal.Tests.Host;
using Cpctl.NodeLocal.Tests.Phases;
using Cpctl.Recovery.Quorum;
using Cpctl.Recovery.Quorum.Phases;

namespace Cpctl.Recovery.Tests.Quorum.Phases;

[Trait("Category", "Unit")]
public sealed class DonePhaseTests : IDisposable
{
    private readonly TemporaryNode _node = new();

    public void Dispose() => _node.Dispose();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Run_AlsoAfterOneThatWasKilledThere_LeavesNothingForTheNextRecoveryToFind(bool wasKilled)
    {
        var files = new RecoveryFiles(_node.Paths);
        if (wasKilled)
            Directory.CreateDirectory(Path.Combine(files.Finished, "manifests"));
        var record = new SavedRecoverySettings("token", 1, ["cp2"], [], DateTimeOffset.UnixEpoch);
        record.Save(_node.Paths);
        await File.WriteAllTextAsync(files.Rebuilt, "", TestContext.Current.CancellationToken);
        var node = new NodeIdentity("cp1", "10.0.0.1", NodeRole.ControlPlane, Guid.NewGuid(), "10.0.0.1:6443");
        using var journal = new PhaseJournal(_node.Paths.RecoveryJournal, TimeProvider.System);

        await new RecoveryCleanupPhase(
            new RecoveryContext(record.Token, node, journal, _node.Paths, new FakeHost(), new FakeCri(), TimeProvider.System)
        ).RunAsync(new SilentProgress(), TestContext.Current.CancellationToken);

        Assert.Null(SavedRecoverySettings.TryLoad(_node.Paths));
        Assert.False(Path.Exists(_node.Paths.RecoveryDirectory));
        Assert.False(Path.Exists(files.Finished));
    }
}
