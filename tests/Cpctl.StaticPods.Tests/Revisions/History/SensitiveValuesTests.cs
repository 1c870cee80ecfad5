using Cpctl.Api.Contract.Resources;
using Cpctl.StaticPods.Rendering;
using Cpctl.StaticPods.Revisions.History;
using Cpctl.TestSupport;

namespace Cpctl.StaticPods.Tests.Revisions.History;

/// <summary>A diff of revisions is shown to people, and sent around.</summary>
[Trait("Category", "Unit")]
public sealed class SensitiveValuesTests
{
    [Theory]
    [InlineData("    - --webhook-token=abc", "    - --webhook-token=(hidden)")]
    [InlineData("    - name: DB_PASSWORD\n      value: abc", "    - name: DB_PASSWORD\n      value: (hidden)")]
    [InlineData("    - name: HTTPS_PROXY\n      value: http://me:abc@proxy:3128", "    - name: HTTPS_PROXY\n      value: (hidden)")]
    [InlineData("    - name: HTTPS_PROXY\n      value: me:abc@proxy:3128", "    - name: HTTPS_PROXY\n      value: (hidden)")]
    [InlineData("    - name: HTTPS_PROXY\n      value: http://proxy:3128", "    - name: HTTPS_PROXY\n      value: http://proxy:3128")]
    [InlineData("    client-key-data: abc", "    client-key-data: (hidden)")]
    public void Hide_WhatAFileSays_ShowsNoSecret(string text, string shown) => Assert.Equal(shown, SensitiveValues.Hide(text));

    /// <summary>A webhook's kubeconfig has its password in any form.</summary>
    [Fact]
    public void Diff_AFileOfAPersonsOwn_TellsThatItChangedAndNoMore()
    {
        ControlPlaneSpec With(string text) =>
            TestSpecs.Spec() with
            {
                ApiServer = new ApiServerSpec { ExtraFiles = new Dictionary<string, string> { ["webhook.yaml"] = text } },
            };
        var before = TestRevisions.First(With("{token: abc}"));

        var diff = Assert.Single(
            RevisionDiff.Between(before, Revision.After(before, RevisionRenderer.Render(With("{token: xyz}"), TestSpecs.Facts))).Files
        );

        Assert.EndsWith("/files/webhook.yaml", diff.Path, StringComparison.Ordinal);
        Assert.Equal(
            ["-(hidden)", "+(hidden, another value)"],
            diff.Diff.Split('\n').Where(line => line.Contains("hidden", StringComparison.Ordinal))
        );
        Assert.DoesNotContain("token", diff.Diff, StringComparison.Ordinal);
    }
}
