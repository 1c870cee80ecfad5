using System.Security.Cryptography;
using System.Text;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Node;
using Cpctl.StaticPods.ClusterService;

namespace Cpctl.StaticPods.Agent.Endpoint;

/// <summary>Where API servers are, as a node's agent learns it, writes it down, and completes it.</summary>
internal static class ServerList
{
    private const string Header = "# Written by cpctl's agent: where the local endpoint finds API servers.\n";

    /// <summary>The node's own, whichever slot it runs on.</summary>
    private static readonly Uri Own = new($"https://127.0.0.1:{ComponentPorts.ApiServer}");

    /// <summary>
    /// The control-plane nodes that the cluster has, and the endpoint that all share. Every API server has an etcd member on its node, so
    /// the list of members names them, and workers may read it. Each node prefers another one, always the same.
    /// </summary>
    /// <returns>Empty while the cluster names no member.</returns>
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

    /// <summary>The node's own API server first, where there is one; last the endpoint by which the node joined.</summary>
    /// <param name="listed">What was written down; empty while nothing was.</param>
    /// <param name="node">Who asks.</param>
    public static IReadOnlyList<Uri> Complete(IReadOnlyList<Uri> listed, NodeIdentity node)
    {
        var all = listed.Append(Shared(node.Endpoint)).Distinct();
        if (node.Role == NodeRole.Worker)
            return [.. all];

        var addresses = node.Addresses.Split(',');
        return [Own, .. all.Where(server => !IsAt(server, addresses))];
    }

    /// <summary>One server a line.</summary>
    public static string Write(IEnumerable<Uri> servers) =>
        Header + string.Concat(servers.Select(server => $"{server.GetLeftPart(UriPartial.Authority)}\n"));

    /// <returns>Null for a text that was cut off, is empty, or is something else.</returns>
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

    /// <summary>Spreads nodes over servers; a server that comes or goes moves only its own share of them.</summary>
    private static string Rank(string node, Uri server) =>
        Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes($"{node} {server.DnsSafeHost}")));
}
