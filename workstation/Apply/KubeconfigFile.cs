using System.Text.Json.Nodes;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Text;
using Cpctl.KubeClient.Access;
using Cpctl.Pki.Credentials;
using Cpctl.Pki.Signers;
using Cpctl.Workstation.Hosts;
using Cpctl.Workstation.Ssh;

namespace Cpctl.Workstation.Apply;

/// <summary>The workstation's kubeconfig, built from a node's admin.conf. A recovery also verifies backups against its CA.</summary>
internal static class KubeconfigFile
{
    /// <summary>The fields of a kubeconfig's cluster that cpctl keeps current. The user may add others.</summary>
    private static readonly string[] OwnFields = ["server", "certificate-authority-data"];

    /// <summary>Chooses a server that the workstation reaches, and warns if that is not the cluster's endpoint.</summary>
    /// <param name="received">The node's admin.conf.</param>
    /// <param name="nodes">The control-plane nodes.</param>
    /// <returns>Null if the node's file names no server.</returns>
    public static async Task<KubeconfigServer?> ChooseServerAsync(
        string path,
        string received,
        IReadOnlyList<RemoteHost> nodes,
        Action<string> warn,
        CancellationToken cancellationToken
    )
    {
        if (ServerOf(received) is not { } endpoint)
            return null;
        var authorities = nodes.SelectMany(node => node.Facts!.Authorities).ToList();
        var (server, answers) = await KubeconfigServer.ChooseAsync(
            new KubeconfigServer(endpoint.Url),
            File.Exists(path) ? ServerOf(await File.ReadAllTextAsync(path, cancellationToken)) : null,
            nodes.Select(node => node.Entry.Address).Concat(nodes.Select(node => node.Ip!)),
            one => one.AnswersAsync(authorities, cancellationToken)
        );
        if (!answers)
        {
            warn($"{server.Url} does not answer from this machine\ndo: Set a server that does in {path}, such as an ssh tunnel.");
        }
        else if (server.Url != endpoint.Url && !server.IsEdited)
        {
            warn(
                $"the endpoint {endpoint.Url} does not answer from this machine, so the kubeconfig names {server.Url}\n"
                    + "do: If it should, check spec.controlPlaneEndpoint. Most clouds need a load balancer, not spec.virtualIP."
            );
        }

        return server;
    }

    /// <summary>The server of a kubeconfig's first cluster; null if it has none.</summary>
    public static KubeconfigServer? ServerOf(string text)
    {
        if (Cluster(text) is not { } cluster || cluster["server"]?.ToString() is not { } url)
            return null;
        var server = new KubeconfigServer(url, cluster["tls-server-name"]?.ToString()) { IsProxied = cluster["proxy-url"] is not null };
        return server with { IsEdited = server.IsProxied || !text.Contains(server.Mark, StringComparison.Ordinal) };
    }

    /// <summary>Writes the kubeconfig, unless its server and CAs are current. A different existing file is kept under a new name.</summary>
    /// <param name="received">The node's admin.conf.</param>
    /// <param name="trusted">The cluster's CAs. No other CA is written to the file.</param>
    /// <param name="warn">Receives a warning if the node's file is refused, or if the CA changes.</param>
    /// <param name="server">The server to name; null for that of the node's file.</param>
    /// <returns>Notes for the user.</returns>
    public static IEnumerable<string> Store(
        string path,
        string received,
        IReadOnlySet<AuthorityPin> trusted,
        DateTimeOffset now,
        Action<string> warn,
        KubeconfigServer? server = null
    )
    {
        (string Text, AuthorityPin Pin) rebuilt;
        try
        {
            rebuilt = RemoteCredentialCheck.RebuildKubeconfig(received, trusted, server?.Url, server?.TlsName);
        }
        catch (InvalidDataException e)
        {
            warn($"its admin.conf is not copied to {path}: {e.Message} (compare `cpctl certs list` on the control-plane nodes)");
            return [];
        }

        List<string> notes = [];
        if (File.Exists(path))
        {
            var (stored, wanted) = (Cluster(File.ReadAllText(path)), Cluster(rebuilt.Text));
            if (Array.TrueForAll(OwnFields, field => JsonNode.DeepEquals(stored?[field], wanted?[field])))
                return notes;
            var (old, pins) = ($"{path}.{CompactTime.Seconds(now)}", PinsOf(path));
            File.Move(path, old);
            notes.Add($"The earlier kubeconfig has another address or authority, and is now {old}.");
            if (pins is [var before, ..] && before != rebuilt.Pin)
            {
                warn(
                    $"the cluster's CA has changed from {before} to {rebuilt.Pin}, which a recovery now requires of a backup "
                        + "(if you have neither rotated the CA nor restored a backup, find out who has)"
                );
            }
        }

        LocalFiles.Write(path, rebuilt.Text + (server is { IsEdited: false } ? server.Mark : ""));
        return [.. notes, $"The administrator's kubeconfig is {path}."];
    }

    /// <summary>The public key hash of the cluster CA in a kubeconfig; null if the file does not exist.</summary>
    public static string? AuthorityOf(string path) =>
        File.Exists(path) && ClusterConnectionConfig.FromKubeconfig(path).AuthorityPem is { } pem
            ? AuthorityPin.Of(AuthorityBundle.Read(pem)[0]).Value
            : null;

    /// <summary>The public key hashes of all CAs in a kubeconfig; empty if the file is missing or unusable.</summary>
    public static IReadOnlyList<AuthorityPin> PinsOf(string path)
    {
        try
        {
            return
            [
                .. RemoteCredentialCheck.Authorities(ClusterConnectionConfig.FromKubeconfig(path).AuthorityPem).Select(AuthorityPin.Of),
            ];
        }
        catch (CpctlException)
        {
            return [];
        }
    }

    private static JsonObject? Cluster(string text)
    {
        try
        {
            var clusters = (Yaml.Read(text) as JsonObject)?["clusters"] as JsonArray;
            return (clusters?.FirstOrDefault() as JsonObject)?["cluster"] as JsonObject;
        }
        catch (YamlFormatException)
        {
            return null;
        }
    }
}
