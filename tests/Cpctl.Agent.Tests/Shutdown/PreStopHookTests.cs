using Cpctl.Agent.ClusterApi;
using Cpctl.Agent.LocalApi;
using Cpctl.Agent.Observing;
using Cpctl.Agent.Shutdown;
using Cpctl.Agent.Tests.Simulated;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.Cluster.Status;
using Cpctl.NodeLocal;
using Microsoft.Extensions.Time.Testing;

namespace Cpctl.Agent.Tests.Shutdown;

[Trait("Category", "Unit")]
public sealed class PreStopHookTests : IDisposable
{
    /// <summary>The kubelet's graceful shutdown state file while a shutdown is under way.</summary>
    private const string UnderWay = """{"startTime":"2026-03-01T13:00:00.123456789+01:00","endTime":"0001-01-01T00:00:00Z"}""";

    private const string Ended = """{"startTime":"2026-03-01T12:00:00Z","endTime":"2026-03-01T12:00:20Z"}""";

    private readonly FakeTimeProvider _time = new(new DateTimeOffset(2026, 3, 1, 11, 0, 0, TimeSpan.Zero));
    private readonly Simulation _simulation = new();
    private readonly ShutdownRequest _shutdown;
    private readonly AgentStatusView _view;
    private readonly PreStopHook _hook;

    public PreStopHookTests()
    {
        _shutdown = new ShutdownRequest(() => false, new WakeupSignal(_time), _time);
        _view = new AgentStatusView(_time);
        _hook = new PreStopHook(
            _simulation.Paths,
            new PodObserver(_simulation.Node.Cri, "cp1"),
            _simulation.Node.Cri,
            _shutdown,
            _view,
            _time
        );
        Report(AgentPhases.ShuttingDown);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task RunAsync_KubeletShutsDown_WaitsUntilTheWorkIsHandedOverOrTheKubeletGivesUp(bool handedOver)
    {
        Record(UnderWay);

        var hook = _hook.RunAsync(Cancellation);

        Assert.True(_shutdown.IsActive);
        Assert.False(hook.IsCompleted);
        if (handedOver)
            Report(AgentPhases.ShutDown);
        else
            Record(Ended);
        _time.Advance(TimeSpan.FromSeconds(1));
        await hook;
    }

    [Theory]
    [InlineData(null)]
    [InlineData("")]
    [InlineData("[]")]
    [InlineData("""{"startTime":"soon"}""")]
    [InlineData(Ended)]
    [InlineData("""{"startTime":"2026-03-01T10:58:00Z","endTime":"0001-01-01T00:00:00Z"}""")]
    public async Task RunAsync_NoShutdownSinceTheAgentStarted_HandsNothingOver(string? record)
    {
        if (record is not null)
            Record(record);

        await _hook.RunAsync(Cancellation);

        Assert.False(_shutdown.IsActive);
    }

    [Fact]
    public async Task RunAsync_NoShutdown_StopsOnlyAnEtcdWhoseManifestIsGone()
    {
        await _simulation.AfterFirstRevisionAsync();
        await _hook.RunAsync(Cancellation);
        Assert.Empty(_simulation.Node.Cri.Stopped);

        File.Delete(_simulation.Paths.Manifest("kube-apiserver-r1"));
        File.Delete(_simulation.Paths.Manifest("etcd-r1"));
        await _hook.RunAsync(Cancellation);

        Assert.Equal(["etcd-r1"], _simulation.Node.Cri.Stopped);
    }

    public void Dispose() => _simulation.Dispose();

    private void Record(string text) => AtomicFile.Write(_simulation.Paths.KubeletShutdownFile, text, FileModes.Public);

    private void Report(string phase) =>
        _view.Update(
            new NodeReport
            {
                Time = _time.GetUtcNow(),
                Node = new ControlPlaneNode
                {
                    Metadata = new ObjectMeta { Name = "cp1" },
                    Status = new ControlPlaneNodeStatus { Phase = phase, Components = [new ComponentStatus { Name = "etcd" }] },
                },
            }
        );
}
