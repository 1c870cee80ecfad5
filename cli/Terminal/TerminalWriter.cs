using System.Text;
using Cpctl.Api.Contract.Text;

namespace Cpctl.Cli.Terminal;

/// <summary>
/// Filters all output so that no control or invisible character reaches the terminal, whatever the text's source. A value in an
/// interpolated string can't add a line break either (<see cref="TerminalLine"/>).
/// </summary>
internal sealed class TerminalWriter : TextWriter
{
    private const string NoToken = "Pass no token: an interrupted command still reports what it has done.";

    public TerminalWriter(TextWriter plain)
    {
        Plain = plain;
        CoreNewLine = plain.NewLine.ToCharArray();
    }

    /// <summary>The unfiltered writer, for output that needs control characters, such as cursor movement.</summary>
    public TextWriter Plain { get; }

    public override Encoding Encoding => Plain.Encoding;

    public void Write(TerminalLine text) => Write(text.ToString());

    public void WriteLine(TerminalLine text) => WriteLine(text.ToString());

    public Task WriteAsync(TerminalLine text) => WriteAsync(text.ToString());

    public Task WriteLineAsync(TerminalLine text) => WriteLineAsync(text.ToString());

    // Without these two overloads, an interpolated string with a token would bind to the base class's, which does not escape its values.
    [Obsolete(NoToken, error: true)]
    public Task WriteAsync(TerminalLine text, CancellationToken cancellationToken) => WriteAsync(text.ToString(), cancellationToken);

    [Obsolete(NoToken, error: true)]
    public Task WriteLineAsync(TerminalLine text, CancellationToken cancellationToken) =>
        WriteLineAsync(text.ToString(), cancellationToken);

    public override void Write(char value) => Write(value.ToString());

    public override void Write(char[] buffer, int index, int count) => Write(new string(buffer, index, count));

    public override void Write(ReadOnlySpan<char> buffer) => Write(buffer.ToString());

    public override void Write(string? value) => Plain.Write(EscapedText.OfLines(value ?? ""));

    public override void WriteLine(ReadOnlySpan<char> buffer) => WriteLine(buffer.ToString());

    public override void WriteLine(string? value) => Plain.WriteLine(EscapedText.OfLines(value ?? ""));

    public override Task WriteAsync(string? value) => Plain.WriteAsync(EscapedText.OfLines(value ?? ""));

    public override Task WriteLineAsync(string? value) => Plain.WriteLineAsync(EscapedText.OfLines(value ?? ""));

    public override void Flush() => Plain.Flush();

    public override Task FlushAsync() => Plain.FlushAsync();
}
