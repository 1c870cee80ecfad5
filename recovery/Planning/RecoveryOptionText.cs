using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;

namespace Cpctl.Recovery.Planning;

/// <summary>Describes what each recovery option keeps and loses. Each text is one line, not yet escaped for the terminal.</summary>
public static class RecoveryOptionText
{
    /// <summary>Describes up to what time a recovery option keeps the cluster's writes.</summary>
    public static string Loss(RecoveryOption option, DateTimeOffset now) =>
        option.Time is { } time
            ? $"Its last write is of {ReadableTime.Seconds(time)}, {Span(now - time)} ago. Every later write is lost."
            : "The time of its last write is unknown. Every later write is lost.";

    public static IReadOnlyList<string> Rejected(RecoveryDecision decision) =>
        [.. decision.Rejected.Select(rejection => Of(rejection, decision.Chosen))];

    internal static string Name(RecoveryOption option) =>
        option.Backup is { } backup
            ? $"the backup {(backup.Host is null ? "" : $"{backup.Host}:")}{backup.Location}{(backup.At is null ? "" : $" at {backup.At}")}"
            : $"the disk of {option.Host}";

    internal static string Of(RejectedRecoveryOption rejection, RecoveryOption? chosen)
    {
        var (option, why, isNewer) = rejection;
        var gap = option.Time - chosen?.Time;
        var reason = isNewer
            ? $"it is {Span(gap!.Value)} NEWER, but {why}"
            : why
                ?? (
                    gap is null ? "it can't be compared, because a time is unknown"
                    : gap < TimeSpan.Zero ? $"it loses {Span(-gap.Value)} more"
                    : "it has nothing newer"
                );
        return $"{Name(option)}{(option.Time is { } time ? $", of {ReadableTime.Seconds(time)}" : "")}: {reason}";
    }

    private static string Span(TimeSpan span) =>
        span.TotalSeconds < 1 ? "less than 1s"
        : span.TotalDays >= 2 ? FormattableString.Invariant($"{span.Days} days")
        : GoDuration.Format(TimeSpan.FromSeconds(Math.Floor(span.TotalSeconds)));
}
