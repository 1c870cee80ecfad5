using System.Text;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Maintenance;
using Cpctl.Etcd.Observation;
using Cpctl.Pki.Signers;

namespace Cpctl.Adoption.Doctor;

/// <summary>Reads from etcd's members directly, so that it needs no API server.</summary>
internal sealed class EtcdObserver(DoctorLocalNode node, ObservationDeadline deadline) : IDisposable
{
    public const string Quota = "etcd_server_quota_backend_bytes";
    public const string Started = "process_start_time_seconds";

    /// <summary>The prefix of the etcd metric that counts the snapshots that a member has sent completely.</summary>
    public const string Snapshots = "grpc_server_handled_total{grpc_code=\"OK\",grpc_method=\"Snapshot\"";

    /// <summary>
    /// The page size for Secrets. A Secret can be a megabyte, so pages are small, and their number is limited to spare etcd.
    /// </summary>
    private const int SecretsInPage = 50;
    private const int MostSecrets = 500;

    /// <summary>
    /// The timeouts of etcd calls. Without a quorum two calls in a row time out, and both must fit into the command's deadline.
    /// </summary>
    private static readonly EtcdTimeouts Timeouts = new() { Connect = TimeSpan.FromSeconds(1.5), Read = TimeSpan.FromSeconds(1.5) };

    private static readonly byte[] Encrypted = Encoding.ASCII.GetBytes(EncryptionConfiguration.EncryptedPrefix);

    private readonly EtcdClientPool _pool = new(node.Kubeadm?.EtcdClient ?? EtcdCredentialFiles.Agent(node.Paths), Timeouts);

    /// <param name="api">Awaited only if the local etcd member is silent, to find the other members' URLs in etcd's mirror pods.</param>
    public async Task<EtcdFacts> ObserveAsync(Task<ApiObservations> api)
    {
        var near = node.Kubeadm?.EtcdServers ?? [EtcdUrls.Local];
        var view = await ViewAsync(near);
        if (view.Value is { Members.Count: 0 })
        {
            string[] others = [.. ((await api).Pods.Value ?? []).SelectMany(pod => pod.Flag("advertise-client-urls")?.Split(',') ?? [])];
            if (others.Length > 0 && await ViewAsync(others) is { Value.Members.Count: > 0 } farther)
                view = farther;
        }

        var members = view.Value?.Members ?? [];
        var metrics = Task.WhenAll(members.Where(member => member.Status is not null).Select(MetricsAsync));
        var secrets = members.FirstOrDefault(member => member.ServesQuorumReads) is { } serving
            ? await deadline.ObserveAsync("the Secrets in etcd", token => CountSecretsAsync(_pool.At(serving.Info.ClientUrl!), token))
            : new(null, "no etcd member serves reads");
        return new(view, (await metrics).ToDictionary(), secrets);
    }

    public void Dispose() => _pool.Dispose();

    private Task<ObservationResult<ClusterView>> ViewAsync(IReadOnlyCollection<string> endpoints) =>
        deadline.ObserveAsync("etcd", token => new ClusterObserver(_pool).ObserveAsync(endpoints, token));

    private async Task<(ulong, ObservationResult<IReadOnlyDictionary<string, double>>)> MetricsAsync(ObservedMember member) =>
        (
            member.Id,
            await deadline.ObserveAsync($"the metrics of etcd member {member.Info.Display}", token =>
                _pool.At(member.Info.ClientUrl!).MetricsAsync([Quota, Started, Snapshots, .. LatencyMeter.Prefixes], token)
            )
        );

    private async Task<SecretEncryptionCounts> CountSecretsAsync(EtcdMemberClient member, CancellationToken cancellationToken)
    {
        var prefix = $"/{(node.ApiServer?.Flag("etcd-prefix") ?? EtcdPrefix.Default).Trim('/')}/secrets/";
        var count = new SecretEncryptionCounts(0, 0, IsComplete: false);
        string? after = null;
        while (count is { IsComplete: false, Read: < MostSecrets })
        {
            var page = await member.RangeAsync(prefix, after, SecretsInPage, revision: 0, cancellationToken);
            var plain = page.Values.Count(secret => !secret.Value.Span.StartsWith(Encrypted));
            count = new(count.Read + page.Values.Count, count.Plain + plain, IsComplete: !page.HasMore);
            after = page.HasMore ? page.Values[^1].Key : null;
        }

        return count;
    }
}
