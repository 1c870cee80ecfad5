using Cpctl.Cli.Terminal;

namespace Cpctl.Cli.Tests;

/// <summary>Consoles without input and without a terminal.</summary>
internal static class TestConsole
{
    public static CliConsole Silent => Of(TextWriter.Null, TextWriter.Null);

    public static CliConsole Of(TextWriter output, TextWriter error) => new(TextReader.Null, output, error, false, false, false);
}
