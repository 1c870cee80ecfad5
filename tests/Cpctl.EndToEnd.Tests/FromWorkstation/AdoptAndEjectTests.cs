using Cpctl.DevCluster.Images;
using Cpctl.DevCluster.Processes;
using Cpctl.EndToEnd.Tests.Adoption;

namespace Cpctl.EndToEnd.Tests.FromWorkstation;

/// <summary>Runs the README's commands for a cluster of kubeadm with only a kubeconfig.</summary>
[Collection(FreshNodes.Collection)]
[Trait("Category", "Full")]
public sealed class AdoptAndEjectTests(FreshNodes fresh) : IAsyncLifetime
{
    private const string SecondBatch = "changing kept3, kept4";
    private const string UsersOfTheBackup = "grep -ls drill-open /proc/[0-9]*/mountinfo || true";

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(3);

    private readonly DirectoryInfo _folder = TemporaryFolder.Create();
    private string _cpctl = "";

    public async ValueTask InitializeAsync() => _cpctl = (await CpctlBinary.FindAsync(Log.Progress, Cancellation)).Path;

    public ValueTask DisposeAsync()
    {
        _folder.Delete(recursive: true);
        return ValueTask.CompletedTask;
    }

    [Fact]
    public Task Cluster_OfKubeadm_IsExaminedAdoptedAndEjected_WithItsWorkersInBatches() =>
        fresh.WithNodesAsync(["kept1", "kept2", "kept3", "kept4"], async all =>
        {
            var first = all[0];
            await KubeadmNodes.InstallAsync(fresh.Toolchain, $"{first.Address}:6443", [first], all[1..]);
            await first.CopyOutAsync("/etc/kubernetes/admin.conf", Path.Combine(_folder.FullName, "admin.conf"), Cancellation);
            var shop = await KubeadmNodes.ContainersAsync(first, "app=shop");

            // By default a batch is a tenth of the workers, which would be one here.
            await File.WriteAllTextAsync(
                Path.Combine(_folder.FullName, "patch.yaml"),
                "spec: {rollout: {maxUnavailable: 2}}\n",
                Cancellation
            );

            // The exit code is 1, because kubeadm does not encrypt Secrets.
            (await RunAsync("doctor")).Says(1, "checks on kept1, a node of kubeadm");

            (await RunAsync("adopt start --yes --patch patch.yaml")).Says(0, SecondBatch, "cpctl manages kept1, kept2, kept3, kept4.");
            await SucceedsAsync("status");
            Assert.Equal("kept1 kept2 kept3 kept4", await first.NodeNamesAsync());

            // A backup that is still open has pods and the cluster's keys. The ejection must neither leave nor archive them.
            await first.BashAsync(
                """
                cpctl backup create --plaintext -o /root/open.tar
                systemd-run --unit open-backup "$(command -v cpctl)" backup open /root/open.tar
                """
            );
            await Eventually.ContainsAsync("the backup is open", Limit, "export KUBECONFIG=", () =>
                first.BashAsync("journalctl -u open-backup")
            );
            Assert.NotEmpty(await first.BashAsync(UsersOfTheBackup));
            await SucceedsAsync("eject --dry-run");
            (await RunAsync("eject --yes")).Says(0, SecondBatch, "The cluster is kubeadm's.");
            await KubeadmNodes.IsKubeadmsAsync([first]);
            await first.KubectlAsync("wait --for condition=Ready nodes --all --request-timeout=0 --timeout=2m");
            foreach (var node in all)
                await node.BashAsync("test ! -e /var/lib/cpctl/node.json");
            Assert.Empty(await first.BashAsync("find /var/lib/cpctl /etc/kubernetes/manifests -name '*drill*' ! -name '*.lock'"));
            await Eventually.IsEmptyAsync("the backup's pods have stopped", Limit, () => first.BashAsync(UsersOfTheBackup));
            Assert.Equal(shop, await KubeadmNodes.ContainersAsync(first, "app=shop"));
        });

    private Task SucceedsAsync(string line) => Eventually.ExitsWithZeroAsync($"cpctl {line} succeeds", Limit, () => RunAsync(line));

    private Task<CommandResult> RunAsync(string line) =>
        new Command(_cpctl, $"{line} --kubeconfig admin.conf".Split(' '))
        {
            WorkingDirectory = _folder.FullName,
            OnLine = said => Log.Progress.Say($"  {said}"),
        }.RunAsync(Cancellation);
}
