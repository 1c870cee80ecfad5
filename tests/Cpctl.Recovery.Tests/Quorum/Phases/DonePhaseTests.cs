using Cpctl.Bootstrap.Members;
using Cpctl.NodeLocal.Tests.Phases;
using Cpctl.Recovery.Quorum.Phases;

namespace Cpctl.Recovery.Tests.Quorum.Phases;

[Trait("Category", "Unit")]
public sealed class DonePhaseTests : IDisposable
{
    private readonly RecoveryNode _node = new();

    public void Dispose() => _node.Dispose();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Run_AlsoAfterOneThatWasKilledThere_LeavesNothingForTheNextRecoveryToFind(bool wasKilled)
    {
        var files = _node.Recovery.Files;
        if (wasKilled)
            Directory.CreateDirectory(Path.Combine(files.Finished, "manifests"));
        _node.Record.Save(_node.Paths);
        await File.WriteAllTextAsync(files.Rebuilt, "", TestContext.Current.CancellationToken);

        await new RecoveryCleanupPhase(_node.Recovery).RunAsync(new SilentProgress(), TestContext.Current.CancellationToken);

        Assert.Null(SavedRecoverySettings.TryLoad(_node.Paths));
        Assert.False(Path.Exists(_node.Paths.RecoveryDirectory));
        Assert.False(Path.Exists(files.Finished));
    }
}
