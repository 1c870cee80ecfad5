using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Cpctl.Agent.Endpoint;
using Cpctl.KubeClient.Runtime;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using static Cpctl.Agent.Tests.LoopbackSockets;

namespace Cpctl.Agent.Tests.Endpoint;

/// <summary>Tests the node's local API proxy with real sockets.</summary>
[Trait("Category", "Unit")]
public sealed class LocalEndpointTests : IDisposable
{
    private static readonly byte[] Word = [7];

    private readonly FakeTimeProvider _time = new();
    private readonly Socket _first = Listen();
    private readonly Socket _second = Listen();
    private readonly ConcurrentDictionary<Uri, bool> _unready = [];
    private readonly List<IDisposable> _owned = [];

    [Theory]
    [InlineData("127.0.0.1")]
    [InlineData("::1")]
    public async Task Connect_AnyLoopbackAddress_PassesBytesBothWaysUntilBothEnd(string address)
    {
        if (address == "::1" && !HasLoopback(IPAddress.IPv6Loopback))
            address = "127.0.0.1";
        var endpoint = Start();
        var client = await ConnectAsync(endpoint, IPAddress.Parse(address));
        var server = Own(new NetworkStream(await _first.AcceptAsync(Cancellation), ownsSocket: true));
        var text = new byte[100_000];
        Random.Shared.NextBytes(text);

        var sending = client.WriteAsync(text, Cancellation);
        Assert.Equal(text, await ReadAsync(server, text.Length));
        await sending;

        // One side has said everything and still hears the other.
        client.Socket.Shutdown(SocketShutdown.Send);
        Assert.Equal(0, await server.ReadAsync(new byte[1], Cancellation));
        await server.WriteAsync(text.AsMemory(0, 10), Cancellation);
        Assert.Equal(text[..10], await ReadAsync(client, 10));
        await server.DisposeAsync();
        Assert.Equal(0, await client.ReadAsync(new byte[1], Cancellation));
    }

    [Fact]
    public async Task Connection_TheClientHasFinishedSendingBeforeItStarts_PassesTheAnswer()
    {
        var client = Own(new NetworkStream(await OpenAsync(_first), ownsSocket: true));
        client.Socket.Shutdown(SocketShutdown.Send);
        var connection = Own(new ProxiedApiConnection(await _first.AcceptAsync(Cancellation), await OpenAsync(_second), UrlOf(_second)));
        var server = Own(new NetworkStream(await _second.AcceptAsync(Cancellation), ownsSocket: true));

        _ = connection.RunAsync(Cancellation);

        Assert.Equal(0, await ReadToEndAsync(server));
        await PassAsync(server, client);

        static Task<Socket> OpenAsync(Socket listener) => UpstreamSocket.ConnectAsync("127.0.0.1", UrlOf(listener).Port, Cancellation);
    }

    [Fact]
    public async Task Connect_TheFirstServerIsDown_LeadsToTheNextAndLeavesItOut()
    {
        var endpoint = Start();
        _first.Dispose();

        await ConnectAsync(endpoint);
        Own(await _second.AcceptAsync(Cancellation));

        Assert.Equal([false, true], endpoint.Servers.Select(known => known.IsInRotation));
    }

    /// <summary>spec.controlPlaneEndpoint is a name in most clusters.</summary>
    [Fact]
    public async Task Connect_TheServerIsAName_LeadsToItsAddress()
    {
        var port = ((IPEndPoint)_first.LocalEndPoint!).Port;
        var endpoint = Own(
            new LocalApiProxy(0, () => [new Uri($"https://localhost:{port}")], (_, _) => Task.FromResult(true), _time, NullLogger.Instance)
        );
        endpoint.Open();

        await ConnectAsync(endpoint);

        Own(await _first.AcceptAsync(Cancellation));
    }

    [Fact]
    public async Task Connect_NobodyIsThere_EndsAndWorksAsSoonAsSomebodyIs()
    {
        var port = ((IPEndPoint)_first.LocalEndPoint!).Port;
        var endpoint = Start();
        _first.Dispose();
        _second.Dispose();
        Assert.Equal(0, await ReadToEndAsync(await ConnectAsync(endpoint)));

        using var back = Listen(port);
        await ConnectAsync(endpoint);

        Own(await back.AcceptAsync(Cancellation));
    }

    [Fact]
    public async Task Look_AServerIsNotReady_KeepsItsConnectionsForAMomentAndThenEndsThem()
    {
        var endpoint = Start();
        var client = await ConnectAsync(endpoint);
        var server = Own(new NetworkStream(await _first.AcceptAsync(Cancellation), ownsSocket: true));

        _unready[UrlOf(_first)] = true;
        await endpoint.ProbeAsync(Cancellation);
        await ConnectAsync(endpoint);
        Own(await _second.AcceptAsync(Cancellation));
        await PassAsync(server, client);

        _time.Advance(ApiServerHealth.LostAfter);
        await endpoint.ProbeAsync(Cancellation);

        Assert.Equal(0, await ReadToEndAsync(client));
    }

    [Fact]
    public async Task Look_AllServersAreUnready_KeepsConnectionsAndMakesNewOnes()
    {
        var endpoint = Start();
        var client = await ConnectAsync(endpoint);
        var server = Own(new NetworkStream(await _first.AcceptAsync(Cancellation), ownsSocket: true));
        await PassAsync(server, client);
        _unready[UrlOf(_first)] = _unready[UrlOf(_second)] = true;

        await endpoint.ProbeAsync(Cancellation);
        _time.Advance(ApiServerHealth.LostAfter);
        await endpoint.ProbeAsync(Cancellation);

        await PassAsync(server, client);
        await ConnectAsync(endpoint);
        Own(await _first.AcceptAsync(Cancellation));
    }

    [Fact]
    public async Task Dispose_AnotherAgentHasThePortToo_LeavesNoGap()
    {
        var leaving = Start();
        var successor = Start(leaving.Port!.Value);
        Assert.Equal(leaving.Port, successor.Port);

        leaving.Dispose();

        for (var i = 0; i < 20; i++)
        {
            await ConnectAsync(successor);
            Own(await _first.AcceptAsync(Cancellation));
        }
    }

    [Fact]
    public async Task Open_AnotherProgramHasThePort_WaitsUntilItIsFree()
    {
        var other = Listen();
        var endpoint = Start(((IPEndPoint)other.LocalEndPoint!).Port);
        Assert.False(endpoint.IsOpen);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Cancellation);
        var failures = FailureTracker.Current = new FailureTracker(_time);
        var running = endpoint.RunAsync(stop.Token);
        await _time.AdvanceUntilAsync(
            () => failures.Lasting.Any(failure => failure.Error.Contains("can't be opened", StringComparison.Ordinal)),
            LocalApiProxy.BetweenRounds
        );

        other.Dispose();
        await _time.AdvanceUntilAsync(() => endpoint.IsOpen, LocalApiProxy.BetweenRounds);

        await ConnectAsync(endpoint);
        Own(await _first.AcceptAsync(Cancellation));
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running);
    }

    public void Dispose()
    {
        foreach (var owned in _owned)
            owned.Dispose();
        _first.Dispose();
        _second.Dispose();
    }

    private LocalApiProxy Start(int port = 0)
    {
        Uri[] servers = [UrlOf(_first), UrlOf(_second)];
        var endpoint = Own(
            new LocalApiProxy(
                port,
                () => servers,
                (server, _) => Task.FromResult(!_unready.ContainsKey(server)),
                _time,
                NullLogger.Instance
            )
        );
        endpoint.Open();
        return endpoint;
    }

    private async Task<NetworkStream> ConnectAsync(LocalApiProxy endpoint, IPAddress? address = null)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        await socket.ConnectAsync(address ?? IPAddress.Loopback, endpoint.Port!.Value, Cancellation);
        return Own(new NetworkStream(socket, ownsSocket: true));
    }

    /// <summary>Sends data through a connection to prove that it is established, so that advancing the clock cannot time it out.</summary>
    private static async Task PassAsync(NetworkStream from, NetworkStream to)
    {
        await from.WriteAsync(Word, Cancellation);
        Assert.Equal(Word, await ReadAsync(to, Word.Length));
    }

    private static bool HasLoopback(IPAddress address)
    {
        try
        {
            using var socket = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
            socket.Bind(new IPEndPoint(address, 0));
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }

    private T Own<T>(T owned)
        where T : IDisposable
    {
        _owned.Add(owned);
        return owned;
    }
}
