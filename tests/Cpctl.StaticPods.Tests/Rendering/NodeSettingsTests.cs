using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.StaticPods.Rendering;
using Cpctl.StaticPods.Validation;
using Cpctl.TestSupport;

namespace Cpctl.StaticPods.Tests.Rendering;

/// <summary>The operator knows what nodes run only by their revisions.</summary>
[Trait("Category", "Unit")]
public sealed class NodeSettingsTests
{
    private const string Own = "https://tokens.example.org";
    private const string Default = "https://kubernetes.default.svc.cluster.local";

    public static TheoryData<string, Action<ApiServerSpec>> Settings =>
        new()
        {
            { "issuer", spec => spec.ServiceAccountIssuers = [Own] },
            { "prefix", spec => spec.ExtraArgs = new Dictionary<string, string>(StringComparer.Ordinal) { ["etcd-prefix"] = "/k8s" } },
            { "signer", spec => spec.ServiceAccountSigningEndpoint = "/run/token-signer/signer.sock" },
        };

    [Theory]
    [MemberData(nameof(Settings))]
    public void Read_SpecThatRuns_IsNoChange(string name, Action<ApiServerSpec> set)
    {
        var spec = TestSpecs.Spec("v1.36.2");
        set(spec.ApiServer);

        Assert.True(SpecRules.Check(spec, [Running(spec)], []) is [], name);
    }

    [Fact]
    public void Read_OldIssuer_MayGoOnceTheNewOneSigns()
    {
        var spec = Issuers(Own, Default);
        var next = Issuers(Own);

        Assert.Empty(SpecRules.Check(next, [Running(spec)], []));
        Assert.Single(SpecRules.Check(next, [Running(TestSpecs.Spec("v1.36.2"))], []));
    }

    /// <summary>A signer is set too early as long as one API server doesn't know its keys.</summary>
    [Theory]
    [InlineData(true, 0)]
    [InlineData(false, 1)]
    public void Read_KeysOfASigner_CountWhenEveryNodeHasThem(bool everyNode, int problems)
    {
        var accepting = TestSpecs.Spec("v1.36.2");
        accepting.ApiServer.ServiceAccountPublicKeys = "keys";
        var next = TestSpecs.Spec("v1.36.2");
        next.ApiServer.ServiceAccountSigningEndpoint = "/run/token-signer/signer.sock";
        var other = everyNode ? next : TestSpecs.Spec("v1.36.2");

        Assert.Equal(problems, SpecRules.Check(next, [Running(accepting), Running(other)], []).Count);
    }

    /// <summary>Pods hold tokens of the node that still names the old issuer first.</summary>
    [Fact]
    public void Check_IssuerThatOneNodeStillUses_CanNotGoYet()
    {
        var (old, both, next) = (Issuers("https://old"), Issuers("https://new", "https://old"), Issuers("https://new"));

        Assert.Single(SpecRules.Check(next, [Running(both), Running(old)], []));
        Assert.Empty(SpecRules.Check(next, [Running(both), Running(both)], []));
    }

    /// <summary>Their settings have neither issuers nor a prefix, and every change was refused.</summary>
    [Fact]
    public void Of_RevisionOfAnEarlierRelease_HasIssuersAndPrefixOfItsApiServer()
    {
        var spec = Issuers(Own, Default);
        spec.ApiServer.ExtraArgs = new Dictionary<string, string>(StringComparer.Ordinal) { ["etcd_prefix"] = "kubernetes.io" };
        var files = RevisionRenderer.Render(spec, TestSpecs.Facts).Files;

        Assert.DoesNotContain("apiServer", files.Single(file => file.Path == NodeSettings.FilePath).Text, StringComparison.Ordinal);
        var running = NodeSettings.Of(Revision.After(null, RevisionContent.Of(files)));

        Assert.Equal([Own, Default], running.ApiServer.ServiceAccountIssuers);
        Assert.Equal("/kubernetes.io", EtcdPrefix.Of(running));
    }

    private static ControlPlaneSpec Running(ControlPlaneSpec spec) => NodeSettings.Of(TestRevisions.First(spec));

    private static ControlPlaneSpec Issuers(params string[] issuers)
    {
        var spec = TestSpecs.Spec("v1.36.2");
        spec.ApiServer.ServiceAccountIssuers = issuers;
        return spec;
    }
}
