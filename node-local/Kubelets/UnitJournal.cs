using System.Globalization;
using Cpctl.NodeLocal.Host;

namespace Cpctl.NodeLocal.Kubelets;

/// <summary>Quotes the journal of a systemd unit for an error message.</summary>
public sealed class UnitJournal(IHost host, string unit)
{
    private const int LastLines = 10;
    private const int SearchedLines = 5000;
    private const int QuotedErrors = 3;
    private const int LongestLine = 600;

    /// <summary>
    /// Phrases with which the kubelet logs why it exits or can't start a pod. The end of its log rarely shows the cause: before 1.23 the
    /// kubelet dumps every goroutine on exit, and without an API server it logs several failed requests each second.
    /// </summary>
    private static readonly string[] Exits =
    [
        "command failed",
        "failed to run Kubelet",
        "Failed to start ContainerManager",
        "ailed to load kubelet config file",
        "unknown flag",
    ];

    private static readonly string[] PodErrors = ["Error syncing pod", "process manifest", "Failed to admit pod"];

    /// <summary>Returns the last error with which the kubelet exited; null if the end of its journal has none.</summary>
    public async Task<string?> LastExitAsync(CancellationToken cancellationToken) =>
        (await ReadAsync([$"--lines={SearchedLines}"], cancellationToken)).LastOrDefault(IsExit) is { } line
            ? Message(line[..Math.Min(line.Length, LongestLine)])
            : null;

    /// <param name="since">Errors before this time are ignored: they are from an earlier run, such as before cpctl's install.</param>
    /// <returns>The last errors and the last lines, each under a heading; empty without a journal.</returns>
    public async Task<IReadOnlyList<string>> QuoteAsync(DateTimeOffset since, CancellationToken cancellationToken)
    {
        if (!host.HasSystemd)
            return [];
        var last = await ReadAsync([$"--lines={LastLines}"], cancellationToken);
        var seconds = since.ToUnixTimeSeconds().ToString(CultureInfo.InvariantCulture);
        var recent = await ReadAsync([$"--since=@{seconds}", $"--lines={SearchedLines}"], cancellationToken);
        var errors = recent.Where(IsError).Reverse().DistinctBy(Message, StringComparer.Ordinal).Take(QuotedErrors).Reverse();
        return
        [
            .. Section($"the last errors of {unit}:", [.. errors.Except(last, StringComparer.Ordinal)]),
            .. Section($"the last lines of {unit}:", last),
        ];
    }

    private static bool IsError(string line) => IsExit(line) || PodErrors.Any(error => line.Contains(error, StringComparison.Ordinal));

    /// <summary>Whether a log line contains a known reason to exit or is fatal. klog begins a fatal line with F and the date.</summary>
    private static bool IsExit(string line) =>
        line is ['F', >= '0' and <= '1', ..] || Exits.Any(error => line.Contains(error, StringComparison.Ordinal));

    /// <summary>Strips klog's header from a log line, so that repetitions of one message compare equal.</summary>
    private static string Message(string line) => line.Split("] ", 2)[^1];

    private static string[] Section(string heading, string[] lines) =>
        lines.Length == 0
            ? []
            : [heading, .. lines.Select(line => line.Length > LongestLine ? $"  {line[..LongestLine]}..." : $"  {line}")];

    private async Task<string[]> ReadAsync(string[] range, CancellationToken cancellationToken) =>
        (await host.OutputAsync("journalctl", [.. range, $"--unit={unit}", "--output=cat", "--quiet"], cancellationToken))?.Split(
            '\n',
            StringSplitOptions.RemoveEmptyEntries
        ) ?? [];
}
