using System.Collections.Concurrent;
using System.Net;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.Overview.Views;
using Cpctl.Overview.Web;
using Cpctl.TestSupport;
using static Cpctl.TestSupport.ReportedCluster;

namespace Cpctl.Overview.Tests;

/// <summary>The real server on loopback, before a simulated API.</summary>
[Trait("Category", "Unit")]
public sealed class OverviewServerTests : IAsyncLifetime
{
    private readonly FakeKubernetes _api = new();
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });
    private readonly CancellationTokenSource _end = new();
    private readonly LiveClusterOverview _cluster;
    private readonly OverviewServer _server;
    private Uri _address = null!;

    public OverviewServerTests()
    {
        _cluster = new LiveClusterOverview(_api, TimeProvider.System);
        _server = new OverviewServer(_cluster);
    }

    public async ValueTask InitializeAsync()
    {
        _api.Put(ResourceTypes.ControlPlanes, ReportedControlPlane() with { Metadata = new() { Name = ControlPlane.OnlyName } });
        _api.Put(ResourceTypes.ControlPlaneNodes, ReportedCluster.Node("cp1"));
        _address = await _server.StartAsync(0, Cancellation);
    }

    public async ValueTask DisposeAsync()
    {
        await _end.CancelAsync();
        await _server.DisposeAsync();
        _http.Dispose();
        _end.Dispose();
    }

    [Theory]
    [InlineData("", null, null, HttpStatusCode.OK)]
    [InlineData("", "localhost:PORT", "http://localhost:PORT", HttpStatusCode.OK)]
    [InlineData("/", null, null, HttpStatusCode.Forbidden)]
    [InlineData("/00000000000000000000000000000000/events", null, null, HttpStatusCode.Forbidden)]
    [InlineData("", "example.org:PORT", null, HttpStatusCode.Forbidden)]
    [InlineData("events", null, "http://example.org", HttpStatusCode.Forbidden)]
    [InlineData("events", null, "null", HttpStatusCode.Forbidden)]
    [InlineData("other", null, null, HttpStatusCode.NotFound)]
    public async Task Request_WithoutTheTokenOrFromElsewhere_IsRefused(string path, string? host, string? origin, HttpStatusCode expected)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, new Uri(_address, path));
        request.Headers.Host = host?.Replace("PORT", $"{_address.Port}", StringComparison.Ordinal);
        if (origin is not null)
            request.Headers.Add("Origin", origin.Replace("PORT", $"{_address.Port}", StringComparison.Ordinal));

        using var response = await _http.SendAsync(request, Cancellation);

        Assert.Equal(expected, response.StatusCode);
        Assert.StartsWith("default-src 'none'", response.Headers.GetValues("Content-Security-Policy").Single(), StringComparison.Ordinal);
        Assert.InRange((await response.Content.ReadAsByteArrayAsync(Cancellation)).Length, 1, 300_000);
    }

    [Fact]
    public async Task Tabs_TenOnAThousandWorkers_ShareOneWatchForEachKindAndWriteNothing()
    {
        foreach (var number in Enumerable.Range(0, 1000))
            _api.Put(ResourceTypes.ControlPlaneNodes, ReportedCluster.Node($"w{number}") with { Spec = new() { Role = NodeRoles.Worker } });
        var requests = new ConcurrentBag<string>();
        _api.Refuse = (verb, path) =>
        {
            requests.Add($"{verb} {path}");
            return null;
        };
        _ = _cluster.RunAsync(_end.Token);

        var tabs = await Task.WhenAll(Enumerable.Range(0, 10).Select(_ => UntilAsync(snapshot => snapshot["picture"] is not null)));

        Assert.All(tabs, snapshot => Assert.Equal(1000, snapshot["picture"]!["pools"]![0]!["workers"]!.AsArray().Count));

        // One list checks the user's rights, and one begins the watch. That of the workers has three pages.
        Assert.Equal(
            [2, 2, 2, 2, 2, 2, 4],
            requests.Where(one => one.StartsWith("list", StringComparison.Ordinal)).CountBy(one => one).Select(kind => kind.Value).Order()
        );
        Assert.Empty(_api.Writes);
    }

    [Fact]
    public async Task Api_GoesAwayAndReturns_ThePictureIsMarkedAsOldMeanwhile()
    {
        _ = _cluster.RunAsync(_end.Token);
        await UntilAsync(snapshot => snapshot["lost"] is null);

        _api.Refuse = (_, _) => Error(HttpStatusCode.ServiceUnavailable);
        var old = await UntilAsync(snapshot => snapshot["lost"] is not null);
        _api.Put(ResourceTypes.ControlPlaneNodes, ReportedCluster.Node("cp2"));
        _api.Refuse = (_, _) => null;
        var current = await UntilAsync(snapshot => snapshot["lost"] is null);

        Assert.Equal(
            (1, 2),
            (old["picture"]!["status"]!["nodes"]!.AsArray().Count, current["picture"]!["status"]!["nodes"]!.AsArray().Count)
        );
    }

    [Fact]
    public async Task User_MayNotReadSecretsOrNodes_SeesTheRestAndWhatIsMissing()
    {
        _api.Refuse = (_, path) => path.StartsWith("/api/v1", StringComparison.Ordinal) ? Error(HttpStatusCode.Forbidden) : null;

        var snapshot = await LiveClusterOverview.ReadAsync(_api, TimeProvider.System, Cancellation);

        Assert.Contains("the diffs of revisions, because you can't list secrets", snapshot.Picture!.Hidden);
        Assert.Single(snapshot.Picture.Status.Nodes);
    }

    [Fact]
    public async Task User_MayNotReadTheStatus_GetsTheErrorInsteadOfAPage()
    {
        _api.Refuse = (_, _) => Error(HttpStatusCode.Forbidden);

        await Assert.ThrowsAsync<KubernetesApiException>(() => _cluster.RunAsync(_end.Token));
    }

    [Fact]
    public async Task Message_WithATokenAndMarkup_ReachesThePageWithoutTheTokenAndAsData()
    {
        var node = ReportedCluster.Node("cp1");
        node.Status!.Operator = new() { Problem = "</script> refused abcdef.0123456789abcdef" };
        _api.Put(ResourceTypes.ControlPlaneNodes, node);
        _ = _cluster.RunAsync(_end.Token);

        var snapshot = await UntilAsync(snapshot => snapshot["picture"] is not null);

        Assert.Equal("cp1: its operator: </script> refused abcdef.[redacted]", (string?)snapshot["picture"]!["status"]!["problems"]![0]);
        Assert.Equal(
            OverviewPage.Live.Split("</script>").Length,
            OverviewPage.Filled(_cluster.OverviewSnapshot, text => text).Split("</script>").Length
        );
    }

    private static KubernetesApiException Error(HttpStatusCode status) => new(status, $"{status}", "refused");

    /// <summary>Follows the events as a tab does.</summary>
    private async Task<JsonNode> UntilAsync(Func<JsonNode, bool> holds)
    {
        using var events = new StreamReader(await _http.GetStreamAsync(new Uri(_address, "events"), Cancellation));
        while (true)
        {
            var line = await events.ReadLineAsync(Cancellation) ?? throw new IOException("the events have ended");
            if (line.StartsWith("data: ", StringComparison.Ordinal) && JsonNode.Parse(line[6..]) is { } snapshot && holds(snapshot))
                return snapshot;
        }
    }
}
