using Cpctl.Agent.State;
using Cpctl.Agent.Tests.Simulated;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.NodeLocal;
using Cpctl.Pki.Signers;
using Cpctl.StaticPods.Rendering;
using Cpctl.StaticPods.RevisionStorage;
using Cpctl.TestSupport;
using CsCheck;

namespace Cpctl.Agent.Tests.State;

/// <summary>
/// Whoever may write Secrets in cpctl-system can publish what looks like a revision. No node runs it, and the operator puts the right one
/// in its place.
/// </summary>
[Trait("Category", "Unit")]
public sealed class SignedRevisionTests : IDisposable
{
    private static readonly PkiSettings Settings = PkiSettings.From(TestSpecs.Spec(), TestSpecs.Node.Endpoint);
    private static readonly SignerSet Signers = SignerSet.Create(Settings, TimeProvider.System);
    private static readonly CaKeyPair Later = NewAuthority();
    private static readonly Revision First = Simulation.First;

    /// <summary>A revision that no operator rendered. None of this class's edits produces the same content.</summary>
    private static readonly Revision Forged = Revision.After(null, RevisionRenderer.Render(Changed("99h"), TestSpecs.Facts));

    private readonly NodePaths _paths = new(TemporaryFolder.Create().FullName);
    private readonly FakeCluster _cluster;

    public SignedRevisionTests() => _cluster = new(TestSpecs.Spec()) { Disk = _paths, Signers = Signers };

    public void Dispose() => Directory.Delete(_paths.Root, recursive: true);

    [Fact]
    public void Verdict_SignedByThisCluster_IsGenuine() =>
        Assert.Equal(
            new RevisionSignatureResult.Verified(IsSignedByAll: true),
            RevisionSignatureResult.Of(RevisionSecret.Of(First, Signers), First, Signers)
        );

    [Fact]
    public void Verdict_UnsignedWhereEverythingIsSigned_IsForeign() =>
        Assert.IsType<RevisionSignatureResult.Untrusted>(
            RevisionSignatureResult.Of(RevisionSecret.Of(First, signers: null), First, Signers)
        );

    [Fact]
    public void Verdict_ByAnotherCluster_IsForeign() =>
        Assert.IsType<RevisionSignatureResult.Untrusted>(
            RevisionSignatureResult.Of(RevisionSecret.Of(First, SignerSet.Create(Settings, TimeProvider.System)), First, Signers)
        );

    [Fact]
    public void Verdict_SignatureOfAnotherRevision_IsForeign()
    {
        var secret = RevisionSecret.Of(Forged, signers: null);
        var stolen = secret with
        {
            Metadata = secret.Metadata with { Annotations = RevisionSecret.Of(First, Signers).Metadata.Annotations },
        };

        Assert.IsType<RevisionSignatureResult.Untrusted>(RevisionSignatureResult.Of(stolen, Forged, Signers));
        Assert.Contains(
            "revision-1 is not used",
            Assert.Throws<InvalidDataException>(() => RevisionSecret.ReadVerified(stolen, Signers)).Message,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void Verdict_BeforeAndAfterARotation_NeedsTheSignatureOfTheOneThatStays()
    {
        var both = Signers.With(CaKind.Cluster, new CaKeyRing { Active = Signers.Cluster.Active, Next = Later });
        var after = both.With(CaKind.Cluster, new CaKeyRing { Active = Later });
        var old = RevisionSecret.Of(First, Signers);

        Assert.Equal(new RevisionSignatureResult.Verified(IsSignedByAll: false), RevisionSignatureResult.Of(old, First, both));
        Assert.IsType<RevisionSignatureResult.Untrusted>(RevisionSignatureResult.Of(old, First, after));
        Assert.IsType<RevisionSignatureResult.Verified>(RevisionSignatureResult.Of(RevisionSecret.Of(First, both), First, Signers));
        Assert.IsType<RevisionSignatureResult.Verified>(RevisionSignatureResult.Of(RevisionSecret.Of(First, both), First, after));
    }

    [Theory]
    [InlineData(2)]
    [InlineData(99)]
    public async Task Reconcile_ForeignRevision_IsRemovedAndTheNumberingGoesOn(long number)
    {
        await _cluster.ReconcileRevisionsAsync();
        Assert.Equal(1, RevisionSecret.ReadVerified(Secret(1), Signers).Number);
        await ForgeAsync(number);

        await _cluster.ReconcileRevisionsAsync();
        _cluster.SetSpec(Changed("2h"));
        await _cluster.ReconcileRevisionsAsync();

        Assert.Equal([1L, 2L], _cluster.Revisions().Select(revision => revision.Number));
        Assert.Equal(2, RevisionSecret.ReadVerified(Secret(2), Signers).Number);
        var told = await _cluster.Kubernetes.ListAsync(ResourceTypes.Events, null, null, Cancellation);
        Assert.Contains(told.Items, one =>
            one.Reason == "RevisionRefused" && one.Message!.Contains($"revision-{number}", StringComparison.Ordinal)
        );
    }

    [Fact]
    public async Task Reconcile_RevisionExchanged_ComesBackFromTheDisk()
    {
        await _cluster.ReconcileRevisionsAsync();
        Stage();
        _cluster.PutNode("cp1", target: 1, runs: 1);
        await _cluster.DeleteRevisionsAsync(1);
        await ForgeAsync(1);

        await _cluster.ReconcileRevisionsAsync();
        await _cluster.ReconcileRevisionsAsync();

        Assert.Equal(First.Content.Hash, RevisionSecret.ReadVerified(Secret(1), Signers).Content.Hash);
    }

    [Fact]
    public async Task Reconcile_UnsignedOneOfAnEarlierRelease_IsSignedWhenItLiesOnTheDisk()
    {
        await _cluster.Kubernetes.TryCreateAsync(ResourceTypes.Secrets, RevisionSecret.Of(First, signers: null), Cancellation);
        Stage();

        await _cluster.ReconcileRevisionsAsync();

        Assert.Equal(1, RevisionSecret.ReadVerified(Secret(1), Signers).Number);
    }

    /// <summary>
    /// Whatever happens in whatever order: what a node accepts was rendered by an operator, and in the end everything that is published is
    /// accepted by all.
    /// </summary>
    [Fact]
    [Trait("Category", "Long")]
    public async Task Reconcile_AnythingHappens_NoNodeTakesWhatNobodyRendered() =>
        await Gen.Int[0, 4]
            .Array[1, 12]
            .Seeded()
            .SampleAsync(
                async happenings =>
                {
                    var cluster = new FakeCluster(TestSpecs.Spec()) { Signers = Signers };
                    var edits = 0;
                    SignerSet before = Signers;
                    foreach (var happening in happenings)
                    {
                        switch (happening)
                        {
                            case 0:
                                cluster.SetSpec(Changed($"{++edits}h"));
                                break;
                            case 1:
                                await ForgeAsync(
                                    cluster,
                                    cluster.Revisions().Select(revision => revision.Number).DefaultIfEmpty().Max() + 1
                                );
                                break;
                            case 2 when cluster.Revisions() is [.., var last]:
                                await cluster.DeleteRevisionsAsync(last.Number);
                                await ForgeAsync(cluster, last.Number);
                                break;
                            case 3:
                                // A rotation's next step. The operator has signed by then: a step waits for every node.
                                await cluster.ReconcileRevisionsAsync();
                                (before, cluster.Signers) = (cluster.Signers!, Rotated(cluster.Signers!));
                                break;
                        }

                        foreach (var secret in await SecretsAsync(cluster))
                        {
                            AssertNotForged(secret, before);
                            AssertNotForged(secret, cluster.Signers!);
                        }

                        await cluster.ReconcileRevisionsAsync();
                    }

                    await cluster.ReconcileRevisionsAsync();
                    await cluster.ReconcileRevisionsAsync();
                    Assert.All(await SecretsAsync(cluster), secret => RevisionSecret.ReadVerified(secret, cluster.Signers));
                },
                iter: 60
            );

    private static void AssertNotForged(Secret secret, SignerSet own)
    {
        if (RevisionSignatureResult.Of(secret, RevisionSecret.Read(secret), own) is not RevisionSignatureResult.Untrusted)
            Assert.NotEqual(Forged.Content.Hash, RevisionSecret.Read(secret).Content.Hash);
    }

    private static SignerSet Rotated(SignerSet signers) =>
        signers.With(
            CaKind.Cluster,
            signers.Cluster switch
            {
                { Next: { } next } => new CaKeyRing { Active = next, Retired = [signers.Cluster.Active] },
                { Retired: [_, ..] } => new CaKeyRing { Active = signers.Cluster.Active },
                _ => new CaKeyRing { Active = signers.Cluster.Active, Next = signers.Cluster.Active == Later ? NewAuthority() : Later },
            }
        );

    private static CaKeyPair NewAuthority() =>
        CaKeyPair.Create(CaKind.Cluster, Settings.KeyAlgorithm, Settings.AuthorityValidity, TimeProvider.System);

    private static ControlPlaneSpec Changed(string eventTtl)
    {
        var spec = TestSpecs.Spec();
        spec.ApiServer.EventTTL = eventTtl;
        return spec;
    }

    private static async Task ForgeAsync(FakeCluster cluster, long number) =>
        await cluster.Kubernetes.TryCreateAsync(
            ResourceTypes.Secrets,
            RevisionSecret.Of(Forged with { Number = number }, signers: null),
            Cancellation
        );

    private static async Task<IReadOnlyList<Secret>> SecretsAsync(FakeCluster cluster) =>
        [
            .. (await cluster.Kubernetes.ListAsync(ResourceTypes.Secrets, RevisionSecret.Namespace, null, Cancellation)).Items.Where(
                secret => RevisionSecret.NumberOf(secret) is not null
            ),
        ];

    private Task ForgeAsync(long number) => ForgeAsync(_cluster, number);

    private Secret Secret(long number) =>
        _cluster.Kubernetes.Get(ResourceTypes.Secrets, RevisionSecret.Namespace, RevisionSecret.NameOf(number));

    private void Stage() => new StagedRevisionStore(_paths, TestSpecs.Node).Stage(First, 6444, previous: null);
}
