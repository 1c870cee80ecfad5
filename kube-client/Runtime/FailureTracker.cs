using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;
using Microsoft.Extensions.Logging;

namespace Cpctl.KubeClient.Runtime;

/// <summary>
/// Records the activities of a process that fail or hang, so that the node's status can report those that keep doing so. An activity is
/// named by a short, stable phrase such as "renewing certificates". Thread-safe.
/// </summary>
public sealed partial class FailureTracker(TimeProvider time, ILogger? logger = null)
{
    /// <summary>How long an activity must fail without a success before it is reported.</summary>
    public static readonly TimeSpan ReportAfter = TimeSpan.FromSeconds(30);

    /// <summary>How long a non-critical failure stays reported after its last error, unless the work succeeds earlier.</summary>
    public static readonly TimeSpan NoticeLifetime = TimeSpan.FromMinutes(10);

    /// <summary>
    /// The maximum number of failing activities that are tracked. Further ones are ignored until one ends, because the oldest failures are
    /// the likeliest causes.
    /// </summary>
    internal const int MaxActivities = 64;

    internal const int MaxTextLength = 500;

    private static readonly AsyncLocal<FailureTracker?> Ambient = new();

    private readonly Lock _gate = new();
    private readonly Dictionary<string, Entry> _entries = new(StringComparer.Ordinal);
    private readonly Dictionary<string, RunningActivity> _running = new(StringComparer.Ordinal);

    /// <summary>The failure tracker of the controller that runs the calling code; null outside a controller, as in a CLI command.</summary>
    public static FailureTracker? Current
    {
        get => Ambient.Value;
        set => Ambient.Value = value;
    }

    /// <summary>
    /// The failures that are due to be reported in the status, oldest first. They include attempts still running past their time limit.
    /// </summary>
    public IReadOnlyList<FailingActivityStatus> Lasting
    {
        get
        {
            lock (_gate)
            {
                DropExpired();
                var failing = _entries.Values.Where(entry => entry.IsCertain || time.GetElapsedTime(entry.Began) >= ReportAfter);
                var overdue = _running
                    .Where(work => !_entries.ContainsKey(work.Key) && time.GetElapsedTime(work.Value.Began) >= work.Value.Limit)
                    .Select(work => Overdue(work.Key, work.Value));
                return [.. failing.Concat(overdue).OrderBy(entry => entry.Began).Select(entry => entry.Status)];
            }
        }
    }

    /// <summary>Records a failed attempt. The activity is reported once it has failed for <see cref="ReportAfter"/>.</summary>
    /// <param name="text">The error's own text, which must hold no secret.</param>
    /// <param name="remedy">What an administrator can do, as a sentence.</param>
    public void Failed(string activity, string text, string? remedy = null) =>
        Record(activity, new FailingActivityStatus { Error = text, Remedy = remedy }, isCertain: false);

    /// <summary>Records a failed attempt with the error's text and, for errors of a known kind, a remedy.</summary>
    public void Failed(string activity, Exception error) => Record(activity, Describe(error), isCertain: false);

    /// <summary>Records a failure that no retry ends, which the status reports at once.</summary>
    /// <param name="lifetime">The failure is forgotten after this time; null keeps it until the activity succeeds.</param>
    public void ReportNow(string activity, string text, string? remedy = null, TimeSpan? lifetime = null) =>
        Record(activity, new FailingActivityStatus { Error = text, Remedy = remedy }, isCertain: true, lifetime);

    /// <summary>
    /// Records a failure of non-critical work. After <see cref="ReportAfter"/>, the status shows it as a notice (a warning).
    /// </summary>
    /// <param name="lifetime">
    /// The failure is forgotten this long after its last error; null for <see cref="NoticeLifetime"/>. With a lifetime of
    /// <see cref="ReportAfter"/>, only an error that repeats is reported.
    /// </param>
    public void Notice(string activity, Exception error, TimeSpan? lifetime = null) => Notice(activity, Describe(error), lifetime);

    /// <inheritdoc cref="Notice(string, Exception, TimeSpan?)"/>
    public void Notice(string activity, FailingActivityStatus failure, TimeSpan? lifetime = null) =>
        Record(activity, failure with { IsNotice = true }, isCertain: false, lifetime ?? NoticeLifetime);

    /// <summary>Clears an activity's recorded failure, because the activity succeeded or is no longer needed.</summary>
    public void Succeeded(string activity)
    {
        lock (_gate)
            _entries.Remove(activity);
    }

    /// <summary>
    /// Starts a timer that clears an activity's recorded failure; disposing the result cancels the timer. Use it for work that counts as
    /// successful once it has kept running for a while, such as a watch. Returns null if no failure is recorded.
    /// </summary>
    public IDisposable? SucceedsAfter(string activity, TimeSpan duration)
    {
        lock (_gate)
        {
            if (!_entries.ContainsKey(activity))
                return null;
        }

        var timer = new CancellationTokenSource(duration, time);
        timer.Token.Register(() => Succeeded(activity));
        return timer;
    }

    /// <summary>Clears all recorded failures, for when the process no longer runs the activities.</summary>
    public void Clear()
    {
        lock (_gate)
            _entries.Clear();
    }

    internal static FailingActivityStatus Describe(Exception error) =>
        new()
        {
            Error = error.Message,
            IsApiError = error is KubernetesApiException or KubernetesTransportException,
            Remedy = error switch
            {
                CpctlException known => known.Remedy,
                KubernetesApiException { Cause: { } cause } => cause.Remedy,
                UnauthorizedAccessException => "Check the owner and the mode of the path, and that its file system is writable.",
                IOException => "Check that the node's file systems are writable and have free space.",
                _ when error.Message.StartsWith("container runtime", StringComparison.Ordinal) =>
                    "Check the container runtime on the node: `systemctl status containerd`.",
                _ => null,
            },
        };

    internal void Begin(string activity, string? step, TimeSpan limit)
    {
        lock (_gate)
            _running[activity] = new RunningActivity(time.GetTimestamp(), time.GetUtcNow(), step, limit);
    }

    /// <param name="failure">The attempt's error; null if the attempt succeeded.</param>
    /// <param name="wasOverdue">Whether the status already shows the attempt as overdue. If so, its error is reported at once.</param>
    internal void End(string activity, FailingActivityStatus? failure, bool wasOverdue)
    {
        if (failure is null)
            Succeeded(activity);
        else
            Record(activity, failure, wasOverdue);

        lock (_gate)
            _running.Remove(activity);
    }

    private static string Shorten(string text)
    {
        var line = UrlPasswordRedactor.Hide(text).ReplaceLineEndings(" ").Trim();
        return EscapedText.OfLine(line.Length <= MaxTextLength ? line : $"{line[..MaxTextLength]}...");
    }

    private static Entry Overdue(string activity, RunningActivity work) =>
        new(
            work.Began,
            work.Began,
            IsCertain: true,
            new FailingActivityStatus
            {
                Activity = Shorten(activity),
                Error = Shorten($"{work.Step ?? "it"} has not finished within {GoDuration.Format(work.Limit)}"),
                Remedy = "Check the node for a disk or mount that hangs, and for overload.",
                Since = Rfc3339.WholeSecond(work.At),
            }
        );

    private void Record(string activity, FailingActivityStatus failure, bool isCertain, TimeSpan? lifetime = null)
    {
        var status = failure with
        {
            Activity = Shorten(activity),
            Error = Shorten(failure.Error),
            Remedy = failure.Remedy is { } remedy ? Shorten(remedy) : null,
        };
        var now = time.GetTimestamp();
        bool isNews;
        lock (_gate)
        {
            DropExpired();
            if (!_entries.TryGetValue(activity, out var before) && _entries.Count >= MaxActivities)
                return;

            // Limit how often a changed error text is reported. Many texts contain a port or a time, and would cause a status write and a
            // log line for each retry.
            isNews =
                before is null
                || (
                    status.Error != before.Status.Error && (!IsReported(before) || time.GetElapsedTime(before.Changed, now) >= ReportAfter)
                );
            _entries[activity] = new Entry(
                before?.Began ?? now,
                isNews ? now : before!.Changed,
                isCertain || before?.IsCertain == true,
                isNews ? status with { Since = before?.Status.Since ?? Rfc3339.WholeSecond(time.GetUtcNow()) } : before!.Status,
                now,
                lifetime
            );
        }

        if (isNews && !failure.IsNotice && logger is not null)
            LogFailed(logger, status.Activity, status.Error);
    }

    private void DropExpired()
    {
        foreach (var (activity, entry) in _entries)
        {
            if (entry.Lifetime is { } lifetime && time.GetElapsedTime(entry.LastError) >= lifetime)
                _entries.Remove(activity);
        }
    }

    private bool IsReported(Entry entry) => time.GetElapsedTime(entry.Began) > ReportAfter;

    [LoggerMessage(1204, LogLevel.Warning, "{Activity} failed and will be retried: {Error}")]
    private static partial void LogFailed(ILogger logger, string activity, string error);

    private sealed record Entry(
        long Began,
        long Changed,
        bool IsCertain,
        FailingActivityStatus Status,
        long LastError = 0,
        TimeSpan? Lifetime = null
    );

    private sealed record RunningActivity(long Began, DateTimeOffset At, string? Step, TimeSpan Limit);
}
