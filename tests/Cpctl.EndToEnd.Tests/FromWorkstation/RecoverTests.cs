using Cpctl.DevCluster.Nodes;
using Cpctl.DevCluster.Processes;
using Cpctl.DevCluster.Workstations;
using Cpctl.EndToEnd.Tests.Recovery;
using Cpctl.Recovery.Tests.Destinations.S3;

namespace Cpctl.EndToEnd.Tests.FromWorkstation;

/// <summary>
/// One, two and then all three control-plane machines are destroyed, and one command from the workstation brings each back.
/// </summary>
[Collection(FreshNodes.Collection)]
[Trait("Category", "Nodes")]
[Trait("Category", "Full")]
public sealed class RecoverTests(FreshNodes fresh)
{
    [Fact]
    public Task Recover_OneTwoAndThreeMachinesDestroyed_EndsWithAllNodesServing() =>
        fresh.WithWorkstationAsync(async workstation =>
        {
            var nodes = new Node[3];
            foreach (var index in Enumerable.Range(0, nodes.Length))
                nodes[index] = await workstation.AddAsync($"cp{index + 1}", isBare: false, Cancellation);
            await workstation.WriteAsync(nodes);
            await TimeAsync("three machines installed", () => workstation.ApplyAsync());
            await nodes[0].KubectlAsync("create configmap before --from-literal a=b");
            await BackUpAsync(workstation, nodes[0], "today.tar.age");
            await nodes[0].KubectlAsync("create configmap after --from-literal a=b");

            await DestroyAsync(0, 1);
            (await workstation.RecoverAsync()).Says(2, "Recover etcd's quorum on cp3", "needs a confirmation");
            await TimeAsync("two of three destroyed", () => workstation.RecoverAsync("--yes"));
            await nodes[0].KubectlAsync("get configmap before after");

            await DestroyAsync(0, 1, 2);
            (await workstation.ApplyAsync()).Says(3, "no new cluster is created", "cpctl recover -f");
            (await workstation.RecoverAsync("--dry-run")).Says(0, "cluster.backups/cpctl-", "Its last write is of");
            Directory.Delete(workstation.PathOf("cluster.backups"), recursive: true);
            (await workstation.RecoverAsync("--yes")).Says(2, "needs a backup");
            await TimeAsync("all three destroyed", () => workstation.RecoverAsync("--yes", "--backup", "today.tar.age"));
            await nodes[2].KubectlAsync("get configmap before");
            const string search =
                "grep -rlsE 'AGE-SECRET-KEY-1[0-9A-Z]{58}' /etc /root /home /tmp /var/tmp /var/cache /var/log /var/lib/cpctl || true";
            Assert.Equal("", await nodes[0].BashAsync(search));

            await DestroyAsync(0);
            (await workstation.RecoverAsync("--dry-run")).Says(0, "etcd has its quorum", "Remove the lost nodes cp1");
            await TimeAsync("one of three destroyed", () => workstation.ApplyAsync());
            await ControlPlaneHealth.IsWholeAsync(nodes);

            async Task DestroyAsync(params int[] indexes)
            {
                foreach (var index in indexes)
                    await fresh.RemoveAsync(nodes[index]);
                foreach (var index in indexes)
                    nodes[index] = await workstation.AddAsync(nodes[index].Name, isBare: false, Cancellation);
            }

            async Task TimeAsync(string what, Func<Task<CommandResult>> command)
            {
                await Log.Progress.StepAsync(what, async () => (await command()).Says(0, "The cluster passed `cpctl verify`."));
                Assert.Equal(
                    3,
                    (await nodes[0].EtcdctlAsync("member list")).Split('\n').Count(line => line.EndsWith("false", StringComparison.Ordinal))
                );
            }
        });

    [Fact]
    public Task Recover_TheLastDiskIsOlderThanABackup_ArchivesItAndRestores() =>
        fresh.WithWorkstationAsync(async workstation =>
        {
            var cp1 = await workstation.AddAsync("cp1", isBare: false, Cancellation);
            var cp2 = await workstation.AddAsync("cp2", isBare: false, Cancellation);
            var cp3 = await workstation.AddAsync("cp3", isBare: false, Cancellation);
            await workstation.WriteAsync([cp1, cp2, cp3]);
            (await workstation.ApplyAsync()).Says(0);
            var stale = await Members.Members.LeaderAsync([cp1, cp2, cp3]) == cp3 ? cp2 : cp3;
            await stale.KillAsync(Cancellation);
            await cp1.KubectlAsync($"--server https://{cp1.Address}:6443 create configmap later");
            (await workstation.CpctlAsync("backup", "create", "-o", "b.tar.age", "--host", $"admin@{cp1.Address}")).Says(0);
            foreach (var lost in new[] { cp1, cp2, cp3 }.Except([stale]))
                await fresh.RemoveAsync(lost);
            await stale.StartAsync(Cancellation);
            await stale.WaitForContainerdAsync(Cancellation);
            await workstation.WriteAsync([stale]);

            var recovered = await workstation.RecoverAsync("--yes", "--backup", "b.tar.age");

            recovered.Says(0, $"Reset {stale.Name}", $"the disk of {stale.Name}", "passed `cpctl verify`");
            await stale.KubectlAsync("get configmap later");
            Assert.NotEqual("", await stale.BashAsync("find /var/lib/cpctl /var/lib/etcd -path '*/archive/*.wal'"));
        });

    [Fact]
    public Task Recover_TheConnectionDropsInEachStep_TheSameCommandContinues() =>
        fresh.WithWorkstationAsync(async workstation =>
        {
            var cp1 = await workstation.AddAsync("cp1", isBare: false, Cancellation);
            var cp2 = await workstation.AddAsync("cp2", isBare: false, Cancellation);
            var cp3 = await workstation.AddAsync("cp3", isBare: false, Cancellation);
            await workstation.WriteAsync([cp1, cp2, cp3]);
            (await workstation.ApplyAsync()).Says(0);
            await cp1.KubectlAsync("create configmap before");
            await BackUpAsync(workstation, cp1, "b.tar.age");

            (cp2, cp3) = (await DestroyAsync(cp2), await DestroyAsync(cp3));
            await DropAsync(cp1, "recover quorum");
            await DropAsync(cp2, "join: kubelet");
            await FinishAsync();

            (cp1, cp2, cp3) = (await DestroyAsync(cp1), await DestroyAsync(cp2), await DestroyAsync(cp3));
            await DropAsync(cp1, "restore: kubelet");
            await DropAsync(cp3, "join: identity");
            await FinishAsync();

            async Task<Node> DestroyAsync(Node node)
            {
                await fresh.RemoveAsync(node);
                return await workstation.AddAsync(node.Name, isBare: false, Cancellation);
            }

            async Task DropAsync(Node node, string step) =>
                Assert.Contains(
                    "the connection dropped",
                    (await workstation.WithDropAsync(node, step, "recover", "--yes", "--backup", "b.tar.age")).Error,
                    StringComparison.Ordinal
                );

            async Task FinishAsync()
            {
                (await workstation.RecoverAsync("--yes", "--backup", "b.tar.age")).Says(0, "passed `cpctl verify`");
                await cp3.KubectlAsync("get configmap before");
                await ControlPlaneHealth.IsWholeAsync([cp1, cp2, cp3]);
            }
        });

    [Fact]
    public Task Recover_FromAHostsFolderAndFromTheFilesBucket_BringsBackTheLastMomentAndAllWorkers() =>
        fresh.WithWorkstationAsync(async workstation =>
        {
            var cp1 = await workstation.AddAsync("cp1", isBare: false, Cancellation);
            var w1 = await workstation.AddAsync("w1", isBare: false, Cancellation);
            await workstation.WriteAsync([cp1]);
            (await workstation.ApplyAsync()).Says(0);
            await cp1.KubectlAsync("create configmap early");
            var recipient = (string)(await cp1.ControlPlaneAsync())["spec"]!["backup"]!["recipients"]![0]!;
            await cp1.BashAsync($"mkdir -p /srv/backups; cpctl backup create -r {recipient} -o /srv/backups/cpctl-newest.tar.age");
            await workstation.WriteAsync([cp1, w1]);
            (await workstation.ApplyAsync()).Says(0);

            (await cp1.CpctlAsync("reset", "--yes")).EnsureSuccess();
            (await workstation.RecoverAsync("--yes")).Says(0, "Restore /srv/backups/cpctl-newest", "reset, join", "passed `cpctl verify`");
            await cp1.KubectlAsync("get configmap/early node/w1");

            (await cp1.CpctlAsync("backup", "resume")).EnsureSuccess();
            using var bucket = await BackupBucket.StartAsync(cp1);
            var backup = (await cp1.ControlPlaneAsync())["spec"]!["backup"]!.DeepClone();
            await workstation.WriteAsync([cp1, w1], (spec, _) => spec["backup"] = backup);
            await File.WriteAllTextAsync(
                workstation.PathOf("recovery.key"),
                await cp1.ReadFileAsync(BackupBucket.Key, Cancellation),
                Cancellation
            );
            await cp1.KubectlAsync("create configmap last");
            await BackupBucket.LoggedAsync(cp1, "created", "last");
            await fresh.RemoveAsync(cp1);
            cp1 = await workstation.AddAsync("cp1", isBare: false, Cancellation);

            workstation.Variables["AWS_ACCESS_KEY_ID"] = S3Server.AccessKey;
            workstation.Variables["AWS_SECRET_ACCESS_KEY"] = S3Server.Secret;
            (await workstation.RecoverAsync("--yes")).Says(0, $"Restore {BackupBucket.Place} at latest", "passed `cpctl verify`");
            await cp1.KubectlAsync("get configmap/last node/w1");
        });

    private static async Task BackUpAsync(SshWorkstation workstation, Node node, string bundle)
    {
        var recipient = (string)(await node.ControlPlaneAsync())["spec"]!["backup"]!["recipients"]![0]!;
        (await workstation.CpctlAsync("backup", "create", "-r", recipient, "-o", bundle, "--host", $"admin@{node.Address}")).Says(0);
    }
}
