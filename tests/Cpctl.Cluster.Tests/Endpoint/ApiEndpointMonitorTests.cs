using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.Cluster.Endpoint;
using Cpctl.NodeLocal;
using Microsoft.Extensions.Time.Testing;

namespace Cpctl.Cluster.Tests.Endpoint;

[Trait("Category", "Unit")]
public sealed class ApiEndpointMonitorTests
{
    private readonly FakeTimeProvider _time = new();
    private readonly ControlPlane _controlPlane = new() { Status = new() { Endpoint = "lb:6443" } };
    private ApiEndpointMonitor _watch;
    private TimeSpan _probeTakes;
    private string? _problem;
    private int _asked;

    public ApiEndpointMonitorTests() => _watch = new ApiEndpointMonitor(NodeRole.Worker, () => _controlPlane, ProbeAsync, _time);

    [Fact]
    public async Task Look_EndpointFailsAfterTwoMinutes_AsksOnceAMinuteAndReportsTheThirdFailure()
    {
        await CheckAsync(24);
        Assert.Equal(2, _asked);

        _problem = "refused";
        Assert.Null(await CheckAsync(2));
        Assert.Equal("refused", await CheckAsync(1));
        _problem = null;
        Assert.Null(await CheckAsync(1));
    }

    [Fact]
    public async Task Look_RequestedEndpoint_IsReportedAtOnceWithItsCertificate()
    {
        _controlPlane.Spec.ControlPlaneEndpoint = "api:6443";
        await CheckAsync(1);
        Assert.Equal([null, "abc"], _watch.Status.Select(report => report.Fingerprint));

        _problem = "refused";
        Assert.Equal("refused", await CheckAsync(1));
    }

    [Fact]
    public async Task Look_OnAControlPlaneNode_ProbesEveryThirdRoundAndReportsTheSecondTimeout()
    {
        _watch = new ApiEndpointMonitor(NodeRole.ControlPlane, () => _controlPlane, ProbeAsync, _time);
        await CheckAsync(12);
        Assert.Equal(4, _asked);

        (_problem, _probeTakes) = ("no answer", TimeSpan.FromSeconds(8));
        Assert.Null(await CheckAsync(1));
        Assert.Equal("no answer", await CheckAsync(1));
    }

    [Theory]
    [InlineData("refused", 5)]
    [InlineData(null, 2)]
    public async Task Look_AnotherNodeReportsAFailure_ChecksItWithOneProbe(string? problem, int probes)
    {
        await CheckAsync(1);
        _problem = problem;
        _controlPlane.Status!.Conditions = [new() { Type = ConditionTypes.EndpointReachable, Status = ConditionStatus.False }];

        Assert.Equal(problem, await CheckAsync(1));
        await CheckAsync(3);
        Assert.Equal(probes, _asked);
    }

    private Task<ApiReachabilityStatus> ProbeAsync(string endpoint, CancellationToken cancellationToken)
    {
        _asked++;
        _time.Advance(_probeTakes);
        return Task.FromResult(
            new ApiReachabilityStatus
            {
                Endpoint = endpoint,
                Problem = _problem,
                Fingerprint = "abc",
            }
        );
    }

    private async Task<string?> CheckAsync(int times)
    {
        for (var check = 0; check < times; check++)
        {
            await _watch.CheckAsync(TestContext.Current.CancellationToken);
            _time.Advance(TimeSpan.FromSeconds(5));
        }

        return _watch.Status[^1].Problem;
    }
}
