using System.Globalization;
using Cpctl.Api.Contract.Resources;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Observation;
using Cpctl.KubeClient.Runtime;

namespace Cpctl.Etcd.Membership;

/// <summary>
/// Periodically checks, with a linearizable request, whether a downgrade was enabled on an etcd 3.5 cluster, whose members would then fail
/// to restart. Later releases report a downgrade in their status, and <see cref="DowngradePlanner"/> handles it.
/// </summary>
internal sealed class EtcdDowngradeDetector(EtcdClientPool pool, TimeProvider time)
{
    private static readonly TimeSpan Fresh = TimeSpan.FromSeconds(30);

    private (string? Target, long At)? _last;

    /// <returns>The release that etcd is set to downgrade to, or null for none. If etcd can't be queried, the previous result.</returns>
    public async Task<string?> ObserveAsync(ClusterView view, CancellationToken cancellationToken)
    {
        // Postpone the check while a voter runs 3.6 or later: once all are back on 3.5, etcd takes some seconds to end the downgrade.
        if (view.Voters.Any(voter => voter.Status?.Storage is not null))
            _last = (null, time.GetTimestamp());

        if ((_last is { } last && time.GetElapsedTime(last.At) < Fresh) || !view.IsLinearizable || view.Leader is not { } leader)
            return _last?.Target;

        // The etcd cluster's version is that of its oldest voter.
        var oldest = view.Voters.Select(m => ReleaseVersion.TryParse(m.Status?.Version ?? "")).OfType<ReleaseVersion>().Min();
        if (oldest is null || oldest is { Major: 3, Minor: < 5 })
            return null;

        var target = string.Create(CultureInfo.InvariantCulture, $"{oldest.Major}.{oldest.Minor - 1}.0");
        try
        {
            _last = (
                await pool.At(leader.Info.ClientUrl!).IsDowngradeEnabledAsync(target, cancellationToken) ? target : null,
                time.GetTimestamp()
            );
        }
        catch (EtcdException e)
        {
            // Report the failed check; the next round retries it.
            FailureTracker.Current?.Notice("checking for an etcd downgrade", e, FailureTracker.ReportAfter);
        }

        return _last?.Target;
    }
}
