using Microsoft.Extensions.Logging;

namespace Cpctl.Cli.Agent;

/// <summary>
/// Creates loggers that write lines to stderr. Microsoft's console logger is avoided because it would cost a queue, a thread and several
/// megabytes in every agent and operator. CPCTL_LOG_LEVEL sets the lowest level shown (Debug, Information, Warning, Error).
/// </summary>
internal sealed class LineLoggerFactory(TextWriter output, TimeProvider time) : ILoggerFactory
{
    private readonly LogLevel _minimum = Enum.TryParse<LogLevel>(
        Environment.GetEnvironmentVariable("CPCTL_LOG_LEVEL"),
        ignoreCase: true,
        out var level
    )
        ? level
        : LogLevel.Information;

    public ILogger CreateLogger(string categoryName) => new LineLogger(ShortName(categoryName), output, time, _minimum);

    public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException("this factory has one destination");

    public void Dispose() => output.Flush();

    private static string ShortName(string category) => category[(category.LastIndexOf('.') + 1)..];
}
