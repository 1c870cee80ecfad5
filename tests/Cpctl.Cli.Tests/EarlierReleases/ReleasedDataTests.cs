using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap.Install;
using Cpctl.Etcd.Launch;
using Cpctl.NodeLocal;
using Cpctl.Pki.Joining;
using Cpctl.Pki.Sealing;
using Cpctl.Pki.Signers;

namespace Cpctl.Cli.Tests.EarlierReleases;

/// <summary>What a released commit stored on a node and in the API opens, and loses nothing when today's code writes it again.</summary>
[Trait("Category", "Unit")]
public sealed class ReleasedDataTests
{
    [Theory]
    [InlineData("6eba5cd9", "var/lib/cpctl/signers/signers.json", 1)]
    [InlineData("7a5a774f", "var/lib/cpctl/signers/signers.json", 1)]
    [InlineData("7a5a774f", "recorded/signers-resources.json", 2)]
    public void Signers_OfARelease_OpenWhole(string commit, string file, int format)
    {
        using var release = new ReleaseFixture(commit);

        AssertSignersWhole(release.Paths.At(file), format);
    }

    /// <summary>The recorded node has no KMS. That commit's rotation code made this file of throw-away keys outside a cluster.</summary>
    [Fact]
    public void Signers_OfARotationToAKms_OpenWhole() =>
        AssertSignersWhole(ReleaseFixture.PathOf("7a5a774f", "signers-format-3.test-keys-only.json"), format: 3);

    [Fact]
    public void Signers_OfAnAdoptedClusterWithoutEncryption_OpenWhole() =>
        AssertSignersWhole(ReleaseFixture.PathOf("", "signers-format-4.test-keys-only.json"), format: 4);

    [Theory]
    [MemberData(nameof(ReleaseFixture.Commits), MemberType = typeof(ReleaseFixture))]
    public async Task SealedSigners_OfARelease_AreThoseOnItsDisk(string commit)
    {
        using var release = new ReleaseFixture(commit);
        var api = new FakeKubernetes();
        foreach (var secret in release.List(ResourceTypes.Secrets, WellKnownNames.SystemNamespace))
            api.Put(ResourceTypes.Secrets, secret);
        var own = SignerSet.TryLoad(release.Paths)!;
        using var key = SealingKey.LoadOrCreate(release.Paths);

        var opened = await new SignersSecretStore(api).TryOpenAsync("cp1", key, own, TestContext.Current.CancellationToken);

        Assert.Equal(own.ToJson(), opened?.ToJson());
    }

    [Theory]
    [MemberData(nameof(ReleaseFixture.Commits), MemberType = typeof(ReleaseFixture))]
    public void Identities_OfARelease_OpenWhole(string commit)
    {
        using var release = new ReleaseFixture(commit);
        var paths = release.Paths;
        var (node, member) = (NodeIdentity.TryLoad(paths)!, MemberIdentity.Load(paths.MembershipFile));

        ReleaseFixture.AssertSavedWhole(paths.NodeIdentityFile, () => node.Save(paths));
        ReleaseFixture.AssertSavedWhole(paths.MembershipFile, () => member.Save(paths.MembershipFile));
    }

    [Theory]
    [MemberData(nameof(ReleaseFixture.Commits), MemberType = typeof(ReleaseFixture))]
    public void Journals_OfARelease_AreReadToTheLastLine(string commit)
    {
        using var release = new ReleaseFixture(commit);

        Assert.NotNull(BootstrapJournal.Finished(release.Paths));
        Assert.All([release.Paths.BootstrapJournal, release.Paths.AgentJournal], file =>
            Assert.Equal(
                File.ReadLines(file).Select(line => (string?)JsonNode.Parse(line)!["phase"]),
                PhaseJournal.Read(file).Select(entry => entry.Phase)
            )
        );
    }

    [Theory]
    [MemberData(nameof(ReleaseFixture.Commits), MemberType = typeof(ReleaseFixture))]
    public void Objects_OfARelease_OpenWhole(string commit)
    {
        using var release = new ReleaseFixture(commit);

        Assert.Equal(1, AssertWhole(release, ResourceTypes.ControlPlanes));
        Assert.Equal(1, AssertWhole(release, ResourceTypes.ControlPlaneNodes));
        Assert.NotEqual(0, AssertWhole(release, ResourceTypes.EtcdBackups));
        AssertWhole(release, ResourceTypes.NodePools);
    }

    private static void AssertSignersWhole(string file, int format)
    {
        var bytes = File.ReadAllBytes(file);
        var stored = JsonNode.Parse(bytes)!;

        Assert.Equal(format, (int)stored["version"]!);
        ReleaseFixture.AssertWhole(stored, JsonNode.Parse(SignerSet.FromJson(bytes).ToJson()));
    }

    /// <returns>The number of objects.</returns>
    private static int AssertWhole<T>(ReleaseFixture release, ResourceType<T> type)
        where T : class, IKubeObject
    {
        foreach (var stored in release.Stored(type))
        {
            var kept = JsonSerializer.SerializeToNode(stored.Deserialize(type.Json)!, type.Json);

            // Kubernetes owns the metadata, of which cpctl reads a part.
            stored.AsObject().Remove("metadata");
            ReleaseFixture.AssertWhole(stored, kept);
        }

        return release.Stored(type).Count();
    }
}
