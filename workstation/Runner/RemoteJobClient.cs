using System.Text;
using System.Threading.Channels;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Text;
using Cpctl.NodeLocal.Jobs;
using Cpctl.Recovery.Handover;
using Cpctl.Workstation.Ssh;

namespace Cpctl.Workstation.Runner;

/// <summary>
/// The workstation's side of the protocol with a <see cref="RemoteJobServer"/>. It keeps its position in the output across reconnections.
/// </summary>
internal sealed class RemoteJobClient(RemoteCommand command, TransferredFiles files, CommandStdStreams streams, TimeProvider time)
{
    private readonly Decoder _output = Encoding.UTF8.GetDecoder();
    private readonly Decoder _error = Encoding.UTF8.GetDecoder();
    private readonly Dictionary<int, Task<string?>> _answers = [];
    private readonly Lazy<Stream> _bytes = new(streams.OpenOutput);
    private readonly List<byte> _kubeconfig = [];
    private string _directory = "";
    private int _received;

    /// <summary>How many times this client has connected to the command that runs on the node.</summary>
    public int AttachCount { get; private set; }

    /// <summary>Whether the remote command may already have started. If so, it is never started again.</summary>
    public bool IsStarted { get; private set; }

    /// <summary>Whether the node has lost track of the command that it was running.</summary>
    public bool IsLost { get; private set; }

    public int? ExitCode { get; private set; }

    public bool HasEnded => IsLost || ExitCode is not null;

    /// <summary>Starts the command or attaches to it, and streams its output until it ends.</summary>
    /// <param name="interruption">Ctrl+C. Before the command starts, it ends this call; afterwards it is sent to the command.</param>
    /// <exception cref="ChannelClosedException">The connection ended first.</exception>
    public async Task TalkAsync(FrameChannel job, CancellationToken interruption, CancellationToken cancellationToken)
    {
        var token = IsStarted ? cancellationToken : interruption;
        await job.WriteAsync(RemoteJobFrame.Of(FrameKind.Attach, _received), token);
        var greeting = (await job.ReadAsync(token)).Read(RemoteJobJson.Default.JobGreeting);
        (_directory, IsLost) = (greeting.Directory, IsStarted && greeting.StartedAt is null);
        AttachCount++;
        if (!IsStarted && greeting.StartedAt is { } startedAt)
            await streams.Error.WriteLineAsync($"attached to the same command, which began at {ReadableTime.Seconds(startedAt)}");
        else if (!IsStarted)
            await StartAsync(job, token);
        IsStarted = true;

        var outbox = Channel.CreateUnbounded<RemoteJobFrame>();
        var sending = SendAsync(job, outbox.Reader, cancellationToken);
        await using var passing = interruption.Register(() => outbox.Writer.TryWrite(RemoteJobFrame.Of(FrameKind.Interrupt)));
        var beat = JobDisconnectPolicy.HeartbeatInterval;
        await using var heartbeat = time.CreateTimer(_ => outbox.Writer.TryWrite(RemoteJobFrame.Of(FrameKind.Heartbeat)), null, beat, beat);
        try
        {
            while (!HasEnded)
                await HandleAsync(await job.ReadAsync(cancellationToken), outbox.Writer, cancellationToken);
            outbox.Writer.TryWrite(RemoteJobFrame.Of(FrameKind.Done));
        }
        finally
        {
            outbox.Writer.Complete();
        }

        await sending;
    }

    private static async Task SendAsync(FrameChannel job, ChannelReader<RemoteJobFrame> outbox, CancellationToken cancellationToken)
    {
        await foreach (var frame in outbox.ReadAllAsync(cancellationToken))
            await job.WriteAsync(frame, cancellationToken);
    }

    private static async Task AnswerAsync(int question, Task<string?> line, ChannelWriter<RemoteJobFrame> outbox) =>
        outbox.TryWrite(RemoteJobFrame.Of(FrameKind.Answer, $"{question} {await line}"));

    private async Task StartAsync(FrameChannel job, CancellationToken cancellationToken)
    {
        var keys = await FileKeysAsync(job, cancellationToken);
        if (files.Inputs.Count > 0)
            await streams.Error.WriteLineAsync($"sending {NameList.Of(files.Inputs.Select(file => file.Path))}", CancellationToken.None);
        foreach (var (name, path) in files.Inputs)
            await job.SendFileAsync(name, path, cancellationToken);
        await job.WriteAllAsync(RemoteJobFrame.Split(FrameKind.Input, Encoding.UTF8.GetBytes(keys ?? "")), cancellationToken);
        cancellationToken.ThrowIfCancellationRequested();
        IsStarted = true;
        await job.WriteAsync(Request(FrameKind.Start, files.ArgumentsIn(_directory)), CancellationToken.None);
    }

    private RemoteJobFrame Request(FrameKind kind, IReadOnlyList<string> arguments)
    {
        var (zone, hasResult) = (time.LocalTimeZone.Id, command.HasResult && kind == FrameKind.Start);
        var request = new RemoteJobRequest(arguments, streams.IsTerminal, command.Continues, hasResult, zone, time.GetLocalNow().Offset);
        return RemoteJobFrame.Of(kind, request, RemoteJobJson.Default.RemoteJobRequest);
    }

    /// <summary>Decrypts the backup's per-file keys for the node. The recovery key stays on the workstation.</summary>
    private async Task<string?> FileKeysAsync(FrameChannel job, CancellationToken cancellationToken)
    {
        try
        {
            RunOnNode query = (arguments, input, token) => QueryAsync(job, arguments, input, token);
            return command.Keys is { } keys
                ? await FileKeyExport.IdentityAsync(files.WithLocalFiles(keys()), query, time, cancellationToken)
                : null;
        }
        catch (CpctlException)
        {
            await job.WriteAsync(RemoteJobFrame.Of(FrameKind.Done), cancellationToken);
            throw;
        }
    }

    private async Task<string> QueryAsync(FrameChannel job, IReadOnlyList<string> arguments, string input, CancellationToken token)
    {
        await job.WriteAllAsync(RemoteJobFrame.Split(FrameKind.Input, Encoding.UTF8.GetBytes(input)), token);
        await job.WriteAsync(Request(FrameKind.Query, arguments), token);
        List<byte> output = [];
        List<byte> error = [];
        var frame = await job.ReadAsync(token);
        for (; frame.Kind != FrameKind.Exit; frame = await job.ReadAsync(token))
            (frame.Kind == FrameKind.Output ? output : error).AddRange(frame.Payload);
        var result = new RemoteScriptResult(
            frame.Number,
            Encoding.UTF8.GetString(output.ToArray()),
            Encoding.UTF8.GetString(error.ToArray())
        );
        return result.OrThrow("finding the backup's files");
    }

    private async Task HandleAsync(RemoteJobFrame frame, ChannelWriter<RemoteJobFrame> outbox, CancellationToken cancellationToken)
    {
        switch (frame.Kind)
        {
            case FrameKind.Output when command.ReturnsKubeconfig:
                _kubeconfig.AddRange(frame.Payload);
                _received++;
                break;
            case FrameKind.Output when files.IsResultOnOutput && !streams.OutIsTerminal:
                await _bytes.Value.WriteAsync(frame.Payload, cancellationToken);
                _received++;
                break;
            case FrameKind.Output or FrameKind.Error:
                var (decoder, writer) = frame.Kind == FrameKind.Output ? (_output, streams.Out) : (_error, streams.Error);
                var letters = new char[Encoding.UTF8.GetMaxCharCount(frame.Payload.Length)];
                var text = new string(letters, 0, decoder.GetChars(frame.Payload, 0, frame.Payload.Length, letters, 0));
                await writer.WriteAsync(files.Localize(text, _directory), CancellationToken.None);
                _received++;
                break;
            case FrameKind.Question when streams.IsTerminal:
                // After a reconnection the remote command repeats its prompt, so reuse the line that the user is typing or has typed.
                if (!_answers.TryGetValue(frame.Number, out var line))
                    _answers[frame.Number] = line = Task.Run(() => streams.In.ReadLine(), cancellationToken);
                _ = AnswerAsync(frame.Number, line, outbox);
                break;
            case FrameKind.Question:
                throw new CpctlException(
                    Api.Contract.ExitCode.BadInput,
                    "the command waits for a confirmation",
                    "it began in a terminal, and standard input is none",
                    "Run the same command in a terminal."
                );
            case FrameKind.File or FrameKind.Data:
                files.Receive(frame);
                break;
            case FrameKind.Exit:
                if (_kubeconfig.Count > 0)
                {
                    await streams.Out.WriteAsync(
                        TransferredFiles.Rebuilt(Encoding.UTF8.GetString(_kubeconfig.ToArray())),
                        CancellationToken.None
                    );
                }
                files.KeepResult();
                ExitCode = frame.Number;
                break;
        }
    }
}
