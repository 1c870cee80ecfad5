using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using Cpctl.Etcd.Client;

namespace Cpctl.Etcd.Tests.Client;

[Trait("Category", "Unit")]
public sealed class EtcdOnDemandConnectorTests
{
    private static readonly TimeSpan LostAfter = TimeSpan.FromSeconds(3);

    /// <summary>The timeout for a dead connection to fail. Without TCP timeouts, a read would wait for 15 minutes or for ever.</summary>
    private static readonly TimeSpan WaitLimit = TimeSpan.FromMinutes(1);

    [Fact]
    public async Task Connect_MachineGoesSilent_ItsConnectionsEndAndThatOfASlowMemberLasts()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var connector = new EtcdOnDemandConnector(WaitLimit, LostAfter);
        var endpoint = new DnsEndPoint("127.0.0.1", ((IPEndPoint)listener.LocalEndpoint).Port);
        await using var toSlow = await connector.ConnectAsync(endpoint, Cancellation);
        using var slow = await listener.AcceptSocketAsync(Cancellation);
        await using var waiting = await connector.ConnectAsync(endpoint, Cancellation);
        using var lost = await listener.AcceptSocketAsync(Cancellation);
        await using var asking = await connector.ConnectAsync(endpoint, Cancellation);
        using var alsoLost = await listener.AcceptSocketAsync(Cancellation);

        DropAllPackets(lost);
        DropAllPackets(alsoLost);
        await asking.WriteAsync("?"u8.ToArray(), Cancellation);

        await Assert.ThrowsAsync<IOException>(() => ReadAsync(waiting));
        await Assert.ThrowsAsync<IOException>(() => ReadAsync(asking));
        await slow.SendAsync("!"u8.ToArray(), Cancellation);
        Assert.Equal(1, await ReadAsync(toSlow));
    }

    private static Task<int> ReadAsync(Stream stream) =>
        stream.ReadAsync(new byte[1], Cancellation).AsTask().WaitAsync(WaitLimit, TimeProvider.System, Cancellation);

    /// <summary>SO_ATTACH_FILTER of socket(7) with the instruction "keep 0 bytes": TCP sees and acknowledges nothing.</summary>
    private static void DropAllPackets(Socket socket)
    {
        const int socketLevel = 1;
        const int attachFilter = 26;
        const long returnZero = 0x06;
        var instructions = GC.AllocateArray<long>(1, pinned: true);
        instructions[0] = returnZero;
        long[] program = [instructions.Length, Marshal.UnsafeAddrOfPinnedArrayElement(instructions, 0)];
        socket.SetRawSocketOption(socketLevel, attachFilter, MemoryMarshal.AsBytes(program.AsSpan()));
        GC.KeepAlive(instructions);
    }
}
