using Cpctl.Api.Contract.Text;

namespace Cpctl.Cli.Terminal;

/// <summary>Aligned columns, as kubectl prints them: three spaces apart, no frames, so that both people and awk can read it.</summary>
internal sealed class TextTable(params string[] headings)
{
    private const string Gap = "   ";
    private readonly List<string[]> _rows = [headings];

    /// <summary>Adds a row. A null or empty cell is shown as "-", and every cell is kept to one line.</summary>
    public void Add(params string?[] cells) =>
        _rows.Add([.. cells.Select(cell => string.IsNullOrEmpty(cell) ? "-" : EscapedText.OfLine(cell))]);

    public void Write(TextWriter output, string indent = "")
    {
        foreach (var line in Lines())
            output.WriteLine((indent + line).TrimEnd());
    }

    /// <summary>Writes the table below an empty line, which separates it from earlier output.</summary>
    public void WriteSection(TextWriter output)
    {
        output.WriteLine();
        Write(output);
    }

    public IEnumerable<string> Lines()
    {
        var widths = Enumerable.Range(0, headings.Length).Select(column => _rows.Max(row => row[column].Length)).ToArray();
        return _rows.Select(row => string.Join(Gap, row.Select((cell, column) => cell.PadRight(widths[column]))).TrimEnd());
    }
}
