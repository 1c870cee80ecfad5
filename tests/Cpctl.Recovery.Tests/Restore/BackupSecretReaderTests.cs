using System.Text;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap.Members;
using Cpctl.Etcd.Database;
using Cpctl.Pki.Signers;
using Cpctl.Recovery.Restore;
using Cpctl.Recovery.Restore.Foreign;
using Cpctl.Recovery.Tests.Restore.Foreign;
using Cpctl.StaticPods.Rendering;
using Cpctl.StaticPods.RevisionStorage;

namespace Cpctl.Recovery.Tests.Restore;

/// <summary>
/// A restored API server starts with the files that the lost one had from a Secret, though nobody serves that Secret yet.
/// </summary>
[Trait("Category", "Unit")]
public sealed class BackupSecretReaderTests
{
    private const string Place = "/registry/secrets/cpctl-system/revision-7";
    private static readonly EncryptionKey Key = new(
        "key1",
        EncryptionProvider.Secretbox,
        [.. Enumerable.Range(0, 32).Select(i => (byte)i)]
    );
    private static readonly Revision Last = new(
        7,
        RevisionContent.Of([new("/var/lib/cpctl/config/kube-apiserver-r{{componentRevision}}/files/a", "kube-apiserver", "token")]),
        new Dictionary<string, long> { ["kube-apiserver"] = 7 }
    );

    [Theory]
    [InlineData(true, true)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public void Open_AsTheApiServerStoredIt_IsTheRevision(bool isEncrypted, bool isProtobuf)
    {
        var secret = RevisionSecret.Of(Last, signers: null);
        var (name, data) = secret.Data!.Single();
        var value = isProtobuf
            ? Stored.SecretWith(name, data)
            : Encoding.UTF8.GetBytes(new JsonObject { ["data"] = new JsonObject { [name] = Convert.ToBase64String(data) } }.ToJsonString());
        if (isEncrypted)
            value = Stored.Encrypt(Key, value, Place);

        var read = RevisionSecret.Read(Open(value, [Key]));

        Assert.Equal(Last.Content.Files, read.Content.Files);
    }

    [Fact]
    public void RegistryCredentials_AmongTheFactsOfABackup_AreDecrypted()
    {
        const string place = "/registry/secrets/cpctl-system/registry-credentials";
        var file = """{"auths":{"registry.example.org":{"username":"cluster","password":"secret"}}}"""u8.ToArray();
        var keys = new EncryptionKeys { Active = Key };
        var facts = ControlPlaneInSnapshot.Of([
            new(WellKnownEtcdKeys.ControlPlane, """{"metadata":{"name":"cluster"},"spec":{"version":"v1.36.2"}}"""u8.ToArray()),
            new(place, Stored.Encrypt(Key, Stored.SecretWith(".dockerconfigjson", file), place)),
        ]);

        Assert.Equal("cluster", BackupSecretReader.RegistryCredentials(facts, keys)?.For("registry.example.org/etcd:3.6.13")?.Username);
    }

    [Fact]
    public void Open_WithoutItsKey_SaysSo()
    {
        var value = Stored.Encrypt(Key, Stored.SecretWith("revision.json", []), Place);

        Assert.Contains("no key", Assert.Throws<InvalidDataException>(() => Open(value, [])).Message, StringComparison.Ordinal);
    }

    private static Secret Open(byte[] value, EncryptionKey[] keys) =>
        BackupSecretReader.Open("revision-7", Encoding.UTF8.GetBytes(Place), value, new EtcdValueDecryptor(keys));
}
