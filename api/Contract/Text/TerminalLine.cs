using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text;

namespace Cpctl.Api.Contract.Text;

/// <summary>
/// An interpolated string for terminal output that escapes each value to one visible line (<see cref="EscapedText.OfLine"/>), so
/// that untrusted text can't forge a line. Pass multi-line values as <see cref="IndentedText"/>. Numbers use the invariant culture.
/// </summary>
[InterpolatedStringHandler]
public readonly struct TerminalLine
{
    private readonly StringBuilder _text;

    public TerminalLine(int literalLength, int formattedCount) => _text = new StringBuilder(literalLength + (16 * formattedCount));

    /// <summary>Returns the escaped string, for callers that assemble output before writing it.</summary>
    public static string Of(TerminalLine text) => text.ToString();

    public void AppendLiteral(string text) => _text.Append(text);

    public void AppendFormatted(IndentedText text) => _text.Append(text.Text);

    public void AppendFormatted<T>(T value) => AppendFormatted(value, 0, null);

    public void AppendFormatted<T>(T value, string? format) => AppendFormatted(value, 0, format);

    public void AppendFormatted<T>(T value, int alignment) => AppendFormatted(value, alignment, null);

    public void AppendFormatted<T>(T value, int alignment, string? format)
    {
        var text = EscapedText.OfLine(
            (value is IFormattable number ? number.ToString(format, CultureInfo.InvariantCulture) : value?.ToString()) ?? ""
        );
        _text.Append(alignment < 0 ? text.PadRight(-alignment) : text.PadLeft(alignment));
    }

    public override string ToString() => _text.ToString();
}
