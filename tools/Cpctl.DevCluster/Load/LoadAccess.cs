using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using Cpctl.DevCluster.Installation;
using Cpctl.DevCluster.Nodes;
using Cpctl.Etcd.Client;

namespace Cpctl.DevCluster.Load;

/// <summary>The load's credentials. They are created with the administrator's rights, but the load runs without those.</summary>
/// <param name="User">The credentials for the API.</param>
/// <param name="Etcd">The credentials for etcd.</param>
public sealed record LoadAccess(LoadUser User, EtcdCredentials Etcd) : IDisposable
{
    /// <summary>The path of the cluster's CA bundle on a node.</summary>
    public const string AuthoritiesFile = $"{Pki}/ca.crt";

    private const string Pki = "/etc/kubernetes/pki";
    private static readonly string[] Kubectl = ["kubectl", "--kubeconfig", "/etc/kubernetes/admin.conf", "--request-timeout=20s"];

    /// <summary>Makes namespace, role and user where they are missing.</summary>
    public static async Task<LoadAccess> PrepareAsync(Node node, CancellationToken cancellationToken)
    {
        (
            await node.ExecAsync([.. Kubectl, "apply", "-f", "-"], LoadNamespace.Manifest, cancellationToken: cancellationToken)
        ).EnsureSuccess();
        var token = await TokenAsync(node, cancellationToken);
        return new LoadAccess(
            new LoadUser(new LoadToken(token), new LoadTrust(await node.ReadFileAsync(AuthoritiesFile, cancellationToken))),
            await EtcdAsync(node, cancellationToken)
        );
    }

    public void Dispose() => Etcd.Dispose();

    /// <summary>Requests a new token for the load's service account.</summary>
    public static async Task<string> TokenAsync(Node node, CancellationToken cancellationToken)
    {
        string[] create = [.. Kubectl, "create", "--raw", LoadNamespace.TokenPath, "-f", "-"];
        var answer = await node.ExecAsync(create, LoadNamespace.TokenRequest, cancellationToken: cancellationToken);
        using var request = JsonDocument.Parse(answer.EnsureSuccess().Output);
        return request.RootElement.GetProperty("status").GetProperty("token").GetString()!;
    }

    private static async Task<EtcdCredentials> EtcdAsync(Node node, CancellationToken cancellationToken)
    {
        var authority = await ReadAsync("CACERT");
        var certificate = await ReadAsync("CERT");
        var key = await ReadAsync("KEY");
        var authorities = new X509Certificate2Collection();
        authorities.ImportFromPem(authority);
        return new EtcdCredentials(authorities, X509Certificate2.CreateFromPem(certificate, key));

        Task<string> ReadAsync(string file) => node.ShellAsync($"{HostEtcd.Access}\ncat $ETCDCTL_{file}", cancellationToken);
    }
}
