using System.Text;
using Cpctl.Recovery.InPlace;
using Cpctl.Recovery.Restore.Present;
using Cpctl.Recovery.Restore.TakeOver;
using Cpctl.Recovery.Tests.Restore.Foreign;

namespace Cpctl.Recovery.Tests.Restore.Present;

[Trait("Category", "Unit")]
public sealed class RestoredAccessWarningTests
{
    private const string Cluster = "cpctl.dev/controlplanes/cluster";

    [Theory]
    [InlineData("rolebindings/shop/jane", "a", null, "deleted RoleBindings that come back: shop/jane")]
    [InlineData("clusterrolebindings/admins", "a", "b", "changed ClusterRoleBindings that go back: admins")]
    [InlineData("serviceaccounts/shop/ci", "a", null, "deleted ServiceAccounts that come back: shop/ci")]
    [InlineData("secrets/shop/ci-token", "a", null, "deleted Secrets that come back: shop/ci-token")]
    [InlineData("cpctl.dev/nodepools/gpu", "a", null, "deleted NodePools that come back: gpu")]
    [InlineData("networkpolicies/shop/deny", null, "a", "new NetworkPolicies that are lost: shop/deny")]
    [InlineData("cronjobs/shop/invoice", "a", "b", "CronJobs that may repeat their last run: shop/invoice")]
    [InlineData("jobs/shop/migrate", "a", null, "Jobs that may run again: shop/migrate")]
    [InlineData("roles/shop/a\u001b[2Jb", "a", null, "deleted Roles that come back: shop/a")]
    [InlineData(
        Cluster,
        """{"spec":{"apiServer":{"extraEnv":{"PASSWORD":"a"}},"backup":{"recipients":["old"]}}}""",
        """{"spec":{"apiServer":{"extraEnv":{"PASSWORD":"b"}}}}""",
        "settings that go back: spec.apiServer.extraEnv.PASSWORD"
    )]
    public void Plan_EndedSinceTheBackup_IsNamed(string key, string? then, string? now, string line) =>
        Assert.All(Plans(Objects((key, then)), Objects((key, now))), plan =>
        {
            Assert.StartsWith($"  {line}", Assert.Single(plan.Split('\n').Skip(1)), StringComparison.Ordinal);
            Assert.DoesNotContain('\u001b', plan);
            Assert.DoesNotContain("backup.", plan, StringComparison.Ordinal);
        });

    [Theory]
    [InlineData("rolebindings/shop/jane", "a", "a")]
    [InlineData("rolebindings/shop/jane", null, "a")]
    [InlineData("cronjobs/shop/invoice", "a", "a")]
    [InlineData("secrets/kube-system/bootstrap-token-abcdef", "a", null)]
    [InlineData("clusterrolebindings/cpctl:user:jane:admin", "a", null)]
    [InlineData("secrets/cpctl-system/backup-store", "a", "b")]
    [InlineData("secrets/cpctl-system/revision-1", "a", null)]
    [InlineData("cpctl.dev/nodepools/gpu", "a", "b")]
    public void Plan_UnchangedOrKept_IsNotNamed(string key, string? then, string? now) =>
        Assert.All(Plans(Objects((key, then)), Objects((key, now))), plan => Assert.DoesNotContain('\n', plan));

    [Fact]
    public void Plan_Jobs_NamesThoseThatWereUnfinished()
    {
        var (backup, present) = (Objects(), Objects());
        backup.Add("/registry/jobs/shop/done"u8, Stored.Job(isComplete: true));
        backup.Add("/registry/jobs/shop/running"u8, Stored.Job(isComplete: false));
        present.Add("/registry/jobs/shop/running"u8, Stored.Job(isComplete: true));

        Assert.EndsWith("Jobs that may run again: shop/running", InPlacePlanText.RevivedAccess(backup, present), StringComparison.Ordinal);
    }

    [Fact]
    public void Plan_ManyObjects_CountsTheRest()
    {
        var backup = Objects([.. Enumerable.Range(10, 25).Select(number => ($"secrets/shop/s{number}", (string?)"a"))]);

        Assert.Contains("shop/s29 and 5 more", InPlacePlanText.RevivedAccess(backup, Objects()), StringComparison.Ordinal);
    }

    [Fact]
    public void Plan_NoRunningCluster_ListsWhatTheBackupTrustsAndRuns()
    {
        var backup = Objects(
            (
                Cluster,
                """
                {"metadata":{"annotations":{"cpctl.dev/rollout-paused":"true"}},
                 "spec":{"registries":[],"backup":{"recipients":["age1a","age1b"]},"updates":{"publicKeys":["old"]}}}
                """
            ),
            ("secrets/kube-system/bootstrap-token-abcdef", "a"),
            ("cronjobs/shop/invoice", "a")
        );

        Assert.Equal(
            $"""
            {RestoredAccessWarning.Unknown}
              spec.backup.recipients: age1a, age1b
              spec.updates.publicKeys: new
              settings to check: spec.backup, spec.updates
              join tokens: abcdef
              paused: cpctl.dev/rollout-paused
              CronJobs that may repeat their last run: shop/invoice
            """,
            TakeOverSettingsMerger.RevivedAccess(backup, present: null, """{"updates":{"publicKeys":["new"]}}""")
        );
    }

    [Fact]
    public void TakeOver_WithAPatch_DoesNotListItAsUndone()
    {
        var backup = Objects((Cluster, """{"spec":{"kubelet":{"maxPods":1,"podsPerCore":1}}}"""));
        var present = Objects((Cluster, """{"spec":{"kubelet":{"maxPods":1,"podsPerCore":2}}}"""));

        var plan = TakeOverSettingsMerger.RevivedAccess(backup, present, """{"kubelet":{"maxPods":77}}""");

        Assert.EndsWith("settings that go back: spec.kubelet.podsPerCore", plan, StringComparison.Ordinal);
    }

    private static string[] Plans(SecurityObjectHashes backup, SecurityObjectHashes present) =>
        [InPlacePlanText.RevivedAccess(backup, present), TakeOverSettingsMerger.RevivedAccess(backup, present, patch: null)];

    private static SecurityObjectHashes Objects(params (string Key, string? Value)[] values)
    {
        var objects = new SecurityObjectHashes();
        foreach (var (key, value) in values.Prepend((Key: Cluster, Value: """{"spec":{}}""")).Where(one => one.Value is not null))
            objects.Add(Encoding.UTF8.GetBytes($"/registry/{key}"), Encoding.UTF8.GetBytes(value!));
        return objects;
    }
}
