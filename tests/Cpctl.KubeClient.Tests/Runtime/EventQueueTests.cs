using System.Net;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient.Runtime;
using Cpctl.KubeClient.Tests.Testing;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cpctl.KubeClient.Tests.Runtime;

[Trait("Category", "Unit")]
public sealed class EventQueueTests
{
    private readonly ControlPlane _about = new()
    {
        Metadata = new ObjectMeta { Name = "cluster", Uid = "u1" },
    };
    private readonly FakeKubernetes _api = new();
    private volatile bool _down;
    private volatile int _asked;

    [Fact]
    public async Task Tell_TheSameManyTimes_IsOneEventWithItsCount()
    {
        await RunAsync(async queue =>
        {
            for (var i = 0; i < 50; i++)
                queue.Enqueue(_about, EventSeverity.Normal, "GateWaits", "cp1 waits");

            await Eventually.TrueAsync(() => _api.Events().Sum(CountOf) == 50, "counting to 50");
        });

        Assert.Single(_api.Events());
    }

    [Fact]
    public async Task Tell_ManyDifferentOfOneReason_AreFoldedIntoOne()
    {
        await RunAsync(async queue =>
        {
            for (var i = 0; i < 60; i++)
                queue.Enqueue(_about, EventSeverity.Normal, "GateWaits", $"cp1 is {i} entries behind");

            await Eventually.TrueAsync(() => _api.Events().Sum(CountOf) == 60, "counting to 60");
        });

        Assert.Equal(11, _api.Events().Count);
        Assert.Contains(_api.Events(), happened => (string?)happened["message"] == "cp1 is 59 entries behind" && CountOf(happened) == 50);
    }

    [Fact]
    public async Task Tell_ApiIsAway_IsWrittenWhenItIsBack()
    {
        _down = true;
        await RunAsync(async queue =>
        {
            queue.Enqueue(_about, EventSeverity.Warning, "RevisionFailed", "it did not start");
            await Eventually.TrueAsync(() => _asked > 0, "the first attempt");
            _down = false;
            await Eventually.TrueAsync(() => _api.Events().Count == 1, "writing it");
        });
    }

    [Fact]
    public async Task Tell_MoreThanFit_KeepsTheNewest()
    {
        _down = true;
        await RunAsync(async queue =>
        {
            for (var i = 0; i < EventQueue.Capacity + 20; i++)
                queue.Enqueue(_about, EventSeverity.Normal, $"Reason{i}", "happened");

            _down = false;
            await Eventually.TrueAsync(
                () => _api.Events().Any(happened => (string?)happened["reason"] == $"Reason{EventQueue.Capacity + 19}"),
                "writing the newest"
            );
        });

        Assert.InRange(_api.Events().Count, 1, EventQueue.Capacity + 1);
    }

    private async Task RunAsync(Func<EventQueue, Task> test)
    {
        _api.Refuse = (_, _) =>
        {
            var isDown = _down;
            _asked++;
            return isDown ? new KubernetesApiException(HttpStatusCode.ServiceUnavailable, "ServiceUnavailable", "not now") : null;
        };
        var recorder = new EventRecorder(_api, "cpctl-operator", "cp1", TimeProvider.System, NullLogger.Instance);
        var queue = new EventQueue(recorder, TimeProvider.System);
        using var stop = new CancellationTokenSource();
        var running = queue.RunAsync(stop.Token);
        await test(queue);
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running);
    }

    private static int CountOf(JsonNode happened) => (int)happened["count"]!;
}
