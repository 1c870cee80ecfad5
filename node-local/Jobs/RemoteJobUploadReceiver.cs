using System.Text;
using System.Threading.Channels;
using Cpctl.NodeLocal.Host;

namespace Cpctl.NodeLocal.Jobs;

/// <summary>Receives a remote command's files and decryption keys from the workstation, and answers its queries about backups.</summary>
internal sealed class RemoteJobUploadReceiver(NodeServices services, RemoteJobPaths run, JobCommand command)
{
    /// <summary>The disk space that uploaded files must leave free, because etcd stops when its disk is full.</summary>
    private const long Reserve = 1L << 30;

    private readonly List<byte> _input = [];
    private string _file = "";
    private long _storedBytes;
    private IOException? _failure;
    private volatile bool _isSuperseded;

    public void Supersede() => _isSuperseded = true;

    /// <exception cref="ChannelClosedException">Another workstation has attached to the job and replaced this one.</exception>
    public void RequireCurrent()
    {
        if (_isSuperseded)
            throw new ChannelClosedException("another workstation prepares the same command");
    }

    /// <returns>The command to run; null if the workstation sends none.</returns>
    public async Task<RemoteJobRequest?> ReceiveAsync(FrameChannel client, CancellationToken cancellationToken)
    {
        while (true)
        {
            var frame = await client.ReadAsync(cancellationToken);
            RequireCurrent();
            switch (frame.Kind)
            {
                case FrameKind.File or FrameKind.Data when _failure is null:
                    Store(frame);
                    break;
                case FrameKind.Input:
                    _input.AddRange(frame.Payload);
                    break;
                case FrameKind.Query:
                    await AnswerAsync(client, frame.Read(RemoteJobJson.Default.RemoteJobRequest), cancellationToken);
                    break;
                case FrameKind.Start:
                    return frame.Read(RemoteJobJson.Default.RemoteJobRequest);
                case FrameKind.Done:
                    return null;
            }
        }
    }

    /// <summary>Prepares the command to run: creates its result directory, and adds any uploaded keys as --identity.</summary>
    /// <exception cref="IOException">One of the uploaded files could not be stored.</exception>
    public RemoteJobRequest Complete(RemoteJobRequest request)
    {
        if (_failure is not null)
            throw _failure;
        if (request.HasResult)
        {
            run.CreateWork();
            Directory.CreateDirectory(run.Results);
        }

        if (_input.Count == 0)
            return request;
        AtomicFile.Write(run.Keys, Encoding.UTF8.GetString(_input.ToArray()), FileModes.Secret);
        return request with { Arguments = [.. request.Arguments, "--identity", run.Keys] };
    }

    private async Task AnswerAsync(FrameChannel client, RemoteJobRequest query, CancellationToken cancellationToken)
    {
        var console = new RemoteJobConsole();
        using var input = new StringReader(Encoding.UTF8.GetString(_input.ToArray()));
        _input.Clear();
        var exitCode = await command(query, console.Open(isTerminal: false, cancellationToken) with { In = input }, cancellationToken);
        await client.WriteAllAsync([.. console.Since(0).Output, RemoteJobFrame.Of(FrameKind.Exit, exitCode)], cancellationToken);
    }

    /// <summary>
    /// Writes one frame of an uploaded file. An error is reported later, because the workstation reads nothing while it sends.
    /// </summary>
    private void Store(RemoteJobFrame frame)
    {
        try
        {
            if (frame.Kind == FrameKind.File)
            {
                _file = Path.Combine(run.Work, frame.Text);
                run.CreateWork();
                Directory.CreateDirectory(Path.GetDirectoryName(_file)!);
                File.Create(_file).Dispose();
                return;
            }

            _storedBytes += frame.Payload.Length;
            if (_storedBytes > FrameChannel.LongestPayload && services.Host.FreeBytes(run.Work) < Reserve)
                throw new IOException($"they would leave less than {Reserve >> 30} GiB free");
            File.AppendAllBytes(_file, frame.Payload);
        }
        catch (IOException e)
        {
            _failure = e;
        }
    }
}
