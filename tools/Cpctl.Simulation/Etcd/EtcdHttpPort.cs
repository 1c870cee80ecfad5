using System.Net;
using Cpctl.Simulation.Kernel;

namespace Cpctl.Simulation.Etcd;

/// <summary>etcd's metrics and health checks. They are served without a leader too, and until the process ends.</summary>
internal sealed class EtcdHttpPort : Server
{
    /// <summary>Null while etcd opens its database.</summary>
    public EtcdMember? Member { get; set; }

    public override Task<HttpResponseMessage> HandleAsync(ServerRequest request, CancellationToken cancellationToken)
    {
        var text = Member is { } member ? Answer(member, request.Url) : null;
        var status = text is null ? HttpStatusCode.ServiceUnavailable : HttpStatusCode.OK;
        return Task.FromResult(Text(status, text ?? "RAFT NO LEADER, or an alarm"));
    }

    private static string? Answer(EtcdMember member, Uri url) =>
        url.AbsolutePath switch
        {
            "/livez" => "ok\n",
            "/readyz" => member.HasLeader ? "ok\n" : null,
            "/health" when !member.HasLeader && !url.Query.Contains("serializable=true", StringComparison.Ordinal) => null,
            "/health" when member.Cluster.IsFull && !url.Query.Contains("exclude=NOSPACE", StringComparison.Ordinal) => null,
            "/health" => """{"health":"true","reason":""}""",
            "/version" => $$"""{"etcdserver":"{{member.Settings.Version}}","etcdcluster":"{{member.Applied.Version}}"}""",
            "/metrics" => $"""
                etcd_disk_wal_fsync_duration_seconds_sum {member.Applied.Index / 512.0}
                etcd_disk_wal_fsync_duration_seconds_count {member.Applied.Index}
                etcd_server_proposals_pending 0
                etcd_server_quota_backend_bytes {member.Settings.Quota}
                process_start_time_seconds {member.StartedAt.ToUnixTimeSeconds()}

                """,
            _ => throw member.NotModelled(url.AbsolutePath),
        };
}
