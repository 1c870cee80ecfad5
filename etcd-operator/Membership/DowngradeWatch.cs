using System.Globalization;
using Cpctl.Api.Contract.Resources;
using Cpctl.Etcd.Client;

namespace Cpctl.Etcd.Membership;

/// <summary>
/// Asks now and then whether somebody has enabled a downgrade of a cluster of 3.5, whose members would not start again: a read through a
/// quorum. Later releases tell it in their status, and <see cref="DowngradeStep"/> decides.
/// </summary>
internal sealed class DowngradeWatch(EtcdMemberPool pool, TimeProvider time)
{
    private static readonly TimeSpan Fresh = TimeSpan.FromSeconds(30);

    private (string? Target, long At)? _last;

    /// <returns>
    /// The minor release before the cluster's, when a downgrade to it is enabled; what was known last while nobody can be asked.
    /// </returns>
    public async Task<string?> LookAsync(ClusterView view, CancellationToken cancellationToken)
    {
        // Counts as a look: when the last member has gone back to 3.5, the leader needs some seconds to end the downgrade.
        if (view.Voters.Any(voter => voter.Status?.Storage is not null))
            _last = (null, time.GetTimestamp());

        if ((_last is { } last && time.GetElapsedTime(last.At) < Fresh) || !view.IsLinearizable || view.Leader is not { } leader)
            return _last?.Target;

        // The cluster's own release is that of its oldest voter.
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
        catch (EtcdException)
        {
            // Asked again in the next round.
        }

        return _last?.Target;
    }
}
