using System.Security.Cryptography;
using System.Text;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Cluster.KubernetesService;
using Cpctl.NodeLocal;

namespace Cpctl.Agent.Endpoint;

/// <summary>Builds, serializes and parses the list of API servers for the local endpoint.</summary>
internal static class ApiServerList
{
    private const string Header = "# Written by cpctl's agent: where the local endpoint finds API servers.\n";

    /// <summary>The URL of this node's API server. Port 6443 is redirected to the port on which it listens.</summary>
    public static readonly Uri Own = new($"https://127.0.0.1:{ComponentPorts.ApiServer}");

    /// <summary>
    /// The cluster's API servers, followed by the cluster's shared API endpoint. The servers are derived from the etcd members, because
    /// each control-plane node has a member and workers may read the member list. The order is stable for a node and differs between nodes.
    /// </summary>
    /// <returns>Empty while the status lists no member.</returns>
    public static IReadOnlyList<Uri> Of(ControlPlane controlPlane, NodeIdentity node)
    {
        var servers = (controlPlane.Status?.Etcd?.Members ?? [])
            .SelectMany(member => member.ClientURLs.Take(1))
            .Select(url => Uri.TryCreate(url, UriKind.Absolute, out var client) ? client : null)
            .OfType<Uri>()
            .Select(client => ApiServerProbe.At(client.Host))
            .OrderBy(server => Rank(node.Name, server), StringComparer.Ordinal)
            .ToList();
        return servers.Count == 0 ? [] : [.. servers.Append(Shared(controlPlane.Endpoint ?? node.Endpoint)).Distinct()];
    }

    /// <summary>Puts the node's own API server first, if it has one, and appends the endpoint through which the node joined.</summary>
    /// <param name="listed">The list on disk; empty if there is none.</param>
    public static IReadOnlyList<Uri> Complete(IReadOnlyList<Uri> listed, NodeIdentity node)
    {
        var all = listed.Append(Shared(node.Endpoint)).Distinct();
        if (node.Role == NodeRole.Worker)
            return [.. all];

        var addresses = node.Addresses.Split(',');
        return [Own, .. all.Where(server => !IsAt(server, addresses))];
    }

    /// <summary>Formats the list with one server per line.</summary>
    public static string Write(IEnumerable<Uri> servers) =>
        Header + string.Concat(servers.Select(server => $"{server.GetLeftPart(UriPartial.Authority)}\n"));

    /// <summary>Parses a list of API servers; null if the text is truncated, empty or malformed.</summary>
    public static IReadOnlyList<Uri>? TryRead(string text)
    {
        if (!text.EndsWith('\n'))
            return null;

        var lines = text.Split('\n', StringSplitOptions.RemoveEmptyEntries).Where(line => !line.StartsWith('#'));
        var servers = lines
            .Select(line => Uri.TryCreate(line, UriKind.Absolute, out var server) && server.Scheme == Uri.UriSchemeHttps ? server : null)
            .ToList();
        return servers.Count == 0 || servers.Contains(null) ? null : [.. servers.OfType<Uri>()];
    }

    private static Uri Shared(string endpoint) => new($"https://{endpoint}");

    private static bool IsAt(Uri server, string[] addresses) =>
        server.Port == ComponentPorts.ApiServer && addresses.Contains(server.DnsSafeHost, StringComparer.Ordinal);

    /// <summary>
    /// Rendezvous hashing: spreads nodes over servers, and adding or removing a server moves only that server's share of nodes.
    /// </summary>
    private static string Rank(string node, Uri server) =>
        Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes($"{node} {server.DnsSafeHost}")));
}
