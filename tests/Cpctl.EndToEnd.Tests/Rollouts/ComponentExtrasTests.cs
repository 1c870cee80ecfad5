using System.Text.Json.Nodes;
using Cpctl.DevCluster.Nodes;

namespace Cpctl.EndToEnd.Tests.Rollouts;

/// <summary>
/// A component gets a variable, files and a directory of the node without a login, and can read them as the user it runs as. A changed
/// Secret reaches it like a changed setting, and its content is nowhere but in revisions.
/// </summary>
[Collection(SingleNodeCluster.Collection)]
[Trait("Category", "Nodes")]
[Trait("Matrix", "Representative")]
public sealed class ComponentExtrasTests(SharedCluster cluster)
{
    private const string Password = "correct-horse";

    /// <summary>A script that prints the scheduler's extra variable, files and mounted directory, as its process sees them.</summary>
    private const string Look = """
        pid=$(pgrep -x kube-scheduler)
        tr '\0' '\n' < /proc/$pid/environ | grep ^CLUSTER_COLOUR=
        user=$(stat -c %u /proc/$pid)
        cd /proc/$pid/root/etc/cpctl/files
        stat -c '%u %a' note.txt password | sed "s/^$user /own /"
        cat note.txt password
        ls /proc/$pid/root/mnt/certificates | head -1 | wc -l
        """;

    private Node First => cluster.Nodes[0];

    [Fact]
    public async Task Scheduler_GetsAVariableFilesAndADirectory_HasThemOnEveryNodeAndFollowsTheSecret()
    {
        var edit = cluster.Edit();
        var before = await edit.SettledAsync();
        await PutSecretAsync("first");
        await edit.PatchAsync(
            new JsonObject
            {
                ["scheduler"] = new JsonObject
                {
                    ["extraEnv"] = new JsonObject { ["CLUSTER_COLOUR"] = "blue" },
                    ["extraFiles"] = new JsonObject { ["note.txt"] = "on {{nodeName}}\n" },
                    ["extraFilesFrom"] = new JsonArray(new JsonObject { ["secret"] = "scheduler-files" }),
                    ["extraVolumes"] = new JsonArray(
                        new JsonObject
                        {
                            ["name"] = "certificates",
                            ["hostPath"] = "/etc/ssl/certs",
                            ["mountPath"] = "/mnt/certificates",
                        }
                    ),
                },
            },
            Cancellation
        );
        await edit.WaitForRolloutAsync(before, RolloutSteps.WaitLimit, Cancellation);
        await HaveAsync("first");

        // Nobody edits the ControlPlane.
        await PutSecretAsync("second");
        await edit.WaitForRolloutAsync(before + 1, RolloutSteps.WaitLimit, Cancellation);
        await HaveAsync("second");

        // One change is one revision: anything more restarts components for nothing.
        Assert.Equal(before + 2, (await edit.NumbersAsync(Cancellation))[^1]);
        Assert.Contains(
            "kube-scheduler: password changed",
            (await First.CpctlAsync("rollout", "history")).Output,
            StringComparison.Ordinal
        );
        var shown =
            (await First.CpctlAsync("rollout", "diff", $"{before}", $"{before + 2}")).Output
            + await First.KubectlAsync("get pods,events,controlplanes,controlplanenodes -A -o yaml");
        Assert.Contains("/files/password", shown, StringComparison.Ordinal);
        Assert.DoesNotContain(Password, shown, StringComparison.Ordinal);
    }

    private async Task HaveAsync(string secret)
    {
        foreach (var node in cluster.Nodes)
        {
            Assert.Equal(
                ["CLUSTER_COLOUR=blue", "own 600", "own 600", $"on {node.Name}", $"{Password}-{secret}", "1"],
                (await node.BashAsync(Look)).Split('\n', StringSplitOptions.RemoveEmptyEntries)
            );
        }
    }

    private Task PutSecretAsync(string value) =>
        First.ApplyAsync(
            $$"""
            apiVersion: v1
            kind: Secret
            metadata: {name: scheduler-files, namespace: cpctl-system}
            stringData: {password: "{{Password}}-{{value}}\n"}
            """
        );
}
