using System.IO.Pipelines;
using System.Threading.Channels;
using Cpctl.Api.Contract;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Resilience;
using Cpctl.NodeLocal.Jobs;

namespace Cpctl.Workstation.Runner;

/// <summary>
/// Runs one command on a node, through the first transport that works. When the connection breaks, it attaches to the same node again,
/// through that transport or a later one.
/// </summary>
public sealed class RemoteCommandRunner(
    RemoteCommand command,
    IReadOnlyList<INodeTransport> transports,
    CommandStdStreams streams,
    TimeProvider time
)
{
    /// <summary>
    /// How many bytes of output may be buffered for a slow reader, such as a pager. Without the buffer, the transport would stop reading
    /// and miss the answers to its keep-alive pings.
    /// </summary>
    private const int Backlog = 64 << 20;

    /// <summary>How long the workstation tries to reconnect to a running command, which may be restarting the API.</summary>
    private static readonly TimeSpan ReconnectLimit = TimeSpan.FromMinutes(30);

    /// <summary>How long the command may take to stop after Ctrl+C. The workstation's cpctl exits after ten seconds.</summary>
    private static readonly TimeSpan StopLimit = TimeSpan.FromSeconds(8);

    /// <summary>How long the workstation waits for the command's files on the node, or its relay pod, to be removed.</summary>
    private static readonly TimeSpan CleanUpLimit = TimeSpan.FromSeconds(5);

    private readonly string _id = command.NewId();
    private string _node = "";
    private INodeTransport? _attached;

    /// <param name="cancellationToken">Ctrl+C, which is passed on to the command.</param>
    /// <returns>The command's exit code.</returns>
    /// <exception cref="CpctlException">The command can't be started, or its end is not known.</exception>
    public async Task<int> RunAsync(CancellationToken cancellationToken)
    {
        using var files = new TransferredFiles(command);
        await files.FindAsync(streams.OpenInput, cancellationToken);
        var client = new RemoteJobClient(command, files, streams, time);
        using var stop = new CancellationTokenSource(Timeout.InfiniteTimeSpan, time);
        await using var stopping = cancellationToken.Register(() => stop.CancelAfter(StopLimit));
        try
        {
            var first = await StartAsync(client, cancellationToken, stop.Token);
            while (!client.HasEnded)
                await ReconnectAsync(client, [.. transports.Skip(first)], cancellationToken, stop.Token);
        }
        catch (OperationCanceledException) when (client is { IsStarted: true, HasEnded: false })
        {
            await streams.Error.WriteLineAsync(
                $"warning: the command has not confirmed its end, and may still run on {_node}",
                CancellationToken.None
            );
            throw;
        }
        finally
        {
            // Clean up, unless the command is still running on the node: its pod lets a repeated command find that node.
            if (!command.Continues || !client.IsStarted || client.HasEnded)
                await CleanUpAsync();
        }

        return client.ExitCode
            ?? throw new CpctlException(
                ExitCode.Failed,
                $"the command is gone from {_node}",
                "the node has restarted, or the command was killed or has never arrived",
                $"Run the same command with --node {_node}: it continues where it stopped."
            );
    }

    /// <summary>
    /// Opens another connection to the running command. Does nothing while disconnected, as connecting might start the command again.
    /// </summary>
    internal Task ConnectAsync(Stream input, Stream output, CancellationToken cancellationToken) =>
        _attached?.RelayAsync(_id, _node, input, output, cancellationToken) ?? Task.CompletedTask;

    /// <returns>The index of the transport that has started the command.</returns>
    private async Task<int> StartAsync(RemoteJobClient client, CancellationToken interruption, CancellationToken cancellationToken)
    {
        for (var index = 0; ; index++)
        {
            try
            {
                await StartOnAnyNodeAsync(client, transports[index], interruption, cancellationToken);
                return index;
            }
            catch (CpctlException e) when (client.AttachCount == 0 && index + 1 < transports.Count)
            {
                var why = e.Message.TrimEnd('.');
                await streams.Error.WriteLineAsync($"note: {why}; the command goes {transports[index + 1].Description}");
            }
        }
    }

    /// <summary>Tries the nodes that the transport chooses, until one starts the command or only nodes that have failed are left.</summary>
    private async Task StartOnAnyNodeAsync(
        RemoteJobClient client,
        INodeTransport transport,
        CancellationToken interruption,
        CancellationToken cancellationToken
    )
    {
        var failed = new List<string>();
        _node = await transport.ChooseAsync(_id, command, interruption);
        while (true)
        {
            await streams.Error.WriteLineAsync($"node: {_node} ({transport.Description})");

            // Tell the user the node now: a restore destroys what cpctl would use to find it again (the relay pod and the backup status).
            if (command is { Continues: true, Node: null })
                await streams.Error.WriteLineAsync($"note: to attach again or to resume, add --node {_node}");
            var end = await AttachAsync(client, transport, interruption, cancellationToken);
            if (client.IsStarted)
                return;
            if (client.AttachCount > 0 || command.Node is not null || end.Code is ExitCode.Refused or ExitCode.BadInput)
                throw end;
            failed.Add(_node);
            _node = await transport.ChooseAsync(_id, command with { Avoided = failed }, interruption);
            if (failed.Contains(_node, StringComparer.Ordinal))
                throw end;
            await streams.Error.WriteLineAsync($"note: {end.Message}; trying another node");

            // Delete the relay pod on the failed node, or a repeated command would choose that node again.
            await CleanUpAsync();
        }
    }

    /// <summary>Tries the transports in turn until one reaches the command on the node, then streams its output while connected.</summary>
    private async Task ReconnectAsync(
        RemoteJobClient client,
        INodeTransport[] usable,
        CancellationToken interruption,
        CancellationToken cancellationToken
    )
    {
        // Don't report a disconnect after Ctrl+C: the terminal sends that signal to ssh too, which then exits.
        if (!interruption.IsCancellationRequested)
            await streams.Error.WriteLineAsync($"note: the connection to {_node} broke; connecting again");
        var (greetings, turn) = (client.AttachCount, 0);
        var reported = new HashSet<string>(StringComparer.Ordinal);
        var problem = await new Polling(time, TimeSpan.FromSeconds(1)).TryUntilAsync(
            command.Continues ? ReconnectLimit : JobDisconnectPolicy.Grace,
            async token =>
            {
                var end = await AttachAsync(client, usable[turn++ % usable.Length], interruption, token);
                return client.AttachCount > greetings ? null : end.Message;
            },
            reason =>
            {
                // Show each new reason why reconnecting fails: the user has to act after a CA change or when a webhook refuses the pod.
                if (reported.Add(reason))
                    streams.Error.WriteLine($"note: still trying: {reason}");
            },
            cancellationToken
        );
        if (problem is not null)
        {
            throw new CpctlException(
                ExitCode.Unreachable,
                $"the connection to {_node} is lost",
                problem,
                command.Continues
                    ? $"The command continues there. To attach to it, run it again with --node {_node}; --cluster-file needs no API."
                    : "The node interrupts the command. Run it again."
            );
        }
    }

    /// <returns>Why the connection has ended.</returns>
    private async Task<CpctlException> AttachAsync(
        RemoteJobClient client,
        INodeTransport transport,
        CancellationToken interruption,
        CancellationToken cancellationToken
    )
    {
        var toNode = new Pipe();
        var fromNode = new Pipe(new PipeOptions(pauseWriterThreshold: Backlog, resumeWriterThreshold: Backlog / 2));
        using var connection = new CancellationTokenSource(Timeout.InfiniteTimeSpan, time);
        var relay = RelayAsync(transport, toNode.Reader, fromNode.Writer, connection.Token);
        var closing = CleanUpLimit;
        _attached = transport;
        try
        {
            await client.TalkAsync(new FrameChannel(fromNode.Reader.AsStream(), toNode.Writer.AsStream()), interruption, cancellationToken);
        }
        catch (ChannelClosedException)
        {
            // Ignore the error here, because the transport reports why the connection ended.
        }
        catch (OperationCanceledException)
        {
            closing = TimeSpan.Zero;
            throw;
        }
        finally
        {
            _attached = null;

            // Give the job on the node time to close the connection, which it does after removing its files.
            connection.CancelAfter(closing);
            await relay;
        }

        return await relay;
    }

    private async Task<CpctlException> RelayAsync(
        INodeTransport transport,
        PipeReader input,
        PipeWriter output,
        CancellationToken cancellationToken
    )
    {
        try
        {
            await transport.RelayAsync(_id, _node, input.AsStream(), output.AsStream(), cancellationToken);
        }
        catch (CpctlException e)
        {
            return e;
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            // Ignore the cancellation: the exchange with the job on the node ended before the transport did.
        }
        finally
        {
            await input.CompleteAsync(new IOException("the relay has ended"));
            await output.CompleteAsync();
        }

        return new(ExitCode.Unreachable, "the connection dropped", $"the relay on {_node} has ended", "Run the same command again.");
    }

    private async Task CleanUpAsync()
    {
        using var limit = new TimeoutToken(CleanUpLimit, time, CancellationToken.None);
        try
        {
            foreach (var transport in transports)
                await transport.CleanUpAsync(_id, limit.Token);
        }
        catch (Exception e) when (e is CpctlException or OperationCanceledException)
        {
            await streams.Error.WriteLineAsync($"note: the command's pod is not deleted yet, and ends by itself ({e.Message})");
        }
    }
}
