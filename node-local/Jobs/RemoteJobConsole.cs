using System.Text;

namespace Cpctl.NodeLocal.Jobs;

/// <summary>
/// The standard streams of a job (a command that runs on a node for a user's workstation). All output stays in memory, so that the
/// workstation can attach at any time, and no printed secret reaches the node's disk or journal.
/// </summary>
internal sealed class RemoteJobConsole
{
    private readonly Lock _gate = new();
    private readonly List<RemoteJobFrame> _output = [];
    private TaskCompletionSource _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private TaskCompletionSource<string>? _answer;
    private int _questions;
    private int? _exitCode;

    /// <summary>The current state of the command that the job runs; meaningful only once the command has started.</summary>
    public RemoteJobPhase Phase
    {
        get
        {
            lock (_gate)
            {
                return _exitCode is not null ? RemoteJobPhase.Ended
                    : _answer is not null ? RemoteJobPhase.Asking
                    : RemoteJobPhase.Running;
            }
        }
    }

    /// <param name="interruption">Cancels the wait for the user's answer to a prompt.</param>
    public CommandStdStreams Open(bool isTerminal, CancellationToken interruption) =>
        new(
            new RemoteStdinReader(this, interruption),
            Writer(FrameKind.Output),
            Writer(FrameKind.Error),
            isTerminal,
            () => Stream.Null,
            () => StreamOf(FrameKind.Output)
        );

    /// <summary>
    /// Returns what a workstation has yet to see: the output after the first <paramref name="offset"/> frames, the sequence number of a
    /// pending prompt, and the exit code, if any. The returned task completes when one of these changes.
    /// </summary>
    public (RemoteJobFrame[] Output, int? Question, int? ExitCode, Task Changed) Since(int offset)
    {
        lock (_gate)
            return (_output.Skip(offset).ToArray(), _answer is null ? null : _questions, _exitCode, _changed.Task);
    }

    /// <summary>Passes the text of a <see cref="FrameKind.Answer"/> to the command, unless it answers an earlier prompt.</summary>
    public void Answer(string text)
    {
        lock (_gate)
        {
            if (text.Split(' ', 2) is [var number, var line] && number == $"{_questions}")
                _answer?.TrySetResult(line);
        }
    }

    public void End(int exitCode) => Change(() => _exitCode = exitCode);

    private TextWriter Writer(FrameKind kind) =>
        TextWriter.Synchronized(new StreamWriter(StreamOf(kind), new UTF8Encoding(false), 1 << 14) { AutoFlush = true });

    private ByteCallbackStream StreamOf(FrameKind kind) => new(Stream.Null, bytes => Append(RemoteJobFrame.Split(kind, bytes.ToArray())));

    private void Append(RemoteJobFrame[] frames) => Change(() => _output.AddRange(frames));

    private string Ask(CancellationToken interruption)
    {
        var answer = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);
        Change(() => (_answer, _questions) = (answer, _questions + 1));
        try
        {
            return answer.Task.WaitAsync(interruption).GetAwaiter().GetResult();
        }
        finally
        {
            Change(() => _answer = null);
        }
    }

    private void Change(Action change)
    {
        lock (_gate)
        {
            change();
            _changed.SetResult();
            _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);
        }
    }

    private sealed class RemoteStdinReader(RemoteJobConsole console, CancellationToken interruption) : TextReader
    {
        public override string ReadLine() => console.Ask(interruption);
    }
}
