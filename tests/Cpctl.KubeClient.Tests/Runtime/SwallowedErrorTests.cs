using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient.Runtime;
using Cpctl.KubeClient.Tests.Testing;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Cpctl.KubeClient.Tests.Runtime;

/// <summary>Errors that the runtime keeps from its callers still reach the status.</summary>
[Trait("Category", "Unit")]
public sealed class SwallowedErrorTests
{
    private readonly FakeTimeProvider _time = new();

    [Theory]
    [InlineData(403, 1, true)]
    [InlineData(409, 1, false)]
    [InlineData(409, 3, true)]
    public async Task Event_IsNotWritten_IsANoticeIfRefusedOrRepeated(int status, int attempts, bool isReported)
    {
        var failures = FailureTracker.Current = new FailureTracker(_time);
        await using var server = new FakeHttpServer(exchange => exchange.FailAsync(status, "Refused", "not this one"));
        using var client = TestClient.At(server.Address);
        var recorder = new EventRecorder(client, "cpctl-operator", "cp1", _time, NullLogger.Instance);
        var about = new ControlPlane { Metadata = new ObjectMeta { Name = "cluster" } };

        for (var i = 0; i < attempts; i++)
        {
            await recorder.RecordAsync(about, EventSeverity.Normal, "Tested", "it happened", TestContext.Current.CancellationToken);
            _time.Advance(FailureTracker.ReportAfter / attempts);
        }

        Assert.Equal(isReported, failures.Lasting.Any(one => one.IsNotice && one.Error.Contains("not this one", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task Handler_Throws_IsANoticeAndTheNextOneStillHears()
    {
        var failures = FailureTracker.Current = new FailureTracker(_time);
        await using var informer = new InformerFixture();
        informer.Server.Put("a", "1");

        await informer.StartAsync(firstHandler: _ => throw new InvalidOperationException("broken handler"));
        await informer.ExpectAsync(WatchEventType.Added, "a", "1");
        _time.Advance(FailureTracker.ReportAfter);

        Assert.Contains(failures.Lasting, failure => failure is { IsNotice: true, Error: "broken handler" });
    }
}
