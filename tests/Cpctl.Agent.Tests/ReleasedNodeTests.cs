using System.Text.Json;
using Cpctl.Agent.LocalApi;
using Cpctl.Agent.State;
using Cpctl.Api.Contract.Resources;
using Cpctl.Cluster.Status;
using Cpctl.NodeLocal;
using Cpctl.Pki.Signers;
using Cpctl.StaticPods.RevisionStorage;

namespace Cpctl.Agent.Tests;

/// <summary>Today's agent takes over the disk of a released commit's agent, and today's commands understand that agent.</summary>
[Trait("Category", "Unit")]
public sealed class ReleasedNodeTests
{
    [Theory]
    [MemberData(nameof(ReleaseFixture.Commits), MemberType = typeof(ReleaseFixture))]
    public void State_OfARelease_OpensWhole(string commit)
    {
        using var release = new ReleaseFixture(commit);

        var state = AgentState.Load(release.Paths);

        Assert.Equal((2, 2, 1), (state.Effective, state.LastGood, state.Epoch));
        ReleaseFixture.AssertSavedWhole(release.Paths.AgentStateFile, () => state.Save(release.Paths));
    }

    /// <summary>A manifest that differed from the running one would restart its component.</summary>
    [Theory]
    [MemberData(nameof(ReleaseFixture.Commits), MemberType = typeof(ReleaseFixture))]
    public void StagedRevision_OfARelease_IsWhatTheNodeRuns(string commit)
    {
        using var release = new ReleaseFixture(commit);

        var staged = new StagedRevisionStore(release.Paths, NodeIdentity.TryLoad(release.Paths)!).TryLoad(2)!;

        Assert.Equal(
            Directory.GetFiles(release.Paths.ManifestsDirectory, "*.yaml").Select(File.ReadAllText).Order(StringComparer.Ordinal),
            staged.Pods.Select(pod => pod.Manifest).Order(StringComparer.Ordinal)
        );
    }

    [Theory]
    [MemberData(nameof(ReleaseFixture.Commits), MemberType = typeof(ReleaseFixture))]
    public void PublishedRevisions_OfARelease_AreAcceptedAndEqualThoseOnDisk(string commit)
    {
        using var release = new ReleaseFixture(commit);
        var secrets = release.List(ResourceTypes.Secrets, RevisionSecret.Namespace).Where(secret => secret.Type == RevisionSecret.Type);

        var revisions = secrets.Select(secret => RevisionSecret.ReadVerified(secret, SignerSet.TryLoad(release.Paths))).ToList();

        Assert.Equal([1, 2], revisions.Select(revision => revision.Number));
        Assert.All(revisions, revision =>
            Assert.Equal(RevisionJson.Write(revision), RevisionJson.Write(new RevisionsOnDisk(release.Paths).TryRead(revision.Number)!))
        );
    }

    [Theory]
    [MemberData(nameof(ReleaseFixture.Commits), MemberType = typeof(ReleaseFixture))]
    public void Report_OfAReleasedAgent_OpensWholeAndShowsAHealthyNode(string commit)
    {
        using var release = new ReleaseFixture(commit);
        var sent = release.Recorded("agent-report.json");

        var report = sent.Deserialize(NodeReportJson.Default.NodeReport)!;

        ReleaseFixture.AssertWhole(sent, JsonSerializer.SerializeToNode(report, NodeReportJson.Default.NodeReport));
        Assert.Equal(["the API server does not answer: refused"], StatusReportBuilder.OfNode(report, "refused").Problems);
    }
}
