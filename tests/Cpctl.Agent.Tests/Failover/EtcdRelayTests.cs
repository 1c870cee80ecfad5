using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using Cpctl.Agent.Failover;
using Cpctl.Etcd.Client;
using Cpctl.TestSupport;
using Microsoft.Extensions.Time.Testing;
using static Cpctl.Agent.Tests.LoopbackSockets;

namespace Cpctl.Agent.Tests.Failover;

/// <summary>The relay between an API server and a member that stands in, with real sockets and real certificates.</summary>
[Trait("Category", "Unit")]
public sealed class EtcdRelayTests : IDisposable
{
    private static readonly byte[] Settings = Frame(4, 0, 0);
    private static readonly byte[] Answer = Frame(0, 0, 40);
    private static readonly byte[] HeadersToBeContinued = Frame(1, 0, 20);
    private static readonly byte[] EndOfHeaders = Frame(9, 4, 10);

    private readonly CertifiedNode _node = new();
    private readonly FakeTimeProvider _time = new();
    private readonly Socket _member = Listen();
    private readonly EtcdRelay _relay;

    /// <summary>Both ends of each connection. The garbage collector would close one that a test no longer reads or writes.</summary>
    private readonly List<Stream> _streams = [];

    public EtcdRelayTests() => _relay = EtcdRelay.Start([UrlOf(_member)], new EtcdRelayTls(_node.Member, _node.Agent), _time);

    [Theory]
    [InlineData(0)]
    [InlineData(40)]
    [InlineData(100_000)]
    public async Task Relay_FramesOfAnySize_PassUnchanged(int payload)
    {
        var (client, member) = await ConnectAsync(_relay, _member);
        await client.WriteAsync("PRI * HTTP/2.0"u8.ToArray(), Cancellation);
        Assert.Equal("PRI * HTTP/2.0", System.Text.Encoding.ASCII.GetString(await ReadAsync(member, 14)));

        var frame = Frame(0, 0, payload);
        await member.WriteAsync(Settings, Cancellation);
        await member.WriteAsync(frame, Cancellation);

        byte[] all = [.. Settings, .. frame];
        Assert.Equal(all, await ReadAsync(client, all.Length));
    }

    [Fact]
    public async Task Relay_OneSideEnds_BothDo()
    {
        var (client, member) = await ConnectAsync(_relay, _member);
        await member.DisposeAsync();
        Assert.Equal(0, await client.ReadAsync(new byte[1], Cancellation));
    }

    [Fact]
    public async Task Relay_TheFirstMemberIsDown_TheNextOneStandsIn()
    {
        using var gone = Listen();
        var down = UrlOf(gone);
        gone.Dispose();
        using var relay = EtcdRelay.Start([down, UrlOf(_member)], new EtcdRelayTls(_node.Member, _node.Agent), _time);

        var (client, member) = await ConnectAsync(relay, _member);

        await member.WriteAsync(Settings, Cancellation);
        Assert.Equal(Settings, await ReadAsync(client, Settings.Length));
    }

    [Fact]
    public async Task Relay_AClientThatEtcdDoesNotKnow_IsRefused()
    {
        var accepting = AcceptAsync(_member);
        await Assert.ThrowsAnyAsync<IOException>(async () =>
        {
            var stranger = await ConnectAsync(_relay, _node.Stranger);
            await stranger.ReadExactlyAsync(new byte[1], Cancellation);
        });
        Assert.Equal(0, await (await accepting).ReadAsync(new byte[1], Cancellation));
    }

    [Fact]
    public async Task ComeHome_AConnection_IsToldToGoElsewhereAndWhatIsUnderWayEnds()
    {
        var (client, member) = await ConnectAsync(_relay, _member);
        await member.WriteAsync(Settings, Cancellation);
        await ReadAsync(client, Settings.Length);

        var returning = _relay.DrainAsync();

        Assert.Equal(Http2FrameHeader.GoAway.ToArray(), await ReadAsync(client, Http2FrameHeader.GoAway.Length));
        await member.WriteAsync(Answer, Cancellation);
        Assert.Equal(Answer, await ReadAsync(client, Answer.Length));
        await Assert.ThrowsAnyAsync<SocketException>(() => ConnectAsync(_relay, _node.ApiServer));
        await _time.AdvanceUntilAsync(() => returning.IsCompleted, EtcdRelay.Drain);

        Assert.Equal(0, await ReadToEndAsync(client));
    }

    [Fact]
    public async Task ComeHome_BeforeTheMembersSettings_WaitsForThem()
    {
        var (client, member) = await ConnectAsync(_relay, _member);
        _ = _relay.DrainAsync();
        await member.WriteAsync(Settings, Cancellation);

        byte[] all = [.. Settings, .. Http2FrameHeader.GoAway.ToArray()];
        Assert.Equal(all, await ReadAsync(client, all.Length));
    }

    [Fact]
    public async Task ComeHome_WithinABlockOfHeaders_WaitsForItsEnd()
    {
        var (client, member) = await ConnectAsync(_relay, _member);
        await member.WriteAsync(Settings, Cancellation);
        await member.WriteAsync(HeadersToBeContinued, Cancellation);
        await ReadAsync(client, Settings.Length + HeadersToBeContinued.Length);

        _ = _relay.DrainAsync();
        await member.WriteAsync(EndOfHeaders, Cancellation);

        byte[] all = [.. EndOfHeaders, .. Http2FrameHeader.GoAway.ToArray()];
        Assert.Equal(all, await ReadAsync(client, all.Length));
    }

    public void Dispose()
    {
        _relay.Dispose();
        _streams.ForEach(stream => stream.Dispose());
        _member.Dispose();
        _node.Dispose();
    }

    private static byte[] Frame(byte type, byte flags, int payload) =>
        [
            (byte)(payload >> 16),
            (byte)(payload >> 8),
            (byte)payload,
            type,
            flags,
            0,
            0,
            0,
            1,
            .. Enumerable.Range(0, payload).Select(number => (byte)number),
        ];

    private async Task<(Stream Client, Stream Member)> ConnectAsync(EtcdRelay relay, Socket member)
    {
        var accepting = AcceptAsync(member);
        var ends = (Client: await ConnectAsync(relay, _node.ApiServer), Member: await accepting);
        _streams.AddRange([ends.Client, ends.Member]);
        return ends;
    }

    private async Task<Stream> AcceptAsync(Socket member)
    {
        var stream = new SslStream(new NetworkStream(await member.AcceptAsync(Cancellation), ownsSocket: true));
        var options = _node.Member.ToServerOptions();
        options.ApplicationProtocols = [SslApplicationProtocol.Http2];
        await stream.AuthenticateAsServerAsync(options, Cancellation);
        return stream;
    }

    private static async Task<Stream> ConnectAsync(EtcdRelay relay, EtcdCredentials credentials)
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        await socket.ConnectAsync(IPAddress.Loopback, relay.Port, Cancellation);
        var stream = new SslStream(new NetworkStream(socket, ownsSocket: true));
        var options = credentials.ToClientOptions();
        options.TargetHost = "127.0.0.1";
        options.ApplicationProtocols = [SslApplicationProtocol.Http2];
        await stream.AuthenticateAsClientAsync(options, Cancellation);
        return stream;
    }
}
