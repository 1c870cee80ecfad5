using Cpctl.Cli.Operator;
using Cpctl.Cluster.Status;
using Cpctl.NodeLocal.Tests;
using Cpctl.Pki.Signers;
using Microsoft.Extensions.Time.Testing;

namespace Cpctl.Cli.Tests.Operator;

[Trait("Category", "Unit")]
public sealed class LeaderSigningKeyGuardTests : IDisposable
{
    private readonly TemporaryNode _node = new();
    private readonly FakeTimeProvider _time = new();
    private readonly OperatorProblemTracker _operatorState;
    private int _began;
    private int _ended;

    public LeaderSigningKeyGuardTests() => _operatorState = new OperatorProblemTracker("cp1", _time);

    private string? Problem => _operatorState.Now(leads: false, leaseProblem: null).Problem;

    public void Dispose() => _node.Dispose();

    [Fact]
    public void Current_FileRewrittenWithItsOldTime_IsReadAgain()
    {
        var (own, settings) = (new LocalSignerSetCache(_node.Paths), new PkiSettings { Endpoint = "lb:6443" });
        SignerSet.Create(settings, TimeProvider.System).Save(_node.Paths);
        var written = File.GetLastWriteTimeUtc(_node.Paths.SignersFile);
        Assert.Same(own.Current(), own.Current());

        var next = SignerSet.Create(settings, TimeProvider.System);
        next.Save(_node.Paths);
        File.SetLastWriteTimeUtc(_node.Paths.SignersFile, written);

        Assert.Equal(next.ClusterId, own.Required().ClusterId);
    }

    [Theory]
    [InlineData(null, false)]
    [InlineData(null, true)]
    [InlineData("{ torn", false)]
    public async Task WhileThere_TheSignersAreLostAndRestored_GivesTheLeaseUpMeanwhileAndSaysWhy(string? content, bool returnsWhenCancelled)
    {
        var signers = SignerSet.Create(new PkiSettings { Endpoint = "lb:6443" }, TimeProvider.System);
        signers.Save(_node.Paths);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);
        var running = new LeaderSigningKeyGuard(new LocalSignerSetCache(_node.Paths), _operatorState, _time).RunWhileUsableAsync(
            token => CompeteAsync(returnsWhenCancelled && _began == 0, token),
            stop.Token
        );
        Assert.Equal((1, 0), (_began, _ended));

        if (content is null)
            File.Delete(_node.Paths.SignersFile);
        else
            File.WriteAllText(_node.Paths.SignersFile, content);
        await UntilAsync(() => _ended == 1);
        Assert.Contains("does not lead", Problem, StringComparison.Ordinal);

        signers.Save(_node.Paths);
        await UntilAsync(() => _began == 2 || running.IsCompleted);
        Assert.Equal(2, _began);
        Assert.Null(Problem);

        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running);
    }

    private async Task CompeteAsync(bool returnsWhenCancelled, CancellationToken cancellationToken)
    {
        _began++;
        try
        {
            await Task.Delay(Timeout.Infinite, cancellationToken);
        }
        catch (OperationCanceledException) when (returnsWhenCancelled)
        {
            // ControllerHost ends in this way.
        }
        finally
        {
            _ended++;
        }
    }

    private async Task UntilAsync(Func<bool> holds)
    {
        while (!holds())
        {
            _time.Advance(TimeSpan.FromSeconds(2));
            await Task.Yield();
            TestContext.Current.CancellationToken.ThrowIfCancellationRequested();
        }
    }
}
