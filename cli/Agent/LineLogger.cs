using Cpctl.Api.Contract.Text;
using Microsoft.Extensions.Logging;

namespace Cpctl.Cli.Agent;

/// <summary>Writes one line per log event: time, level, category, event id and message. An exception follows on separate lines.</summary>
internal sealed class LineLogger(string category, TextWriter output, TimeProvider time, LogLevel minimum) : ILogger
{
    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => logLevel >= minimum && logLevel != LogLevel.None;

    public void Log<TState>(
        LogLevel logLevel,
        EventId eventId,
        TState state,
        Exception? exception,
        Func<TState, Exception?, string> formatter
    )
    {
        if (!IsEnabled(logLevel))
            return;
        var now = Rfc3339.Milliseconds(time.GetUtcNow());
        var line =
            $"{now} {Name(logLevel)} {category}[{eventId.Id}] {EscapedText.OfLine(UrlPasswordRedactor.Hide(formatter(state, exception)))}";
        lock (output)
        {
            output.WriteLine(line);
            if (exception is not null)
                output.WriteLine(new IndentedText(UrlPasswordRedactor.Hide(exception.ToString()), 2).Text);
        }
    }

    private static string Name(LogLevel level) =>
        level switch
        {
            LogLevel.Trace or LogLevel.Debug => "debug",
            LogLevel.Information => "info ",
            LogLevel.Warning => "warn ",
            _ => "error",
        };
}
