using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;

namespace Cpctl.Updates.Verification;

/// <summary>
/// <c>cpctl verify-pod</c>: what runs in the pods of a verification. Another version of cpctl may call it, so its two subcommands must stay
/// compatible. <c>serve RUN</c> answers on <see cref="Port"/> and logs that it does; <c>probe RUN SECONDS TARGET…</c> tries each target
/// until it answers and writes one <see cref="ProbeResult"/> a line.
/// </summary>
public static class TestPodProgram
{
    internal const int Port = 8080;

    /// <summary>A separate port for <see cref="Filler"/>, as older probes accept only the run's name on <see cref="Port"/>.</summary>
    private const int FillerPort = 8081;

    private const int Usage = 2;

    /// <summary>The payload that tests the MTU. It fills three jumbo frames, but fits a socket's buffer, so sending never blocks.</summary>
    internal static readonly string Filler = new('x', 27_000);

    internal static readonly TimeSpan Again = TimeSpan.FromMilliseconds(100);

    /// <summary>
    /// The timeout of one connection attempt. It is short because the kernel routes a connection at its first packet, so an attempt that
    /// began before a new Service's rules existed never gets an answer.
    /// </summary>
    private static readonly TimeSpan OneTry = TimeSpan.FromSeconds(1);

    /// <summary>The timeout of the first attempts, during which a new Service usually gets its rules.</summary>
    private static readonly TimeSpan EarlyTry = TimeSpan.FromMilliseconds(200);

    /// <summary>The longest that the first attempts last. Each needs several round trips, so between distant nodes none succeeds.</summary>
    private static readonly TimeSpan EarlyLimit = TimeSpan.FromSeconds(3);

    /// <param name="arguments">What follows "verify-pod".</param>
    /// <param name="output">Standard output: the pod's log, or what exec returns.</param>
    /// <returns>The exit code: 0 if every target was probed, whatever the results.</returns>
    public static async Task<int> RunAsync(IReadOnlyList<string> arguments, TextWriter output, TimeProvider time)
    {
        switch (arguments)
        {
            case ["serve", var run]:
                await ServeUntilSignalAsync(run, output);
                return 0;
            case ["probe", var run, var seconds, ..]
                when int.TryParse(seconds, NumberStyles.None, CultureInfo.InvariantCulture, out var limit):
                var targets = arguments.Skip(3).Select(ProbeTarget.Parse);
                var results = await Task.WhenAll(targets.Select(target => ProbeAsync(target, run, TimeSpan.FromSeconds(limit), time)));
                foreach (var result in results)
                    await output.WriteLineAsync(JsonSerializer.Serialize(result, VerificationJson.Default.ProbeResult));

                return 0;
            default:
                await output.WriteLineAsync("usage: verify-pod serve RUN | verify-pod probe RUN SECONDS TARGET...");
                return Usage;
        }
    }

    /// <summary>
    /// Serves until SIGTERM or SIGINT. Handlers are needed because the kernel drops unhandled signals for a container's PID 1.
    /// </summary>
    private static async Task ServeUntilSignalAsync(string run, TextWriter log)
    {
        using var stop = new CancellationTokenSource();
        using var terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, Stop);
        using var interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, Stop);
        try
        {
            var filling = ServeAsync(Filler, TextWriter.Null, TcpListener.Create(FillerPort), stop.Token);
            await await Task.WhenAny(filling, ServeAsync(run, log, TcpListener.Create(Port), stop.Token));
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // Exit normally, because SIGTERM or SIGINT is how the test pod is stopped.
        }

        void Stop(PosixSignalContext signal)
        {
            signal.Cancel = true;
            stop.Cancel();
        }
    }

    /// <summary>The line that a pod logs once it is listening.</summary>
    internal static string ReadyLine(string run) => $"{run} answers";

    /// <summary>
    /// Answers every TCP connection with the verification run's name, so that a probe can tell that it reached a test pod.
    /// </summary>
    internal static async Task ServeAsync(string run, TextWriter log, TcpListener listener, CancellationToken cancellationToken)
    {
        using (listener)
        {
            listener.Start();
            await log.WriteLineAsync(ReadyLine(run), CancellationToken.None);
            await log.FlushAsync(cancellationToken);
            while (true)
            {
                using var client = await listener.AcceptSocketAsync(cancellationToken);
                try
                {
                    await client.SendAsync(Encoding.ASCII.GetBytes(run), cancellationToken);
                    client.Shutdown(SocketShutdown.Send);
                }
                catch (SocketException)
                {
                    // Ignore the error: the client closed the connection without waiting for the answer.
                }
            }
        }
    }

    internal static async Task<ProbeResult> ProbeAsync(ProbeTarget target, string run, TimeSpan limit, TimeProvider time)
    {
        var started = time.GetTimestamp();
        using var timer = new CancellationTokenSource(limit, time);
        string? problem = null;
        while (true)
        {
            var oneTry = TimeoutOfTry(time.GetElapsedTime(started), limit);
            using var timeout = new CancellationTokenSource(target.Kind == ProbeKind.Resolve ? limit : oneTry, time);
            using var attempt = CancellationTokenSource.CreateLinkedTokenSource(timer.Token, timeout.Token);
            try
            {
                var addresses = await TryAsync(target, run, attempt.Token);
                return new ProbeResult(target.ToString(), time.GetElapsedTime(started).TotalMilliseconds, null, addresses);
            }
            catch (Exception e) when (e is SocketException or IOException)
            {
                problem = e.Message;
            }
            catch (OperationCanceledException)
            {
                // If the overall limit cut this attempt short, keep the previous attempt's error, which says more.
                problem = timer.IsCancellationRequested ? problem : null;
            }

            // Retry until the timeout, because a new Service's rules and a pod that has just started need a moment.
            if (timer.IsCancellationRequested || time.GetElapsedTime(started) + Again > limit)
                break;

            await Task.Delay(Again, time, CancellationToken.None);
        }

        problem ??= $"no answer within {limit.TotalSeconds} s";
        return new ProbeResult(target.ToString(), time.GetElapsedTime(started).TotalMilliseconds, problem);
    }

    internal static TimeSpan TimeoutOfTry(TimeSpan elapsed, TimeSpan limit) =>
        elapsed < EarlyLimit && elapsed < limit / 10 ? EarlyTry : OneTry;

    /// <returns>The addresses of a name; null for the other kinds.</returns>
    private static async Task<IReadOnlyList<string>?> TryAsync(ProbeTarget target, string run, CancellationToken cancellationToken)
    {
        if (target.Kind == ProbeKind.Resolve)
        {
            // WaitAsync enforces the timeout, because the C library's resolver can't be cancelled.
            var addresses = await Dns.GetHostAddressesAsync(target.Name, cancellationToken).WaitAsync(cancellationToken);
            return [.. addresses.Select(address => address.ToString())];
        }

        var endpoint = IPEndPoint.Parse(target.Name);
        using var socket = new Socket(endpoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        await socket.ConnectAsync(endpoint, cancellationToken);
        if (target.Kind == ProbeKind.Answer && await ReadAsync(socket, run.Length, cancellationToken) != run)
            throw new IOException("something else answers");
        if (target.Kind == ProbeKind.Answer && endpoint.Port == Port)
            await ReceiveFullPacketsAsync(new IPEndPoint(endpoint.Address, FillerPort), cancellationToken);

        return null;
    }

    internal static async Task ReceiveFullPacketsAsync(IPEndPoint endpoint, CancellationToken cancellationToken)
    {
        using var socket = new Socket(endpoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            await socket.ConnectAsync(endpoint, cancellationToken);
            await ReadAsync(socket, Filler.Length, cancellationToken);
        }
        catch (SocketException e) when (e.SocketErrorCode == SocketError.ConnectionRefused)
        {
            // Skip the MTU test: the peer pod runs an older cpctl image, which does not listen on this port.
        }
        catch (OperationCanceledException e)
        {
            throw new IOException("small packets arrive, but full ones don't: the path's MTU may be smaller than the pods'", e);
        }
    }

    private static async Task<string> ReadAsync(Socket socket, int length, CancellationToken cancellationToken)
    {
        var buffer = new byte[length + 1];
        var read = 0;
        while (read < buffer.Length && await socket.ReceiveAsync(buffer.AsMemory(read), cancellationToken) is > 0 and var count)
            read += count;

        return Encoding.ASCII.GetString(buffer, 0, read);
    }
}

/// <summary>
/// The result of probing one target. The cpctl in the test pod writes it, and any other version may read it, so only add fields.
/// </summary>
/// <param name="Target">The target as given on the command line.</param>
/// <param name="Milliseconds">The time until the target answered or the probe gave up.</param>
/// <param name="Problem">Why the probe failed; null if it succeeded.</param>
/// <param name="Addresses">What a name resolves to.</param>
internal sealed record ProbeResult(string Target, double Milliseconds, string? Problem, IReadOnlyList<string>? Addresses = null);
