using Cpctl.Api.Contract;
using Cpctl.Bootstrap.Install;
using Cpctl.Bootstrap.Members;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Database;
using Cpctl.Pki.Leaves;
using Cpctl.Pki.Signers;
using Cpctl.Recovery.Restore.Present;

namespace Cpctl.Recovery.Restore.TakeOver;

/// <summary>
/// The state of the still-running cluster that a backup was made of. It is read from that cluster's etcd with the backup's credentials.
/// </summary>
/// <param name="Members">The client URLs of its etcd members, as https://host:port.</param>
/// <param name="Living">The host addresses of the voting members that answered.</param>
/// <param name="Facts">Its settings and nodes.</param>
internal sealed record RunningSourceClusterState(IReadOnlyList<string> Members, IReadOnlyList<string> Living, ControlPlaneInSnapshot Facts)
{
    /// <summary>Hashes of the running cluster's security-related objects, to compare with the backup's; null if unreadable.</summary>
    public SecurityObjectHashes? Compared { get; private init; }

    /// <summary>The old cluster's current etcd revision.</summary>
    public long Revision { get; init; }

    public ReplacedCluster TakenOver
    {
        get
        {
            var nodes = Facts.ControlPlaneNodes.ToLookup(node => Living.Contains(node.Spec.Ip), node => node.Metadata.Name ?? "");
            return new ReplacedCluster(Members, [.. nodes[true]], [.. nodes[false]]);
        }
    }

    /// <returns>Null if no member responds, so there is nothing to take over.</returns>
    /// <exception cref="CpctlException">Exit code 3: the old etcd has no quorum, so its nodes can't be told to switch over.</exception>
    public static async Task<RunningSourceClusterState?> ReadAsync(
        OpenedBackup backup,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        var living = await OldClusterProbe.RespondingUrlsAsync(
            backup.Members.Where(member => !member.IsLearner).SelectMany(member => member.ClientUrls),
            backup.EtcdAuthorities,
            cancellationToken
        );
        if (living.Count == 0)
            return null;
        using var credentials = Credentials(backup.EtcdAuthorities, time);
        var reasons = new List<string>();
        foreach (var url in living)
        {
            using var member = new EtcdMemberClient(url, credentials);
            try
            {
                var stored = await EtcdKeyValues.ReadAsync(
                    member,
                    [.. TakeOverEtcdKeys.Folders, WellKnownEtcdKeys.ControlPlane],
                    cancellationToken
                );
                var facts = ControlPlaneInSnapshot.Of(stored.Values);
                string[] members =
                [
                    .. (facts.ControlPlane.Status?.Etcd?.Members ?? [])
                        .SelectMany(one => one.ClientURLs)
                        .Concat(living.Select(one => one.GetLeftPart(UriPartial.Authority)))
                        .Distinct(StringComparer.OrdinalIgnoreCase),
                ];

                // Probe the current member list again, because etcd members may have joined after the backup.
                var now = await OldClusterProbe.RespondingUrlsAsync(members, backup.EtcdAuthorities, cancellationToken);
                return new RunningSourceClusterState(members, [.. now.Select(one => one.Host.Trim('[', ']')).Distinct()], facts)
                {
                    Compared = await SecurityObjectHashes.TryReadAsync(member, cancellationToken),
                    Revision = stored.Revision,
                };
            }
            catch (EtcdException e)
            {
                reasons.Add($"{url.Authority}: {e.Message}");
            }
        }

        throw new CpctlException(
            ExitCode.Refused,
            "the old cluster's etcd answers but has no quorum",
            string.Join("; ", reasons),
            "Without a quorum its nodes can't be told to yield. "
                + "Its data is newer than any backup: recover it with `cpctl recover quorum` on one of its nodes. "
                + "To abandon it, stop its nodes (run `cpctl reset` on each, or power them off) and restore without --take-over."
        );
    }

    private static EtcdCredentials Credentials(CaKeyRing authorities, TimeProvider time)
    {
        var (certificate, key) = ShortLivedClientCert.Sign(
            authorities.Active,
            CaKind.Etcd,
            "cpctl:restore",
            organization: null,
            ShortLivedClientCert.Usual,
            time
        );
        return EtcdCredentials.FromPem(authorities.Bundle, certificate, key)!;
    }
}
