using Cpctl.Api.Contract;
using Cpctl.Bootstrap.Members;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Database;
using Cpctl.Etcd.Launch;
using Cpctl.Etcd.Observation;
using Cpctl.NodeLocal;

namespace Cpctl.Recovery.Quorum;

/// <summary>Gathers the facts for a quorum recovery from this node's etcd data and every known member address; changes nothing.</summary>
internal sealed class QuorumObserver(NodePaths paths, NodeIdentity node, EtcdClientPool pool, TimeProvider time)
{
    private static readonly string[] Loopback = ["127.0.0.1", "::1", "localhost"];

    /// <exception cref="CpctlException">Exit code 1: this node's data can't be read.</exception>
    public async Task<QuorumLossAssessment> ReadAsync(CancellationToken cancellationToken)
    {
        var directory = paths.EtcdDataDirectory;
        try
        {
            var own = WalMetadata.TryRead(directory) ?? throw new InvalidDataException("it contains no log");
            var log = WalTail.Read(directory);
            var (stored, observations, serving) = await ProbeAsync([], own.ClusterId, cancellationToken);
            return new QuorumObservations(own, log, stored?.Members, observations)
            {
                OwnHosts = [node.Ip, .. Loopback],
                Serving = serving,
            }.ToSituation();
        }
        catch (Exception e) when (e is IOException or InvalidDataException or UnauthorizedAccessException)
        {
            throw new CpctlException(
                ExitCode.Failed,
                $"this node's etcd data in {directory} is damaged",
                e.Message,
                "Nothing was changed. Run the command on another surviving node. "
                    + "If there is none, restore the cluster from a backup with `cpctl restore`.",
                e
            );
        }
    }

    /// <summary>Queries the other etcd members' addresses again during a quorum recovery, in case they have come back.</summary>
    /// <exception cref="CpctlException">Exit code 3: other members are running again.</exception>
    public async Task CheckAsync(SavedRecoverySettings record, CancellationToken cancellationToken)
    {
        var (_, observations, serving) = await ProbeAsync(
            record.Others,
            WalMetadata.TryRead(paths.EtcdDataDirectory)?.ClusterId,
            cancellationToken
        );
        if (QuorumRecoveryResumeRule.Objection(record, observations, serving) is { } objection)
            throw objection;
    }

    private async Task<(EtcdMembersOnDisk? Stored, IReadOnlyList<EndpointObservation> Observations, string? Serving)> ProbeAsync(
        IReadOnlyList<OtherEtcdVoter> others,
        ulong? cluster,
        CancellationToken cancellationToken
    )
    {
        var asking = new EtcdMemberLookupViaApi(paths, node, time).TryFetchEtcdUrlsAsync(cancellationToken);
        var stored = await EtcdMembersOnDisk.TryReadAsync(paths, cancellationToken);
        var published = await asking;
        var clients = KnownEtcdAddresses.Usable([
            .. KnownEtcdAddresses.Of(paths, node),
            .. stored?.ClientUrls ?? [],
            .. others.SelectMany(other => other.ClientUrls),
            .. published ?? [],
        ]);
        var peers = KnownEtcdAddresses.Usable([
            .. KnownEtcdAddresses.PeersOf(clients),
            .. stored?.Members.SelectMany(member => member.PeerUrls) ?? [],
            .. others.SelectMany(other => other.PeerUrls),
        ]);
        var survey = new RunningEtcdMemberScanner(pool);
        var observations = await survey.ProbeAsync(clients, peers, cancellationToken);

        // Also query the etcd members that the responding members list, but that this node does not know.
        var met = observations.Select(observation => observation.Url).ToHashSet(StringComparer.OrdinalIgnoreCase);
        var more = observations.SelectMany(observation => observation.Members?.Members ?? []).ToList();
        observations =
        [
            .. observations,
            .. await survey.ProbeAsync(
                KnownEtcdAddresses.Usable(more.SelectMany(member => member.ClientUrls)).Where(url => !met.Contains(url)),
                KnownEtcdAddresses.Usable(more.SelectMany(member => member.PeerUrls)).Where(url => !met.Contains(url)),
                cancellationToken
            ),
        ];
        var serving = published is not null
            ? $"an API server answers at the endpoint {node.Endpoint}: it reads through a majority of etcd's members"
            : await SuccessorAsync(observations, cluster, cancellationToken);
        return (stored, observations, serving);
    }

    /// <summary>Detects a restored or recovered cluster that has already replaced this node's cluster.</summary>
    private async Task<string?> SuccessorAsync(
        IReadOnlyList<EndpointObservation> observations,
        ulong? cluster,
        CancellationToken cancellationToken
    )
    {
        var others = observations
            .Where(observation => observation.Status is { } status && status.ClusterId != cluster)
            .Select(observation => observation.Url)
            .ToList();
        if (others.Count == 0 || cluster is null)
            return null;
        var choice = await new ClusterEpochProbe(pool, time).ProbeAsync(
            others,
            cluster,
            MemberIdentity.TryLoad(paths.MembershipFile)?.Epoch ?? 1,
            cancellationToken
        );
        return choice.ClusterId == cluster
            ? null
            : $"a cluster of the later epoch {choice.Epoch} serves at {string.Join(", ", choice.Endpoints)}: this node must yield to it";
    }
}
