namespace Cpctl.EndToEnd.Tests.Security;

/// <summary>cpctl hides the system's CA store from .NET, but it and the programs that it starts still trust those CAs.</summary>
[Collection(SingleNodeCluster.Collection)]
[Trait("Category", "Nodes")]
public sealed class SystemAuthoritiesTests(SharedCluster cluster)
{
    private const string Authority = "/etc/kubernetes/pki/ca.crt";

    [Fact]
    public async Task Status_KubeconfigWithoutAuthority_TrustsTheMachinesAndNoOther()
    {
        await ControlPlaneHealth.IsWholeAsync(cluster.Nodes);
        var node = cluster.Nodes[0];
        await node.BashAsync("grep -v certificate-authority /etc/kubernetes/admin.conf > /root/no-authority.conf");
        const string Status = "cpctl status --kubeconfig /root/no-authority.conf 2>&1 || true";

        Assert.StartsWith("source: the API server", await node.BashAsync($"SSL_CERT_FILE={Authority} {Status}"), StringComparison.Ordinal);
        Assert.Contains("certificate is invalid", await node.BashAsync(Status), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Status_CredentialPlugin_GetsTheUsersVariables()
    {
        const string Script = $$"""
            cat > /root/plugin.conf <<'END'
            current-context: only
            contexts: [{name: only, context: {cluster: only, user: only} }]
            clusters: [{name: only, cluster: {server: "https://127.0.0.1:6443", certificate-authority: {{Authority}} } }]
            users:
            - name: only
              user:
                exec:
                  apiVersion: client.authentication.k8s.io/v1beta1
                  command: sh
                  args: [-c, 'echo "$SSL_CERT_FILE,${SSL_CERT_DIR-unset}" > /root/plugin.saw']
            END
            SSL_CERT_FILE=/root/mine.pem cpctl status --kubeconfig /root/plugin.conf >/dev/null 2>&1 || true
            cat /root/plugin.saw
            """;

        Assert.Equal("/root/mine.pem,unset", (await cluster.Nodes[0].BashAsync(Script)).Trim());
    }
}
