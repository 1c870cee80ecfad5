using System.Buffers.Text;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Cpctl.DevCluster.Nodes;
using Cpctl.EndToEnd.Tests.Rollouts;

namespace Cpctl.EndToEnd.Tests.Certificates;

/// <summary>An external signer takes over the tokens of service accounts, and gives them back: no token becomes invalid.</summary>
[Collection(SingleNodeCluster.Collection)]
[Trait("Category", "Nodes")]
[Trait("Category", "Full")]
public sealed class TokenSignerTests(SharedCluster cluster)
{
    private const int FirstMinor = 34;
    private const string Socket = "/run/token-signer/signer.sock";
    private const string KeyFile = "/root/token-signer.key";

    [Fact]
    public async Task Signer_SetAndRemoved_EveryTokenStaysValid()
    {
        var first = cluster.Nodes[0];
        await cluster.Edit().SettledAsync();
        var version = (string)(await first.ControlPlaneAsync())["spec"]!["version"]!;
        if (int.Parse(version.Split('.')[1], CultureInfo.InvariantCulture) < FirstMinor)
        {
            await IsRefusedAsync("kube-apiserver supports external signers from v1.34 on");
            return;
        }

        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        await StartAsync(key);
        await IsRefusedAsync("API servers that are not replaced yet would reject the tokens of the external signer");
        var held = await TokenAsync();

        await RollOutAsync("serviceAccountPublicKeys", key.ExportSubjectPublicKeyInfoPem() + "\n");
        await RollOutAsync("serviceAccountSigningEndpoint", Socket);
        var signed = await TokenAsync();
        Assert.Equal(Base64Url.EncodeToString(SHA256.HashData(key.ExportSubjectPublicKeyInfo())), KeyId(signed));
        await AreAcceptedAsync(held, signed);

        // The external signer's public keys stay in the spec, because pods still hold its tokens.
        await RollOutAsync("serviceAccountSigningEndpoint", null);
        Assert.Equal(KeyId(held), KeyId(await TokenAsync()));
        await AreAcceptedAsync(held, signed);
        await ControlPlaneHealth.IsWholeAsync(cluster.Nodes);

        // After a failure the signer stays, because API servers may still need it.
        await Task.WhenAll(
            cluster.Nodes.Select(node =>
                node.BashAsync($"systemctl stop token-signer; rm -rf {KmsPluginOnNodes.Program} {KeyFile} {Path.GetDirectoryName(Socket)}")
            )
        );
    }

    private async Task StartAsync(ECDsa key)
    {
        await KmsPluginOnNodes.InstallAsync(cluster.Nodes);
        var text = Convert.ToBase64String(Encoding.ASCII.GetBytes(key.ExportPkcs8PrivateKeyPem()));
        await Task.WhenAll(
            cluster.Nodes.Select(node =>
                node.BashAsync(
                    $"echo {text} | base64 -d > {KeyFile} && systemd-run --quiet --collect --unit=token-signer "
                        + $"{KmsPluginOnNodes.Program} tokens {Socket} {KeyFile} /etc/kubernetes/pki/sa.pub"
                )
            )
        );
    }

    private async Task IsRefusedAsync(string reason)
    {
        await SetAsync("serviceAccountSigningEndpoint", Socket);
        try
        {
            await cluster.Edit().MentionsAsync("SpecValid", reason);
        }
        finally
        {
            await SetAsync("serviceAccountSigningEndpoint", null);
        }
    }

    private async Task RollOutAsync(string field, string? value)
    {
        var before = await cluster.Edit().SettledAsync();
        await SetAsync(field, value);
        await cluster.Edit().WaitForRolloutAsync(before, RolloutSteps.WaitLimit, Cancellation);
    }

    private Task SetAsync(string field, string? value) =>
        cluster.Edit().SetAsync("apiServer", field, value is null ? null : JsonValue.Create(value), Cancellation);

    private async Task<string> TokenAsync() => (await cluster.Nodes[0].KubectlAsync("create token default --duration=2h")).Trim();

    /// <summary>Asserts that the API server of every node accepts each token.</summary>
    private async Task AreAcceptedAsync(params string[] tokens)
    {
        foreach (var node in cluster.Nodes)
        {
            foreach (var token in tokens)
            {
                var code = await node.BashAsync(
                    $"curl -sk -o /dev/null -w '%{{http_code}}' -H 'Authorization: Bearer {token}' https://{node.Address}:6443/api"
                );
                Assert.Equal("200", code.Trim());
            }
        }
    }

    private static string? KeyId(string token) => (string?)JsonNode.Parse(Base64Url.DecodeFromChars(token.Split('.')[0]))!["kid"];
}
