using System.Net.Sockets;
using Cpctl.Etcd.Client;
using Cpctl.KubeClient;

namespace Cpctl.Etcd.Observation;

/// <summary>
/// Looks for running etcd members at every known address, so that cpctl does not create a second cluster beside a live one. A member that
/// can't be queried, for example because its certificate is not trusted, does not count as absent: it may still serve other clients.
/// </summary>
public sealed class RunningEtcdMemberScanner(EtcdClientPool pool)
{
    /// <summary>The TCP connect timeout. It allows three attempts, so that one lost packet does not make a member look absent.</summary>
    private static readonly TimeSpan ConnectLimit = TimeSpan.FromSeconds(4);

    /// <summary>Probes all addresses in parallel. Does not throw for an unreachable address or an unusable client certificate.</summary>
    /// <param name="clientUrls">https://host:port where members serve clients.</param>
    /// <param name="peerUrls">Peer URLs, which are only tested with a TCP connection.</param>
    public async Task<IReadOnlyList<EndpointObservation>> ProbeAsync(
        IEnumerable<string> clientUrls,
        IEnumerable<string> peerUrls,
        CancellationToken cancellationToken
    )
    {
        string? unusable = null;
        try
        {
            pool.Refresh();
        }
        catch (Exception e) when (e is IOException or InvalidDataException or UnauthorizedAccessException)
        {
            unusable = $"this node's client certificate can't be used: {e.Message}";
        }

        var asked = clientUrls
            .Distinct(StringComparer.OrdinalIgnoreCase)
            .Select(url => ClientAsync(url, unusable, cancellationToken))
            .Concat(peerUrls.Distinct(StringComparer.OrdinalIgnoreCase).Select(url => PeerAsync(url, cancellationToken)));
        return await Task.WhenAll(asked);
    }

    private async Task<EndpointObservation> ClientAsync(string url, string? unusable, CancellationToken cancellationToken)
    {
        if (!await ConnectsAsync(url, cancellationToken))
            return new EndpointObservation(url, false, null, null, false, "nothing answers");
        if (unusable is not null)
            return new EndpointObservation(url, true, null, null, false, unusable);
        MemberStatus? status = null;
        MemberList? members = null;
        try
        {
            var member = pool.At(url);
            status = await member.StatusAsync(cancellationToken);
            members = await member.RememberedMembersAsync(cancellationToken);
            if (!status.IsLearner)
                await member.ProbeAsync(cancellationToken);
            return new EndpointObservation(url, true, status, members, ServesQuorumReads: !status.IsLearner, null);
        }
        catch (EtcdException e)
        {
            return new EndpointObservation(url, true, status, members, false, status is null ? e.Message : null);
        }
    }

    private static async Task<EndpointObservation> PeerAsync(string url, CancellationToken cancellationToken) =>
        new(url, await ConnectsAsync(url, cancellationToken), null, null, false, "only other members are answered there");

    private static async Task<bool> ConnectsAsync(string url, CancellationToken cancellationToken)
    {
        var address = new Uri(url);
        using var limit = new TimeoutToken(ConnectLimit, cancellationToken);
        try
        {
            await Network.Current.ProbeAsync(address.IdnHost, address.Port, tls: null, limit.Token);
            return true;
        }
        catch (Exception e) when (e is SocketException or OperationCanceledException && !cancellationToken.IsCancellationRequested)
        {
            return false;
        }
    }
}
