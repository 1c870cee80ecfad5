using Cpctl.Dev.Testing;

namespace Cpctl.Dev.Tests.Testing;

public sealed class LanesTests
{
    [Theory]
    [InlineData(2, true, 1)]
    [InlineData(2, false, 0)]
    [InlineData(1, true, 0)]
    public async Task Run_WhileAPartRuns_TheNextNeedsALaneAndRoom(int count, bool hasRoom, int laneOfSecond)
    {
        var first = new TaskCompletionSource();
        var begun = new List<(int Lane, bool FirstHasEnded)>();
        var lanes = new Lanes(count, async _ =>
        {
            await (hasRoom ? Task.CompletedTask : first.Task);
            return hasRoom;
        });

        var run = lanes.RunAsync([first.Task, Task.CompletedTask], Begin, TestContext.Current.CancellationToken);
        Assert.False(run.IsCompleted);
        first.SetResult();
        await run;

        Assert.Equal([(0, false), (laneOfSecond, laneOfSecond == 0)], begun);

        Task Begin(Task part, int lane)
        {
            begun.Add((lane, first.Task.IsCompleted));
            return part;
        }
    }
}
