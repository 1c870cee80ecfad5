using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.StaticPods.Rendering;
using Cpctl.TestSupport;

namespace Cpctl.StaticPods.Tests.Rendering;

[Trait("Category", "Unit")]
public class GoldenRenderingTests
{
    [Theory]
    [InlineData("v1.20.2")]
    [InlineData("v1.28.4")]
    [MemberData(nameof(TestSpecs.NewestRow), MemberType = typeof(TestSpecs))]
    public void Render_Defaults_MatchesGoldenFiles(string version)
    {
        foreach (var file in TestSpecs.Filled(TestSpecs.Spec(version)))
            GoldenFiles.AssertMatches($"{version}{file.Path}", file.Text);
    }

    /// <summary>What differs from a cluster with IPv4 alone.</summary>
    [Fact]
    public void Render_DualStack_MatchesGoldenFiles()
    {
        var spec = TestSpecs.Spec(TestSpecs.Newest);
        var ipv4 = TestSpecs.Filled(spec);
        spec.Networking = new NetworkingSpec
        {
            PodSubnet = "10.244.0.0/16,fd00:10:244::/56",
            ServiceSubnet = "10.96.0.0/12,fd00:10:96::/108",
        };
        var revision = TestRevisions.First(spec);

        var changed = NodePlaceholders.Fill(revision, TestSpecs.Node with { SecondIp = "fd00::1" }, 6444).Except(ipv4).ToList();

        Assert.Equal(
            [ComponentNames.ApiServer, ComponentNames.ControllerManager, ComponentNames.Kubelet, ComponentNames.Settings],
            changed.Select(file => file.Component).Order(StringComparer.Ordinal)
        );
        foreach (var file in changed)
            GoldenFiles.AssertMatches($"dual-stack-newest{file.Path}", file.Text);
    }

    /// <summary>What differs from a cluster whose tokens a key of cpctl's signs. No file of keys is beside the signer.</summary>
    [Fact]
    public void Render_TokenSigner_MatchesGoldenFiles()
    {
        var spec = TestSpecs.Spec(TestSpecs.Newest);
        var own = TestSpecs.Filled(spec);
        spec.ApiServer.ServiceAccountSigningEndpoint = "/run/token-signer/signer.sock";
        spec.ApiServer.ServiceAccountPublicKeys = "not used";

        var changed = TestSpecs.Filled(spec).Except(own).ToList();

        Assert.Equal(
            [ComponentNames.ApiServer, ComponentNames.ControllerManager, ComponentNames.Settings],
            changed.Select(file => file.Component).Order(StringComparer.Ordinal)
        );
        foreach (var file in changed)
            GoldenFiles.AssertMatches($"token-signer-newest{file.Path}", file.Text);
    }

    /// <summary>
    /// What operators of the release before render, byte for byte: otherwise an upgrade of cpctl would make one more revision, which agents
    /// of that release cannot carry out.
    /// </summary>
    [Fact]
    public void Render_AgentsThatTellNothing_GetWhatTheReleaseBeforeRendered()
    {
        var content = RevisionRenderer.Render(TestSpecs.Spec(), TestSpecs.Facts with { Capabilities = [] });
        foreach (var file in NodePlaceholders.Fill(Revision.After(null, content), TestSpecs.Node, 6444))
            GoldenFiles.AssertMatches($"without-capabilities-v1.20.2{file.Path}", file.Text);
    }

    [Fact]
    public void RenderWorker_Defaults_MatchesGoldenFiles()
    {
        var content = RevisionRenderer.RenderWorker(TestSpecs.Spec(), TestSpecs.Facts);
        foreach (var file in NodePlaceholders.Fill(Revision.After(null, content), TestSpecs.Node, 6444))
            GoldenFiles.AssertMatches($"worker-v1.20.2{file.Path}", file.Text);
    }
}
