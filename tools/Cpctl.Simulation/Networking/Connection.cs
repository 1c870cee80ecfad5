using System.Net.Sockets;
using Cpctl.Simulation.Kernel;
using Grpc.Core;

namespace Cpctl.Simulation.Networking;

/// <summary>An established connection. Its methods throw <see cref="IOException"/> when it breaks.</summary>
/// <param name="keepAlive">How long the other machine may be silent before the client gives the connection up.</param>
internal sealed class Connection(Route route, Caller caller, TimeSpan keepAlive)
{
    /// <summary>How often a client that waits for the server looks whether the network has gone silent.</summary>
    private static readonly TimeSpan Ping = TimeSpan.FromSeconds(3);

    private readonly TimeSpan _opened = route.From.World.Clock.Elapsed;
    private TimeSpan _used = route.From.World.Clock.Elapsed;
    private TimeSpan? _silentSince;
    private SocketError _failure;

    public Route Route => route;

    public Caller Caller => caller;

    private World World => route.From.World;

    /// <summary>Whether a pool would send the next request here. A client can't see that a silent server is gone.</summary>
    public bool IsReusable(SocketsHttpHandler pool) =>
        _failure == SocketError.Success
        && (route.IsListening || (route.IsSilent && route.Proxy?.IsAlive != false))
        && IsWithin(_opened, pool.PooledConnectionLifetime)
        && IsWithin(_used, pool.PooledConnectionIdleTimeout);

    /// <summary>Sends a request and returns its answer. Once it has arrived, it goes on whatever becomes of the client.</summary>
    public async Task<T> ExchangeAsync<T>(bool isWrite, Func<Task<T>> handle, CancellationToken cancellationToken)
    {
        if (isWrite && !caller.Process.MayWrite())
            throw Broken(SocketError.ConnectionAborted);

        await TravelAsync(cancellationToken);
        var answer = Serve(handle);
        var faults = route.From.Part<NetworkFaults>();
        if (isWrite && faults.LostAnswers > 0 && route.Port > SimulatedNetwork.AgentSocketPort)
        {
            // The client either sees a reset, or waits until its own limit.
            faults.LostAnswers--;
            await World.DelayAsync(World.Random.Next(2) == 0 ? 0.05 : 60, cancellationToken);
            throw Broken(SocketError.ConnectionReset);
        }

        return await ReceiveAsync(answer, cancellationToken);
    }

    /// <summary>Runs a server's code with the seams of the server's process, or with none, but never with the client's.</summary>
    public Task<T> Serve<T>(Func<Task<T>> handle)
    {
        Task<T>? answer = null;
        ExecutionContext.Run(route.Listener.Process.Seams ?? World.Clock.EmptyContext, _ => answer = RunAsync(), null);
        return answer!;

        // An exception must end up in the task, even if the server throws before it waits.
        async Task<T> RunAsync() => await handle();
    }

    /// <summary>Waits for what the server produces, and carries it to the client.</summary>
    public async Task<T> ReceiveAsync<T>(Task<T> answer, CancellationToken cancellationToken)
    {
        var server = route.Listener.Process;
        Task ended = answer.IsCompleted ? answer : Task.WhenAny(answer, server.Ended, (route.Proxy ?? server).Ended);
        while (!ended.IsCompleted)
        {
            await ended.WaitAsync(Ping, World.Clock, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cancellationToken.ThrowIfCancellationRequested();
            _ = Passes();
        }

        await TravelAsync(cancellationToken);
        try
        {
            return await answer;
        }
        catch (Exception e) when (e is not RpcException)
        {
            if (e is not (OperationCanceledException or IOException or HttpRequestException))
                World.Violate("a server threw", $"{server}: {e}");
            throw Broken(SocketError.ConnectionReset);
        }
    }

    /// <summary>Carries data one way. Across a cut it is sent again until the cut heals.</summary>
    public async Task TravelAsync(CancellationToken cancellationToken)
    {
        await Task.Delay(Route.Latency(route.From, route.To), World.Clock, cancellationToken);
        while (!Passes())
            await World.DelayAsync(1, cancellationToken);
    }

    /// <summary>Whether data passes now.</summary>
    public bool Passes()
    {
        _used = World.Clock.Elapsed;
        _silentSince = route.IsSilent ? _silentSince ?? _used : null;
        if (!caller.Process.IsAlive || route.Proxy?.IsAlive == false || (_silentSince is null && !route.IsAlive))
            _failure = SocketError.ConnectionReset;
        else if (_used - _silentSince >= keepAlive)
            _failure = SocketError.TimedOut;
        return _failure == SocketError.Success ? _silentSince is null : throw Broken(_failure);
    }

    private static IOException Broken(SocketError error)
    {
        var cause = new SocketException((int)error);
        return new($"Unable to read data from the transport connection: {cause.Message}.", cause);
    }

    private bool IsWithin(TimeSpan since, TimeSpan limit) => limit == Timeout.InfiniteTimeSpan || World.Clock.Elapsed - since < limit;
}
