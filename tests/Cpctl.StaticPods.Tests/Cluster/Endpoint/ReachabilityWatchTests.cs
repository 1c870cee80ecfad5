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

    public ReachabilityWatchTests() => _watch = new ReachabilityWatch(() => _controlPlane, AskAsync, _time);

    [Fact]
    public async Task Look_EndpointFailsAfterTwoMinutes_AsksOnceAMinuteAndReportsTheThirdFailure()
    {
        await LookAsync(24);
        Assert.Equal(2, _asked);

        _problem = "refused";
        Assert.Null(await LookAsync(2));
        Assert.Equal("refused", await LookAsync(1));
        _problem = null;
        Assert.Null(await LookAsync(1));
    }

    [Fact]
    public async Task Look_RequestedEndpoint_IsReportedAtOnceWithItsCertificate()
    {
        _controlPlane.Spec.ControlPlaneEndpoint = "api:6443";
        await LookAsync(1);
        Assert.Equal([null, "abc"], _watch.Status.Select(report => report.Fingerprint));

        _problem = "refused";
        Assert.Equal("refused", await LookAsync(1));
    }

    private Task<EndpointStatus> AskAsync(string endpoint, CancellationToken cancellationToken)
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

    private async Task<string?> LookAsync(int times)
    {
        for (var look = 0; look < times; look++)
        {
            await _watch.LookAsync(TestContext.Current.CancellationToken);
            _time.Advance(TimeSpan.FromSeconds(5));
        }

        return _watch.Status[^1].Problem;
    }
}
