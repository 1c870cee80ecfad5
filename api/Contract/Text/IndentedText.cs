namespace Cpctl.Api.Contract.Text;

/// <summary>
/// Multi-line text for terminal output. Lines after the first are indented, so that they can't be mistaken for cpctl's own messages.
/// </summary>
public readonly struct IndentedText(string text, int indent)
{
    public string Text { get; } =
        EscapedText.OfLines(text.ReplaceLineEndings("\n")).Replace("\n", "\n" + new string(' ', indent), StringComparison.Ordinal);
}
