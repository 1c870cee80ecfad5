using Cpctl.Agent.LocalApi;
using Cpctl.Api.Contract.Resources;
using Cpctl.Pki.Leaves;
using Microsoft.AspNetCore.Http.Features;

namespace Cpctl.Agent.Scraping;

/// <summary>
/// Serves this node's backups to the agents of the other control-plane nodes on the metrics port. Only their client certificates are
/// accepted: permission to read metrics gives no access.
/// </summary>
internal sealed class BackupFileServer(Func<ControlPlane?> controlPlane)
{
    /// <summary>The prefix of the request path; the backup's file name follows it.</summary>
    public const string Prefix = "/backups/";

    /// <summary>Sends the requested backup file and returns null, or else returns the error reply.</summary>
    public async Task<HttpReply?> AnswerAsync(IHttpRequestFeature request, ScrapeConnection connection, IFeatureCollection context)
    {
        var cluster = controlPlane();
        if (!IsMember(connection.Holder, cluster))
            return HttpReply.Text(403, "only the agents of the cluster's control-plane nodes may read backups");

        connection.Place.IsAuthorized = true;
        if (request.Method != "GET" || Find(request.Path[Prefix.Length..], cluster!.Spec.Backup) is not { } path)
            return HttpReply.NotFound;

        await using var file = File.OpenRead(path);
        context.GetRequiredFeature<IHttpResponseFeature>().Headers.ContentLength = file.Length;
        var client = context.GetRequiredFeature<IHttpResponseBodyFeature>().Stream;
        var buffer = new byte[64 * 1024];
        while (await file.ReadAsync(buffer, connection.ConnectionClosed) is > 0 and var read)
        {
            // Restart the timeout for each chunk, because a backup can have many gigabytes.
            connection.BeginAnswer();
            await client.WriteAsync(buffer.AsMemory(0, read), connection.ConnectionClosed);
        }

        return null;
    }

    /// <summary>
    /// Whether the client is a node with an etcd member. A valid certificate is not enough, because a removed node keeps it.
    /// </summary>
    private static bool IsMember(UserInfo? user, ControlPlane? cluster) =>
        user?.Groups?.Contains(LeafCatalog.AgentsGroup, StringComparer.Ordinal) == true
        && cluster?.Status?.Etcd?.Members.Any(member => user.Username == $"cpctl:agent:{member.Name}") == true;

    private static string? Find(string name, BackupSpec? spec) =>
        (
            from destination in spec?.Destinations() ?? []
            where destination.Directory is not null && name.StartsWith("cpctl-", StringComparison.Ordinal) && Path.GetFileName(name) == name
            select Path.Combine(destination.Directory!, name)
        ).FirstOrDefault(File.Exists);
}
