using System.Text.Json.Nodes;
using Cpctl.DevCluster.Installation;
using Cpctl.DevCluster.Nodes;

namespace Cpctl.EndToEnd.Tests.Rollouts;

/// <summary>
/// No component restarts when a GitOps tool reapplies the same ControlPlane between cpctl commands, or recreates a deleted one.
/// </summary>
[Collection(SingleNodeCluster.Collection)]
[Trait("Category", "Soak")]
[Trait("Matrix", "Representative")]
public sealed class RepeatedApplyTests(SharedCluster cluster)
{
    private const int Times = 3;

    private Node First => cluster.Nodes[0];

    [Fact]
    public async Task File_AppliedAgainAfterCommandsAndAfterADeletion_ChangesNothing()
    {
        var edit = cluster.Edit();
        var revision = await edit.SettledAsync();
        var file = await FileAsync(edit);
        await ApplyAsync(file);
        await IsReadyAsync();
        var generation = await GenerationAsync(edit);

        for (var time = 0; time < Times; time++)
        {
            (await First.CpctlAsync("rollout", "pause")).EnsureSuccess();
            await ApplyAsync(file);
            (await First.CpctlAsync("rollout", "resume")).EnsureSuccess();
            await ApplyAsync(file);
        }

        Assert.Equal(generation, await GenerationAsync(edit));

        for (var time = 0; time < Times; time++)
        {
            await First.KubectlAsync("delete controlplane cluster");
            await ApplyAsync(file);
            await IsReadyAsync();
        }

        Assert.Equal(revision, (await edit.NumbersAsync(Cancellation))[^1]);
        Assert.All(await edit.RevisionsAsync(Cancellation), node => Assert.Equal((revision, revision), (node.Target, node.Current!.Value)));
    }

    /// <summary>
    /// Builds the ControlPlane file for GitOps as docs/gitops.md describes it: the current spec without the endpoint and cpctl's image.
    /// </summary>
    private static async Task<string> FileAsync(ControlPlaneEdit edit)
    {
        var spec = (await edit.ReadAsync(Cancellation))["spec"]!.DeepClone().AsObject();
        spec.Remove("controlPlaneEndpoint");
        spec["images"]?.AsObject().Remove("cpctl");
        return new JsonObject
        {
            ["apiVersion"] = "cpctl.dev/v1beta1",
            ["kind"] = "ControlPlane",
            ["metadata"] = new JsonObject { ["name"] = "cluster" },
            ["spec"] = spec,
        }.ToJsonString();
    }

    /// <summary>Applies the file by server-side apply with forced conflicts, as Argo CD and Flux do.</summary>
    private async Task ApplyAsync(string file) =>
        (
            await First.TryKubectlAsync(["apply", "--server-side", "--force-conflicts", "--field-manager=gitops", "-f", "-"], file)
        ).EnsureSuccess();

    private Task<string> IsReadyAsync() =>
        First.KubectlAsync("wait controlplane/cluster --for=condition=Ready --timeout=3m --request-timeout=4m");

    private static async Task<long> GenerationAsync(ControlPlaneEdit edit) =>
        (long)(await edit.ReadAsync(Cancellation))["metadata"]!["generation"]!;
}
