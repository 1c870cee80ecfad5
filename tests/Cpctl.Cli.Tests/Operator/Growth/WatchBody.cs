using System.Text;

namespace Cpctl.Cli.Tests.Operator.Growth;

/// <summary>The response body of a fake watch, to which lines are added while it is read. It is not thread-safe.</summary>
internal sealed class WatchBody : MemoryStream
{
    private readonly Queue<byte[]> _lines = [];
    private ReadOnlyMemory<byte> _rest;
    private Action? _waiting;

    public void Tell(string line)
    {
        _lines.Enqueue(Encoding.UTF8.GetBytes(line + "\n"));
        var waiting = _waiting;
        _waiting = null;
        waiting?.Invoke();
    }

    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        if (!_rest.IsEmpty || _lines.Count > 0)
            return new(Take(buffer));

        var read = new TaskCompletionSource<int>();
        var cancelling = cancellationToken.Register(() => OneThread.Inline(() => read.TrySetCanceled(cancellationToken)));
        _waiting = () =>
        {
            cancelling.Dispose();
            OneThread.Inline(() => read.TrySetResult(Take(buffer)));
        };
        return new(read.Task);
    }

    private int Take(Memory<byte> buffer)
    {
        if (_rest.IsEmpty)
            _rest = _lines.Dequeue();

        var count = Math.Min(buffer.Length, _rest.Length);
        _rest[..count].CopyTo(buffer);
        _rest = _rest[count..];
        return count;
    }
}
