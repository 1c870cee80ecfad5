using System.Text.Json;
using Cpctl.Agent.Certificates;
using Cpctl.Api.Contract.Resources;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Tests;
using Cpctl.Pki.Joining;
using Cpctl.Pki.Signers;
using Cpctl.TestSupport;

namespace Cpctl.Agent.Tests.Certificates;

/// <summary>A worker trusts exactly the CAs that its revision names.</summary>
[Trait("Category", "Unit")]
public sealed class WorkerCaProviderTests : IDisposable
{
    private readonly FakeKubernetes _kubernetes = new();
    private readonly NodePaths _paths = new(TemporaryFolder.Create().FullName);
    private readonly WorkerCaProvider _sut;
    private readonly CaKeyPair _old = Create();
    private readonly CaKeyPair _next = Create();

    public WorkerCaProviderTests()
    {
        TemporaryNode.Write(Path.Combine(_paths.PkiDirectory, "ca.crt"), _old.CertificatePem);
        _sut = new WorkerCaProvider(_kubernetes, _paths);
    }

    [Fact]
    public async Task TakeUp_NothingWanted_IsWhatIsHere() => Assert.Equal(_old.CertificatePem, await _sut.SyncAsync(null, Cancellation));

    [Fact]
    public async Task TakeUp_WhatIsHereIsWanted_AsksNobody() =>
        Assert.Equal(_old.CertificatePem, await _sut.SyncAsync(new KeyRingStatus { Active = _old.Fingerprint }, Cancellation));

    [Fact]
    public async Task TakeUp_ThePublishedIsWanted_IsThat()
    {
        var published = _old.CertificatePem + _next.CertificatePem;
        Publish(published);
        Assert.Equal(
            published,
            await _sut.SyncAsync(new KeyRingStatus { Active = _old.Fingerprint, Next = _next.Fingerprint }, Cancellation)
        );
    }

    [Fact]
    public async Task TakeUp_NothingOrSomethingElseIsPublished_Refuses()
    {
        var wanted = new KeyRingStatus { Active = _next.Fingerprint, Retired = _old.Fingerprint };
        await Assert.ThrowsAsync<KeysPendingException>(() => _sut.SyncAsync(wanted, Cancellation));
        Publish(_next.CertificatePem);
        await Assert.ThrowsAsync<KeysPendingException>(() => _sut.SyncAsync(wanted, Cancellation));

        // The same authorities, but the old one still signs.
        Publish(_old.CertificatePem + _next.CertificatePem);
        await Assert.ThrowsAsync<KeysPendingException>(() => _sut.SyncAsync(wanted, Cancellation));
    }

    public void Dispose() => Directory.Delete(_paths.Root, recursive: true);

    private static CaKeyPair Create() =>
        CaKeyPair.Create(CaKind.Cluster, KeyAlgorithm.EcdsaP256, TimeSpan.FromDays(1), TimeProvider.System);

    private void Publish(string authorities) =>
        _kubernetes.Put(
            ResourceTypes.ConfigMaps,
            ClusterInfo.Of("kubernetes", TestSpecs.Node.Endpoint, authorities, Guid.NewGuid()).Deserialize(ResourceTypes.ConfigMaps.Json)!
        );
}
