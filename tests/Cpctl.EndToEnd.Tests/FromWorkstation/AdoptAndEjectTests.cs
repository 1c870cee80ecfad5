using Cpctl.DevCluster.Images;
using Cpctl.DevCluster.Processes;
using Cpctl.EndToEnd.Tests.Adoption;

namespace Cpctl.EndToEnd.Tests.FromWorkstation;

/// <summary>Runs the README's commands for a cluster of kubeadm with only a kubeconfig. The test never calls cpctl on a node.</summary>
[Collection(FreshNodes.Collection)]
[Trait("Category", "Full")]
public sealed class AdoptAndEjectTests(FreshNodes fresh) : IAsyncLifetime
{
    private const string SecondBatch = "changing kept3, kept4";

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

            // An interrupted test restore leaves the backup's keys, which the ejection must not archive.
            await first.BashAsync("mkdir -p /var/lib/cpctl/drill-read && touch /var/lib/cpctl/drill-read/left.key");
            await SucceedsAsync("eject --dry-run");
            (await RunAsync("eject --yes")).Says(0, SecondBatch, "The cluster is kubeadm's.");
            await KubeadmNodes.IsKubeadmsAsync([first]);
            await first.KubectlAsync("wait --for condition=Ready nodes --all --request-timeout=0 --timeout=2m");
            foreach (var node in all)
                await node.BashAsync("test ! -e /var/lib/cpctl/node.json");
            Assert.Empty(await first.BashAsync("find /var/lib/cpctl -name left.key"));
            Assert.Equal(shop, await KubeadmNodes.ContainersAsync(first, "app=shop"));
        });

    private Task SucceedsAsync(string line) =>
        Eventually.ExitsWithZeroAsync($"cpctl {line} succeeds", TimeSpan.FromMinutes(3), () => RunAsync(line));

    private Task<CommandResult> RunAsync(string line) =>
        new Command(_cpctl, $"{line} --kubeconfig admin.conf".Split(' '))
        {
            WorkingDirectory = _folder.FullName,
            OnLine = said => Log.Progress.Say($"  {said}"),
        }.RunAsync(Cancellation);
}
