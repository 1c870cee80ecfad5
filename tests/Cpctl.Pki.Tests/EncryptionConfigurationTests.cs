using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Pki.Signers;

namespace Cpctl.Pki.Tests;

[Trait("Category", "Unit")]
public sealed class EncryptionConfigurationTests
{
    /// <summary>
    /// A key is written as NAME:RESOURCE+RESOURCE, with what it encrypts besides Secrets. The first provider writes, all read: so with each
    /// row beside the one before it, as while API servers are replaced, none writes what another can't read.
    /// </summary>
    [Theory]
    [InlineData("a", null, null, "secrets: a identity")]
    [InlineData("a", "b:configmaps", null, "secrets: a b identity", "configmaps: identity b")]
    [InlineData("b:configmaps", null, "a", "secrets: b a identity", "configmaps: b identity")]
    [InlineData("b:configmaps", null, null, "secrets configmaps: b identity")]
    [InlineData("b:configmaps", "c:pods", null, "secrets: b c identity", "configmaps: b identity", "pods: identity c")]
    [InlineData("c:pods", null, "b:configmaps", "secrets: c b identity", "configmaps: identity b", "pods: c identity")]
    [InlineData("c:pods", "d", null, "secrets: c d identity", "pods: c identity")]
    [InlineData("d", null, "c:pods", "secrets: d c identity", "pods: identity c")]
    public void Render_StepsOfARotation_NothingIsWrittenThatAnotherServerCannotRead(
        string active,
        string? next,
        string? retired,
        params string[] expected
    ) =>
        Assert.Equal(
            expected,
            Entries(
                EncryptionConfiguration.Render(
                    new EncryptionKeys
                    {
                        Active = Key(active),
                        Next = next is null ? null : Key(next),
                        Retired = retired is null ? [] : [Key(retired)],
                    }
                )
            )
        );

    /// <summary>API servers refuse a file that has one KMS under the same name twice, in whatever lists.</summary>
    [Fact]
    public void Render_KeyOfAKms_HasANameForEachResource()
    {
        var kms = new KmsSpec { Name = "vault", Endpoint = "unix:///run/kms/plugin.sock" };
        var keys = new EncryptionKeys
        {
            Active = new EncryptionKey("vault-1", kms) { Resources = ["pods"] },
            Next = new EncryptionKey("vault-2", kms),
        };

        var yaml = EncryptionConfiguration.Render(keys);

        Assert.Equal(
            """
            apiVersion: apiserver.config.k8s.io/v1
            kind: EncryptionConfiguration
            resources:
            - resources:
              - secrets
              providers:
              - kms:
                  apiVersion: v2
                  name: vault-1.secrets
                  endpoint: unix:///run/kms/plugin.sock
                  timeout: 3s
              - kms:
                  apiVersion: v2
                  name: vault-2.secrets
                  endpoint: unix:///run/kms/plugin.sock
                  timeout: 3s
              - identity: {}
            - resources:
              - pods
              providers:
              - kms:
                  apiVersion: v2
                  name: vault-1.pods
                  endpoint: unix:///run/kms/plugin.sock
                  timeout: 3s
              - identity: {}

            """,
            yaml
        );
        Assert.Equal("k8s:enc:kms:v2:vault-1.", EncryptionConfiguration.ValuePrefix(keys.Active));
    }

    /// <summary>The API server of the revision before does not see the socket of a plugin that only the next key needs.</summary>
    [Theory]
    [InlineData("", false)]
    [InlineData("unix:///run/other/plugin.sock", false)]
    [InlineData("unix:///run/kms/plugin.sock", true)]
    public void Within_TheSocketsThatAServerSees_LeavesOutANextKeyOfAnotherPlugin(string seen, bool expected)
    {
        var keys = new EncryptionKeys
        {
            Active = Key("a"),
            Next = new EncryptionKey("vault-1", new KmsSpec { Name = "vault", Endpoint = "unix:///run/kms/plugin.sock" }),
        };

        Assert.Equal(expected, keys.Within([seen]).Next is not null);
        Assert.Same(keys.Active, keys.Within([seen]).Active);
    }

    private static EncryptionKey Key(string text)
    {
        var parts = text.Split(':');
        return new EncryptionKey(parts[0], EncryptionProvider.Secretbox, new byte[32])
        {
            Resources = parts.Length == 1 ? [] : parts[1].Split('+'),
        };
    }

    private static IEnumerable<string> Entries(string yaml) =>
        Yaml.Read(yaml)!["resources"]!
            .AsArray()
            .Select(entry =>
                string.Join(' ', entry!["resources"]!.AsArray().Select(name => (string?)name))
                + ": "
                + string.Join(
                    ' ',
                    entry["providers"]!
                        .AsArray()
                        .Select(provider => provider!["secretbox"] is { } box ? (string?)box["keys"]![0]!["name"] : "identity")
                )
            );
}
