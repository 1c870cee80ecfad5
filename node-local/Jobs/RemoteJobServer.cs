using System.Net.Sockets;
using System.Threading.Channels;
using Cpctl.Api.Contract;
using Cpctl.KubeClient;
using Cpctl.NodeLocal.Host;

namespace Cpctl.NodeLocal.Jobs;

/// <summary>
/// The process that runs one command on a node for a workstation. It listens on a socket, receives the command and its files, and sends
/// the output and the result to every workstation that attaches. It removes its files when it ends.
/// </summary>
public sealed class RemoteJobServer(NodeServices services, RemoteJobPaths run, JobCommand command)
{
    private static readonly TimeSpan Tick = TimeSpan.FromSeconds(1);

    /// <summary>How long an interrupted command may take to stop before the job ends anyway.</summary>
    private static readonly TimeSpan StopLimit = TimeSpan.FromSeconds(10);

    private readonly Lock _gate = new();
    private readonly RemoteJobConsole _console = new();
    private readonly TaskCompletionSource _interrupted = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _done = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private RemoteJobUploadReceiver? _setup;
    private Task? _work;
    private DateTimeOffset? _startedAt;
    private bool _continues;
    private int _clients;
    private long _aloneSince;

    public async Task ServeAsync(CancellationToken cancellationToken)
    {
        _aloneSince = services.Time.GetTimestamp();

        // Remove the socket and files that a crashed job with the same id may have left behind.
        DirectoryCreator.Ensure(Path.GetDirectoryName(run.Socket)!, FileModes.SecretDirectory);
        File.Delete(run.Socket);
        run.RemoveInputs();
        run.RemoveResults();
        using var listener = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        listener.Bind(new UnixDomainSocketEndPoint(run.Socket));
        listener.Listen();
        using var closing = new CancellationTokenSource();
        _ = AcceptAsync(listener, closing.Token);
        try
        {
            while (!_done.Task.IsCompleted && !cancellationToken.IsCancellationRequested && !IsAbandoned())
                await Task.WhenAny(_done.Task, Task.Delay(Tick, services.Time, cancellationToken));
            _interrupted.TrySetResult();
            await Task.WhenAny(_work ?? Task.CompletedTask, Task.Delay(StopLimit, services.Time, closing.Token));
            run.Remove();
        }
        finally
        {
            // Close the connections last, because a closed connection tells a workstation that the job has finished cleaning up.
            await closing.CancelAsync();
        }
    }

    private bool IsAbandoned()
    {
        lock (_gate)
        {
            var continues = _continues && !_interrupted.Task.IsCompleted;
            return _clients == 0 && JobDisconnectPolicy.IsOver(_console.Phase, continues, services.Time.GetElapsedTime(_aloneSince));
        }
    }

    private async Task AcceptAsync(Socket listener, CancellationToken cancellationToken)
    {
        while (true)
            _ = TalkAsync(await listener.AcceptAsync(cancellationToken), cancellationToken);
    }

    private async Task TalkAsync(Socket socket, CancellationToken cancellationToken)
    {
        await using var stream = new NetworkStream(socket, ownsSocket: true);
        using var connection = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var (client, token) = (new FrameChannel(stream, stream), connection.Token);
        try
        {
            var first = await client.ReadAsync(token);
            if (first.Kind == FrameKind.Forward)
                await PortForward.ServeAsync(stream, first.Number, token);
            else
                await AttachAsync(client, first.Number, token);
        }
        catch (Exception e) when (e is ChannelClosedException or OperationCanceledException or SocketException)
        {
            // Keep the job running, because the disconnected workstation may attach again.
        }
        finally
        {
            await connection.CancelAsync();
        }
    }

    private async Task AttachAsync(FrameChannel client, int offset, CancellationToken token)
    {
        CountClient(1);
        try
        {
            var setup = new RemoteJobUploadReceiver(services, run, command);
            var greeting = Admit(setup);
            await client.WriteAsync(RemoteJobFrame.Of(FrameKind.Greeting, greeting, RemoteJobJson.Default.JobGreeting), token);
            if (greeting.StartedAt is null)
            {
                if (await setup.ReceiveAsync(client, token) is { } request)
                    Start(request, setup);
                else
                    _done.TrySetResult();
            }

            await Task.WhenAny(ReceiveAsync(client, token), SendAsync(client, offset, token));
        }
        finally
        {
            CountClient(-1);
        }
    }

    /// <summary>Lets only the most recent connection upload the command's files, because all would write to the same paths.</summary>
    private JobGreeting Admit(RemoteJobUploadReceiver setup)
    {
        lock (_gate)
        {
            _setup?.Supersede();
            _setup = setup;
            return new JobGreeting(run.Work, _startedAt);
        }
    }

    private void CountClient(int change)
    {
        lock (_gate)
            (_clients, _aloneSince) = (_clients + change, services.Time.GetTimestamp());
    }

    private async Task ReceiveAsync(FrameChannel client, CancellationToken cancellationToken)
    {
        while (true)
        {
            // Time out a silent workstation here, because sshd keeps a connection open for two hours after its client has lost the network.
            using var silence = new TimeoutToken(JobDisconnectPolicy.Grace, services.Time, cancellationToken);
            var frame = await client.ReadAsync(silence.Token);
            switch (frame.Kind)
            {
                case FrameKind.Answer:
                    _console.Answer(frame.Text);
                    break;
                case FrameKind.Interrupt:
                    _interrupted.TrySetResult();
                    break;
                case FrameKind.Done:
                    _done.TrySetResult();
                    break;
            }
        }
    }

    private async Task SendAsync(FrameChannel client, int offset, CancellationToken cancellationToken)
    {
        int? asked = null;
        while (true)
        {
            var (output, question, exitCode, changed) = _console.Since(offset);
            offset += output.Length;
            await client.WriteAllAsync(output, cancellationToken);
            if (question is { } number && number != asked)
                await client.WriteAsync(RemoteJobFrame.Of(FrameKind.Question, number), cancellationToken);
            asked = question;
            if (exitCode is { } code)
            {
                if (Directory.Exists(run.Results) && Directory.GetFiles(run.Results) is [var result])
                    await client.SendFileAsync(Path.GetFileName(result), result, cancellationToken);
                await client.WriteAsync(RemoteJobFrame.Of(FrameKind.Exit, code), cancellationToken);
                await Task.Delay(Timeout.InfiniteTimeSpan, services.Time, cancellationToken);
            }

            await changed.WaitAsync(cancellationToken);
        }
    }

    private void Start(RemoteJobRequest request, RemoteJobUploadReceiver setup)
    {
        lock (_gate)
        {
            setup.RequireCurrent();
            (_startedAt, _continues) = (services.Time.GetUtcNow(), request.Continues);
            _work = WorkAsync(request, setup);
        }
    }

    private async Task WorkAsync(RemoteJobRequest request, RemoteJobUploadReceiver setup)
    {
        using var interruption = new CancellationTokenSource();
        var (streams, exitCode) = (_console.Open(request.IsTerminal, interruption.Token), (int)ExitCode.Failed);
        try
        {
            var running = Task.Run(() => command(setup.Complete(request), streams, interruption.Token), CancellationToken.None);
            if (await Task.WhenAny(running, _interrupted.Task) != running)
                await interruption.CancelAsync();
            exitCode = await running;
            run.RemoveInputs();
        }
        catch (Exception e)
        {
            // Only storing the command's files can throw here, because the command reports its own errors.
            await streams.Error.WriteLineAsync(
                $"error: the node can't store the command's files\n  why: {e.Message}\n"
                    + $"  do:  Free space in {Path.GetDirectoryName(run.Work)} on the node, and run the same command again."
            );
        }

        _console.End(exitCode);
    }
}
