namespace Cpctl.Etcd.Maintenance;

/// <summary>The poll and comparison intervals of <see cref="MaintenanceController"/>.</summary>
public sealed record MaintenanceOptions
{
    public static MaintenanceOptions Default { get; } = new();

    /// <summary>The poll interval. A full database can block writes for this long before maintenance starts.</summary>
    public TimeSpan PollInterval { get; init; } = TimeSpan.FromSeconds(5);

    public TimeSpan BusyPollInterval { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>The interval between comparisons of the members' content; each reads every database once.</summary>
    public TimeSpan CompareInterval { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>
    /// The shorter comparison interval, used while members differ (which blocks etcd restarts) and when the set of healthy voters has
    /// changed.
    /// </summary>
    public TimeSpan CompareRetryInterval { get; init; } = TimeSpan.FromSeconds(30);
}
