using System.Net;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using Cpctl.Api.Contract.Configuration;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Access;
using Cpctl.NodeLocal;

namespace Cpctl.Cluster.Nodes;

/// <summary>
/// Checks whether another machine acts as a given node, that is, whether its kubelet or etcd presents this cluster's certificate for the
/// node's name. A machine that merely got the node's old IP address has no such certificate. The API server is not probed, because its
/// certificate may name every node.
/// </summary>
/// <param name="servers">The ports to ask, each with the file of the CAs that sign its certificate.</param>
public sealed class DuplicateNodeProbe(IReadOnlyList<(int Port, string AuthorityFile)> servers, TimeProvider time)
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(5);

    public static DuplicateNodeProbe Of(NodePaths paths, TimeProvider time) =>
        new(
            [
                (ComponentPorts.Kubelet, Path.Combine(paths.PkiDirectory, "ca.crt")),
                (ComponentPorts.EtcdClients, Path.Combine(paths.EtcdPkiDirectory, "ca.crt")),
            ],
            time
        );

    /// <summary>Whether a machine other than this one answers as <paramref name="node"/> at <paramref name="address"/>.</summary>
    public async Task<bool> AnswersAsync(string node, string address, CancellationToken cancellationToken)
    {
        if (!IPAddress.TryParse(address, out var ip))
            return false;

        var answers = servers
            .Where(server => File.Exists(server.AuthorityFile))
            .Select(server => AnswersAsync(node, new IPEndPoint(ip, server.Port), server.AuthorityFile, cancellationToken));
        return (await Task.WhenAll(answers)).Contains(true);
    }

    private async Task<bool> AnswersAsync(string node, IPEndPoint server, string authorityFile, CancellationToken cancellationToken)
    {
        using var limit = new TimeoutToken(Limit, time, cancellationToken);
        try
        {
            var options = TrustAnchors.FromPem(await File.ReadAllTextAsync(authorityFile, cancellationToken)).ClientOptions();
            options.TargetHost = node;
            var local = await Network.Current.ProbeAsync(server.Address.ToString(), server.Port, options, limit.Token);

            // The connection may lead to this machine itself, because an unplugged interface keeps its address. That is no duplicate.
            return !local.Equals(server.Address);
        }
        catch (Exception e)
            when (e is SocketException or IOException or AuthenticationException or CryptographicException or OperationCanceledException
                && !cancellationToken.IsCancellationRequested
            )
        {
            return false;
        }
    }
}
