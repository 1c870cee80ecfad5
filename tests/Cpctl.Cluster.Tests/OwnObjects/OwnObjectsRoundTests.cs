using System.Text.Json.Nodes;
using Cpctl.Cluster.OwnObjects;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Runtime;
using Microsoft.Extensions.Time.Testing;

namespace Cpctl.Cluster.Tests.OwnObjects;

[Trait("Category", "Unit")]
public sealed class OwnObjectsRoundTests : OwnObjectsTestBase
{
    private static readonly string[] DefaultRoles = ["system:kube-scheduler", "system:volume-scheduler", "system:kube-controller-manager"];

    private readonly FakeTimeProvider _time = new();

    [Theory]
    [InlineData("system:kube-scheduler", null, "User system:kube-scheduler")]
    [InlineData("system:volume-scheduler", null, "User system:kube-scheduler")]
    [InlineData("system:controller:job-controller", null, "ServiceAccount job-controller")]
    [InlineData("system:kube-scheduler", "true", "Group others, User system:kube-scheduler")]
    [InlineData("system:kube-scheduler", "false", "Group others")]
    public async Task Round_ADefaultBindingIsDeletedOrEdited_GetsItsComponentBack(string name, string? autoUpdate, string subjects)
    {
        ListRoles([.. DefaultRoles, "system:controller:job-controller", "view"]);
        var binding = JsonNode
            .Parse(
                $$"""
                {
                  "apiVersion": "rbac.authorization.k8s.io/v1", "kind": "ClusterRoleBinding",
                  "metadata": { "name": "{{name}}", "annotations": { "rbac.authorization.kubernetes.io/autoupdate": "{{autoUpdate}}" } },
                  "roleRef": { "name": "{{name}}" }, "subjects": [{ "kind": "Group", "name": "others" }]
                }
                """
            )!
            .AsObject();
        if (autoUpdate is not null)
            await Api.ApplyAsync(binding, "somebody", Cancellation);

        await RoundsAsync(1);
        var written = (Api.Applied.Count, Api.Writes.Count);
        await RoundsAsync(2);

        var stored = await Api.TryGetAsync(binding, Cancellation);
        Assert.Equal(subjects, string.Join(", ", stored!["subjects"]!.AsArray().Select(one => $"{one!["kind"]} {one["name"]}")));
        Assert.Equal(written, (Api.Applied.Count, Api.Writes.Count));
        Assert.Empty(Applied("ClusterRoleBinding view"));
    }

    [Fact]
    public async Task Round_ADefaultRoleIsDeleted_IsNamedUntilItIsBack()
    {
        var failures = FailureTracker.Current = new FailureTracker(_time);
        ListRoles(DefaultRoles[1..]);
        await RoundsAsync(2);

        var failure = Assert.Single(failures.Lasting);
        Assert.Contains("ClusterRole system:kube-scheduler is missing", failure.Error, StringComparison.Ordinal);
        Assert.Contains("cpctl node restart cp1 kube-apiserver", failure.Remedy, StringComparison.Ordinal);

        ListRoles(DefaultRoles);
        await RoundsAsync(1);
        Assert.Empty(failures.Lasting);
    }

    [Fact]
    public async Task Round_TheNamespaceStaysTerminating_SaysWhatHoldsItUntilItIsGone()
    {
        var failures = FailureTracker.Current = new FailureTracker(_time);
        ListRoles(DefaultRoles);
        Api.Raw[StuckNamespace.Path] = """
            {
              "metadata": { "deletionTimestamp": "2026-01-02T03:04:05Z" },
              "status": { "conditions": [
                { "status": "False", "message": "All resources successfully discovered" },
                { "status": "True", "message": "finalizers remaining: example.com/backup-tool in 1 resource instances" }
              ] }
            }
            """;
        await RoundsAsync(1);

        var failure = Assert.Single(failures.Lasting);
        Assert.EndsWith(
            "terminating: finalizers remaining: example.com/backup-tool in 1 resource instances",
            failure.Error,
            StringComparison.Ordinal
        );
        Assert.Contains("kubectl describe namespace cpctl-system", failure.Remedy, StringComparison.Ordinal);

        Api.Raw.Remove(StuckNamespace.Path);
        await RoundsAsync(1);
        Assert.Empty(failures.Lasting);
    }

    private void ListRoles(string[] names)
    {
        var items = names.Select(name => $$$"""{"metadata":{"name":"{{{name}}}"}}""");
        Api.Raw[ComponentRbacCheck.ListPath("clusterroles")] = $$"""{"items":[{{string.Join(',', items)}}]}""";
        Api.Raw[ComponentRbacCheck.ListPath("clusterrolebindings")] = "{}";
    }

    private async Task RoundsAsync(int count)
    {
        for (var round = 0; round < count; round++)
        {
            await Sut.RoundAsync(Cancellation);
            _time.Advance(TimeSpan.FromSeconds(20));
        }
    }
}
