using System.ComponentModel;
using System.Net;
using System.Net.Sockets;

namespace Cpctl.Etcd.Launch;

/// <summary>Waits for the previous etcd process to release its ports and its database.</summary>
internal sealed class PreviousEtcdWaiter(TimeProvider time, TextWriter log)
{
    private const int Eacces = 13;

    /// <summary>
    /// The interval between checks whether the previous etcd has stopped. It is short because the node has no etcd meanwhile. One check
    /// costs 30 µs.
    /// </summary>
    private static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(10);

    private static readonly TimeSpan LogEvery = TimeSpan.FromSeconds(10);

    /// <returns>Null when everything is free; otherwise a description of what was still held at the timeout.</returns>
    internal async Task<string?> WaitAsync(IReadOnlyList<int> ports, string database, TimeSpan timeout)
    {
        var start = time.GetTimestamp();
        var nextLog = TimeSpan.Zero;
        while (Held(ports, database) is { } held)
        {
            var waited = time.GetElapsedTime(start);
            if (waited >= timeout)
                return held;

            if (waited >= nextLog)
            {
                log.WriteLine(
                    $"cpctl etcd-launch: waiting for the present etcd to stop: "
                        + $"{held} ({waited.TotalSeconds:0} s of {timeout.TotalSeconds:0} s)"
                );
                nextLog = waited + LogEvery;
            }

            await Task.Delay(Poll, time);
        }

        return null;
    }

    private static string? Held(IReadOnlyList<int> ports, string database)
    {
        foreach (var port in ports)
        {
            if (IsTaken(port))
                return $"port {port} is in use";
        }

        try
        {
            return LaunchLibC.IsLocked(database) ? $"{database} is locked" : null;
        }
        catch (IOException e) when (e.InnerException is Win32Exception { NativeErrorCode: Eacces })
        {
            // Keep waiting: when cpctl adopts a cluster whose etcd runs as another user, it chowns the data only after that etcd stops.
            return $"{database} can't be opened: its directories and files must belong to root";
        }
    }

    /// <summary>
    /// Tests the port by binding to all addresses, which fails while any process listens on it. Sockets in TIME_WAIT block neither this
    /// test nor etcd.
    /// </summary>
    private static bool IsTaken(int port)
    {
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            socket.Bind(new IPEndPoint(IPAddress.Any, port));
            return false;
        }
        catch (SocketException e) when (e.SocketErrorCode == SocketError.AddressAlreadyInUse)
        {
            return true;
        }
    }
}
