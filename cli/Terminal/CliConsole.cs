using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;

namespace Cpctl.Cli.Terminal;

/// <summary>
/// A command's standard streams, and whether each is a terminal. Results go to <see cref="Out"/>, everything else to <see cref="Error"/>.
/// </summary>
internal sealed record CliConsole(
    TextReader In,
    TerminalWriter Out,
    TerminalWriter Error,
    bool InIsTerminal,
    bool OutIsTerminal,
    bool ErrorIsTerminal
)
{
    public CliConsole(TextReader input, TextWriter output, TextWriter error, bool inIsTerminal, bool outIsTerminal, bool errorIsTerminal)
        : this(input, new TerminalWriter(output), new TerminalWriter(error), inIsTerminal, outIsTerminal, errorIsTerminal) { }

    /// <summary>Standard input as bytes.</summary>
    public Func<Stream> OpenInput { get; init; } = Console.OpenStandardInput;

    /// <summary>Standard output as bytes.</summary>
    public Func<Stream> OpenOutput { get; init; } = Console.OpenStandardOutput;

    /// <summary>The size that is assumed for a terminal that does not report one.</summary>
    public static (int Width, int Height) UsualWindow => (80, 24);

    /// <summary>The current size of the terminal on standard output; null if output is redirected or the terminal is "dumb".</summary>
    public Func<(int Width, int Height)?> Window { get; init; } = () => null;

    public static CliConsole OfProcess() =>
        new(
            Console.In,
            Console.Out,
            Console.Error,
            !Console.IsInputRedirected,
            !Console.IsOutputRedirected,
            !Console.IsErrorRedirected && IsCapable()
        )
        {
            Window = () =>
                Console.IsOutputRedirected || !IsCapable() ? null
                : (Console.WindowWidth, Console.WindowHeight) is (> 0, > 0) size ? size
                : UsualWindow,
        };

    /// <summary>Writes a result to stdout: with <paramref name="table"/> for people, or else as JSON or YAML.</summary>
    public void WriteResult<T>(OutputFormat format, T result, Action<TerminalWriter, T> table, Func<T, JsonNode> json)
    {
        if (format == OutputFormat.Table)
            table(Out, result);
        else
            ResultWriter.Write(Out, format, json(result));
    }

    public void WriteResult<T>(OutputFormat format, T result, Action<TerminalWriter, T> table, JsonTypeInfo<T> type) =>
        WriteResult(format, result, table, value => JsonSerializer.SerializeToNode(value, type)!);

    // Whether the terminal can move its cursor. A "dumb" terminal can't, and gets plain lines.
    private static bool IsCapable() => Environment.GetEnvironmentVariable("TERM") is { Length: > 0 } term && term != "dumb";
}
