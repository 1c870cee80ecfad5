using Cpctl.Agent.Etcd;
using Microsoft.Extensions.Time.Testing;

namespace Cpctl.Agent.Tests.Etcd;

[Trait("Category", "Unit")]
public sealed class EtcdGracefulStopTests
{
    private const string Quiet = "# TYPE etcd_server_proposals_pending gauge\netcd_server_proposals_pending 0\n";
    private const string Writing = "# TYPE etcd_server_proposals_pending gauge\netcd_server_proposals_pending 3\n";

    /// <summary>The container ends by itself after the last of the answers; null stands for none.</summary>
    [Theory]
    [InlineData(2, new[] { Quiet, Quiet, Quiet })]
    [InlineData(4, new[] { Quiet, Writing, Quiet, Quiet, Quiet })]
    [InlineData(null, new[] { Writing, Quiet, Writing, Writing })]
    [InlineData(null, new[] { null, null, "" })]
    public async Task Stop_KillsOnlyAfterTwoLooksWithoutAWrite(int? killedAfterLooks, string?[] answers)
    {
        var time = new FakeTimeProvider();
        var ended = new TaskCompletionSource();
        var looks = 0;
        int? killedAfter = null;

        var stopping = new EtcdGracefulStop(StopAsync, ReadAsync, time).StopAsync("etcd", TestContext.Current.CancellationToken);
        await time.AdvanceUntilAsync(() => stopping.IsCompleted, EtcdGracefulStop.Pause);

        await stopping;
        Assert.Equal(killedAfterLooks, killedAfter);

        Task StopAsync(string id, TimeSpan grace, CancellationToken cancellationToken)
        {
            if (grace == TimeSpan.Zero)
            {
                killedAfter = looks;
                ended.SetResult();
            }

            return ended.Task;
        }

        Task<string?> ReadAsync(CancellationToken cancellationToken)
        {
            if (++looks == answers.Length)
                ended.SetResult();
            return Task.FromResult(answers[looks - 1]);
        }
    }
}
