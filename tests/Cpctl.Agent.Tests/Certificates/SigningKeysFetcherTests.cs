using System.Text;
using System.Text.Json.Nodes;
using Cpctl.Agent.Certificates;
using Cpctl.NodeLocal;
using Cpctl.Pki.Joining;
using Cpctl.Pki.Sealing;
using Cpctl.Pki.Signers;
using Cpctl.TestSupport;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cpctl.Agent.Tests.Certificates;

[Trait("Category", "Unit")]
public sealed class SigningKeysFetcherTests : IDisposable
{
    private readonly NodePaths _paths = new(TemporaryFolder.Create().FullName);
    private readonly FakeKubernetes _kubernetes = new();
    private readonly SignerSet _own = NewSigners();
    private readonly SigningKeysFetcher _sut;
    private long? _published;

    public SigningKeysFetcherTests() =>
        _sut = new SigningKeysFetcher(
            _kubernetes,
            _paths,
            TestSpecs.Node with
            {
                ClusterId = _own.ClusterId,
            },
            () => _published,
            new NodeFileArchiver(_paths, TimeProvider.System),
            NullLogger.Instance
        );

    public void Dispose() => Directory.Delete(_paths.Root, recursive: true);

    [Fact]
    public async Task TakeUp_NodeHasNoSigners_HasNone() => Assert.Null(await _sut.SyncAsync(0, Cancellation));

    /// <summary>Every node had them when it joined: what is sealed to it brings them back, judged by the authority on its disk.</summary>
    [Theory]
    [InlineData(null)]
    [InlineData("{ torn")]
    public async Task TakeUp_TheFileIsLostOrDamaged_IsRestoredFromTheNodesBox(string? content)
    {
        File.WriteAllText(Path.Combine(Directory.CreateDirectory(_paths.PkiDirectory).FullName, "ca.crt"), _own.Cluster.Bundle);
        await OfferAsync(_own);
        if (content is not null)
            File.WriteAllText(_paths.SignersFile, content);

        var restored = await _sut.SyncAsync(0, Cancellation);

        Assert.Equal(_own.Cluster.Active.Fingerprint, restored!.Cluster.Active.Fingerprint);
        Assert.Equal(_own.ClusterId, SignerSet.TryLoad(_paths)!.ClusterId);
        Assert.Equal(
            content is null ? 0 : 1,
            Directory.Exists(_paths.ArchiveDirectory) ? Directory.GetFileSystemEntries(_paths.ArchiveDirectory).Length : 0
        );
    }

    [Fact]
    public async Task TakeUp_TheFileIsLostAndTheBoxIsOfAnotherAuthority_HasNone()
    {
        var other = NewSigners();
        File.WriteAllText(Path.Combine(Directory.CreateDirectory(_paths.PkiDirectory).FullName, "ca.crt"), other.Cluster.Bundle);
        await OfferAsync(_own);

        Assert.Null(await _sut.SyncAsync(0, Cancellation));
        Assert.False(File.Exists(_paths.SignersFile));
    }

    [Fact]
    public async Task TakeUp_TheFileAndTheBoxAreLost_TheNewestGenerationIsRestoredFromTheSpare()
    {
        _own.Save(_paths);
        await OfferAsync(_own.With(CaKind.Etcd, _own.Etcd));
        await _sut.SyncAsync(1, Cancellation);
        var before = File.ReadAllText(_paths.SignersFile);
        await new SignersSecretStore(_kubernetes).RemoveAsync(TestSpecs.Node.Name, own: null, Cancellation);
        File.Delete(_paths.SignersFile);

        Assert.Equal(1, (await _sut.SyncAsync(0, Cancellation))!.Generation);
        Assert.Equal(before, File.ReadAllText(_paths.SignersFile));
        Assert.Equal(FileModes.Secret, File.GetUnixFileMode(_paths.SpareSignersFile));
    }

    [Fact]
    public async Task TakeUp_TheSpareIsOfAnotherCluster_HasNone()
    {
        NewSigners().Save(_paths);
        File.Move(_paths.SignersFile, _paths.SpareSignersFile);

        Assert.Null(await _sut.SyncAsync(0, Cancellation));
    }

    [Fact]
    public async Task TakeUp_NothingIsPublished_AsksNobody()
    {
        _own.Save(_paths);
        Assert.Equal(0, (await _sut.SyncAsync(0, Cancellation))!.Generation);
    }

    [Fact]
    public async Task TakeUp_ANewerGenerationIsPublished_IsOnDisk()
    {
        _own.Save(_paths);
        await OfferAsync(_own.With(CaKind.Etcd, _own.Etcd));
        _published = 1;

        Assert.Equal(1, (await _sut.SyncAsync(0, Cancellation))!.Generation);
        Assert.Equal(1, SignerSet.TryLoad(_paths)!.Generation);
    }

    [Fact]
    public async Task TakeUp_AnOlderGenerationIsOffered_KeepsItsOwn()
    {
        _own.With(CaKind.Etcd, _own.Etcd).Save(_paths);
        await OfferAsync(_own);
        _published = 5;

        Assert.Equal(1, (await _sut.SyncAsync(1, Cancellation))!.Generation);
    }

    [Fact]
    public async Task TakeUp_AnotherClustersSignersAreOffered_KeepsItsOwn()
    {
        _own.Save(_paths);
        var other = NewSigners();
        await OfferAsync(other.With(CaKind.Etcd, other.Etcd));
        _published = 1;

        Assert.Equal(_own.ClusterId, (await _sut.SyncAsync(0, Cancellation))!.ClusterId);
    }

    [Fact]
    public async Task TakeUp_ARevisionNeedsWhatIsNotToBeHad_DoesNotBegin()
    {
        _own.Save(_paths);
        var error = await Assert.ThrowsAsync<KeysPendingException>(() => _sut.SyncAsync(1, Cancellation));
        Assert.Equal("this revision needs generation 1 of the signers; the copy sealed to cp1 has generation 0", error.Message);
    }

    [Fact]
    public async Task TakeUp_SomebodyWithoutSignersPublishes_KeepsItsOwn()
    {
        _own.Save(_paths);
        var json = JsonNode.Parse(NewSigners().ToJson())!.AsObject();
        (json["clusterId"], json["generation"]) = (_own.ClusterId.ToString(), 1);
        await OfferAsync(SignerSet.FromJson(Encoding.UTF8.GetBytes(json.ToJsonString())));
        _published = 1;

        Assert.Equal(_own.ToJson(), (await _sut.SyncAsync(0, Cancellation))!.ToJson());
        await Assert.ThrowsAsync<KeysPendingException>(() => _sut.SyncAsync(1, Cancellation));
        Assert.Equal(0, SignerSet.TryLoad(_paths)!.Generation);
    }

    /// <summary>From then on this node takes nothing that is not signed.</summary>
    [Fact]
    public async Task TakeUp_ItsOwnIsFromBeforeSignatures_RemembersThatItIsSignedNow()
    {
        var json = JsonNode.Parse(_own.ToJson())!.AsObject();
        json.Remove("authenticated");
        SignerSet.FromJson(Encoding.UTF8.GetBytes(json.ToJsonString())).Save(_paths);
        Assert.False((await _sut.SyncAsync(0, Cancellation))!.IsAuthenticated);

        await OfferAsync(_own);

        Assert.True((await _sut.SyncAsync(0, Cancellation))!.IsAuthenticated);
        Assert.True(SignerSet.TryLoad(_paths)!.IsAuthenticated);
    }

    private static SignerSet NewSigners() =>
        SignerSet.Create(PkiSettings.From(TestSpecs.Spec(), TestSpecs.Node.Endpoint), TimeProvider.System);

    private async Task OfferAsync(SignerSet signers)
    {
        using var key = SealingKey.LoadOrCreate(_paths);
        await new SignersSecretStore(_kubernetes).PutAsync(signers, TestSpecs.Node.Name, key.PublicKey, Cancellation);
    }
}
