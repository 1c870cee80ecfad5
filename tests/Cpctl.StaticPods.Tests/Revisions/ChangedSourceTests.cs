using System.Text;
using Cpctl.Api.Contract.Resources;
using Cpctl.StaticPods.RevisionStorage;
using Cpctl.TestSupport;

namespace Cpctl.StaticPods.Tests.Revisions;

/// <summary>What the operator makes of a Secret that the spec takes files from.</summary>
[Trait("Category", "Unit")]
public sealed class ChangedSourceTests
{
    private readonly FakeCluster _cluster = new(
        TestSpecs.Spec() with
        {
            ApiServer = new ApiServerSpec { ExtraFilesFrom = [new ExtraFilesSource { Secret = "webhook" }] },
        }
    );

    [Fact]
    public async Task Reconcile_ChangedSecret_MakesARevisionOfThatComponentOnly()
    {
        PutSecret("token: one");
        await _cluster.ReconcileRevisionsAsync();
        PutSecret("token: two");
        await _cluster.ReconcileRevisionsAsync();
        await _cluster.ReconcileRevisionsAsync();

        var revisions = _cluster.Revisions();
        Assert.Equal([1, 2], revisions.Select(revision => revision.Number));
        Assert.Equal(["kube-apiserver"], revisions[1].Changed);
        Assert.Contains(revisions[1].Content.Files, file => file.Text == "token: two");
    }

    [Fact]
    public async Task Reconcile_DeletedSecret_KeepsTheRevisionAndSaysSo()
    {
        PutSecret("token: one");
        await _cluster.ReconcileRevisionsAsync();
        _cluster.Kubernetes.Delete(ResourceTypes.Secrets.Plural, RevisionSecret.Namespace, "webhook");
        await _cluster.ReconcileRevisionsAsync();
        await _cluster.ReconcileStatusAsync();

        Assert.Single(_cluster.Revisions());
        var condition = _cluster.Condition("SpecValid");
        Assert.Equal("False", condition.Status);
        Assert.Contains("Secret cpctl-system/webhook does not exist", condition.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Status_WithItsRevision_IsThatOfTheSpec()
    {
        PutSecret("token: one");
        await _cluster.ReconcileRevisionsAsync();
        await _cluster.ReconcileStatusAsync();

        Assert.Equal(_cluster.ControlPlane.Metadata.Generation, _cluster.ControlPlane.Status!.ObservedGeneration);
    }

    private void PutSecret(string text) =>
        _cluster.Kubernetes.Put(
            ResourceTypes.Secrets,
            new Secret
            {
                Metadata = new ObjectMeta { Name = "webhook", Namespace = RevisionSecret.Namespace },
                Data = new Dictionary<string, byte[]>(StringComparer.Ordinal) { ["webhook.yaml"] = Encoding.UTF8.GetBytes(text) },
            }
        );
}
