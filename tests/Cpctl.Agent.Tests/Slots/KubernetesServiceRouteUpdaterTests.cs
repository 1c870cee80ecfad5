using Cpctl.Agent.Slots;
using Microsoft.Extensions.Time.Testing;

namespace Cpctl.Agent.Tests.Slots;

/// <summary>Clients on a node whose API server does not work use the others.</summary>
[Trait("Category", "Unit")]
public sealed class KubernetesServiceRouteUpdaterTests
{
    [Fact]
    public async Task Run_OwnApiServerIsAwayForLong_YieldsUntilItIsBack()
    {
        var time = new FakeTimeProvider();
        using var stop = new CancellationTokenSource();
        bool? ready = null;
        var written = new List<bool>();
        var run = new KubernetesServiceRouteUpdater(() => ready, (leads, _) => Done(() => written.Add(leads)), time).RunAsync(stop.Token);

        // One look that finds it away is a rollout's; three are not.
        foreach (var check in new bool?[] { true, false, true, false, false, false, false, true, true })
        {
            ready = check;
            time.Advance(TimeSpan.FromSeconds(3));
        }

        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => run);
        Assert.Equal([true, false, true], written);
    }

    private static Task Done(Action action)
    {
        action();
        return Task.CompletedTask;
    }
}
