using System.Diagnostics;
using Cpctl.Api.Contract.Resources;
using Cpctl.DevCluster;
using Cpctl.DevCluster.Clusters;
using Cpctl.DevCluster.Installation;
using Cpctl.DevCluster.Nodes;
using Cpctl.DevCluster.Releases;

namespace Cpctl.Dev.Benchmarks.Installs;

/// <summary>
/// Times an install with kubeadm: `kubeadm init`, then one join after the other, as its documentation describes. It skips preflight, which
/// needs crictl, and the add-ons; both omissions favour kubeadm.
/// </summary>
internal sealed class KubeadmBaseline(Cluster cluster, Toolchain toolchain, Progress progress)
{
    /// <summary>
    /// The first Kubernetes minor whose kubeadm is run only with etcd 3.6 or later; 1.34.3 still picks etcd's flags by the image tag. With
    /// an etcd that does not start, kubeadm waits for minutes.
    /// </summary>
    private const int FirstWithEtcd36 = 35;

    /// <summary>
    /// Checks that kubeadm can run. It inspects only the binaries, to fail before images are built and cpctl is published.
    /// </summary>
    /// <exception cref="InvalidOperationException">kubeadm is missing, or can't run this etcd.</exception>
    public static async Task CheckAsync(string? version, Progress progress, CancellationToken cancellationToken)
    {
        var kubernetes = await KubernetesRelease.FindAsync(version, progress, cancellationToken);
        if (!File.Exists(kubernetes.Binary("kubeadm")))
            throw new InvalidOperationException($"{kubernetes.Folder} has no kubeadm to compare with. Add that of {kubernetes.Version}.");
        if (Refusal(kubernetes, await EtcdRelease.FindAsync(progress, cancellationToken)) is { } refusal)
            throw new InvalidOperationException(refusal);
    }

    /// <returns>Null when kubeadm can run this etcd.</returns>
    internal static string? Refusal(KubernetesRelease kubernetes, EtcdRelease etcd) =>
        ReleaseVersion.TryParse(kubernetes.Version)?.Minor >= FirstWithEtcd36 && etcd.Minor < 6
            ? $"kubeadm {kubernetes.Version} needs etcd 3.6 or later, and {etcd.Folder} has {etcd.Version}. "
                + $"Name a folder with a later etcd in {EtcdRelease.Variable}."
            : null;

    public async Task<TimeSpan> InstallAsync(IReadOnlyList<Node> nodes, CancellationToken cancellationToken)
    {
        var endpoint = await new Installer(cluster, toolchain, progress).EndpointAsync(nodes[0], cancellationToken);
        var kubeadm = new KubeadmInstaller(toolchain, endpoint);
        await kubeadm.ConfigureAsync(nodes[0], change: null, cancellationToken);
        var total = Stopwatch.StartNew();
        var join = await progress.StepAsync($"{nodes[0].Name}: kubeadm init", () => kubeadm.InitAsync(nodes[0], cancellationToken));
        foreach (var node in nodes.Skip(1))
        {
            await progress.StepAsync($"{node.Name}: kubeadm join", () =>
                kubeadm.JoinAsync(node, join, isWorker: node.Name.StartsWith('w'), cancellationToken)
            );
        }

        return total.Elapsed;
    }
}
