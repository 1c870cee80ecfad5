using System.Net;
using System.Net.Sockets;
using Cpctl.Agent.Endpoint;
using Cpctl.Api.Contract.Resources;
using Cpctl.Cluster.KubernetesService;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Cpctl.Agent.Tests.Endpoint;

[Trait("Category", "Unit")]
public sealed class ApiServerDiscoveryTests
{
    private static readonly Uri Lost = new("https://10.0.0.1:6443");
    private static readonly Uri Announced = new("https://127.0.0.1:6443");

    private readonly FakeTimeProvider _time = new();
    private readonly int _port;
    private readonly ApiServerDiscovery _discovery;

    public ApiServerDiscoveryTests()
    {
        using (var free = new UdpClient(0))
            _port = ((IPEndPoint)free.Client.LocalEndPoint!).Port;
        _discovery = new ApiServerDiscovery(_port, (server, _) => Task.FromResult(server == Announced), _time, NullLogger.Instance);
    }

    [Fact]
    public async Task Listen_AStrangerAndThenTheOperatorAnnounce_KeepsTheOperatorsServerUntilItIsListed()
    {
        var listening = _discovery.ListenAsync(Cancellation);
        using var stranger = new UdpClient(new IPEndPoint(IPAddress.Parse("127.0.0.2"), 0));
        await stranger.SendAsync(new byte[100], new IPEndPoint(IPAddress.Loopback, _port), Cancellation);

        await new ApiAddressAnnouncer(() => [Worker(""), Worker("127.0.0.1")], _port, _time).AnnounceAsync(Cancellation);
        await listening.WaitAsync(TimeSpan.FromMinutes(1), Cancellation);

        Assert.Equal([Lost, Announced], _discovery.AddTo([Lost]));
        Assert.Equal([Announced], _discovery.AddTo([Announced]));
        Assert.Equal([Lost], _discovery.AddTo([Lost]));
    }

    [Fact]
    public async Task Listen_NobodyAnnounces_EndsAndFindsNothing()
    {
        var listening = _discovery.ListenAsync(Cancellation);

        _time.Advance(TimeSpan.FromMinutes(1));
        await listening.WaitAsync(TimeSpan.FromMinutes(1), Cancellation);

        Assert.Equal([Lost], _discovery.AddTo([Lost]));
    }

    [Theory]
    [InlineData(30, false, false)]
    [InlineData(100, false, true)]
    [InlineData(100, true, false)]
    public void IsLost_OnlyAWorkerThatReportedAndStopped(int silentSeconds, bool isFromBackup, bool expected) =>
        Assert.Equal(expected, ApiAddressAnnouncer.IsLost(Worker("10.0.0.5", silentSeconds, isFromBackup), _time.GetUtcNow()));

    private ControlPlaneNode Worker(string ip, int silentSeconds = 3600, bool isFromBackup = false) =>
        new()
        {
            Spec = new ControlPlaneNodeSpec { Role = NodeRoles.Worker, Ip = ip },
            Status = new ControlPlaneNodeStatus
            {
                LastHeartbeat = _time.GetUtcNow().AddSeconds(-silentSeconds),
                Endpoints = isFromBackup ? [] : [new ApiReachabilityStatus { Endpoint = Lost.Authority }],
            },
        };
}
