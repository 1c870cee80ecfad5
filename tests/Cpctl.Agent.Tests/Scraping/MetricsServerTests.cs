using System.Net;
using System.Net.Http.Headers;
using System.Net.Sockets;
using Cpctl.Agent.Scraping;
using Cpctl.KubeClient.Access;
using Cpctl.TestSupport;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Cpctl.Agent.Tests.Scraping;

[Trait("Category", "Unit")]
public sealed class MetricsServerTests : IDisposable
{
    private readonly CertifiedNode _node = new();
    private readonly FakeTimeProvider _time = new();
    private readonly IPEndPoint _address = FreeAddress();
    private readonly CancellationTokenSource _stop = new(TimeSpan.FromMinutes(1));
    private readonly MetricsServer _sut;
    private bool _isEnabled;

    public MetricsServerTests() =>
        _sut = new MetricsServer(
            _address,
            () => Volatile.Read(ref _isEnabled),
            new ScrapeHandler(_node.Paths, new SimulatedReviews(), () => "", _time),
            _time,
            NullLogger.Instance
        );

    public void Dispose()
    {
        _sut.Dispose();
        _stop.Dispose();
        _node.Dispose();
    }

    [Fact]
    public async Task Run_AsEnabled_OpensAndClosesThePort()
    {
        var running = _sut.RunAsync(_stop.Token);
        Assert.False(await IsOpenAsync());

        foreach (var isEnabled in new[] { true, false, true })
        {
            Volatile.Write(ref _isEnabled, isEnabled);
            await UntilOpenAsync(isEnabled);
        }

        await _stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running);
        Assert.False(await IsOpenAsync());
    }

    [Fact]
    public async Task Run_SomebodyHasThePort_TakesItWhenItIsFree()
    {
        _isEnabled = true;
        using var other = new TcpListener(_address);
        other.Start();
        var running = _sut.RunAsync(_stop.Token);
        Assert.False(running.IsCompleted);

        other.Stop();

        await UntilOpenAsync(true);
        await _stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running);
    }

    /// <summary>All places and as many more, from one machine.</summary>
    [Fact]
    public async Task Run_ManyConnectAndSayNothing_PrometheusGetsMetricsAllTheSame()
    {
        using var sut = new MetricsServer(
            _address,
            () => true,
            new ScrapeHandler(_node.Paths, new SimulatedReviews(), () => "cpctl_agent_info 1\n", TimeProvider.System),
            TimeProvider.System,
            NullLogger.Instance
        );
        var running = sut.RunAsync(_stop.Token);
        await UntilOpenAsync(true);
        var silent = new List<TcpClient>();
        for (var i = 0; i < 2 * ConnectionLimiter.All; i++)
        {
            silent.Add(new TcpClient(new IPEndPoint(IPAddress.Parse("127.0.0.2"), 0)));
            await silent[i].ConnectAsync(_address, _stop.Token);
        }

        using var http = new HttpClient(
            new SocketsHttpHandler { SslOptions = TrustAnchors.FromPem(_node.Signers.Cluster.Bundle).ClientOptions() }
        );
        using var request = new HttpRequestMessage(HttpMethod.Get, $"https://{_address}/metrics");
        request.Headers.Host = TestSpecs.Node.Name;
        request.Headers.Authorization = new AuthenticationHeaderValue("Bearer", "good");
        using var answer = await http.SendAsync(request, _stop.Token);

        Assert.Equal("cpctl_agent_info 1\n", await answer.Content.ReadAsStringAsync(_stop.Token));
        silent.ForEach(client => client.Dispose());
        await _stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running);
    }

    private async Task UntilOpenAsync(bool isOpen)
    {
        while (await IsOpenAsync() != isOpen)
        {
            _stop.Token.ThrowIfCancellationRequested();
            _time.Advance(TimeSpan.FromSeconds(5));
        }
    }

    private async Task<bool> IsOpenAsync()
    {
        using var client = new TcpClient();
        try
        {
            await client.ConnectAsync(_address, TestContext.Current.CancellationToken);
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }

    private static IPEndPoint FreeAddress()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        return (IPEndPoint)listener.LocalEndpoint;
    }
}
