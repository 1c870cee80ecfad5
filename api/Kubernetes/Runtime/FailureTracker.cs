using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;

namespace Cpctl.Api.Kubernetes.Runtime;

/// <summary>
/// Records the activities of a process that fail, so that the node's status can report those that keep failing. An activity is named by
/// a short, stable phrase such as "renewing certificates". Thread-safe.
/// </summary>
public sealed class FailureTracker(TimeProvider time)
{
    /// <summary>How long an activity must fail without a success before it is reported.</summary>
    public static readonly TimeSpan ReportAfter = TimeSpan.FromSeconds(30);

    /// <summary>Further activities are ignored until one ends: the oldest failures are the likeliest causes.</summary>
    internal const int MaxActivities = 64;

    internal const int MaxTextLength = 500;

    private readonly Lock _gate = new();
    private readonly Dictionary<string, Entry> _entries = new(StringComparer.Ordinal);

    /// <summary>The failures to report, oldest first.</summary>
    public IReadOnlyList<FailureStatus> Lasting
    {
        get
        {
            lock (_gate)
            {
                return
                [
                    .. _entries
                        .Values.Where(entry => entry.IsCertain || time.GetElapsedTime(entry.Began) >= ReportAfter)
                        .OrderBy(entry => entry.Began)
                        .Select(entry => entry.Status),
                ];
            }
        }
    }

    /// <summary>Records a failed attempt. The activity is reported once it has failed for <see cref="ReportAfter"/>.</summary>
    /// <param name="text">The error's own text, which must hold no secret.</param>
    /// <param name="remedy">What an administrator can do, as a sentence.</param>
    public void Failed(string activity, string text, string? remedy = null) => Record(activity, text, remedy, isCertain: false);

    /// <summary>Records a failure that no retry will end. It is reported at once.</summary>
    public void ReportNow(string activity, string text, string? remedy = null) => Record(activity, text, remedy, isCertain: true);

    /// <summary>Ends the activity's failure, because it succeeded or is no longer wanted.</summary>
    public void Succeeded(string activity)
    {
        lock (_gate)
            _entries.Remove(activity);
    }

    /// <summary>Ends all failures, because none of the activities is wanted any more.</summary>
    public void Clear()
    {
        lock (_gate)
            _entries.Clear();
    }

    private static string Shorten(string text)
    {
        var line = UrlPasswords.Hide(text).ReplaceLineEndings(" ").Trim();
        return VisibleText.OfLine(line.Length <= MaxTextLength ? line : $"{line[..MaxTextLength]}...");
    }

    private void Record(string activity, string text, string? remedy, bool isCertain)
    {
        var (name, error, advice) = (Shorten(activity), Shorten(text), remedy is null ? null : Shorten(remedy));
        lock (_gate)
        {
            if (!_entries.TryGetValue(activity, out var before) && _entries.Count >= MaxActivities)
                return;

            var status = new FailureStatus
            {
                Activity = name,
                Error = error,
                Remedy = advice,
                Since = before?.Status.Since ?? DateTimeOffset.FromUnixTimeSeconds(time.GetUtcNow().ToUnixTimeSeconds()),
            };
            _entries[activity] = new Entry(before?.Began ?? time.GetTimestamp(), isCertain || before?.IsCertain == true, status);
        }
    }

    private sealed record Entry(long Began, bool IsCertain, FailureStatus Status);
}
