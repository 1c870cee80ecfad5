using System.Text;

namespace Cpctl.DevCluster.Engine;

/// <summary>Collects one output stream of a program, and passes each complete line to a callback.</summary>
internal sealed class ExecOutput(Action<string>? onLine)
{
    private readonly Decoder _decoder = Encoding.UTF8.GetDecoder();
    private readonly StringBuilder _text = new();
    private int _told;

    public void Append(ReadOnlySpan<byte> bytes)
    {
        Span<char> characters = new char[Encoding.UTF8.GetMaxCharCount(bytes.Length)];
        _text.Append(characters[.._decoder.GetChars(bytes, characters, flush: false)]);
        if (onLine is not null)
            TellLines(onLine);
    }

    /// <summary>Returns the whole text, after passing an unterminated last line to the callback.</summary>
    public string End()
    {
        if (onLine is not null && _told < _text.Length)
            onLine(_text.ToString(_told, _text.Length - _told));
        _told = _text.Length;
        return _text.ToString();
    }

    private void TellLines(Action<string> tell)
    {
        var rest = _text.ToString(_told, _text.Length - _told);
        for (var end = rest.IndexOf('\n', StringComparison.Ordinal); end >= 0; end = rest.IndexOf('\n', StringComparison.Ordinal))
        {
            tell(rest[..end].TrimEnd('\r'));
            _told += end + 1;
            rest = rest[(end + 1)..];
        }
    }
}
