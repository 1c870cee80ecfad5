using System.Text;

namespace Cpctl.DevCluster.Engine;

/// <summary>Collects one output stream of a program, and passes each complete line to a callback.</summary>
internal sealed class ExecOutput(Action<string>? onLine)
{
    private readonly Decoder _decoder = Encoding.UTF8.GetDecoder();
    private readonly StringBuilder _text = new();
    private int _emitted;

    public void Append(ReadOnlySpan<byte> bytes)
    {
        Span<char> characters = new char[Encoding.UTF8.GetMaxCharCount(bytes.Length)];
        _text.Append(characters[.._decoder.GetChars(bytes, characters, flush: false)]);
        if (onLine is not null)
            EmitLines(onLine);
    }

    /// <summary>Returns the whole text, after passing an unterminated last line to the callback.</summary>
    public string End()
    {
        if (onLine is not null && _emitted < _text.Length)
            onLine(_text.ToString(_emitted, _text.Length - _emitted));
        _emitted = _text.Length;
        return _text.ToString();
    }

    private void EmitLines(Action<string> emit)
    {
        var rest = _text.ToString(_emitted, _text.Length - _emitted);
        for (var end = rest.IndexOf('\n', StringComparison.Ordinal); end >= 0; end = rest.IndexOf('\n', StringComparison.Ordinal))
        {
            emit(rest[..end].TrimEnd('\r'));
            _emitted += end + 1;
            rest = rest[(end + 1)..];
        }
    }
}
