using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.Pki.Joining;
using Cpctl.Pki.Rotation;
using Cpctl.Pki.Rotation.Keys;
using Cpctl.Pki.Sealing;
using Cpctl.Pki.Signers;

namespace Cpctl.Pki.Tests.Joining;

[Trait("Category", "Unit")]
public sealed class SignersSecretStoreTests : IDisposable
{
    private readonly TestNode _node = new();
    private readonly FakeKubernetes _api = new();
    private readonly SealingKey _first = SealingKey.Create();
    private readonly SealingKey _second = SealingKey.Create();
    private readonly SignersSecretStore _sut;

    public SignersSecretStoreTests() => _sut = new SignersSecretStore(_api);

    public void Dispose()
    {
        _node.Dispose();
        _first.Dispose();
        _second.Dispose();
    }

    [Fact]
    public async Task Replace_EveryBoxGetsTheNextGeneration()
    {
        await PutBothAsync();
        var next = Next();

        Assert.True(await _sut.ReplaceAsync((await _sut.GetAsync(Cancellation))!, _node.Signers, next, [], Cancellation));

        Assert.Equal(next.ToJson(), (await _sut.TryOpenAsync("cp1", _first, Cancellation))!.ToJson());
        Assert.Equal(next.ToJson(), (await _sut.TryOpenAsync("cp2", _second, Cancellation))!.ToJson());
        Assert.Equal(1, await _sut.GenerationAsync(Cancellation));
    }

    [Fact]
    public async Task Replace_SomebodyWasAdmittedMeanwhile_WritesNothing()
    {
        await _sut.PutAsync(_node.Signers, "cp1", _first.PublicKey, Cancellation);
        var read = (await _sut.GetAsync(Cancellation))!;
        await _sut.PutAsync(_node.Signers, "cp2", _second.PublicKey, Cancellation);

        Assert.False(await _sut.ReplaceAsync(read, _node.Signers, Next(), [], Cancellation));

        Assert.Equal(0, (await _sut.TryOpenAsync("cp2", _second, Cancellation))!.Generation);
        Assert.Equal(0, await _sut.GenerationAsync(Cancellation));
    }

    [Fact]
    public async Task Put_AnotherGenerationIsPublished_WritesNothing()
    {
        await _sut.PutAsync(_node.Signers, "cp1", _first.PublicKey, Cancellation);
        await ReplaceWithNextAsync();

        Assert.False(await _sut.PutAsync(_node.Signers, "cp2", _second.PublicKey, Cancellation));

        Assert.Null(await _sut.RecipientAsync("cp2", Cancellation));
    }

    /// <summary>Found by fuzzing: whoever can write the Secret could end the look of whoever reads it.</summary>
    [Fact]
    public void IsSignedBy_TheSignatureIsNull_IsNot()
    {
        var authority = _node.Signers.Cluster.Active;
        var signatures = new Dictionary<string, byte[]> { [authority.Fingerprint] = null! };

        Assert.False(ClusterCaSignatures.IsSignedBy(signatures, [authority.Certificate], "content"u8.ToArray()));
    }

    /// <summary>Patched in by somebody who can only write the Secret: under a new name, or in place of a node's box.</summary>
    [Theory]
    [InlineData("intruder")]
    [InlineData("cp2")]
    public async Task Replace_ForeignBox_GetsNothing(string name)
    {
        await PutBothAsync();
        using var intruder = await PatchInAsync(name);

        Assert.True(await ReplaceWithNextAsync());

        Assert.Equal(1, (await _sut.TryOpenAsync("cp1", _first, Cancellation))!.Generation);
        Assert.DoesNotContain((await _sut.GetAsync(Cancellation))!.Data!.Values, box =>
            SealedBox.RecipientOf(box) == intruder.PublicKey.Fingerprint
        );
    }

    [Fact]
    public async Task Put_ForeignBox_IsTakenAway()
    {
        await _sut.PutAsync(_node.Signers, "cp1", _first.PublicKey, Cancellation);
        using var intruder = await PatchInAsync("intruder");

        Assert.True(await _sut.PutAsync(_node.Signers, "cp2", _second.PublicKey, Cancellation));

        Assert.Equal(["cp1", "cp2"], (await _sut.GetAsync(Cancellation))!.Data!.Keys.Order(StringComparer.Ordinal));
    }

    /// <summary>Whoever takes the signature away does not make it a Secret from before signatures.</summary>
    [Fact]
    public async Task Signature_IsTakenAway_NothingIsWrittenAndNothingTaken()
    {
        await PutBothAsync();
        await AnnotateAsync(null);
        var read = (await _sut.GetAsync(Cancellation))!;

        await Assert.ThrowsAsync<CpctlException>(() => _sut.ReplaceAsync(read, _node.Signers, Next(), [], Cancellation));
        await Assert.ThrowsAsync<CpctlException>(() => _sut.PutAsync(_node.Signers, "cp3", _second.PublicKey, Cancellation));
        await Assert.ThrowsAsync<CryptographicException>(() => _sut.TryOpenAsync("cp1", _first, _node.Signers, Cancellation));
    }

    /// <summary>Another cluster's authority signs as well as this one's.</summary>
    [Fact]
    public async Task TryOpen_KeysAreReplacedAndSignedByOthers_AreNotTaken()
    {
        await PutBothAsync();
        var others = Foreign();
        var box = SealedBox.Seal(others.ToJson(), _first.PublicKey, others.ClusterId, "cp1");
        await PatchAsync("cp1", box);
        await AnnotateAsync(SignersSecretSignature.Sign(others, new Dictionary<string, byte[]> { ["cp1"] = box }).ToText());

        await Assert.ThrowsAsync<CryptographicException>(() => _sut.TryOpenAsync("cp1", _first, _node.Signers, Cancellation));
        await Assert.ThrowsAsync<CryptographicException>(() =>
            _sut.TryOpenAsync("cp1", _first, _node.Signers.Cluster.Active.Certificate, Cancellation)
        );
    }

    [Fact]
    public async Task TryOpen_BoxIsReplaced_IsNotTaken()
    {
        await PutBothAsync();
        await PatchAsync("cp1", SealedBox.Seal(Foreign().ToJson(), _first.PublicKey, _node.Signers.ClusterId, "cp1"));

        Assert.Null(await _sut.TryOpenAsync("cp1", _first, _node.Signers, Cancellation));
        Assert.Null(await _sut.TryOpenAsync("cp1", _first, _node.Signers.Cluster.Active.Certificate, Cancellation));
    }

    [Fact]
    public async Task TryOpen_AGenerationBehind_TakesWhatWasSignedByWhoHeldIt()
    {
        await PutBothAsync();
        var line = new CaRotationStrategy(RotationName.Cluster, CaKind.Cluster);
        var own = _node.Signers;
        foreach (
            var next in new Func<SignerSet, SignerSet>[]
            {
                s => line.Publish(s, CaKeyPair.Create(CaKind.Cluster, KeyAlgorithm.EcdsaP256, TimeSpan.FromDays(1), _node.Time)),
                line.Activate,
                line.Drop,
            }
        )
        {
            var moved = next(own);
            Assert.True(await _sut.ReplaceAsync((await _sut.GetAsync(Cancellation))!, own, moved, [], Cancellation));
            own = (await _sut.TryOpenAsync("cp2", _second, own, Cancellation))!;
            Assert.Equal(moved.Generation, own.Generation);
        }

        // All three steps later the signers from before are worth nothing: neither are they taken, nor do they take anything.
        await Assert.ThrowsAsync<CryptographicException>(() => _sut.TryOpenAsync("cp2", _second, _node.Signers, Cancellation));
        await Assert.ThrowsAsync<CpctlException>(() => ReplaceWithNextAsync());
    }

    [Fact]
    public async Task Remove_TheBoxIsPutBack_GetsNothing()
    {
        await PutBothAsync();
        var box = (await _sut.GetAsync(Cancellation))!.Data!["cp2"];
        await _sut.RemoveAsync("cp2", _node.Signers, Cancellation);
        await PatchAsync("cp2", box);

        await ReplaceWithNextAsync();

        Assert.Equal(["cp1"], (await _sut.GetAsync(Cancellation))!.Data!.Keys);
    }

    [Fact]
    public async Task Replace_NodeIsEvicted_GetsNothing()
    {
        await PutBothAsync();
        var evicted = new EvictedNode
        {
            Name = "cp2",
            Uid = "u",
            Role = NodeRoles.ControlPlane,
            EvictedAt = default,
            Sealing = _second.PublicKey.Fingerprint,
        };

        await ReplaceWithNextAsync(evicted);

        Assert.Equal(["cp1"], (await _sut.GetAsync(Cancellation))!.Data!.Keys);
    }

    /// <summary>From before signatures: what is there is taken, until it is signed; then nothing else is.</summary>
    [Fact]
    public async Task Unsigned_FromAnOlderCpctl_IsTakenUntilItIsSigned()
    {
        var old = Older(_node.Signers);
        await _sut.PutAsync(old, "cp1", _first.PublicKey, Cancellation);
        await AnnotateAsync(null);
        var read = (await _sut.GetAsync(Cancellation))!;
        Assert.False((await _sut.TryOpenAsync("cp1", _first, old, Cancellation))!.IsAuthenticated);

        Assert.True(await _sut.SignAsync(read, (SignersSecretCheck.UnsignedSecret)SignersSecretCheck.Of(read, old), old, Cancellation));
        var own = (await _sut.TryOpenAsync("cp1", _first, old, Cancellation))!;

        Assert.True(own.IsAuthenticated);
        await AnnotateAsync(null);
        await Assert.ThrowsAsync<CryptographicException>(() => _sut.TryOpenAsync("cp1", _first, own, Cancellation));
    }

    private static SignerSet Older(SignerSet signers)
    {
        var json = JsonNode.Parse(signers.ToJson())!.AsObject();
        Assert.True(json.Remove("authenticated"));
        return SignerSet.FromJson(Encoding.UTF8.GetBytes(json.ToJsonString()));
    }

    /// <summary>Builds a foreign set of CA and signing keys that has the cluster's id and a higher generation.</summary>
    private SignerSet Foreign()
    {
        var json = JsonNode.Parse(SignerSet.Create(_node.Settings, _node.Time).ToJson())!.AsObject();
        json["clusterId"] = _node.Signers.ClusterId.ToString();
        json["generation"] = 5;
        return SignerSet.FromJson(Encoding.UTF8.GetBytes(json.ToJsonString()));
    }

    private async Task<SealingKey> PatchInAsync(string name)
    {
        var intruder = SealingKey.Create();
        await PatchAsync(name, SealedBox.Seal("nothing"u8, intruder.PublicKey, _node.Signers.ClusterId, name));
        return intruder;
    }

    private Task<Secret> PatchAsync(string name, byte[] box) =>
        PatchAsync(new JsonObject { ["data"] = new JsonObject { [name] = Convert.ToBase64String(box) } });

    private Task<Secret> AnnotateAsync(string? value) =>
        PatchAsync(
            new JsonObject
            {
                ["metadata"] = new JsonObject { ["annotations"] = new JsonObject { [WellKnownNames.SignedBoxesAnnotation] = value } },
            }
        );

    private Task<Secret> PatchAsync(JsonObject patch) =>
        _api.MergePatchAsync(ResourceTypes.Secrets, WellKnownNames.SystemNamespace, WellKnownNames.SignersSecret, patch, Cancellation);

    private async Task<bool> ReplaceWithNextAsync(params EvictedNode[] evicted) =>
        await _sut.ReplaceAsync((await _sut.GetAsync(Cancellation))!, _node.Signers, Next(), evicted, Cancellation);

    private async Task PutBothAsync()
    {
        Assert.True(await _sut.PutAsync(_node.Signers, "cp1", _first.PublicKey, Cancellation));
        Assert.True(await _sut.PutAsync(_node.Signers, "cp2", _second.PublicKey, Cancellation));
    }

    private SignerSet Next() =>
        new CaRotationStrategy(RotationName.Etcd, CaKind.Etcd).Publish(
            _node.Signers,
            CaKeyPair.Create(CaKind.Etcd, KeyAlgorithm.EcdsaP256, TimeSpan.FromDays(1), _node.Time)
        );
}
