using Cpctl.Api.Contract.Resources;
using Cpctl.Cluster.Endpoint;
using Microsoft.Extensions.Time.Testing;

namespace Cpctl.StaticPods.Tests.Cluster.Endpoint;

[Trait("Category", "Unit")]
public sealed class ReachabilityWatchTests
{
    private readonly FakeTimeProvider _time = new();
    private readonly ControlPlane _controlPlane = new() { Status = new() { Endpoint = "lb:6443" } };
    private readonly ReachabilityWatch _watch;
    private string? _problem;
    private int _asked;

    public ReachabilityWatchTests() => _watch = new ReachabilityWatch(() => _controlPlane, ProbeAsync, _time);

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

    private Task<EndpointStatus> ProbeAsync(string endpoint, CancellationToken cancellationToken)
    {
        _asked++;
        return Task.FromResult(
            new EndpointStatus
            {
                Endpoint = endpoint,
                Problem = _problem,
                Fingerprint = "abc",
            }
        );
    }

    private async Task<string?> CheckAsync(int times)
    {
        for (var look = 0; look < times; look++)
        {
            await _watch.CheckAsync(TestContext.Current.CancellationToken);
            _time.Advance(TimeSpan.FromSeconds(5));
        }

        return _watch.Status[^1].Problem;
    }
}
