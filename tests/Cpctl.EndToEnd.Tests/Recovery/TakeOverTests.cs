using System.Globalization;
using Cpctl.DevCluster.Nodes;
using Cpctl.EndToEnd.Tests.Members;

namespace Cpctl.EndToEnd.Tests.Recovery;

/// <summary>
/// A cluster is restored on another machine while its old nodes still run. They stop serving, and so does one that was off and boots later.
/// The new machine gets neither their pod subnets nor that of a worker that joined after the backup. A Node registered meanwhile stays.
/// </summary>
[Collection(FreshNodes.Collection)]
[Trait("Category", "Soak")]
public sealed class TakeOverTests(FreshNodes nodes)
{
    private static readonly string[] Command = ["restore", CarriedFiles.Bundle, "--identity", CarriedFiles.Key, "--take-over", "--yes"];

    [Fact]
    public Task TakeOver_OldNodesRunAndOneIsOff_AllYieldAndJoin() =>
        nodes.WithNodesAsync(["old1", "old2", "old3", "heir", "late"], async added =>
        {
            var (old, heir, late, all) = (added[..3], added[3], added[4], added[..4]);
            await nodes.Installer.BootstrapAsync(old[0], cancellationToken: Cancellation);
            await nodes.Installer.JoinAsync(old[0], old[1..], cancellationToken: Cancellation);
            await ControlPlaneHealth.IsWholeAsync(old);
            await old[0].KubectlAsync("create configmap kept --from-literal=value=1");
            await CarriedFiles.CarryBundleAsync(old[0], heir);
            await old[0].KubectlAsync("create configmap lost --from-literal=value=1");
            await nodes.Installer.JoinAsync(old[0], [late], worker: true, Cancellation);
            await old[2].StopAsync(Cancellation);

            var plan = (await heir.CpctlAsync("restore", CarriedFiles.Bundle, "--identity", CarriedFiles.Key, "--take-over", "--dry-run"))
                .EnsureSuccess()
                .Output;
            Log.Progress.Say(plan);
            Assert.Contains("taken over  old1, old2:", plan, StringComparison.Ordinal);
            Assert.Contains("off         old3:", plan, StringComparison.Ordinal);

            // Whatever is interrupted, the old cluster serves until the restored one does.
            await heir.KillAtAsync("bootstrap", "agent", Command);
            await old[1].KubectlAsync("get configmap lost");
            Assert.Empty(await old[1].KubectlAsync("get node heir --ignore-not-found"));
            await heir.KubectlAsync("""create -f - <<< '{"apiVersion": "v1", "kind": "Node", "metadata": {"name": "meanwhile"}}'""");
            await heir.KillAtAsync("bootstrap", "take-over", Command);

            var started = TimeProvider.System.GetTimestamp();
            var restored = (await heir.CpctlAsync(Command)).EnsureSuccess();
            Log.Progress.Say(
                string.Create(
                    CultureInfo.InvariantCulture,
                    $"{TimeProvider.System.GetElapsedTime(started).TotalSeconds:0.0} s\n{restored.Error}\n{restored.Output}"
                )
            );
            await heir.KubectlAsync("get configmap kept");
            await old[2].StartAsync(Cancellation);

            await ControlPlaneHealth.IsWholeAsync(all);
            foreach (var node in all)
            {
                Assert.Equal(
                    "kept\n",
                    await node.KubectlAsync(
                        "get configmaps -o jsonpath='{range .items[*]}{.metadata.name}{\"\\n\"}{end}' | grep -v kube-root"
                    )
                );
            }

            var subnets = (await heir.KubectlAsync("get nodes -o jsonpath='{.items[*].spec.podCIDR}'")).Split(' ');
            Assert.Equal(6, subnets.Length);
            Assert.Distinct(subnets, StringComparer.Ordinal);
            foreach (var node in old)
                Assert.Contains(await MemberFaults.ArchivedAsync(node), name => name.EndsWith("-etcd", StringComparison.Ordinal));
        });
}
